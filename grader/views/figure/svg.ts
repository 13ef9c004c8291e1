/** Draws a figure that has been laid out, both at build time and in the browser. Its colours are in `figure.css`. */
import { type Shape, shape } from '../picture/markup.ts';
import type { Relation } from '../viewer/rows.ts';
import type { Interval, Message, Partition, Point } from './content.ts';
import {
  along,
  bottomOf,
  leftOf,
  lengthOf,
  type Position,
  type Rect,
  rightOf,
  type Segment,
  segmentsOf,
  topOf,
} from './geometry.ts';
import { cutPath, type FigureLayout, type PlacedLabel } from './layout.ts';
import { BAND, FLAP, haloOf, hasFlap } from './places.ts';
import { BASELINE, rectShape, root, rounded, textShapes } from './shapes.ts';
import { SLIDE, WIDTH_MAX } from './slide.ts';

export interface View {
  /** How many events have appeared. Default: all. */
  readonly shown?: number | undefined;
  /** For each event, its causal relation to the one that the reader has chosen. */
  readonly relations?: readonly Relation[] | undefined;
  /** Leaves out ①, ②, …, for where no caption explains them. */
  readonly hidesMarks?: boolean | undefined;
}

/** Between the rows of a figure that continues below. */
const ROW_GAP = 24;
const ROW_WIDTH_MIN = 300;

/**
 * The whole figure. If it is wider than `available`, in the figure's own units, it continues below.
 * `alt`: its text alternative.
 */
export function wholeFigure(layout: FigureLayout, alt: string, view: View = {}, available = WIDTH_MAX): Shape {
  const { frame, spacing } = layout;
  const room = Math.max(available, frame.left + ROW_WIDTH_MIN);
  if (spacing.width <= room) return root(spacing.width, frame.height, alt, [...names(layout), ...parts(layout, view)]);
  const rows = rowStarts(layout, room - frame.left).map((from, row) =>
    shape('g', { transform: `translate(0 ${row * (frame.height + ROW_GAP)})` }, excerpt(layout, view, from, room)),
  );
  return root(room, rows.length * (frame.height + ROW_GAP) - ROW_GAP, alt, rows);
}

/** One step of the figure. One that is too wide for a slide scrolls past its names, so its text need not shrink. */
export function slideFigure(layout: FigureLayout, shown: number): Shape {
  const { frame, spacing } = layout;
  if (spacing.width <= WIDTH_MAX) return wholeFigure(layout, '', { shown });
  const now = Math.min(spacing.width, presentOf(layout, shown) + SLIDE.width / 4);
  const from = frame.left + Math.max(0, now - SLIDE.width);
  return root(SLIDE.width, frame.height, '', excerpt(layout, { shown }, from, SLIDE.width));
}

/** The names, and then the figure from the x coordinate `from`. `width`: of both together. */
function excerpt(layout: FigureLayout, view: View, from: number, width: number): Shape[] {
  const { left, height } = layout.frame;
  const size = { width: width - left + 8, height };
  const viewBox = `${from - 8} 0 ${size.width} ${height}`;
  return [
    ...names(layout),
    shape('svg', { x: left - 8, ...size, viewBox }, parts(layout, view, [from - 8, from + width])),
  ];
}

/** A row starts early enough to repeat whatever the end of the previous one has cut through. */
function rowStarts({ frame, spacing, labels }: FigureLayout, room: number): number[] {
  const rects = [...spacing.rects, ...labels.filter(({ kind }) => kind !== 'axis').map(({ rect }) => rect)];
  const last = Math.max(...rects.map(rightOf));
  const starts = [frame.left];
  for (let end = frame.left + room; end < last;) {
    const severed = rects.filter((rect) => leftOf(rect) < end && end < rightOf(rect));
    const start = Math.floor(Math.max(end - 0.75 * room, Math.min(end - 20, ...severed.map(leftOf))));
    starts.push(start);
    end = start + room;
  }
  return starts;
}

