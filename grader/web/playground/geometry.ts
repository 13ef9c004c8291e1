/** Where the drawing of a cluster puts its nodes, and the routes of the messages between them. */
import type { NodeId } from '#contract';
import type { Layout } from '../../grading/course/playground.ts';

export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Size {
  readonly width: number;
  readonly height: number;
}

export interface Place extends Point {
  readonly hasCaptionAbove: boolean;
  /** The width that its caption may take. */
  readonly captionWidth: number;
}

/** Lengths are in the units of the view box, whose origin is its centre. */
export interface Arrangement extends Size {
  readonly places: ReadonlyMap<NodeId, Place>;
  /** The shapes behind the ring, or behind each row or column. `rounding`: the radii of the corners. */
  readonly backdrops: readonly (Point & Size & { readonly rounding: Point })[];
}

export const RADIUS = 23;
/** The room that a node needs, with its timers and its caption. */
const CELL: Size = { width: 96, height: 98 };
/** A large box spreads the nodes only this far apart, relative to what they need. */
const SPREAD_MAX = 1.9;
const SCALE_MAX = 1.5;
const CAPTION_WIDTH = 140;
/** A ring of more nodes has no room for captions. */
const CAPTIONS_MAX = 12;

/** `box`: in pixels. The nodes spread out to fill it, so that text keeps its size in a box of any shape. */
export function arrange(ids: readonly NodeId[], layout: Layout, box: Size): Arrangement {
  const groups = layout === 'ring' ? [] : groupsOf(ids, 'rows' in layout ? layout.rows : layout.columns);
  const inRows = layout !== 'ring' && 'rows' in layout;
  const needed = layout === 'ring' ? ringSize(ids.length) : gridSize(groups, inRows);
  const fit = Math.min(box.width / needed.width, box.height / needed.height);
  const scale = fit < 1 ? fit : Math.min(SCALE_MAX, fit ** 0.4);
  const view = { width: box.width / scale, height: box.height / scale };
  const used = {
    width: Math.min(view.width, SPREAD_MAX * needed.width),
    height: Math.min(view.height, SPREAD_MAX * needed.height),
  };
  return { ...view, ...(layout === 'ring' ? ring(ids, used) : grid(groups, inRows, used)) };
}

/** The height at which the drawing does not have to shrink, in pixels. */
export function heightFor(ids: readonly NodeId[], layout: Layout): number {
  if (layout === 'ring') return ringSize(ids.length).height;
  const inRows = 'rows' in layout;
  return gridSize(groupsOf(ids, inRows ? layout.rows : layout.columns), inRows).height;
}

/** Nodes that the layout forgets get a group of their own. */
function groupsOf(ids: readonly NodeId[], named: readonly (readonly NodeId[])[]): NodeId[][] {
  const groups = named.map((group) => group.filter((id) => ids.includes(id)));
  const others = ids.filter((id) => !groups.flat().includes(id));
  return [...groups, others].filter((group) => group.length > 0);
}

/** Two nodes stand side by side. */
const ringSize = (count: number): Size => ({ width: 190 + 22 * count, height: count < 3 ? 104 : 130 + 20 * count });

function cellCounts(groups: readonly (readonly NodeId[])[], inRows: boolean) {
  const longest = Math.max(1, ...groups.map(({ length }) => length));
  return inRows ? { across: longest, down: groups.length } : { across: groups.length, down: longest };
}

function gridSize(groups: readonly (readonly NodeId[])[], inRows: boolean): Size {
  const { across, down } = cellCounts(groups, inRows);
  return { width: Math.max(2, across) * CELL.width, height: Math.max(1, down) * CELL.height };
}

