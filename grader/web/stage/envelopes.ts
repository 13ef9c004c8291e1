/**
 * Finds a place for each envelope. An envelope never overlaps a node or another envelope, and it keeps its place for as
 * long as it can. One that finds no place joins the stack at its receiver.
 */
import type { NodeId } from '#contract';
import { COLUMN_ARROW, type NodeRects } from './arrange.ts';
import {
  centreOf,
  clip,
  collide,
  crossing,
  gapBetween,
  grown,
  isInside,
  lengthOf,
  type Point,
  pointAlong,
  type Rect,
  type Segment,
  type Size,
  segmentBetween,
  sideOf,
} from './geometry.ts';

export interface Envelope extends Size {
  readonly key: string;
  readonly from: NodeId;
  readonly to: NodeId;
  /** Its link is cut. */
  readonly isCut: boolean;
}

/** All that is on the stage before the envelopes. */
export interface Surroundings extends Size {
  readonly nodes: ReadonlyMap<NodeId, NodeRects>;
  /** The stage's own buttons. */
  readonly obstacles: readonly Rect[];
  readonly tear: readonly Segment[];
  /** The nodes are in one column, and envelopes wait beside their receivers. */
  readonly isColumn: boolean;
}

export interface Placed {
  readonly envelope: Envelope;
  readonly rect: Rect;
  /** From the sender to the envelope. A column has no room for it. */
  readonly tail: Segment | undefined;
  /** From the envelope to the receiver. */
  readonly arrow: Segment;
}

const GRID = 8;
const EDGE = 4;
const GAP = { node: 8, envelope: 8, inColumn: 4 };
const ARROW_MIN = 18;
const TEAR_GAP = 14;
/** A wire that comes this close to an envelope seems to touch it. */
const CLEARANCE = 7;
/** A shorter wire looks cramped. */
const WIRE_BEST = 38;
/** How far the messages of one direction keep to the left of the line between their nodes. */
const LANE = 46;

/** In pixels of wire that would be just as bad. */
const COST = {
  throughNode: 500,
  throughButtons: 100,
  throughEnvelope: 110,
  onTear: 300,
  underPointer: 150,
  slanted: 40,
};

/**
 * `envelopes`: the first get the best places. `before`: the last result for the same arrangement of the nodes. The
 * places that have just been vacated are avoided, because the pointer is probably still there.
 */
export function placeEnvelopes(
  envelopes: readonly Envelope[],
  around: Surroundings,
  before: ReadonlyMap<string, Placed>,
): Map<string, Placed> {
  const placed = new Map<string, Placed>();
  const taken = () => [...placed.values()].map(({ rect }) => rect);
  for (const envelope of envelopes) {
    const old = before.get(envelope.key)?.rect;
    const rect = old && { ...old, width: envelope.width, height: envelope.height };
    if (rect !== undefined && isFree(rect, around, taken())) placed.set(envelope.key, wired(envelope, rect, around));
  }
  const vacated = [...before].filter(([key]) => !placed.has(key)).map(([, { rect }]) => rect);
  for (const envelope of envelopes) {
    if (placed.has(envelope.key)) continue;
    const others = [...placed.values()];
    const rects = taken();
    let best: Placed | undefined;
    let lowest = Number.POSITIVE_INFINITY;
    for (const rect of spotsFor(envelope, around)) {
      if (leastCostOf(envelope, rect, around) >= lowest || !isFree(rect, around, rects)) continue;
      const candidate = wired(envelope, rect, around);
      const ownCost = around.isColumn ? rect.x + rect.y : costOfWires(candidate, around);
      if (ownCost >= lowest) continue; // the rest is slower to work out
      const isUnderPointer = !around.isColumn && vacated.some((it) => collide(rect, it));
      const cost = ownCost + costOfCrossings(candidate, around, others) + (isUnderPointer ? COST.underPointer : 0);
      if (cost < lowest) {
        best = candidate;
        lowest = cost;
      }
    }
    if (best !== undefined) placed.set(envelope.key, best);
  }
  return placed;
}

/** The free place that is nearest to this point, or else the bottom right corner. */
export function spotNear(point: Point, size: Size, around: Surroundings): Rect {
  const distanceOf = (rect: Rect) => lengthOf([centreOf(rect), point]);
  const free = gridOf(size, around).filter((it) => isFree(it, around, []));
  const corner = { ...size, x: around.width - size.width - EDGE, y: around.height - size.height - EDGE };
  return free.reduce((best, it) => (distanceOf(it) < distanceOf(best) ? it : best), free[0] ?? corner);
}

function gridOf({ width, height }: Size, box: Size): Rect[] {
  const spots: Rect[] = [];
  for (let y = EDGE; y + height <= box.height - EDGE; y += GRID)
    for (let x = EDGE; x + width <= box.width - EDGE; x += GRID) spots.push({ x, y, width, height });
  return spots;
}

function spotsFor(envelope: Envelope, around: Surroundings): Rect[] {
  if (!around.isColumn) return gridOf(envelope, around);
  const { width, height, to } = envelope;
  const { card, bounds } = nodeAt(to, around);
  const bottom = bounds.y + bounds.height - GAP.inColumn;
  const spots: Rect[] = [];
  for (let x = card.x + card.width + COLUMN_ARROW; x + width <= around.width; x += width + GAP.inColumn)
    for (let y = card.y; y + height <= bottom; y++) spots.push({ x, y, width, height });
  return spots;
}