/** The x coordinate up to which the run has unfolded. */
function presentOf({ content, spacing, frame }: FigureLayout, shown: number): number {
  if (content.points.every(({ step }) => step <= shown)) return spacing.width;
  const reached = spacing.rects.filter((_, point) => (content.points[point]?.step ?? 0) <= shown);
  return Math.max(frame.left, ...reached.map(({ x }) => x));
}

const pair = ([x, y]: Position): string => `${rounded(x)} ${rounded(y)}`;
const line = (positions: readonly Position[]): string => `M${positions.map(pair).join('L')}`;

/** Rounds off the corners of a path, which makes it the curve that it was sampled from. */
function smooth(positions: readonly Position[]): string {
  const [first, ...rest] = segmentsOf(positions);
  if (first === undefined || rest.length === 0) return line(positions);
  const curves = rest.map((it, index) => `Q${pair(it[0])} ${pair(along(it, index === rest.length - 1 ? 1 : 0.5))}`);
  return `M${pair(first[0])}${curves.join('')}`;
}

const path = (kind: string, d: string): Shape => shape('path', { class: kind, d });
const classes = (...names: (string | undefined | false)[]) => names.filter(Boolean).join(' ');

const names = ({ content, frame }: FigureLayout): Shape[] =>
  content.lanes.map((name, lane) =>
    shape('text', { class: 'name', x: frame.left - 14, y: (frame.lanes[lane] ?? 0) + BASELINE }, [name]),
  );

/** Everything but the names, from the back to the front. Events and arrows far outside `visible` are left out. */
function parts(layout: FigureLayout, view: View, visible: Extent = [0, layout.spacing.width]): Shape[] {
  const { content, spacing, labels } = layout;
  const { shown = Number.POSITIVE_INFINITY, relations, hidesMarks } = view;
  const hasAppeared = (point: number | undefined) => point !== undefined && (content.points[point]?.step ?? 0) <= shown;
  const relationOf = (point: number | undefined) => relations?.[(content.points[point ?? -1]?.step ?? 0) - 1];
  const present = presentOf(layout, shown);
  const xOf = (point: number | undefined) => spacing.positions[point ?? -1]?.[0] ?? spacing.width;
  /** As far as it is known. An unfinished one reaches its label, so that the label does not hang in the air. */
  const extentOf = ({ from, to, isForeseen }: Pick<Interval, 'from' | 'to' | 'isForeseen'>): Extent => {
    if (isForeseen || hasAppeared(to)) return [xOf(from), xOf(to)];
    const own = labels.filter(({ point, kind }) => point === from && (kind === 'interval' || kind === 'annotation'));
    return [xOf(from), Math.min(xOf(to), Math.max(present + 30, ...own.map(({ rect }) => rightOf(rect))))];
  };
  const intervals = content.intervals.filter(({ from }) => hasAppeared(from));
  const isInSight = (left: number, right: number) => left <= visible[1] + HEAD && right >= visible[0] - HEAD;
  const visibleLabels = labels.filter(
    ({ step, kind, rect }) =>
      step <= shown && !(hidesMarks && kind === 'mark') && isInSight(leftOf(rect), rightOf(rect)),
  );

  return [
    ...(content.cut?.points.every(hasAppeared) ? cutShapes(content.cut.points, layout) : []),
    ...layers.flatMap((kind) =>
      intervals.flatMap((it) => (it.kind === kind ? bandShape(it, extentOf(it), layout) : [])),
    ),
    ...content.quorums.flatMap((it) => (it.points.every(hasAppeared) ? quorumShape(it, layout) : [])),
    ...content.lanes.flatMap((_, lane) =>
      lifelineShapes(lane, intervals.filter((it) => it.lane === lane && it.kind === 'down').map(extentOf), layout),
    ),
    ...content.partitions.flatMap((it, index) =>
      hasAppeared(it.from)
        ? partitionShape(it, extentOf(it), layout.frame.partitions[index] ?? 0, hasAppeared(it.to))
        : [],
    ),
    ...content.messages.flatMap((message, index) => {
      const positions = layout.arrows[index] ?? [];
      if (!hasAppeared(message.from) || !isInSight(xOf(message.from), positions.at(-1)?.[0] ?? 0)) return [];
      const hasEnded = message.to === undefined || hasAppeared(message.to);
      const relation = relationOf(relationOf(message.from) === 'past' ? message.to : message.from);
      return arrowShape(message, positions, hasEnded, relation);
    }),
    ...content.points.flatMap((point, index) => {
      const rect = spacing.rects[index] as Rect; // one for each point
      const isDrawn = hasAppeared(index) && isInSight(leftOf(rect), rightOf(rect));
      return isDrawn ? pointShapes(point, rect, relationOf(index), hidesMarks) : [];
    }),
    ...visibleLabels.map((it) => labelShape(it, layout, it.kind === 'axis' ? undefined : relationOf(it.point))),
  ];
}

