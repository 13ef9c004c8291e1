/** Draws a scene in the places that a `Placement` has chosen, and what opens beside its nodes and envelopes. */
import { html, nothing } from 'lit-html';
import { classMap } from 'lit-html/directives/class-map.js';
import { repeat } from 'lit-html/directives/repeat.js';
import { styleMap } from 'lit-html/directives/style-map.js';
import { card, moveButton } from './card.browser.ts';
import { positioned, px } from './elements.browser.ts';
import { envelope } from './envelope.browser.ts';
import { centreOf } from './geometry.ts';
import { icon } from './icons.browser.ts';
import type { Placement } from './placement.browser.ts';
import type { FormerState, Scene, SceneMessage, SceneNode } from './scene.ts';
import { cutWords, isCut } from './tear.ts';
import { wires } from './wires.browser.ts';
import { conditionOf, stateWords } from './words.ts';

/** What the popup shows. `id`: a message's key, or else a node. A `stack` has the messages that have no envelope. */
export interface Opened {
  readonly kind: 'node' | 'stack' | 'received' | 'message';
  readonly id: string;
}

/** What the drawing can read and do. `StageView` implements it. */
export interface Controller {
  readonly scene: Scene;
  readonly placement: Placement;
  readonly showsOthers: boolean;
  readonly opened: Opened | undefined;
  /** The key of the message under the pointer. */
  readonly pointedAt: string | undefined;
  pointAt(key: string | undefined): void;
  toggleOthers(): void;
  /** Opens the popup, or closes it if it already shows this. */
  toggle(opened: Opened): void;
  close(): void;
}

const messagesWord = (count: number) => (count === 1 ? 'message' : 'messages');

export function drawing(stage: Controller) {
  const { scene, placement, showsOthers } = stage;
  const { nodes, blame, heal } = scene;
  const { form, isColumn, arrangement, listing } = placement;
  const { drawn, otherCount } = listing;
  const ids = nodes.map(({ id }) => id);
  const cuts = cutWords(ids, scene.cuts);
  const drawNode = (node: SceneNode) => placedNode(stage, node, cuts.get(node.id));
  const drawMessage = (message: SceneMessage) => placedEnvelope(stage, message);
  const ownButton = (name: string, button: unknown) =>
    html`<div data-button=${name} style=${positioned(placement.buttons.get(name))}>${button}</div>`;
  const others = html`<button type="button" class="stage-others" @click=${() => stage.toggleOthers()}
    >${showsOthers ? 'Hide' : 'Show'} ${otherCount} other ${messagesWord(otherCount)}</button>`;
  const classes = { 'stage-drawing': true, [`form-${form}`]: true, 'is-column': isColumn };
  const { width = 0, height = 0, scale = 1 } = arrangement ?? {};
  // Scaling does not change the room that an element takes, so the margin does.
  const style = { width: px(width), height: px(height), scale, marginBottom: px(height * (scale - 1)) };
  return html`<div class=${classMap(classes)} style=${styleMap(style)}>
    ${wires(placement.placed, placement.around, blame, stage.pointedAt)}
    ${repeat(nodes, ({ id }) => id, drawNode)}
    ${repeat(drawn, ({ key }) => key, drawMessage)}
    ${heal === undefined ? nothing : ownButton('heal', moveButton(heal))}
    ${blame === undefined || otherCount === 0 ? nothing : ownButton('others', others)}
    <div class="stage-leaving" aria-hidden="true"></div>
  </div>`;
}

/** `cut`: which of its links are cut, in words. */
function placedNode(stage: Controller, node: SceneNode, cut: string | undefined) {
  const { id, menu, isSelected = false } = node;
  const { placement, scene } = stage;
  const { form, isColumn } = placement;
  const { blame, now } = scene;
  const isBlamed = blame?.nodes.includes(id) === true;
  const blamedSenders = blame?.messages.filter(({ to }) => to === id).map(({ from }) => from) ?? [];
  const buttons = buttonsOf(stage, node);
  const inHeading = isColumn && form !== 'tiny' ? buttons : undefined;
  const style = positioned(placement.arrangement?.places.get(id), {
    '--memory-height': px(placement.heightOf('memory', id)),
    '--disk-height': px(placement.heightOf('disk', id)),
  });
  const classes = { 'stage-node': true, 'is-blamed': isBlamed, 'is-selected': isSelected };
  const remark = isBlamed && blame?.outcome === 'violated' ? ', involved in the violation' : '';
  const more = opener(stage, { kind: 'node', id }, 'stage-opener', `More about ${id}`, nothing);
  return html`<div class=${classMap(classes)} style=${style} data-node=${id} role="group" tabindex="-1"
    aria-label="${id}, ${conditionOf(node)}${remark}">
    <p class="stage-spoken">${stateWords(node)}</p>
    ${card(node, { form, now, blamedSenders, inHeading })}
    ${menu !== undefined || form === 'tiny' ? more : nothing}
    ${inHeading === undefined ? buttons : nothing}
    ${below(stage, node, cut)}
  </div>`;
}

function opener(stage: Controller, opens: Opened, className: string, label: string, content: unknown) {
  const { kind, id } = opens;
  const isOpen = stage.opened?.kind === kind && stage.opened.id === id;
  return html`<button type="button" class=${className} data-opens="${kind} ${id}" aria-label=${label} title=${label}
    aria-haspopup="dialog" aria-expanded=${isOpen} @click=${() => stage.toggle(opens)}>${content}</button>`;
}

