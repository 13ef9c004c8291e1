/** Decides where the nodes stand. It gets their measured sizes, so it works for any contents. */
import type { NodeId } from '#contract';
import type { Layout } from '../../grading/course/playground.ts';
import { clamp, collide, isInside, type Point, type Rect, type Size } from './geometry.ts';

/** The size of a node's memory and disk, and the room that its buttons take above, and its outputs below. */
export interface NodeSize extends Size {
  readonly id: NodeId;
  readonly above: number;
  readonly below: number;
  /** Its buttons start at its right edge. Default: it has none above it. */
  readonly buttonsWidth?: number;
}

export interface Arrangement extends Size {
  /** The top left corner of each node's memory. */
  readonly places: ReadonlyMap<NodeId, Point>;
  /** All its lengths are drawn this many times as large. */
  readonly scale: number;
}

const MARGIN = 6;
const SIDE_MARGIN = 22;
const NODE_GAP = 10;
/** Room for a node to grow, so that a first output or a longer log does not move the others. */
const SLACK = 24;
/** The rest of the stage is for the envelopes. */
const COVERED_MAX = 0.52;
/** The box for which the sizes were chosen. */
const LAPTOP: Size = { width: 1000, height: 520 };
const SCALE_MIN = 0.84;
const SCALE_MAX = 1.4;
const SCALE_STEP = 0.05;
/** On a large screen, neighbours are at most this far apart. */
const SPREAD_MAX: Size = { width: 420, height: 200 };

export interface NodeRects {
  /** Its memory and its disk. */
  readonly card: Rect;
  readonly buttons: Rect;
  /** All of it, including its crown and its outputs. */
  readonly bounds: Rect;
}

export function rectsOf(node: NodeSize, { places }: Arrangement): NodeRects {
  const { id, width, height, above, below, buttonsWidth = 0 } = node;
  const { x = 0, y = 0 } = places.get(id) ?? {};
  return {
    card: { x, y, width, height },
    buttons: { x: x + width - buttonsWidth, y: y - above, width: buttonsWidth, height: above },
    bounds: { x, y: y - above, width, height: above + height + below },
  };
}

function fits(nodes: readonly NodeSize[], arrangement: Arrangement, gap = 0): boolean {
  const all = nodes.map((node) => rectsOf(node, arrangement).bounds);
  return all.every((one, i) => isInside(one, arrangement) && !all.slice(0, i).some((it) => collide(one, it, gap)));
}

/**
 * For nodes that may have grown. One that has grown past the top or the bottom moves back inside, and the others stay
 * where they are. Undefined if that is not enough.
 */
export function keptInside(nodes: readonly NodeSize[], before: Arrangement): Arrangement | undefined {
  const places = nodes.map((node): [NodeId, Point] => {
    const { x, y } = rectsOf(node, before).card;
    return [node.id, { x, y: clamp(y, node.above, before.height - node.height - node.below) }];
  });
  const after = { ...before, places: new Map(places) };
  return fits(nodes, after) ? after : undefined;
}

/**
 * Undefined unless the nodes fit into the box, and leave room for envelopes. The drawing grows with a large box, and
 * shrinks a little to fit into a small one.
 */