type Extent = readonly [from: number, to: number];

/** The cut's past is shaded. Between two lifelines, it curves from one to the other. */
function cutShapes(points: readonly number[], { spacing, frame }: FigureLayout): Shape[] {
  const corners = cutPath(points, spacing, frame);
  const reach = frame.pitch / 2 - 22;
  const curves = segmentsOf(corners).map(([[x1, y1], [x2, y2]], index) => {
    if (index % 2 === 0) return `V${index === corners.length - 2 ? y2 : y2 - reach}`;
    const middle = (x1 + x2) / 2;
    return `Q${pair([x1, y1])} ${pair([middle, y1])}Q${pair([x2, y2])} ${pair([x2, y2 + reach])}`;
  });
  const edge = `M${pair(corners[0] ?? [0, 0])}${curves.join('')}`;
  return [path('past-of-cut', `${edge}H${frame.left}V0Z`), path('cut', edge)];
}

/** The intervals that are drawn as bands, from the back to the front. */
const layers = ['band', 'paused', 'operation'] as const;

function bandShape({ kind, lane, label }: Interval, [from, to]: Extent, { frame }: FigureLayout): Shape {
  // The boxes of an operation reach a little beyond its points.
  const width = to - from + (kind === 'operation' ? 34 : 0);
  const rect = { x: (from + to) / 2, y: frame.lanes[lane] ?? 0, width, height: kind === 'operation' ? 41 : 2 * BAND };
  return rectShape(`${kind} ${label.look}`, rect, kind === 'operation' ? 10 : 6);
}

/** One blob around the events, made of a shape behind each and a thick line through them all. */
function quorumShape({ points, label }: FigureLayout['content']['quorums'][number], { spacing }: FigureLayout): Shape {
  const rects = points.flatMap((point) => spacing.rects[point] ?? []);
  const halos = rects.map((rect) => rectShape('', haloOf(rect), 18));
  return shape('g', { class: `quorum ${label.look}` }, [path('', line(rects.map(({ x, y }) => [x, y]))), ...halos]);
}

function lifelineShapes(lane: number, downtimes: readonly Extent[], { frame, spacing }: FigureLayout): Shape[] {
  const y = frame.lanes[lane] ?? 0;
  const edges = [frame.left, ...downtimes.flat(), spacing.width];
  const stretches = edges.slice(1).map((end, index) => `M${edges[index]} ${y}H${end}`);
  const every = (parity: number) => stretches.filter((_, index) => index % 2 === parity).join('');
  return [path('lifeline', every(0)), ...(downtimes.length === 0 ? [] : [path('lifeline down', every(1))])];
}

/** A tear between the two sides, or a bracket above the lanes, which stays open until the partition ends. */
function partitionShape({ below }: Partition, [from, to]: Extent, y: number, hasEnded: boolean): Shape {
  if (below === undefined) return path('tear', `M${from} ${y + 14}V${y}H${to}${hasEnded ? 'v14' : ''}`);
  const teeth = Math.max(2, Math.round((to - from) / 18));
  const tooth = (index: number): Position => [from + ((to - from) * index) / teeth, y + (index % 2 === 0 ? -6 : 6)];
  return path('tear', line(Array.from({ length: teeth + 1 }, (_, index) => tooth(index))));
}

const cross = ([x, y]: Position, size: number): Shape =>
  path('cross', `M${pair([x - size, y - size])}l${2 * size} ${2 * size}m0 ${-2 * size}l${-2 * size} ${2 * size}`);

