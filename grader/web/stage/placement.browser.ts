/**
 * Measures what the stage has rendered, and decides where it goes (`arrange.ts`, `envelopes.ts`). Everything keeps its
 * place from scene to scene for as long as it fits.
 */
import type { NodeId } from '#contract';
import {
  type Arrangement,
  arrangeTaller,
  arrangeWithin,
  inColumn,
  keptInside,
  type NodeSize,
  rectsOf,
} from './arrange.ts';
import type { Form } from './card.browser.ts';
import { envelopeIn, nodeIn } from './elements.browser.ts';
import { type Placed, placeEnvelopes, type Surroundings, spotNear } from './envelopes.ts';
import { pointAlong, type Rect, type Size } from './geometry.ts';
import { type Listing, listMessages } from './listing.ts';
import type { Scene, SceneMessage } from './scene.ts';
import { isCut, tearOf } from './tear.ts';

/** In pixels. A narrower stage puts its nodes into one column, unless it is compact. */
const SPREAD_WIDTH_MIN = 520;
const CROWN_HEIGHT = { full: 28, small: 22, tiny: 22 };
const BUTTON_GAP = 6;
/** In a column: a node's outputs and the next node's crown share the room between them. */
const COLUMN_GAP = 24;
const FULL_NODES_MAX = 3;
/** A column of more nodes is too long, unless they are tiny. */
const SMALL_IN_COLUMN_MAX = 4;

export interface Subject {
  readonly scene: Scene;
  readonly showsAllFields: boolean;
  readonly isCompact: boolean;
  /** The user has asked for the messages that a violation does not blame. */
  readonly showsOthers: boolean;
}

const sizeOf = ({ offsetWidth, offsetHeight }: HTMLElement): Size => ({ width: offsetWidth, height: offsetHeight });

export class Placement {
  form: Form = 'full';
  isColumn = false;
  arrangement: Arrangement | undefined;
  around: Surroundings | undefined;
  listing: Listing = { shown: [], drawn: [], otherCount: 0 };
  placed: ReadonlyMap<string, Placed> = new Map();
  /** The stage's own buttons, by their `data-button`. */
  readonly buttons = new Map<string, Rect>();
  private readonly drawing: Element;
  private readonly render: () => void;
  /** The keys of the envelopes for which there was no room. */
  private crowdedOut: readonly string[] = [];
  /** The largest that each part of each node has been. A node never shrinks, so a crash moves nothing. */
  private readonly largest = new Map<string, number>();
  /** The inputs of `arrangement` and of `placed`, as JSON. A running clock draws the same ones many times. */
  private arrangedFor = '';
  private placedFor = '';

  /** `render` draws the scene into `drawing`, according to this object's fields. */
  constructor(drawing: Element, render: () => void) {
    this.drawing = drawing;
    this.render = render;
  }

  /** Call this when measurements have become wrong, as they do when a font arrives. */
  forget(): void {
    this.arrangedFor = '';
  }

  /** Renders the scene in its places. `box`: the room that it has, or undefined if it cannot be measured now. */
  update(subject: Subject, box: Size | undefined): void {
    const { scene, showsAllFields } = subject;
    if (box === undefined) return this.show(subject);
    // On a phone, the height changes whenever a line of advice or the browser's address bar comes or goes.
    const room = box.width < SPREAD_WIDTH_MIN ? box.width : box;
    const inputs = JSON.stringify([scene.nodes.map(({ id }) => id), scene.layout, room, showsAllFields]);
    if (inputs !== this.arrangedFor) {
      this.largest.clear();
      this.arrange(subject, box, formsFor(subject));
    }
    this.arrangedFor = inputs;
    // Placing the envelopes may give a node a stack, whose room may push out another envelope, and so on.
    for (let round = 0; round < scene.nodes.length + 2; round++) if (!this.settle(subject, box)) break;
  }

  /** The messages for this node that have no envelope on the stage. */
  stackAt(node: NodeId): SceneMessage[] {
    const { shown, drawn } = this.listing;
    return shown.filter((it) => it.to === node && (!drawn.includes(it) || this.crowdedOut.includes(it.key)));
  }

  /** In pixels. */
  heightOf(part: 'memory' | 'disk', node: NodeId): number {
    return this.largest.get(`${part} ${node}`) ?? 0;
  }

  private show({ scene, showsOthers }: Subject): void {
    this.listing = listMessages(scene, this.isColumn, showsOthers);
    this.render();
  }

  /** Returns whether anything had to be placed. */
  private settle(subject: Subject, box: Size): boolean {
    let nodes = this.measure(subject);
    if (!this.makeRoom(nodes, box)) {
      // It does not go back to a larger form, which it would outgrow again.
      const forms = formsFor(subject);
      this.arrange(subject, box, forms.slice(Math.max(0, forms.indexOf(this.form))));
      nodes = this.measure(subject);
    }
    if (this.arrangement === undefined || !this.place(subject.scene, nodes, this.arrangement)) return false;
    this.render();
    return true;
  }

  private get hasFooter(): boolean {
    return this.drawing.querySelector('[data-button]') !== null;
  }

