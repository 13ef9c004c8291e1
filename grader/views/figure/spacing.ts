/** Decides where the lanes and the points of a figure lie. */
import type { FigureContent, Message, Point } from './content.ts';
import { type Position, type Rect, rectAt, type Size } from './geometry.ts';
import { SLIDE } from './slide.ts';
import { textSize, textWidth } from './text.ts';

export const MARK_SIZE: Size = { width: 34, height: 34 };

/** The least distance between two lanes, which leaves room for a label between two boxes, and the greatest. */
const PITCH_MIN = 88;
const PITCH_MAX = 280;
/** The height of a bracket above the lanes, with its label. */
const BRACKET_HEIGHT = 40;
/** The least distance between two things on one lane, and between two points of which one is later. */
const GAP = 16;
const LATER = 20;
/** A short run is spread out by at most this factor. */
const STRETCH_MAX = 3;
const RIGHT_MARGIN = 28;

/** The vertical layout, and what else is the same for any spacing of the points. */
export interface Frame {
  /** The y coordinate of each lifeline. */
  readonly lanes: readonly number[];
  readonly pitch: number;
  /** The y coordinate of each partition. */
  readonly partitions: readonly number[];
  readonly height: number;
  /** Where the lifelines begin, after the names. */
  readonly left: number;
}

export function frameOf({ lanes, points, intervals, partitions, quorums }: FigureContent): Frame {
  const marginOf = (lane: number) => {
    const own = points.filter((point) => point.lane === lane);
    const hasText =
      own.some(({ aside }) => aside !== undefined) ||
      intervals.some((it) => it.lane === lane && it.kind !== 'down') ||
      quorums.some((quorum) => quorum.points.some((point) => points[point]?.lane === lane));
    return Math.max(21, ...own.map((point) => Math.ceil(sizeOf(point).height / 2))) + (hasText ? 44 : 26);
  };
  const brackets = partitions.filter(({ below }) => below === undefined);
  // Brackets that follow each other share a row.
  const rowOf = (bracket: (typeof brackets)[number]) =>
    brackets.slice(0, brackets.indexOf(bracket)).filter(({ to }) => (to ?? points.length) > bracket.from).length;
  const rows = Math.max(0, ...brackets.map((it) => rowOf(it) + 1));
  const top = rows * BRACKET_HEIGHT + marginOf(0);
  const bottom = marginOf(lanes.length - 1);
  const room = Math.floor((SLIDE.height - top - bottom) / Math.max(1, lanes.length - 1));
  const pitch = Math.max(PITCH_MIN, Math.min(PITCH_MAX, room));
  return {
    lanes: lanes.map((_, lane) => top + lane * pitch),
    pitch,
    partitions: partitions.map((it) =>
      it.below === undefined ? (rowOf(it) + 0.5) * BRACKET_HEIGHT : top + (it.below + 0.5) * pitch,
    ),
    height: top + (lanes.length - 1) * pitch + bottom,
    left: Math.max(...lanes.map(textWidth)) + 20,
  };
}

/** The size of a point's box or symbol. */
function sizeOf({ box, symbol, mark }: Point): Size {
  if (box !== undefined) {
    const { width, height } = textSize(box.text);
    return { width: Math.max(42, width + 22), height: height + 12 };
  }
  if (mark !== undefined && symbol !== 'cross') return MARK_SIZE;
  const side = { none: 0, dot: 14, timer: 26, cross: 26 }[symbol];
  return { width: side, height: side };
}

/** How far the centre of a point's box lies to the right of the point. */
function offsetOf(point: Point): number {
  const inset = Math.max(0, sizeOf(point).width / 2 - 17);
  if (point.bounds === 'start') return inset;
  return point.bounds === 'end' ? -inset : 0;
}

/** How far to the right the arrow of a message that gets nowhere reaches. The copies of a broadcast fan out. */
export function stubWidth({ label, from, lane }: Message, { points }: FigureContent): number {
  const lanesPassed = Math.max(0, Math.abs(lane - (points[from]?.lane ?? lane)) - 1);
  return Math.max(80, 0.5 * textSize(label.text).width) + 36 * lanesPassed;
}

export interface Spacing {
  readonly positions: readonly Position[];
  /** The box or symbol of each point. */
  readonly rects: readonly Rect[];
  readonly width: number;
  /** The width before the points were spread out. */
  readonly widthNeeded: number;
}

/** The point `after` must lie at least `distance` to the right of the point `before`. */
interface Constraint {
  readonly before: number;
  readonly distance: number;
}

/**
 * Returns a function that puts each point as far left as it may go, plus its `extra` distance, and then spreads the
 * points over `width`. Distances are not to scale, but a later point always lies further right.
 */