const HEAD = 17;

function headShape(segment: Segment): Shape {
  const [, tip] = segment;
  const base = along(segment, 1 - HEAD / Math.max(1, lengthOf(segment)));
  const [dx, dy] = [0.42 * (tip[0] - base[0]), 0.42 * (tip[1] - base[1])];
  return path('head', `${line([tip, [base[0] - dy, base[1] + dx], [base[0] + dy, base[1] - dx]])}Z`);
}

/** Until a message has arrived, a dotted line shows where it is heading. */
function arrowShape(message: Message, positions: readonly Position[], hasEnded: boolean, relation?: Relation): Shape {
  const { isLost, to, label } = message;
  const last = segmentsOf(positions).at(-1) as Segment; // a path has two points or more
  const state = !hasEnded || (to === undefined && !isLost) ? 'in-flight' : isLost && 'lost';
  const kind = classes('arrow', label.look, state, relation);
  if (state === 'lost')
    return shape('g', { class: kind }, [path('', smooth(positions)), ...(to === undefined ? [cross(last[1], 9)] : [])]);
  // The line stops inside the head, or its blunt end would show.
  const shaft = positions.with(-1, along(last, 1 - (HEAD - 4) / Math.max(HEAD, lengthOf(last))));
  return shape('g', { class: kind }, [path('', smooth(shaft)), headShape(last)]);
}

function pointShapes(point: Point, rect: Rect, relation: Relation | undefined, hidesMarks = false): Shape[] {
  const { box, symbol, mark, step } = point;
  const { x, y } = rect;
  const circle = (kind: string, r: number) => shape('circle', { class: kind, cx: x, cy: y, r });
  const group = (look: string | undefined, content: Shape[]) => [
    shape('g', { class: classes('event', look, relation), 'data-step': step }, content),
  ];
  if (box !== undefined) return group(box.look, [boxShape(rect, box.look === 'stored'), ...textShapes(box.text, x, y)]);
  if (symbol === 'cross') return group(undefined, [cross([x, y], 11)]);
  if (symbol === 'none') return [];
  // The mark of an event without a box covers its symbol.
  const isLarge = mark !== undefined && hidesMarks;
  if (symbol === 'timer') return group(undefined, [circle('dial', 12), path('dial', `M${x} ${y - 7}v7h6`)]);
  return group(undefined, [circle('dot', isLarge ? 14 : 7)]);
}

/** As on the stage, a disk has a curved lower edge. */
function boxShape(rect: Rect, isDisk: boolean): Shape {
  if (!isDisk) return rectShape('box', rect, Math.min(20, rect.height / 2));
  const [left, right, top, bottom] = [leftOf(rect), rightOf(rect), topOf(rect), bottomOf(rect)];
  return path('box', `M${left} ${top}H${right}V${bottom - 4}Q${rect.x} ${bottom + 8} ${left} ${bottom - 4}Z`);
}

function labelShape(label: PlacedLabel, { frame, content }: FigureLayout, relation: Relation | undefined): Shape {
  const { kind, look, rect, text, point } = label;
  const { x, y } = rect;
  if (kind === 'mark') {
    const disc = shape('circle', { cx: rounded(x), cy: rounded(y), r: rect.width / 2 });
    const step = content.points[point ?? -1]?.step;
    return shape('g', { class: classes('mark', relation), 'data-step': step }, [disc, ...textShapes(text, x, y)]);
  }
  const attributes = { class: classes('label', `of-${kind}`, look, relation) };
  const flapHeight = kind === 'message' && hasFlap(frame, label) ? FLAP : 0;
  const top = topOf(rect) + 1;
  const flap = line([
    [leftOf(rect) + 3, top],
    [x, top + FLAP],
    [rightOf(rect) - 3, top],
  ]);
  return shape('g', attributes, [
    rectShape('', rect, 5),
    ...(flapHeight > 0 ? [path('flap', flap)] : []),
    ...textShapes(text, x, y + flapHeight / 2 - 1),
  ]);
}