  /** Moves as few nodes as possible, for those that have grown. Returns false if they all need new places. */
  private makeRoom(nodes: readonly NodeSize[], box: Size): boolean {
    const before = this.arrangement;
    if (before === undefined) return false;
    const after = this.isColumn ? inColumn(nodes, box, this.hasFooter, before) : keptInside(nodes, before);
    if (after === undefined) return false;
    this.arrangement = after;
    // In a column, an envelope that stayed behind would point at the wrong node.
    const hasMoved = nodes.some(({ id }) => after.places.get(id)?.y !== before.places.get(id)?.y);
    if (this.isColumn && hasMoved) this.placed = new Map();
    return true;
  }

  /** Takes the first of the forms that fits into the box. If none does, it takes the last, and the stage scrolls. */
  private arrange(subject: Subject, box: Size, forms: readonly Form[]): void {
    const { layout, nodes } = subject.scene;
    const measureIn = (form: Form, isColumn: boolean) => {
      if (form !== this.form || isColumn !== this.isColumn) this.largest.clear();
      this.form = form;
      this.isColumn = isColumn;
      return this.measure(subject);
    };
    this.placed = new Map();
    this.crowdedOut = [];
    this.placedFor = '';
    for (const form of box.width < SPREAD_WIDTH_MIN && !subject.isCompact ? [] : forms) {
      const arranger = form === forms.at(-1) ? arrangeTaller : arrangeWithin;
      this.arrangement = arranger(measureIn(form, false), layout, box);
      if (this.arrangement !== undefined) return;
    }
    const form = nodes.length > SMALL_IN_COLUMN_MAX && forms.includes('tiny') ? 'tiny' : 'small';
    this.arrangement = inColumn(measureIn(form, true), box, this.hasFooter);
  }

  private measure(subject: Subject): NodeSize[] {
    this.show(subject);
    const { form, isColumn, largest } = this;
    const grown = (name: string, length: number) => {
      largest.set(name, Math.max(length, largest.get(name) ?? 0));
      return largest.get(name) ?? 0;
    };
    return subject.scene.nodes.map(({ id }, place) => {
      const element = nodeIn(this.drawing, id);
      const heightOf = (selector: string) => element?.querySelector<HTMLElement>(selector)?.offsetHeight ?? 0;
      const buttons = heightOf(':scope > .stage-moves');
      const firstButton = element?.querySelector<HTMLElement>(':scope > .stage-moves > *');
      const buttonsWidth = firstButton ? (firstButton.parentElement?.offsetWidth ?? 0) - firstButton.offsetLeft : 0;
      const crown = isColumn && place > 0 ? 0 : CROWN_HEIGHT[form];
      const parts = grown(`memory ${id}`, heightOf('.stage-memory')) + grown(`disk ${id}`, heightOf('.stage-disk'));
      return {
        id,
        width: element?.offsetWidth ?? 0,
        height: Math.max(parts, element?.offsetHeight ?? 0), // both parts may have been rounded down
        buttonsWidth,
        above: grown(`above ${id}`, Math.max(crown, buttons === 0 ? 0 : buttons + BUTTON_GAP)),
        below: grown(`below ${id}`, Math.max(isColumn ? COLUMN_GAP : 0, heightOf('.stage-below'))),
      };
    });
  }

  /** Returns false if nothing has changed since the last time. */
  private place({ cuts }: Scene, sizes: readonly NodeSize[], arrangement: Arrangement): boolean {
    const { drawing, isColumn } = this;
    const { width, height } = arrangement;
    const envelopes = this.listing.drawn.flatMap(({ key, from, to }) => {
      const element = envelopeIn(drawing, key);
      return element === null ? [] : [{ key, from, to, isCut: isCut(cuts, from, to), ...sizeOf(element) }];
    });
    const buttons = [...drawing.querySelectorAll<HTMLElement>('[data-button]')];
    const inputs = JSON.stringify([sizes, height, envelopes, cuts, buttons.map((it) => it.dataset.button)]);
    if (inputs === this.placedFor) return false;
    this.placedFor = inputs;

    const nodes = new Map(sizes.map((it) => [it.id, rectsOf(it, arrangement)]));
    const cards = new Map([...nodes].map(([id, { card }]) => [id, card]));
    const tear = isColumn ? [] : tearOf(cards, cuts, arrangement);
    const obstacles: Rect[] = [];
    this.around = { width, height, nodes, obstacles, tear, isColumn };
    for (const button of buttons) {
      const name = button.dataset.button ?? '';
      const wanted = name === 'heal' && tear[0] !== undefined ? pointAlong(tear[0], 0.5) : { x: width, y: height };
      const spot = spotNear(wanted, sizeOf(button), this.around);
      this.buttons.set(name, spot);
      obstacles.push(spot);
    }
    this.placed = placeEnvelopes(envelopes, this.around, this.placed);
    this.crowdedOut = envelopes.map(({ key }) => key).filter((key) => !this.placed.has(key));
    return true;
  }
}

/** From large to small. */
function formsFor({ scene, showsAllFields, isCompact }: Subject): Form[] {
  if (isCompact) return ['tiny'];
  const complete: Form[] = scene.nodes.length <= FULL_NODES_MAX ? ['full', 'small'] : ['small'];
  return showsAllFields ? complete : [...complete, 'tiny'];
}
