/**
 * The stage: any lab's cluster, drawn from a `Scene`. It needs `stage.css`.
 *
 * It renders the nodes and the envelopes, measures them, decides where they go (`arrange.ts`, `envelopes.ts`), and
 * renders them again in their places. Everything keeps its place from scene to scene for as long as it fits.
 */
import { html, noChange, nothing, render, svg } from 'lit-html';
import { AsyncDirective, directive } from 'lit-html/async-directive.js';
import { classMap } from 'lit-html/directives/class-map.js';
import { repeat } from 'lit-html/directives/repeat.js';
import { styleMap } from 'lit-html/directives/style-map.js';
import type { NodeId } from '#contract';
import {
  type Arrangement,
  arrangeTaller,
  arrangeWithin,
  boundsOf,
  cardOf,
  inColumn,
  MARGIN,
  type NodeSize,
  stillFits,
} from './arrange.ts';
import { envelope } from './envelope.browser.ts';
import { COLUMN_ARROW, type Placed, placeEnvelopes, type Surroundings, spotNear } from './envelopes.ts';
import { centreOf, clamp, lengthOf, type Point, pointAlong, type Rect, type Segment, type Size } from './geometry.ts';
import { icon } from './icons.browser.ts';
import { type Listing, listMessages } from './listing.ts';
import { appear, prefersReducedMotion, showChanges, TRAVEL_MS, vanish } from './motion.browser.ts';
import { card, type Form, moveButton } from './node.browser.ts';
import { Popup } from './popup.browser.ts';
import type { Scene, SceneMessage, SceneNode, StageOptions } from './scene.ts';
import { cutWords, isCut, tearOf } from './tear.ts';
import { conditionOf, stateWords } from './words.ts';

/** In pixels. A narrower stage puts its nodes into one column. */
const SPREAD_WIDTH_MIN = 520;
/** For a parent that has no height of its own. */
const DEFAULT_HEIGHT = 420;
const COLUMN = { envelopeWidth: 112, nodeWidthMax: 340, footer: 40 };
const CROWN_HEIGHT = { full: 28, small: 22, tiny: 22 };
const BUTTON_GAP = 6;

/** What the popup shows. `stack`: the messages for this node that have no envelope. */
type Opened = { readonly kind: 'node' | 'stack' | 'received' | 'message'; readonly id: string };

const px = (length: number) => `${length}px`;
const positioned = (at: Point | undefined) => ({ left: px(at?.x ?? 0), top: px(at?.y ?? 0) });
const sizeOf = ({ offsetWidth, offsetHeight }: HTMLElement): Size => ({ width: offsetWidth, height: offsetHeight });

class StageView {
  readonly root = document.createElement('div');
  private readonly drawing = document.createElement('div');
  /** Holds the envelopes that are on their way out. */
  private readonly leaving = document.createElement('div');
  private readonly popup = new Popup(() => this.open(undefined));
  private readonly resizes = new ResizeObserver(() => this.requestDraw());
  private scene: Scene = { layout: 'ring', nodes: [], messages: [], cuts: [] };
  private options: StageOptions = {};
  private listing: Listing = { shown: [], drawn: [], otherCount: 0 };
  private showsOthers = false;
  private opened: Opened | undefined;
  /** The key of the message under the pointer. */
  private pointedAt: string | undefined;

  /** See `roomHeight`. */
  private room = DEFAULT_HEIGHT;
  private form: Form = 'full';
  private isColumn = false;
  /** The nodes, the layout and the room for which `arrangement` was made. */
  private arrangedFor = '';
  private arrangement: Arrangement | undefined;
  /** The largest that each node's parts have been. A node never shrinks, so a crash moves nothing. */
  private readonly largest = new Map<string, number>();
  private around: Surroundings | undefined;
  /** The inputs from which `placed` was worked out. A running clock draws the same ones many times. */
  private placedFor = '';
  private placed: ReadonlyMap<string, Placed> = new Map();
  private readonly buttons = new Map<string, Rect>();

  constructor() {
    Object.assign(this.root, { className: 'stage-view', role: 'group', ariaLabel: 'The cluster' });
    Object.assign(this.leaving, { className: 'stage-leaving', ariaHidden: 'true' });
    this.root.append(this.drawing, this.popup.element);
    this.root.addEventListener('keydown', (event) => {
      if (event.repeat && event.key === 'Enter') event.preventDefault(); // a held key would make move after move
    });
    this.connect();
  }

