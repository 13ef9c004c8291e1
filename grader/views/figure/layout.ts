/**
 * Lays out a figure so that nothing overlaps. It starts with the points as close together as they may be, and moves
 * those that are involved in a collision further apart, for as long as that helps (hill climbing). The result depends
 * on nothing but the content.
 */
import { CLEARANCE, pathOf } from './arrows.ts';
import type { FigureContent, Look } from './content.ts';
import {
  along,
  crosses,
  grown,
  lengthOf,
  overlap,
  type Position,
  type Rect,
  rectAt,
  type Segment,
  segmentsOf,
} from './geometry.ts';
import { COLLISION_COST, type Collision, type FreeLabel, type Obstacles, placeLabels } from './labels.ts';
import { type Arranged, axisLabel, freeLabelsOf, quoted } from './places.ts';
import { SLIDE, sizeFaults, WIDTH_MAX } from './slide.ts';
import { type Frame, frameOf, type Spacing, spacer } from './spacing.ts';

export interface PlacedLabel {
  readonly kind: FreeLabel['kind'];
  readonly text: string;
  readonly look: Look;
  readonly rect: Rect;
  readonly step: number;
  /** The point that it says something about. */
  readonly point: number | undefined;
}

/** It is JSON data, so the browser can draw any step of a figure without laying it out. */
export interface FigureLayout extends Arranged {
  readonly labels: readonly PlacedLabel[];
}

export interface LaidOutFigure {
  readonly layout: FigureLayout;
  /** What overlaps, is clipped or does not fit on a slide, as clauses: `the label "ack" overlaps mark 2`. */
  readonly faults: readonly string[];
}

/** How much further right a point may be tried. A negative distance takes back what an earlier round has added. */
const MOVES = [30, 80, 170, -30, -80];
/** Bounds the search: how many layouts are tried, times the number of points in each, squared. */
const WORK_MAX = 30_000;
/** Below this cost, nothing collides and no arrow touches a label. */
const GOOD_ENOUGH = 25;

/** `width`: how far the figure is spread out. It is wider if it has to be. */
export function layOut(content: FigureContent, width = SLIDE.width): LaidOutFigure {
  const frame = frameOf(content);
  const space = spacer(content, frame, width);
  const tight = content.points.map(() => 0);
  let best = { ...evaluate(content, frame, space(tight)), extra: tight };
  let triesLeft = WORK_MAX / Math.max(10, content.points.length) ** 2;
  for (let isImproving = true; isImproving && best.movable.length > 0 && triesLeft > 0;) {
    isImproving = false;
    for (const point of best.movable) {
      const start = best;
      for (const move of MOVES) {
        const distance = (start.extra[point] ?? 0) + move;
        if (distance < 0 || best.movable.length === 0 || triesLeft-- <= 0) continue;
        const extra = start.extra.with(point, distance);
        const spacing = space(extra);
        if (widthCost(spacing) >= best.cost) continue;
        const tried = evaluate(content, frame, spacing);
        if (tried.cost < best.cost - 1) [best, isImproving] = [{ ...tried, extra }, true];
      }
    }
  }
  const { figure, labels, obstacles, collisions } = best;
  return {
    layout: { ...figure, labels: [...labels, ...placedAxis(figure, labels, obstacles)] },
    faults: [
      ...new Set(collisions.map(describe)),
      ...sizeFaults({ width: figure.spacing.width, height: frame.height }),
    ],
  };
}

/** Width is cheap until the slide has to shrink the figure, and dear once it has to scroll. */
function widthCost({ widthNeeded }: Spacing): number {
  const excess = (limit: number) => Math.max(0, widthNeeded - limit);
  return widthNeeded / 100 + excess(SLIDE.width) + 3 * excess(WIDTH_MAX);
}

function evaluate(content: FigureContent, frame: Frame, spacing: Spacing) {
  const arrows = content.messages.map((message) => pathOf(message, content, frame, spacing));
  const figure: Arranged = { content, frame, spacing, arrows };
  const obstacles = obstaclesOf(figure);
  const free = freeLabelsOf(figure);
  const placement = placeLabels(free, obstacles);
  const fixed = fixedCollisions(content, obstacles);
  const collisions = [...fixed, ...placement.collisions];
  const labels = placement.places.map(({ rect }, index): PlacedLabel => {
    const { kind, text, look, step, points } = free[index] as FreeLabel; // one place for each
    return { kind, text, look, rect, step, point: points[0] };
  });
  const blamed = collisions.flatMap(({ part, other }) => [...part.points, ...(other?.points ?? [])]);
  const crowded = free.filter((_, index) => (placement.costs[index] ?? 0) >= GOOD_ENOUGH).flatMap((it) => it.points);
  return {
    figure,
    labels,
    obstacles,
    collisions,
    /** The points that are worth moving. */
    movable: [...new Set([...blamed, ...crowded])],
    cost: placement.cost + COLLISION_COST * fixed.length + widthCost(spacing),
  };
}