export function spacer(content: FigureContent, frame: Frame, width: number): (extra: readonly number[]) => Spacing {
  const { points, messages, intervals, partitions } = content;
  const sizes = points.map(sizeOf);
  const offsets = points.map(offsetOf);
  const reachLeft = (point: number) => (sizes[point]?.width ?? 0) / 2 - (offsets[point] ?? 0);
  const reachRight = (point: number) => (sizes[point]?.width ?? 0) / 2 + (offsets[point] ?? 0);
  const constraints = constraintsOf(content, frame, reachLeft, reachRight);
  /** How much room each point needs between itself and the right edge. */
  const tails = points.map(({ aside }, point) => {
    const isOpen = ({ from, to }: Pick<Message, 'from' | 'to'>) => from === point && to === undefined;
    return Math.max(
      reachRight(point),
      textSize(aside?.text ?? '').width,
      ...messages.filter(isOpen).map((it) => stubWidth(it, content) + 14),
      ...intervals.filter(isOpen).map(({ label }) => textSize(label.text).width),
      ...partitions.filter(isOpen).map(({ label }) => textWidth(label)),
    );
  });
  const ys = points.map(({ lane }, point) =>
    lane === undefined
      ? frame.partitions[partitions.findIndex(({ from, to }) => from === point || to === point)]
      : frame.lanes[lane],
  );

  return (extra) => {
    const tight: number[] = [];
    for (const [point, own] of constraints.entries()) {
      let x = reachLeft(point) + (sizes[point]?.width ? GAP : 0);
      for (const { before, distance } of own) x = Math.max(x, (tight[before] ?? 0) + distance);
      tight.push(x + (extra[point] ?? 0));
    }
    // The margin before the first event is not spread out.
    const start = tight[points.findIndex(({ step }) => step > 0)] ?? 0;
    const origin = frame.left + start;
    const room = width - RIGHT_MARGIN - origin;
    const factors = tight.map((x, point) => (x > start ? (room - (tails[point] ?? 0)) / (x - start) : STRETCH_MAX));
    const stretch = Math.max(1, Math.min(STRETCH_MAX, ...factors));
    const xs = tight.map((x) => Math.floor(x > start ? origin + (x - start) * stretch : frame.left + x));
    const widthOf = (all: readonly number[]) =>
      Math.ceil(Math.max(frame.left, ...all.map((x, point) => x + (tails[point] ?? 0))) + RIGHT_MARGIN);
    const positions = xs.map((x, point): Position => [x, ys[point] ?? 0]);
    return {
      positions,
      rects: positions.map(([x, y], point) => rectAt([x + (offsets[point] ?? 0), y], sizes[point] ?? MARK_SIZE)),
      width: Math.max(Math.round(0.7 * width), widthOf(xs)),
      widthNeeded: widthOf(tight.map((x) => frame.left + x)),
    };
  };
}

/** For each point, what keeps it from going further left. */
function constraintsOf(
  content: FigureContent,
  { pitch }: Frame,
  reachLeft: (point: number) => number,
  reachRight: (point: number) => number,
): Constraint[][] {
  const { points, messages, intervals, partitions } = content;
  const apart = (before: number, after: number) => ({ before, distance: reachRight(before) + GAP + reachLeft(after) });
  const constraints = points.map(({ lane, isLater, box, aside, bounds }, after) => {
    const earlier = points.slice(0, after);
    const own: Constraint[] = after === 0 ? [] : [{ before: after - 1, distance: isLater ? LATER : 0 }];
    // Boxes are wide, so one that comes later must be further right than a dot would need to be.
    const lastBox = earlier.findLastIndex((it) => it.box !== undefined);
    if (box !== undefined && lastBox >= 0 && points.slice(lastBox + 1, after + 1).some((it) => it.isLater))
      own.push({ before: lastBox, distance: 2.5 * LATER });
    const neighbour = earlier.findLastIndex((it) => it.lane === lane);
    if (neighbour >= 0) own.push(apart(neighbour, after));

    // What is said beside a lifeline must end before the next thing that is said there.
    const said = earlier.findLastIndex((it) => it.lane === lane && it.aside !== undefined);
    const text = earlier[said]?.aside?.text;
    const distance = textSize(text ?? '').width + GAP;
    if (text !== undefined && aside !== undefined) own.push({ before: said, distance });
    // The state in which a node starts comes before anything that it does.
    if (text !== undefined && box !== undefined && earlier[said]?.step === 0)
      own.push({ before: said, distance: distance + reachLeft(after) - GAP });

    // Operations overlap in the figure only if they overlap in the run.
    if (bounds === 'start' || bounds === 'both')
      for (const [before, other] of earlier.entries())
        if (other.bounds === 'end' || other.bounds === 'both') own.push(apart(before, after));
    return own;
  });

  for (const { from, to, lane } of messages) {
    const height = Math.abs(lane - (points[from]?.lane ?? lane)) * pitch;
    const distance = height === 0 ? 110 : Math.min(100, 30 + height / 5);
    if (to !== undefined) constraints[to]?.push({ before: from, distance });
  }
  // A message that a partition stops must end before the partition does.
  for (const { from, to = -1 } of partitions)
    for (const message of messages)
      if (message.isLost && message.to === undefined && from <= message.from && message.from < to)
        constraints[to]?.push({ before: message.from, distance: stubWidth(message, content) + GAP });
  for (const { from, to, label } of intervals)
    if (to !== undefined && to > from)
      constraints[to]?.push({ before: from, distance: Math.max(50, textSize(label.text).width + GAP) });
  return constraints;
}