  connect(): void {
    this.resizes.observe(this.root);
    document.fonts.addEventListener('loadingdone', this.onFontLoaded);
  }

  disconnect(): void {
    this.resizes.disconnect();
    document.fonts.removeEventListener('loadingdone', this.onFontLoaded);
    this.opened = undefined;
    this.popup.hide();
  }

  private readonly onFontLoaded = () => {
    this.arrangedFor = '';
    this.draw();
  };

  /** Not at once, because drawing may change the size of an observed element. */
  private requestDraw(): void {
    requestAnimationFrame(() => this.draw());
  }

  show(scene: Scene, options: StageOptions): void {
    const { scene: before, placed, arrangement } = this;
    const papers = new Map([...placed.keys()].map((key) => [key, this.envelopeOf(key)?.firstElementChild]));
    const focused = this.root.contains(document.activeElement) ? document.activeElement : null;
    const focusedNode = focused?.closest<HTMLElement>('[data-node]')?.dataset.node;
    this.scene = scene;
    this.options = options;
    if (scene.blame === undefined) this.showsOthers = false;
    this.draw();
    // The host is still rendering, so a new stage is not in the document yet.
    if (!this.root.isConnected) queueMicrotask(() => this.draw());
    if (focused !== null && !this.root.contains(document.activeElement)) this.focusNear(focusedNode, placed);
    if (this.arrangement === arrangement && !prefersReducedMotion()) this.animate(before, placed, papers);
  }

  private draw(): void {
    const { root, scene } = this;
    if (root.offsetWidth === 0) return this.render(); // it is hidden, so nothing can be measured
    const box = { width: root.offsetWidth, height: this.roomHeight() };
    const wanted = JSON.stringify([scene.nodes.map(({ id }) => id), scene.layout, box, this.options.showsAllFields]);
    if (wanted !== this.arrangedFor) this.arrange(box, this.forms());
    this.arrangedFor = wanted;
    let nodes = this.measureNodes();
    if (this.arrangement === undefined || !stillFits(nodes, this.arrangement)) {
      // A node has outgrown its place. It never goes back to a larger form, which it would outgrow again.
      this.arrange(box, this.forms().slice(Math.max(0, this.forms().indexOf(this.form))));
      nodes = this.measureNodes();
    }
    if (this.arrangement !== undefined) this.place(nodes, this.arrangement);
    this.render();
    this.drawPopup();
    if (root.scrollHeight > root.clientHeight + 1) root.tabIndex = 0;
    else root.tabIndex = -1;
  }

  /** The height that the parent gives it, whatever the drawing needs. */
  private roomHeight(): number {
    const { root, drawing } = this;
    if (Math.abs(root.offsetHeight - drawing.offsetHeight) > 1 || this.arrangedFor === '') {
      const { scrollTop } = root;
      drawing.style.position = 'absolute';
      this.room = root.offsetHeight || DEFAULT_HEIGHT;
      drawing.style.position = '';
      root.scrollTop = scrollTop;
    }
    return this.room;
  }

  private forms(): Form[] {
    const larger: Form[] = this.scene.nodes.length <= 3 ? ['full', 'small'] : ['small'];
    return this.options.showsAllFields ? larger : [...larger, 'tiny'];
  }

  /** Takes the first of the forms that fits into the box, or else the last one, and scrolls. */
  private arrange(box: Size, forms: readonly Form[]): void {
    const { layout } = this.scene;
    const measureIn = (form: Form, isColumn: boolean) => {
      if (form !== this.form || isColumn !== this.isColumn || this.arrangedFor === '') this.largest.clear();
      this.form = form;
      this.isColumn = isColumn;
      return this.measureNodes();
    };
    const nodeWidth = box.width - 2 * MARGIN - COLUMN_ARROW - COLUMN.envelopeWidth;
    this.root.style.setProperty('--column-node', px(Math.min(nodeWidth, COLUMN.nodeWidthMax)));
    this.root.style.setProperty('--column-envelope', px(COLUMN.envelopeWidth));
    this.placed = new Map();
    this.placedFor = '';
    this.arrangement = undefined;
    for (const form of box.width < SPREAD_WIDTH_MIN ? [] : forms) {
      const arranger = form === forms.at(-1) ? arrangeTaller : arrangeWithin;
      this.arrangement = arranger(measureIn(form, false), layout, box);
      if (this.arrangement !== undefined) return;
    }
    const isCrowded = this.scene.nodes.length > 4 && forms.includes('tiny');
    const hasFooter = this.scene.blame !== undefined || this.scene.heal !== undefined;
    this.arrangement = inColumn(measureIn(isCrowded ? 'tiny' : 'small', true), box, hasFooter ? COLUMN.footer : 0);
  }

