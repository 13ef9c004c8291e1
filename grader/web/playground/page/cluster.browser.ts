/** Draws a cluster: its nodes with their timers, the cut links, and the messages in flight. See `cluster.css`. */
import { html, nothing, svg } from 'lit-html';
import { classMap } from 'lit-html/directives/class-map.js';
import { repeat } from 'lit-html/directives/repeat.js';
import type { NodeId } from '#contract';
import { colourClass } from '../../../views/picture/svg.ts';
import { type Arrangement, arrange, type Place, RADIUS, type Route, routeOf, type Size } from '../geometry.ts';
import { HELD_SHARE, type Scene, type SceneMessage, type SceneNode } from '../scene.ts';

export interface Selection {
  readonly selected: SceneNode | SceneMessage | undefined;
  /** `message`: its key. */
  readonly select: (node: NodeId | undefined, message?: string) => void;
}

/** In the units of the view box. */
const DOT = 10;
const LANE = 10;
const CAPTION_LETTER = 6.3;
const CAPTION_LINE = 12;
const TIMER_ARCS = 2;

/**
 * `now`: in µs, from `Frame.at` up to `Frame.nextAt`. Without `selection`, the drawing is only an image. `size`: the
 * pixels that it should fill.
 */
export function clusterDrawing(
  scene: Scene,
  now: number,
  selection?: Selection,
  size: Size = { width: 440, height: 400 },
) {
  const ids = scene.nodes.map(({ id }) => id);
  const arrangement = arrange(ids, scene.layout, size);
  const { width, height, backdrops } = arrangement;
  const backdrop = ({ x, y, width, height, rounding }: Arrangement['backdrops'][number]) =>
    svg`<rect class="backdrop" x=${x} y=${y} width=${width} height=${height} rx=${rounding.x} ry=${rounding.y}/>`;
  return html`<svg class="cluster" viewBox="${-width / 2} ${-height / 2} ${width} ${height}"
    role=${selection ? 'group' : 'img'} aria-label="The cluster">
    <g aria-hidden="true">${backdrops.map(backdrop)}${cutLinks(scene, arrangement)}</g>
    ${scene.nodes.map((node) => nodeShape(scene, node, now, arrangement, selection))}
    <g aria-hidden="true">${messageDots(scene, now, arrangement, selection)}</g>
  </svg>`;
}

function messageDots({ messages }: Scene, now: number, arrangement: Arrangement, selection: Selection | undefined) {
  const route = ({ from, to }: SceneMessage) => routeOf(arrangement, from, to, LANE);
  const progress = progressOf(messages, now, (it) => route(it).length);
  const dot = (message: SceneMessage) => {
    const { at } = route(message);
    const share = progress.get(message) ?? 0;
    const { x, y } = at(share);
    const next = at(share + 0.01);
    const degrees = (Math.atan2(next.y - y, next.x - x) * 180) / Math.PI;
    const states = { selected: message === selection?.selected, held: message.arrives === undefined };
    return svg`<g class=${classMap({ message: true, [colourClass(message.mark.colour)]: true, ...states })}
      transform="translate(${x} ${y})" data-message=${message.key}
      @pointerdown=${() => selection?.select(undefined, message.key)}>
      <title>${message.text}</title><path d="M${DOT - 2} -5L${DOT + 5} 0L${DOT - 2} 5Z" transform="rotate(${degrees})"/>
      <circle r=${DOT}/><text y="3.3">${message.mark.label}</text></g>`;
  };
  return repeat(messages, ({ key }) => key, dot);
}

/** How far each message has come, from 0 to 1. Messages on one link are nudged apart, so that all stay visible. */
function progressOf(messages: readonly SceneMessage[], now: number, lengthOf: (it: SceneMessage) => number) {
  const shareOf = ({ left, arrives }: SceneMessage) =>
    arrives === undefined ? HELD_SHARE : Math.min(1, (now - left) / Math.max(1, arrives - left));
  const progress = new Map<SceneMessage, number>();
  const behind = new Map<string, number>();
  for (const message of messages.toReversed().sort((a, b) => shareOf(a) - shareOf(b))) {
    const { from, to, arrives } = message;
    const link = JSON.stringify([from, to]);
    const others = messages.filter((it) => it !== message && it.from === from && it.to === to).length;
    const gap = Math.min((2.2 * DOT) / Math.max(1, lengthOf(message)), 1 / Math.max(1, others));
    // A queue of held messages starts further back, so that it fits on the link.
    const wanted = arrives === undefined ? Math.min(HELD_SHARE, 1 - others * gap) : shareOf(message);
    const share = Math.min(1, Math.max(wanted, behind.get(link) ?? 0));
    behind.set(link, share + gap);
    progress.set(message, share);
  }
  return progress;
}