function obstaclesOf({ content, frame, spacing, arrows }: Arranged): Obstacles {
  const { messages, points, cut, partitions } = content;
  const parts = messages.map(({ from, to, label, lane }) => ({
    name: `the arrow ${label.text === '' ? '' : `${quoted(label.text)} `}to ${content.lanes[lane]}`,
    points: to === undefined ? [from] : [from, to],
  }));
  const tears = partitions.map(({ from, to }, index): Segment => {
    const xOf = (point = -1) => spacing.positions[point]?.[0] ?? spacing.width;
    const y = frame.partitions[index] ?? 0;
    return [
      [xOf(from), y],
      [xOf(to), y],
    ];
  });
  return {
    width: spacing.width,
    height: frame.height,
    left: frame.left,
    lanes: frame.lanes,
    boxes: spacing.rects.map((rect, point) => {
      const { box, lane = -1 } = points[point] ?? {};
      const name = box ? `the box ${quoted(box.text)}` : `an event of ${content.lanes[lane]}`;
      return { name, points: [point], rect };
    }),
    arrows: parts.flatMap((part, message) =>
      segmentsOf(arrows[message] ?? []).map((segment) => ({ ...part, message, segment })),
    ),
    ends: parts.map(({ name, points }, message) => {
      const last = segmentsOf(arrows[message] ?? []).at(-1) as Segment; // a path has two points or more
      const isCross = messages[message]?.isLost && messages[message].to === undefined;
      const tip = along(last, isCross ? 1 : 1 - 7 / Math.max(7, lengthOf(last)));
      const side = isCross ? 20 : 12;
      return { name: `the end of ${name}`, points, rect: rectAt(tip, { width: side, height: side }) };
    }),
    lines: [...(cut === undefined ? [] : segmentsOf(cutPath(cut.points, spacing, frame))), ...tears],
  };
}

/** The corners of a cut, from the top of the figure to its bottom. It crosses each lifeline vertically. */
export function cutPath(points: readonly number[], { positions }: Spacing, { height, pitch }: Frame): Position[] {
  const corners = points.flatMap((point): Position[] => {
    const [x, y] = positions[point] ?? [0, 0];
    return [-1, 1].map((side) => [x, y + (side * pitch) / 2]);
  });
  return corners.map(([x, y], index) => [x, index === 0 ? 0 : index === corners.length - 1 ? height : y]);
}

/** The collisions that no label causes. */
function fixedCollisions({ messages }: FigureContent, { boxes, arrows, ends }: Obstacles): Collision[] {
  const collisions: Collision[] = [];
  // A cross on another arrow would say that its message is lost.
  for (const [message, end] of ends.entries())
    if (messages[message]?.isLost && messages[message].to === undefined)
      for (const arrow of arrows)
        if (arrow.message !== message && crosses(arrow.segment, end.rect)) collisions.push({ part: arrow, other: end });
  for (const [point, box] of boxes.entries()) {
    if (box.rect.width === 0) continue;
    const roomy = grown(box.rect, CLEARANCE);
    for (const arrow of arrows)
      if (!arrow.points.includes(point) && crosses(arrow.segment, roomy)) collisions.push({ part: arrow, other: box });
    // A message that ends right beside an event would seem to arrive.
    for (const [message, end] of ends.entries())
      if (messages[message]?.to === undefined && overlap(grown(end.rect, 10), box.rect))
        collisions.push({ part: end, other: box });
    for (const other of boxes.slice(0, point))
      if (other.rect.width > 0 && overlap(box.rect, other.rect)) collisions.push({ part: box, other });
  }
  return collisions;
}

/** A crowded figure does without the word "time". */
function placedAxis(figure: Arranged, labels: readonly PlacedLabel[], obstacles: Obstacles): PlacedLabel[] {
  const axis = axisLabel(figure);
  const boxes = [...obstacles.boxes, ...labels.map(({ rect }) => ({ name: '', points: [], rect: grown(rect, 12) }))];
  const { places, collisions } = placeLabels([axis], { ...obstacles, boxes });
  const { kind, text, look, step } = axis;
  if (collisions.length > 0) return [];
  return places.map(({ rect }) => ({ kind, text, look, step, rect, point: undefined }));
}

const describe = ({ part, other }: Collision): string =>
  other === undefined ? `${part.name} is clipped` : `${part.name} overlaps ${other.name}`;