function ring(ids: readonly NodeId[], { width, height }: Size) {
  const { length } = ids;
  const angles = ids.map((_, i) => (2 * Math.PI * i) / length - (length === 2 ? Math.PI / 2 : 0));
  // With an odd number of nodes none is at the very bottom, so the ring can be larger and lower.
  const depth = length < 3 ? 1 : Math.max(...angles.map((angle) => -Math.cos(angle)));
  const tallest = Math.min((height - 2 * (RADIUS + 28)) / (1 + depth), height / (3 - depth));
  const widest = width / 2 - 62;
  const ry = length < 3 ? 0 : Math.min(tallest, 1.2 * widest);
  const aspectRatioMax = length === 3 ? 2 : 1.6;
  const rxMax = length === 2 ? width : aspectRatioMax * tallest;
  const rx = length < 2 ? 0 : Math.min(widest, rxMax);
  const centre = (ry * (1 - depth)) / 2;
  const gap = 2 * rx * Math.sin(Math.PI / length); // between the two lowest nodes
  const captionWidthAt = (angle: number) => {
    const isLowest = length > 2 && Math.cos(angle) < -0.7;
    return Math.min(CAPTION_WIDTH, isLowest ? gap : width - 2 * Math.abs(rx * Math.sin(angle)));
  };
  const placeOf = (angle = 0): Place => ({
    x: rx * Math.sin(angle),
    y: centre - ry * Math.cos(angle),
    hasCaptionAbove: length > 2 && Math.cos(angle) > 0.1,
    captionWidth: length > CAPTIONS_MAX ? 0 : captionWidthAt(angle),
  });
  return {
    places: new Map(ids.map((id, i) => [id, placeOf(angles[i])])),
    backdrops: [{ x: -rx, y: centre - ry, width: 2 * rx, height: 2 * ry, rounding: { x: rx, y: ry } }],
  };
}

function grid(groups: readonly (readonly NodeId[])[], inRows: boolean, { width, height }: Size) {
  const { across, down } = cellCounts(groups, inRows);
  const pitch = { x: width / Math.max(1, across), y: down < 2 ? 0 : (height - CELL.height) / (down - 1) };
  const cell = { width: Math.min(pitch.x - 8, CAPTION_WIDTH), height: CELL.height - 4 };
  const places = new Map<NodeId, Place>();
  const backdrops = groups.map((group, g) => {
    const centreOf = (member: number): Point => {
      const offsets = { group: g - (groups.length - 1) / 2, member: member - (group.length - 1) / 2 };
      const column = inRows ? offsets.member : offsets.group;
      const row = inRows ? offsets.group : offsets.member;
      return { x: column * pitch.x, y: row * pitch.y };
    };
    for (const [i, id] of group.entries()) {
      const { x, y } = centreOf(i);
      // The top row's messages leave downwards, so its captions go above it.
      const hasCaptionAbove = y < -1 && (inRows ? g : i) === 0;
      places.set(id, { x, y: y + (hasCaptionAbove ? 7 : -7), hasCaptionAbove, captionWidth: cell.width });
    }
    const first = centreOf(0);
    const last = centreOf(group.length - 1);
    return {
      x: first.x - cell.width / 2,
      y: first.y - cell.height / 2,
      width: last.x - first.x + cell.width,
      height: last.y - first.y + cell.height,
      rounding: { x: 14, y: 14 },
    };
  });
  return { places, backdrops };
}

export interface Route {
  readonly length: number;
  /** `share`: from 0 at the sender to 1 at the receiver. */
  readonly at: (share: number) => Point;
}

/** A route starts and ends this far from the centres of its nodes. */
const MARGIN = RADIUS + 12;

/**
 * `lane`: how far the route keeps to the right, so that the two directions do not collide. It bends round a node that
 * is in the way. A node's messages to itself stay beside it.
 */
export function routeOf({ places }: Arrangement, sender: NodeId, receiver: NodeId, lane: number): Route {
  const from = places.get(sender) ?? { x: 0, y: 0 };
  const to = places.get(receiver) ?? from;
  const distance = Math.hypot(to.x - from.x, to.y - from.y);
  if (distance === 0) return { length: 0, at: (share) => ({ x: from.x + MARGIN + share, y: from.y }) };
  const ahead = { x: (to.x - from.x) / distance, y: (to.y - from.y) / distance };
  const alongOf = ({ x, y }: Point) => (x - from.x) * ahead.x + (y - from.y) * ahead.y;
  const rightOf = ({ x, y }: Point) => (y - from.y) * ahead.x - (x - from.x) * ahead.y;
  const isBlocked = [...places.values()].some(
    (it) => Math.abs(rightOf(it)) < RADIUS / 2 && alongOf(it) > RADIUS && alongOf(it) < distance - RADIUS,
  );
  // Towards the centre, where there is room. The point is slightly off it, so that a route through it bends too.
  const bend = isBlocked ? (2 * RADIUS + 4) * Math.sign(rightOf({ x: 1, y: -20 })) : 0;
  const margin = Math.min(MARGIN, distance / 2 - 1);
  const length = distance - 2 * margin;
  const at = (share: number): Point => {
    const along = margin + share * length;
    const right = lane + bend * Math.sin((Math.PI * along) / distance);
    return { x: from.x + ahead.x * along - ahead.y * right, y: from.y + ahead.y * along + ahead.x * right };
  };
  return { length, at };
}