function isFree(rect: Rect, around: Surroundings, envelopes: readonly Rect[]): boolean {
  if (!isInside(rect, around)) return false;
  for (const { bounds } of around.nodes.values()) if (collide(rect, bounds, GAP.node)) return false;
  const gap = around.isColumn ? GAP.inColumn : GAP.envelope;
  return !envelopes.some((it) => collide(rect, it, gap)) && !around.obstacles.some((it) => collide(rect, it, gap));
}

const NOWHERE: Rect = { x: 0, y: 0, width: 0, height: 0 };
const nodeAt = (id: NodeId, { nodes }: Surroundings) =>
  nodes.get(id) ?? { card: NOWHERE, buttons: NOWHERE, bounds: NOWHERE };

function wired(envelope: Envelope, rect: Rect, around: Surroundings): Placed {
  const { from, to, isCut } = envelope;
  if (around.isColumn) {
    const { y } = centreOf(rect);
    const arrow = [
      { x: rect.x, y },
      { x: rect.x - COLUMN_ARROW + 1, y },
    ] as const;
    return { envelope, rect, tail: undefined, arrow };
  }
  const [end, start] = segmentBetween(rect, nodeAt(from, around).card);
  const receiver = nodeAt(to, around);
  const whole = segmentBetween(rect, receiver.card);
  // An arrowhead behind the receiver's buttons could not be seen.
  const arrow = [whole[0], pointAlong(whole, clip(whole, receiver.buttons)?.enters ?? 1)] as const;
  const tail = from === to ? undefined : ([start, end] as const);
  return { envelope, rect, tail, arrow: isCut ? upTo(around.tear, arrow) : arrow };
}

/** The part of the arrow that lies before the tear. If it crosses none, it stops halfway. */
function upTo(tear: readonly Segment[], arrow: Segment): Segment {
  const shares = tear.flatMap((piece) => crossing(arrow, piece) ?? []);
  const end = shares.length === 0 ? 0.5 : Math.min(...shares) - TEAR_GAP / lengthOf(arrow);
  return [arrow[0], pointAlong(arrow, Math.max(0, end))];
}

const wiresOf = ({ tail, arrow }: Placed): Segment[] => (tail === undefined ? [arrow] : [tail, arrow]);

/** A lower bound that is quick to work out, and rules out most of the stage. */
function leastCostOf({ from, to }: Envelope, rect: Rect, around: Surroundings): number {
  if (around.isColumn) return 0;
  return (
    (from === to ? 0 : gapBetween(rect, nodeAt(from, around).bounds)) + gapBetween(rect, nodeAt(to, around).bounds)
  );
}

/** Short and straight wires are best. The first envelope of a link gets the place nearest to the receiver. */
function costOfWires(placed: Placed, around: Surroundings): number {
  const { envelope, rect, arrow } = placed;
  if (lengthOf(arrow) < ARROW_MIN) return Number.POSITIVE_INFINITY;
  const link = [centreOf(nodeAt(envelope.from, around).card), centreOf(nodeAt(envelope.to, around).card)] as const;
  let cost = 0.1 * lengthOf(arrow) + 0.3 * Math.abs(sideOf(centreOf(rect), link) - LANE);
  for (const wire of wiresOf(placed)) {
    const isSlanted = wire[0].x !== wire[1].x && wire[0].y !== wire[1].y;
    cost += lengthOf(wire) + 4 * Math.max(0, WIRE_BEST - lengthOf(wire)) + (isSlanted ? COST.slanted : 0);
  }
  // The arrow of a cut link is short only because it stops at the tear.
  return envelope.isCut ? cost + lengthOf(segmentBetween(rect, nodeAt(envelope.to, around).card)) : cost;
}

/** A wire that passes behind something else seems to end there. */
function costOfCrossings(placed: Placed, around: Surroundings, others: readonly Placed[]): number {
  if (around.isColumn) return 0;
  const { envelope, rect } = placed;
  const { from, to } = envelope;
  const wires = wiresOf(placed);
  const crosses = (segments: readonly Segment[], it: Rect) => segments.some((wire) => clip(wire, it) !== undefined);
  let cost = 0;
  for (const [id, { buttons, bounds }] of around.nodes) {
    if (id !== from && id !== to && crosses(wires, bounds)) cost += COST.throughNode;
    else if (buttons.width > 0 && crosses(wires, grown(buttons, 1))) cost += COST.throughButtons;
  }
  for (const other of others) {
    if (other.envelope.from === from && other.envelope.to === to) continue;
    if (crosses(wires, grown(other.rect, CLEARANCE))) cost += COST.throughEnvelope;
    if (crosses(wiresOf(other), grown(rect, CLEARANCE))) cost += COST.throughEnvelope;
  }
  const { tear } = around;
  const isTorn = crosses(tear, grown(rect, TEAR_GAP));
  const isBeyond = wires.some((wire) => tear.some((piece) => crossing(wire, piece) !== undefined));
  // On the wrong side of the tear, a message would seem to have got through.
  if (envelope.isCut && (isTorn || isBeyond)) return Number.POSITIVE_INFINITY;
  return isTorn || isBeyond ? cost + COST.onTear : cost;
}
