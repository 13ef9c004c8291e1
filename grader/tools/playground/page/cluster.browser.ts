/** Draws a cluster: its nodes with their timers, the cut links, and the messages in flight. See `cluster.css`. */
import { html, nothing, svg } from 'lit-html';
import { repeat } from 'lit-html/directives/repeat.js';
import type { NodeId } from '#contract';
import { colourClass } from '#views/browser';
import type { Mark } from '../frame.ts';
import type { Scene, SceneMessage, SceneNode } from '../scene.ts';

export interface Selection {
  readonly selected: SceneNode | SceneMessage | undefined;
  /** `message`: its key. */
  readonly select: (node: NodeId | undefined, message?: string) => void;
}

interface Point {
  readonly x: number;
  readonly y: number;
}

/** In the units of the view box. */
const RING = 205;
const DOT = 12;
/** Messages keep to the right of the line between two nodes, so that the two directions do not collide. */
const LANE = 13;
const TIMER_ARCS = 2;
/** With more nodes there is no room for their summaries. */
const SUMMARIES_MAX = 12;

export const chip = ({ label, colour }: Mark) =>
  html`<span class="chip ${colourClass(colour)}" aria-hidden="true">${label}</span>`;

/** `now`: in µs, from `Frame.at` up to `Frame.nextAt`. Without `selection`, the drawing is only an image. */
export function clusterDrawing(frame: Scene, now: number, selection?: Selection) {
  const selected = selection?.selected;
  const { nodes } = frame;
  const radius = Math.min(36, (2.2 * RING) / nodes.length);
  const places = new Map(
    nodes.map(({ id }, i) => {
      const angle = (2 * Math.PI * i) / nodes.length - (nodes.length === 2 ? Math.PI / 2 : 0);
      const distance = nodes.length === 1 ? 0 : RING;
      return [id, { x: distance * Math.sin(angle), y: -distance * Math.cos(angle) }];
    }),
  );
  const placeOf = (node: string) => places.get(node) ?? { x: 0, y: 0 };
  const pathOf = (from: string, to: string) => laneOf(placeOf(from), placeOf(to), radius + DOT + 14);
  const progress = progressOf(frame.messages, now, (it) => pathOf(it.from, it.to).length);
  const dotOf = (it: SceneMessage) => {
    const { at, degrees } = pathOf(it.from, it.to);
    const { x, y } = at(progress.get(it) ?? 0);
    const label = it.mark.label;
    const colour = colourClass(it.mark.colour);
    return svg`<g class="message ${colour} ${it === selected ? 'selected' : ''} ${it.arrives === undefined ? 'held' : ''}"
      transform="translate(${x} ${y})" @pointerdown=${() => selection?.select(undefined, it.key)}>
      <title>${it.text}</title><path d="M${DOT - 3} -7L${DOT + 8} 0L${DOT - 3} 7Z" transform="rotate(${degrees})"/>
      <circle r=${DOT}/><text y="3.5">${label}</text></g>`;
  };
  const cutLink = ([from, to]: Scene['cuts'][number]) => {
    if (!frame.cuts.some(([a, b]) => a === to && b === from)) return cutOf(pathOf(from, to), 0.42, 0.42);
    return from < to ? cutOf(laneOf(placeOf(from), placeOf(to), radius + DOT + 14, 0), 1.05, 0.5) : nothing;
  };
  return html`<svg class="cluster" viewBox="-320 -300 640 600" role=${selection ? 'group' : 'img'} aria-label="The cluster">
    <circle class="orbit" r=${nodes.length > 1 ? RING : 0}></circle>
    <g aria-hidden="true">${frame.cuts.map(cutLink)}</g>
    ${nodes.map((node) => nodeOf(frame, now, node, { ...placeOf(node.id), radius }, selection))}
    <g aria-hidden="true">${repeat(frame.messages, ({ key }) => key, dotOf)}</g>
  </svg>`;
}