  private measureNodes(): NodeSize[] {
    this.render();
    const grown = (name: string, length: number) => {
      this.largest.set(name, Math.max(length, this.largest.get(name) ?? 0));
      return this.largest.get(name) ?? 0;
    };
    return this.scene.nodes.map(({ id }) => {
      const element = this.nodeOf(id);
      const heightOf = (selector: string) => element?.querySelector<HTMLElement>(selector)?.offsetHeight ?? 0;
      const buttons = heightOf(':scope > .stage-moves');
      return {
        id,
        width: element?.offsetWidth ?? 0,
        height: grown(`memory ${id}`, heightOf('.stage-memory')) + grown(`disk ${id}`, heightOf('.stage-disk')),
        above: grown(`above ${id}`, Math.max(CROWN_HEIGHT[this.form], buttons && buttons + BUTTON_GAP)),
        below: grown(`below ${id}`, heightOf('.stage-below')),
      };
    });
  }

  private place(sizes: readonly NodeSize[], arrangement: Arrangement): void {
    const { scene, isColumn } = this;
    const envelopes = this.listing.drawn.flatMap(({ key, from, to }) => {
      const element = this.envelopeOf(key);
      return element === null ? [] : [{ key, from, to, isCut: isCut(scene.cuts, from, to), ...sizeOf(element) }];
    });
    const buttons = [...this.drawing.querySelectorAll<HTMLElement>('[data-button]')];
    const inputs = JSON.stringify([sizes, envelopes, scene.cuts, buttons.map((it) => it.dataset.button)]);
    if (inputs === this.placedFor) return;
    this.placedFor = inputs;

    const { width, height } = arrangement;
    const nodes = new Map(
      sizes.map((it) => [it.id, { card: cardOf(it, arrangement), bounds: boundsOf(it, arrangement) }]),
    );
    const bounds = new Map([...nodes].map(([id, it]) => [id, it.bounds]));
    const tear = isColumn ? undefined : tearOf(bounds, scene.cuts, arrangement);
    const obstacles: Rect[] = [];
    this.around = { width, height, nodes, obstacles, tear, isColumn };
    for (const button of buttons) {
      const name = button.dataset.button ?? '';
      const wanted = name === 'heal' && tear !== undefined ? tear[0] : { x: width, y: height };
      const spot = spotNear(wanted, sizeOf(button), this.around);
      this.buttons.set(name, spot);
      obstacles.push(spot);
    }
    this.placed = placeEnvelopes(envelopes, this.around, this.placed);
  }

  private render(): void {
    const { scene, arrangement } = this;
    this.listing = listMessages(scene, this.isColumn, this.showsOthers);
    const { drawn, otherCount } = this.listing;
    const cuts = cutWords(
      scene.nodes.map(({ id }) => id),
      scene.cuts,
    );
    const toggleOthers = () => {
      this.showsOthers = !this.showsOthers;
      this.draw();
    };
    const ownButton = (name: string, button: unknown) =>
      html`<div data-button=${name} style=${styleMap(positioned(this.buttons.get(name)))}>${button}</div>`;
    const others = html`<button type="button" class="stage-others" @click=${toggleOthers}
      >${this.showsOthers ? 'Hide' : 'Show'} ${otherCount} other ${otherCount === 1 ? 'message' : 'messages'}</button>`;
    const { blame, heal } = scene;
    this.root.dataset.outcome = blame?.outcome ?? '';
    const classes = { 'stage-drawing': true, [`form-${this.form}`]: true, 'is-column': this.isColumn };
    const content = html`<div class=${classMap(classes)} style="height: ${arrangement?.height ?? 0}px">
      ${this.wires()}
      ${repeat(
        scene.nodes,
        ({ id }) => id,
        (node) => this.node(node, cuts.get(node.id)),
      )}
      ${repeat(
        drawn,
        ({ key }) => key,
        (message) => this.envelope(message),
      )}
      ${heal === undefined ? nothing : ownButton('heal', moveButton(heal))}
      ${blame === undefined || otherCount === 0 ? nothing : ownButton('others', others)}
      ${this.leaving}
    </div>`;
    render(content, this.drawing);
  }

