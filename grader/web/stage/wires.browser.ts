/** Draws what lies behind the nodes and envelopes: their arrows, the tear, and the line that joins two blamed nodes. */
import { html, nothing, svg } from 'lit-html';
import { classMap } from 'lit-html/directives/class-map.js';
import { repeat } from 'lit-html/directives/repeat.js';
import type { Placed, Surroundings } from './envelopes.ts';
import { centreOf, clamp, clip, lengthOf, pointAlong, type Segment } from './geometry.ts';
import type { Blame } from './scene.ts';

const TOOTH = { length: 22, depth: 7 };
/** A thick line would stick out of the tip of its arrowhead. */
const SHAFT_GAP = 8;

const pathOf = ([from, to]: Segment) => `M${from.x} ${from.y}L${to.x} ${to.y}`;

/** `pointedAt`: the key of the message under the pointer. */
export function wires(
  placed: ReadonlyMap<string, Placed>,
  around: Surroundings | undefined,
  blame: Blame | undefined,
  pointedAt: string | undefined,
) {
  const wire = ([key, { tail, arrow }]: readonly [string, Placed]) => {
    const [from, to] = arrow;
    const degrees = (Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI;
    const shaft = [from, pointAlong(arrow, clamp(1 - SHAFT_GAP / Math.max(1, lengthOf(arrow)), 0, 1))] as const;
    const isBlamed = blame?.messages.some((it) => it.key === key) === true;
    const classes = { 'stage-wire': true, 'is-blamed': isBlamed, 'is-pointed-at': key === pointedAt };
    return svg`<g class=${classMap(classes)} data-wire=${key}>
      <path d="${tail === undefined ? '' : pathOf(tail)}${pathOf(shaft)}"/>
      <polygon points="0,0 -13,-7 -13,7" transform="translate(${to.x} ${to.y}) rotate(${degrees})"/></g>`;
  };
  const tear = (piece: Segment) => svg`<path class="stage-tear" d="${zigzag(piece, -4)}${zigzag(piece, 4)}"/>`;
  return html`<svg class="stage-wires" aria-hidden="true">${around && blame ? join(around, blame) : nothing}
    ${around?.tear.map(tear)}
    ${repeat(placed, ([key]) => key, wire)}</svg>`;
}

/** Only a pair is joined, and only if the line would not seem to end at a third node. */
function join(around: Surroundings, { nodes: blamed, outcome }: Blame) {
  const cards = [...around.nodes].map(([id, { card }]) => ({ card, isBlamed: blamed.includes(id) }));
  const [one, other, third] = cards.filter(({ isBlamed }) => isBlamed).map(({ card }) => centreOf(card));
  if (outcome !== 'violated' || one === undefined || other === undefined || third !== undefined) return nothing;
  const line = [one, other] as const;
  const isBlocked = cards.some(({ card, isBlamed }) => !isBlamed && clip(line, card) !== undefined);
  return isBlocked || around.isColumn ? nothing : svg`<path class="stage-join" d=${pathOf(line)}/>`;
}

/** A path along the line, `offset` pixels to its side. */
function zigzag(line: Segment, offset: number): string {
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