/** The path from one node to another, without `margin` at either end. A node's messages to itself stay beside it. */
function laneOf(from: Point, to: Point, margin: number, lane = LANE) {
  const distance = Math.hypot(to.x - from.x, to.y - from.y);
  const [dx, dy] = distance === 0 ? [1, 0] : [(to.x - from.x) / distance, (to.y - from.y) / distance];
  const length = Math.max(0, distance - 2 * margin);
  const at = (share: number): Point => {
    const along = (distance === 0 ? margin : Math.min(margin, distance / 2)) + share * length;
    return { x: from.x + dx * along - dy * lane, y: from.y + dy * along + dx * lane };
  };
  return { at, length, degrees: (Math.atan2(dy, dx) * 180) / Math.PI };
}

/** How far each message has come, from 0 to 1. Messages on one link are nudged apart, so that all stay visible. */
function progressOf(messages: readonly SceneMessage[], now: number, lengthOf: (it: SceneMessage) => number) {
  const shareOf = ({ left, arrives }: SceneMessage) =>
    arrives === undefined ? 0.4 : Math.min(1, (now - left) / Math.max(1, arrives - left));
  const progress = new Map<SceneMessage, number>();
  const behind = new Map<string, number>();
  for (const message of messages.toReversed().sort((a, b) => shareOf(a) - shareOf(b))) {
    const link = JSON.stringify([message.from, message.to]);
    const share = Math.min(1, Math.max(shareOf(message), behind.get(link) ?? 0));
    behind.set(link, share + (1.5 * DOT) / Math.max(1, lengthOf(message)));
    progress.set(message, share);
  }
  return progress;
}

/** A dashed line with a cross. If only one direction is cut, it goes only part of the way. */
function cutOf({ at }: ReturnType<typeof laneOf>, end: number, middle: number) {
  const from = at(-0.05);
  const to = at(end);
  const cross = at(middle);
  return svg`<path class="cut" d="M${from.x} ${from.y}L${to.x} ${to.y}"/>
    <path class="cross" d="M${cross.x - 6} ${cross.y - 6}l12 12m0 -12l-12 12"/>`;
}

function nodeOf(frame: Scene, now: number, node: SceneNode, place: Point & { radius: number }, selection?: Selection) {
  const isSelected = node === selection?.selected;
  const { x, y, radius } = place;
  const row = frame.picture.rows.find((it) => it.node === node.id);
  const condition = conditionOf(node);
  const summary = condition || (row?.summary ?? '');
  const arcs = node.timers.slice(0, TIMER_ARCS).map(({ name, ms, due }, i) => {
    const left = due === undefined ? 1 : Math.max(0, Math.min(1, (due - now) / (1000 * ms || 1)));
    return svg`<circle class="timer ${due === undefined ? 'manual' : ''}" r=${radius + 7 + 6 * i} pathLength="1"
      stroke-dasharray="${left} 1" transform="rotate(-90)"><title>Timer ${name}</title></circle>`;
  });
  const select = () => selection?.select(node.id);
  const below = y > 1 || Math.abs(y) < 1;
  const isRoomy = frame.nodes.length <= SUMMARIES_MAX;
  const classes = [colourClass(row?.colour), row?.isHighlighted && 'highlighted', isSelected && 'selected'];
  return svg`<g class="node ${[...classes, !node.isUp && 'down', node.isPaused && 'paused'].filter(Boolean).join(' ')}"
    transform="translate(${x} ${y})" role=${selection ? 'button' : nothing} tabindex=${selection ? 0 : nothing}
    aria-pressed=${selection ? isSelected : nothing}
    @click=${select} @keydown=${({ key }: KeyboardEvent) => key === 'Enter' && select()}>
    <circle class="halo" r=${radius + 19}/>${arcs}<circle class="body" r=${radius}/>
    <text class="name" y=${row?.badge && isRoomy ? -8 : 5} font-size=${Math.min(17, radius / 1.3)}>${node.id}</text>
    ${row?.badge && isRoomy ? svg` <text class="badge" y="19">${row.badge}</text>` : nothing}
    ${isRoomy ? svg` <text class="summary" y=${below ? radius + 38 : -radius - 27}>${summary}</text>` : nothing}</g>`;
}

/** '' for a node that is running normally. */
export const conditionOf = ({ isUp, hasStarted, isPaused, waiting }: SceneNode): string =>
  isPaused ? `paused${waiting === 0 ? '' : `, ${waiting} waiting`}` : isUp ? '' : hasStarted ? 'down' : 'not started';