  private node(node: SceneNode, cut: string | undefined) {
    const { id, moves = [], received = [], outputs, menu, isSelected = false } = node;
    const { form, scene, isColumn } = this;
    const { blame } = scene;
    const opener = (kind: Opened['kind'], className: string, label: string, content: unknown) =>
      html`<button type="button" class=${className} data-opens="${kind} ${id}" aria-label=${label} aria-haspopup="dialog"
        aria-expanded=${this.opened?.kind === kind && this.opened.id === id} @click=${() => this.toggle({ kind, id })}
        >${content}</button>`;
    const isAgainSuggested = received.some(({ move }) => move?.isSuggested);
    const again = opener(
      'received',
      `stage-move ${isAgainSuggested ? 'is-suggested' : ''}`,
      `Again: deliver a message to ${id} a second time`,
      html`${icon('message')}<span>Again</span>`,
    );
    const buttons = html`<div class="stage-moves">${received.length === 0 ? nothing : again}
      ${(form === 'tiny' ? moves.slice(-1) : moves).map((move) => moveButton(move, id))}</div>`;
    const stacked = this.stackAt(id).length;
    const stack = opener(
      'stack',
      'stage-stack',
      `${stacked} more ${stacked === 1 ? 'message' : 'messages'} for ${id}`,
      html`${icon('message')}${stacked} more`,
    );
    const cutNote = html`<p class=${this.around?.tear === undefined ? 'stage-cut' : 'stage-spoken'}>${icon('tear')}${cut}</p>`;
    const blamedSenders = blame?.messages.filter(({ to }) => to === id).map(({ from }) => from) ?? [];
    const style = {
      ...positioned(this.arrangement?.places.get(id)),
      '--memory-height': px(this.largest.get(`memory ${id}`) ?? 0),
      '--disk-height': px(this.largest.get(`disk ${id}`) ?? 0),
    };
    const isBlamed = blame?.nodes.includes(id) === true;
    const classes = { 'stage-node': true, 'is-blamed': isBlamed, 'is-selected': isSelected };
    return html`<div class=${classMap(classes)} style=${styleMap(style)} data-node=${id} role="group" tabindex="-1"
      aria-label="${id}, ${conditionOf(node)}${isBlamed && blame?.outcome === 'violated' ? ', involved in the violation' : ''}">
      <p class="stage-spoken">${stateWords(node)}</p>
      ${card(node, { form, now: scene.now, blamedSenders, inHeading: isColumn && form !== 'tiny' && moves.length + received.length > 0 ? buttons : undefined })}
      ${menu === undefined && form !== 'tiny' ? nothing : opener('node', 'stage-opener', `More about ${id}`, nothing)}
      ${isColumn && form !== 'tiny' ? nothing : buttons}
      <div class="stage-below">
        ${(form === 'tiny' ? outputs.slice(-1) : outputs).map((it) => html`<p class="stage-output" aria-hidden="true">${it}</p>`)}
        ${cut === undefined ? nothing : cutNote} ${stacked === 0 ? nothing : stack}
      </div>
    </div>`;
  }

  private stackAt(node: NodeId): SceneMessage[] {
    return this.listing.shown.filter(({ key, to }) => to === node && this.isSettled(key) && !this.placed.has(key));
  }

  /** False for a new envelope that is only being measured. */
  private isSettled(key: string): boolean {
    return this.placedFor.includes(JSON.stringify(key)) || !this.listing.drawn.some((it) => it.key === key);
  }

  private envelope(message: SceneMessage) {
    const { key, from } = message;
    const rect = this.placed.get(key)?.rect;
    const { x, y } = rect === undefined ? { x: 0, y: 0 } : centreOf(rect);
    const { width = 0, height = 0 } = this.arrangement ?? {};
    return envelope(message, {
      route: this.isColumn ? `from ${from}` : undefined,
      classes: {
        'is-unplaced': rect === undefined,
        'is-blamed': this.isBlamed(key),
        'is-right': x > width / 2,
        'is-low': y > height / 2,
      },
      style: positioned(rect),
      open: () => this.toggle({ kind: 'message', id: key }),
      point: (isPointedAt) => {
        this.pointedAt = isPointedAt ? key : undefined;
        this.render();
      },
    });
  }