export function arrangeWithin(nodes: readonly NodeSize[], layout: Layout, box: Size): Arrangement | undefined {
  const natural = clamp(Math.min(box.width / LAPTOP.width, box.height / LAPTOP.height), 1, SCALE_MAX);
  for (let scale = natural; scale >= SCALE_MIN; scale -= SCALE_STEP) {
    const found = arrangeAt(nodes, layout, box, scale);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Makes the stage as much higher than the box as it has to be. Undefined if the box is too narrow. */
export function arrangeTaller(nodes: readonly NodeSize[], layout: Layout, box: Size): Arrangement | undefined {
  const STEP = 20;
  const heightMax = inColumn(nodes, box).height + box.height;
  let found = arrangeWithin(nodes, layout, box);
  for (let height = box.height + STEP; found === undefined && height <= heightMax; height += STEP)
    found = arrangeAt(nodes, layout, { width: box.width, height }, SCALE_MIN);
  return found;
}

function arrangeAt(nodes: readonly NodeSize[], layout: Layout, room: Size, scale: number): Arrangement | undefined {
  const box = { width: Math.floor(room.width / scale), height: Math.floor(room.height / scale) };
  const covered = nodes.reduce((sum, it) => sum + it.width * (it.above + it.height + it.below), 0);
  if (covered > COVERED_MAX * box.width * box.height) return undefined;
  const ids = nodes.map(({ id }) => id);
  const grown = nodes.map((it) => ({ ...it, below: Math.max(it.below, SLACK) }));
  return patternsOf(ids, layout)
    .map((pattern) => ({ ...box, scale, places: spread(grown, pattern, box) }))
    .find((it) => fits(grown, it, NODE_GAP));
}

/** In a column, the room between a node and its envelopes. */
export const COLUMN_ARROW = 18;
/** In a column, the room for the stage's own buttons. */
const COLUMN_FOOTER = 36;

/** How wide the nodes and the envelopes of a column are on a stage of this width. */
export function columnWidths(stageWidth: number): { readonly node: number; readonly envelope: number } {
  const envelope = 112;
  return { envelope, node: Math.min(340, stageWidth - 2 * MARGIN - COLUMN_ARROW - envelope) };
}

/**
 * For a phone: one below the other, on the left. `hasFooter`: the stage has buttons of its own, below the last node.
 * `before`: where the nodes have stood so far. They then move only if one that has grown pushes them down.
 */
export function inColumn(nodes: readonly NodeSize[], box: Size, hasFooter = false, before?: Arrangement): Arrangement {
  // The footer counts even while there is none, so that it fits when it appears.
  const needed = nodes.reduce((sum, it) => sum + it.above + it.height + it.below, COLUMN_FOOTER);
  const gap = Math.floor(clamp((box.height - needed) / Math.max(1, nodes.length - 1), 0, SLACK));
  const places = new Map<NodeId, Point>();
  let bottom = 0;
  for (const { id, above, height, below } of nodes) {
    const wanted = before?.places.get(id)?.y ?? bottom + above + (places.size === 0 ? 0 : gap);
    const y = Math.max(wanted, bottom + above);
    places.set(id, { x: MARGIN, y });
    bottom = y + height + below;
  }
  const height = Math.max(box.height, bottom + (hasFooter ? COLUMN_FOOTER : 0));
  return { places, scale: 1, width: box.width, height };
}

/** Each node's position, from 0 to 1 in both directions. */
type Pattern = ReadonlyMap<NodeId, Point>;

/** From the best to the last resort. */
function patternsOf(ids: readonly NodeId[], layout: Layout): Pattern[] {
  const grids = [2, 3, 4, 6, 8].filter((count) => count < ids.length).map((count) => rows(split(ids, count)));
  const ungrouped = [ring(ids), ...grids];
  if (layout === 'ring') return ungrouped;
  const groups = rows(groupsOf(ids, 'rows' in layout ? layout.rows : layout.columns));
  const grouped = 'rows' in layout ? [groups, transposed(groups)] : [transposed(groups), groups];
  return [...grouped, ...ungrouped];
}

/** Nodes that the layout forgets get a group of their own. */
function groupsOf(ids: readonly NodeId[], named: readonly (readonly NodeId[])[]): NodeId[][] {
  const groups = named.map((group) => group.filter((id) => ids.includes(id)));
  const others = ids.filter((id) => !groups.flat().includes(id));
  return [...groups, others].filter((group) => group.length > 0);
}

function split(ids: readonly NodeId[], count: number): NodeId[][] {
  // Like the five on a die, which leaves room for envelopes on both sides of the first node.
  if (ids.length === 5 && count === 3) return [ids.slice(1, 3), ids.slice(0, 1), ids.slice(3)];
  const boundary = (group: number) => Math.ceil((group * ids.length) / count);
  return Array.from({ length: count }, (_, group) => ids.slice(boundary(group), boundary(group + 1)));
}

const shareOf = (place: number, count: number): number => (count < 2 ? 0.5 : place / (count - 1));

function rows(groups: readonly (readonly NodeId[])[]): Pattern {
  const longest = Math.max(...groups.map(({ length }) => length));
  const positions = groups.flatMap((group, row) =>
    group.map((id, member): [NodeId, Point] => {
      const x = shareOf(member + (longest - group.length) / 2, longest);
      return [id, { x, y: shareOf(row, groups.length) }];
    }),
  );
  return new Map(positions);
}

const transposed = (pattern: Pattern): Pattern => new Map([...pattern].map(([id, { x, y }]) => [id, { x: y, y: x }]));

/** Nodes are wider than they are high, so a regular pentagon would not fit into most boxes. */
const PENTAGON: readonly Point[] = [
  { x: 0.5, y: 0 },
  { x: 1, y: 0.2 },
  { x: 0.8, y: 1 },
  { x: 0.2, y: 1 },
  { x: 0, y: 0.2 },
];

function ring(ids: readonly NodeId[]): Pattern {
  const { length } = ids;
  if (length < 3) return rows([ids]);
  if (length === 5) return new Map(ids.map((id, i) => [id, PENTAGON[i] ?? { x: 0, y: 0 }]));
  // Three nodes read from left to right, with the second one lower. More go clockwise.
  const step = (length === 3 ? -2 * Math.PI : 2 * Math.PI) / length;
  const first = length % 2 === 1 && length > 3 ? 0 : -Math.PI / length;
  const stretched = (values: readonly number[]) =>
    values.map((it) => (it - Math.min(...values)) / (Math.max(...values) - Math.min(...values)));
  const xs = stretched(ids.map((_, i) => Math.sin(first + i * step)));
  const ys = stretched(ids.map((_, i) => -Math.cos(first + i * step)));
  return new Map(ids.map((id, i) => [id, { x: xs[i] ?? 0, y: ys[i] ?? 0 }]));
}

/** Stretches the pattern over the box. Nodes at the same height in the pattern get the same top edge. */
function spread(nodes: readonly NodeSize[], pattern: Pattern, box: Size): Arrangement['places'] {
  const positionOf = ({ id }: NodeSize) => pattern.get(id) ?? { x: 0, y: 0 };
  const largest = (of: (node: NodeSize) => number, among = nodes) => Math.max(0, ...among.map(of));
  const linesOn = (axis: 'x' | 'y') => new Set(nodes.map((it) => positionOf(it)[axis].toFixed(2))).size;
  const width = largest((it) => it.width);
  const height = largest((it) => it.above + it.height + it.below);
  const used = {
    width: Math.min(box.width - 2 * SIDE_MARGIN, linesOn('x') * (width + SPREAD_MAX.width) - SPREAD_MAX.width),
    height: Math.min(box.height - 2 * MARGIN, linesOn('y') * (height + SPREAD_MAX.height) - SPREAD_MAX.height),
  };
  const places = nodes.map((node): [NodeId, Point] => {
    const { x, y } = positionOf(node);
    const row = nodes.filter((it) => Math.abs(positionOf(it).y - y) < 0.01);
    const above = largest((it) => it.above, row);
    const rowHeight = above + largest((it) => it.height + it.below, row);
    const left = (box.width - used.width) / 2 + x * (used.width - node.width);
    const top = (box.height - used.height) / 2 + above + y * (used.height - rowHeight);
    return [node.id, { x: Math.round(left), y: Math.round(top) }];
  });
  return new Map(places);
}