/** If only one direction of a link is cut, its line goes only part of the way. */
function cutLinks({ cuts }: Scene, arrangement: Arrangement) {
  return cuts.map(([from, to]) => {
    const isBothWays = cuts.some(([a, b]) => a === to && b === from);
    if (!isBothWays) return crossedLine(routeOf(arrangement, from, to, LANE), 0.42, 0.42);
    return from < to ? crossedLine(routeOf(arrangement, from, to, 0), 1, 0.5) : nothing;
  });
}

/** `end` and `cross`: shares of the route. */
function crossedLine({ at }: Route, end: number, cross: number) {
  const PIECES = 12;
  const points = Array.from({ length: PIECES + 1 }, (_, i) => at((end * i) / PIECES));
  return svg`<polyline class="cut" points=${points.map(({ x, y }) => `${x},${y}`).join(' ')}/>
    <path class="cross" d="M${at(cross).x - 5} ${at(cross).y - 5}l10 10m0 -10l-10 10"/>`;
}

function nodeShape(scene: Scene, node: SceneNode, now: number, arrangement: Arrangement, selection?: Selection) {
  const place = arrangement.places.get(node.id);
  const { x = 0, y = 0 } = place ?? {};
  const row = scene.picture.rows.find((it) => it.node === node.id);
  const caption = conditionOf(node) || (row?.summary ?? '');
  const arcs = node.timers.slice(0, TIMER_ARCS).map(({ name, ms, due }, i) => {
    const left = due === undefined ? 1 : Math.max(0, Math.min(1, (due - now) / (1000 * ms || 1)));
    return svg`<circle class="timer ${due === undefined ? 'manual' : ''}" r=${RADIUS + 5 + 4 * i} pathLength="1"
      stroke-dasharray="${left} 1" transform="rotate(-90)"><title>Timer ${name}</title></circle>`;
  });
  const select = () => selection?.select(node.id);
  const selected = node === selection?.selected;
  const states = { selected, highlighted: row?.isHighlighted === true, down: !node.isUp, paused: node.isPaused };
  const nameSize = Math.min(row?.badge ? 12 : 14, (3.1 * RADIUS) / node.id.length);
  return svg`<g class=${classMap({ node: true, [colourClass(row?.colour)]: true, ...states })}
    transform="translate(${x} ${y})" role=${selection ? 'button' : nothing} tabindex=${selection ? 0 : nothing}
    aria-pressed=${selection ? selected : nothing} data-node=${node.id}
    @click=${select} @keydown=${({ key }: KeyboardEvent) => key === 'Enter' && select()}>
    <circle class="halo" r=${RADIUS + 12}/>${arcs}<circle class="body" r=${RADIUS}/>
    <text class="name" y=${row?.badge ? -4 : 5} font-size=${nameSize}>${node.id}</text>
    ${row?.badge ? svg` <text class="badge" y="13">${row.badge}</text>` : nothing}
    ${place && captionShape(scene, caption, place)}</g>`;
}

function captionShape({ hasTwoLineCaptions }: Scene, caption: string, { hasCaptionAbove, captionWidth }: Place) {
  const letters = captionWidth / CAPTION_LETTER;
  const lines = hasTwoLineCaptions ? wrapped(caption, letters) : [caption];
  const distance = RADIUS + (hasTwoLineCaptions ? 6 : 15);
  const top = hasCaptionAbove ? -distance - CAPTION_LINE * (lines.length - 1) : distance + 8;
  return lines.map(
    (line, i) => svg`<text class="node-caption" y=${top + CAPTION_LINE * i}>${shortened(line, letters)}</text>`,
  );
}

/** One line or two. It breaks after a clause if it can, and otherwise after a word. */
function wrapped(text: string, letters: number): string[] {
  if (text.length <= letters) return [text];
  for (const separator of [', ', ' ']) {
    const end = text.lastIndexOf(separator, letters);
    if (end > 0) return [text.slice(0, end), text.slice(end + separator.length)];
  }
  return [text];
}

/** Leaves out clauses from the end, and only then letters. */
function shortened(text: string, letters: number): string {
  const clauses = text.split(', ');
  while (clauses.length > 1 && clauses.join(', ').length > letters) clauses.pop();
  const kept = clauses.join(', ');
  if (kept.length <= letters) return kept;
  return letters < 2 ? '' : `${kept.slice(0, letters - 1).trimEnd()}…`;
}

/** '' for a node that is running normally. */
export function conditionOf({ isUp, hasStarted, isPaused, waiting }: SceneNode): string {
  if (isPaused) return waiting === 0 ? 'paused' : `paused, ${waiting} waiting`;
  if (isUp) return '';
  return hasStarted ? 'down' : 'not started';
}