  private isBlamed(key: string): boolean {
    return this.scene.blame?.messages.some((it) => it.key === key) === true;
  }

  private wires() {
    const line = ([from, to]: Segment) => `M${from.x} ${from.y}L${to.x} ${to.y}`;
    const wire = ([key, { tail, arrow }]: readonly [string, Placed]) => {
      const [from, to] = arrow;
      const degrees = (Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI;
      const shaft = [from, pointAlong(arrow, clamp(1 - 8 / lengthOf(arrow), 0, 1))] as const;
      const classes = { 'stage-wire': true, 'is-blamed': this.isBlamed(key), 'is-pointed-at': key === this.pointedAt };
      return svg`<g class=${classMap(classes)} data-wire=${key}><path d="${tail === undefined ? '' : line(tail)}${line(shaft)}"/>
        <polygon points="0,0 -13,-7 -13,7" transform="translate(${to.x} ${to.y}) rotate(${degrees})"/></g>`;
    };
    const blamed = this.isColumn ? [] : (this.scene.blame?.nodes ?? []).flatMap((id) => this.centreOfNode(id) ?? []);
    const [one, other] = blamed;
    const join =
      one && other && blamed.length === 2 ? svg`<path class="stage-join" d=${line([one, other])}/>` : nothing;
    const tear = this.around?.tear;
    return html`<svg class="stage-wires" aria-hidden="true">${join}
      ${tear === undefined ? nothing : svg`<path class="stage-tear" d="${zigzag(tear, -4)}${zigzag(tear, 4)}"/>`}
      ${repeat(this.placed, ([key]) => key, wire)}</svg>`;
  }

  private centreOfNode(id: NodeId): Point | undefined {
    const node = this.around?.nodes.get(id);
    return node && centreOf(node.card);
  }

  private toggle(wanted: Opened): void {
    this.open(wanted.kind === this.opened?.kind && wanted.id === this.opened.id ? undefined : wanted);
  }

  private open(opened: Opened | undefined): void {
    const wasSelecting = this.opened?.kind === 'node' || this.opened?.kind === 'message';
    this.opened = opened;
    this.draw();
    if (opened?.kind === 'node') this.options.onSelect?.({ node: opened.id });
    else if (opened?.kind === 'message') this.options.onSelect?.({ message: opened.id });
    else if (wasSelecting) this.options.onSelect?.(undefined);
  }

  private drawPopup(): void {
    const shown = this.opened && this.popupOf(this.opened);
    if (shown?.anchor) return this.popup.show(shown.anchor, shown.label, shown.content);
    this.opened = undefined;
    this.popup.hide();
  }

  /** Undefined if what it was about has gone. */
  private popupOf({ kind, id }: Opened) {
    const openerOf = (name: string) => this.find(`[data-opens="${CSS.escape(name)}"]`);
    if (kind === 'message') {
      const message = this.listing.shown.find(({ key }) => key === id);
      if (message === undefined) return undefined;
      const anchor = this.placed.has(id) ? this.envelopeOf(id) : openerOf(`stack ${message.to}`);
      return { anchor, label: `Message from ${message.from} to ${message.to}`, content: message.menu?.() };
    }
    const node = this.scene.nodes.find((it) => it.id === id);
    if (node === undefined) return undefined;
    const anchor = openerOf(`${kind} ${id}`);
    if (kind === 'node') return { anchor, label: `Node ${id}`, content: this.nodeInFull(node) };

    const label = kind === 'stack' ? `More messages for ${id}` : `Deliver a message to ${id} again`;
    const item = (message: SceneMessage) => {
      const { key, move } = message;
      const closingMove = move && {
        ...move,
        make: () => {
          this.open(undefined);
          move.make();
        },
      };
      return envelope({ ...message, move: closingMove }, { open: () => this.open({ kind: 'message', id: key }) });
    };
    const messages = kind === 'stack' ? this.stackAt(id) : (node.received ?? []);
    const content = html`<p class="stage-title">${label}</p><div class="stage-list">${repeat(messages, ({ key }) => key, item)}</div>`;
    return { anchor, label, content };
  }

  private nodeInFull(node: SceneNode) {
    const { id, moves = [], menu } = node;
    if (this.form !== 'tiny') return menu?.();
    return html`<div class="stage-in-full">${card(node, { form: 'full', now: this.scene.now, blamedSenders: [] })}</div>
      ${moves.length < 2 ? nothing : html`<div class="stage-list">${moves.map((move) => moveButton(move, id))}</div>`}
      ${menu?.()}`;
  }

  /** The focused button has gone. The focus goes to the message that has just appeared, or else stays at its node. */
  private focusNear(node: NodeId | undefined, before: ReadonlyMap<string, Placed>): void {
    const added = [...this.placed.keys()].find((key) => !before.has(key));
    const gone = [...before].find(([key]) => !this.placed.has(key));
    const nearest = this.nodeOf(node ?? gone?.[1].envelope.to ?? '');
    const reply = node === undefined && added !== undefined ? this.envelopeOf(added) : null;
    (reply ?? nearest ?? this.root).focus({ preventScroll: true });
  }

  private animate(
    before: Scene,
    placed: ReadonlyMap<string, Placed>,
    papers: ReadonlyMap<string, Element | null | undefined>,
  ): void {
    const { scene } = this;
    const { motion, dropped = [] } = scene;
    const isIn = ({ messages }: Scene, key: string) => messages.some((it) => it.key === key);
    let hasArrival = false;
    for (const [key, { envelope, rect }] of placed) {
      const paper = papers.get(key);
      if (this.placed.has(key) || !paper) continue;
      const isLost =
        dropped.includes(key) || envelope.isCut || scene.nodes.some((it) => it.id === envelope.to && !it.isUp);
      const hasLeft = isIn(before, key) && !isIn(scene, key);
      const isArrival = hasLeft && motion === 'forward' && !isLost;
      hasArrival ||= isArrival;
      let target = isArrival ? this.centreOfNode(envelope.to) : undefined;
      if (hasLeft && motion === 'backward') target = this.centreOfNode(envelope.from);
      vanish(paper, rect, target, this.leaving);
    }
    // While a clock runs, a reply that waited for the whole journey might never be seen.
    const delay = hasArrival ? TRAVEL_MS / (scene.now === undefined ? 1.5 : 3) : 0;
    for (const [key, { envelope, rect }] of this.placed) {
      const paper = placed.has(key) ? undefined : this.envelopeOf(key)?.firstElementChild;
      if (!paper) continue;
      const isNew = motion !== undefined && isIn(scene, key) && !isIn(before, key);
      const origin = this.centreOfNode(motion === 'backward' ? envelope.to : envelope.from);
      appear(paper, rect, isNew ? origin : undefined, delay);
      this.find(`[data-wire="${CSS.escape(key)}"]`)?.animate(
        { opacity: [0, 1] },
        { duration: TRAVEL_MS / 2, delay, fill: 'backwards' },
      );
    }
    if (motion !== undefined) showChanges(before.nodes, scene.nodes, (id) => this.nodeOf(id), delay);
  }

  private find(selector: string): HTMLElement | null {
    return this.drawing.querySelector(selector);
  }

  private nodeOf(id: NodeId): HTMLElement | null {
    return this.find(`[data-node="${CSS.escape(id)}"]`);
  }

  private envelopeOf(key: string): HTMLElement | null {
    return this.find(`[data-message="${CSS.escape(key)}"]`);
  }
}

/** A path along the line, `offset` pixels to its side. */
function zigzag(line: Segment, offset: number): string {
  const TOOTH = { length: 22, depth: 7 };
  const [from, to] = line;
  const length = Math.max(1, lengthOf(line));
  const teeth = Math.ceil(length / TOOTH.length);
  const points = Array.from({ length: teeth + 1 }, (_, tooth) => {
    const { x, y } = pointAlong(line, tooth / teeth);
    const aside = (offset + (tooth % 2 === 0 ? TOOTH.depth : -TOOTH.depth)) / length;
    return `${x + aside * (to.y - from.y)} ${y - aside * (to.x - from.x)}`;
  });
  return `M${points.join('L')}`;
}

class StageDirective extends AsyncDirective {
  private view: StageView | undefined;

  render(scene: Scene, options: StageOptions = {}) {
    const isNew = this.view === undefined;
    this.view ??= new StageView();
    this.view.show(scene, options);
    return isNew ? this.view.root : noChange;
  }

  protected override disconnected(): void {
    this.view?.disconnect();
  }

  protected override reconnected(): void {
    this.view?.connect();
  }
}

/** For a template. The stage fills its parent, and scrolls if it needs more height. */
export const stage = directive(StageDirective);