/** A tiny node has room for only its last move. Undefined if it has none. */
function buttonsOf(stage: Controller, { id, moves = [], received = [] }: SceneNode) {
  if (moves.length === 0 && received.length === 0) return undefined;
  const className = `stage-move ${received.some(({ move }) => move?.isSuggested) ? 'is-suggested' : ''}`;
  const content = html`${icon('message')}<span>Again</span>`;
  const again = opener(stage, { kind: 'received', id }, className, `Again: deliver a duplicate to ${id}`, content);
  const shown = stage.placement.form === 'tiny' ? moves.slice(-1) : moves;
  return html`<div class="stage-moves">
    ${received.length === 0 ? nothing : again}${shown.map((move) => moveButton(move, id))}
  </div>`;
}

function below(stage: Controller, { id, outputs }: SceneNode, cut: string | undefined) {
  const { placement } = stage;
  const output = (text: string) => html`<p class="stage-output" aria-hidden="true">${text}</p>`;
  const cutNote = html`<p class="stage-cut">${icon('tear')}${cut}</p>`;
  const { length } = placement.stackAt(id);
  const label = `${length} more ${messagesWord(length)} for ${id}`;
  const stack = opener(stage, { kind: 'stack', id }, 'stage-stack', label, html`${icon('message')}${length} more`);
  const former = stage.scene.blame?.former?.find(({ node }) => node === id);
  return html`<div class="stage-below">
    ${former === undefined ? nothing : formerNote(former)}
    ${(placement.form === 'tiny' ? outputs.slice(-1) : outputs).map(output)}
    ${cut === undefined ? nothing : cutNote} ${length === 0 ? nothing : stack}
  </div>`;
}

function formerNote({ words, hadAuthority }: FormerState) {
  return html`<p class=${classMap({ 'stage-former': true, 'had-authority': hadAuthority })}
    >${hadAuthority ? icon('crown') : nothing}${words}</p>`;
}

function placedEnvelope(stage: Controller, message: SceneMessage) {
  const { key, from } = message;
  const { placed, arrangement, isColumn } = stage.placement;
  const rect = placed.get(key)?.rect;
  const { x, y } = rect === undefined ? { x: 0, y: 0 } : centreOf(rect);
  const { width = 0, height = 0 } = arrangement ?? {};
  return envelope(message, {
    route: isColumn ? `from ${from}` : undefined,
    classes: {
      'is-unplaced': rect === undefined,
      'is-cut': isCut(stage.scene.cuts, from, message.to),
      'is-blamed': stage.scene.blame?.messages.includes(message) === true,
      // Its raw fields appear on the side where there is room.
      'is-right': x > width / 2,
      'is-low': y > height / 2,
    },
    at: rect,
    open: () => stage.toggle({ kind: 'message', id: key }),
    point: (isPointedAt) => stage.pointAt(isPointedAt ? key : undefined),
  });
}

/** `anchor`: a selector for what it stands beside. Undefined if what it was about has gone. */
export function popupOf(stage: Controller, { kind, id }: Opened) {
  const { placement, scene } = stage;
  const openerOf = (name: string) => `[data-opens="${CSS.escape(name)}"]`;
  if (kind === 'message') {
    const message = placement.listing.shown.find(({ key }) => key === id);
    if (message === undefined) return undefined;
    const anchor = placement.placed.has(id) ? `[data-message="${CSS.escape(id)}"]` : openerOf(`stack ${message.to}`);
    return { anchor, label: `Message from ${message.from} to ${message.to}`, content: message.menu?.() };
  }
  const node = scene.nodes.find((it) => it.id === id);
  if (node === undefined) return undefined;
  const anchor = openerOf(`${kind} ${id}`);
  if (kind === 'node') return { anchor, label: `Node ${id}`, content: nodeInFull(stage, node) };
  const label = kind === 'stack' ? `More messages for ${id}` : `Deliver a duplicate to ${id}`;
  const messages = kind === 'stack' ? placement.stackAt(id) : (node.received ?? []);
  return { anchor, label, content: html`<p class="stage-title">${label}</p>${envelopeList(stage, messages)}` };
}

function envelopeList(stage: Controller, messages: readonly SceneMessage[]) {
  const item = (message: SceneMessage) => {
    const { key, move } = message;
    const make = () => {
      stage.close();
      move?.make();
    };
    const open = () => stage.toggle({ kind: 'message', id: key });
    return envelope({ ...message, move: move && { ...move, make } }, { open });
  };
  return html`<div class="stage-list">${repeat(messages, ({ key }) => key, item)}</div>`;
}

/** What a tiny node has no room for, and then the host's controls. */
function nodeInFull({ placement, scene }: Controller, node: SceneNode) {
  const { id, moves = [], menu } = node;
  if (placement.form !== 'tiny') return menu?.();
  const buttons = html`<div class="stage-list">${moves.map((move) => moveButton(move, id))}</div>`;
  return html`<div class="stage-in-full">${card(node, { form: 'full', now: scene.now, blamedSenders: [] })}</div>
    ${moves.length > 1 ? buttons : nothing} ${menu?.()}`;
}
