/**
 * Draws rows as SVG, both at build time and in the browser. Colours and fonts are in `diagram.css`. Lengths are in
 * pixels.
 */
import { markupOf, type Shape, shape, svgShape } from '../picture/markup.ts';
import { escaped, widthOf } from '../picture/svg-text.ts';
import { type Arrow, arrowOf, type Point, path } from './arrows.ts';
import type { Relation, Row, SpaceTime, Span } from './rows.ts';

export { escaped };

export const ROW = 26;
/** The space above the first row, for the names of the nodes. */
export const TOP = 30;

export interface Layout {
  readonly width: number;
  readonly height: number;
  /** The x coordinates of the end of the time column, the first lifeline and the start of the text. */
  readonly times: number;
  readonly left: number;
  readonly words: number;
  readonly gap: number;
}

export function layoutOf({ lanes, rows }: SpaceTime): Layout {
  const widest = (of: (row: Row) => number) => rows.reduce((most, row) => Math.max(most, of(row)), 0);
  const times = Math.round(Math.max(24, widest((row) => widthOf(row.ms, 11)) + 6));
  const gap = Math.round(Math.max(72, Math.min(170, 360 / Math.max(1, lanes.length - 1))));
  const left = times + Math.max(26, Math.round(widthOf(lanes[0] ?? '', 16) / 2) + 8);
  const words = left + gap * (lanes.length - 1) + 30;
  const width = Math.round(words + widest((row) => widthOf(row.cause, 13) + 1.14 * widthOf(row.result, 13)) + 28);
  return { width, height: TOP + rows.length * ROW + 8, times, left, words, gap };
}

/**
 * The whole diagram. `alt`: its text alternative. `inside` is inserted first, and is used for the styles of a
 * standalone file.
 */
export function svgOf(run: SpaceTime, alt: string, inside: readonly Shape[] = [], rows = run.rows.length): string {
  const layout = layoutOf(run);
  const content = [...inside, ...namesOf(run, layout), ...rowsOf(run, layout, 0, rows)];
  return markupOf(svgShape('space-time', layout, alt, content));
}

/** If a run has more rows than this, a page draws only those near the viewport. */
export const WHOLE_MAX = 200;

export const namesOf = ({ lanes }: SpaceTime, layout: Layout): Shape[] => [
  text('ms', layout.times, 19, 'ms'),
  ...lanes.map((name, lane) => text('name', xOf(layout, lane), 19, name)),
];

const xOf = ({ left, gap }: Layout, lane: number): number => left + gap * lane;
const yOf = (row: number): number => TOP + ROW * (row + 0.5);

/**
 * Draws the rows from `from` up to but not including `to`, so a long run can be drawn only where the reader is looking.
 */
export function rowsOf(run: SpaceTime, layout: Layout, from: number, to: number, relations?: readonly Relation[]) {
  const bands: Shape[] = [];
  const arrows: Shape[] = [];
  const events: Shape[] = [];
  const labels: Point[] = [];
  const top = yOf(from - 0.5);
  const bottom = yOf(Math.min(to, run.rows.length) - 0.5);
  for (let place = from; place < run.rows.length; place++) {
    const row = run.rows[place] as Row; // place < length
    const relation = relations?.[place];
    if (row.arrow !== undefined && row.arrow.row < to) {
      // A message belongs to the future only if it was sent there.
      const sender = relations?.[Math.floor(row.arrow.row)];
      const isEarly = relation === 'future' && sender !== 'future' && sender !== 'now';
      const arrow = arrowOf(messageOf(row, row.arrow, place, layout), labels);
      arrows.push(...group(isEarly ? 'concurrent' : relation, arrow));
    }
    if (place >= to) continue;
    if (row.mark !== undefined || relation === 'now') {
      const kind = relation === 'now' ? 'chosen' : 'marked';
      bands.push(shape('rect', { class: kind, y: yOf(place - 0.5), width: '100%', height: ROW, rx: 5 }));
    }
    events.push(...group(relation, eventOf(row, place, layout, run.rows[place - 1]?.ms !== row.ms)));
  }
  const spans = run.spans.filter((span) => span.from < to && span.to >= from - 1);
  const lines = run.lanes.flatMap((_, lane) => lifelineOf(spans, lane, xOf(layout, lane), top, bottom));
  return [...bands, ...lines, ...arrows, ...events];
}

const group = (relation: Relation | undefined, content: Shape[]): Shape[] =>
  relation === undefined ? content : [shape('g', { class: relation }, content)];

function lifelineOf(spans: readonly Span[], lane: number, x: number, top: number, bottom: number): Shape[] {
  const own = spans.filter((span) => span.lane === lane).sort((a, b) => a.from - b.from);
  const parts: Shape[] = [];
  let y = top;
  let line = '';
  for (const { kind, from, to } of own) {
    const start = Math.max(top, yOf(from));
    const end = Math.min(bottom, yOf(to));
    parts.push(path(kind, `M${x} ${start}V${end}`));
    if (kind === 'operation') continue;
    if (start > y) line += `M${x} ${y}V${start}`;
    y = Math.max(y, end);
  }
  return [path('lifeline', `${line}M${x} ${y}V${bottom}`), ...parts];
}

const messageOf = (row: Row, arrow: NonNullable<Row['arrow']>, place: number, layout: Layout): Arrow => ({
  from: [xOf(layout, arrow.lane), yOf(arrow.row)],
  to: [xOf(layout, row.lane), yOf(place)],
  crosses: Math.abs(arrow.lane - row.lane) - 1,
  clearance: row.mark === undefined ? 5 : 10,
  isLost: row.sign === 'lost',
  label: arrow.label,
  room: widthOf(arrow.label, 11),
});

const text = (kind: string, x: number, y: number, content: string): Shape =>
  shape('text', { class: kind, x, y }, [content]);

const circle = (kind: string, cx: number, cy: number, r: number): Shape => shape('circle', { class: kind, cx, cy, r });

const cross = (x: number, y: number, size: number): Shape =>
  path('cross', `M${x - size} ${y - size}l${2 * size} ${2 * size}m0 ${-2 * size}l${-2 * size} ${2 * size}`);

function signOf({ sign }: Row, x: number, y: number, { left, words }: Layout): Shape[] {
  switch (sign) {
    case 'message':
      return [circle('dot', x, y, 4)];
    case 'timer':
      return [circle('ring', x, y, 6), path('ring', `M${x} ${y - 4}v4h3`)];
    case 'request':
      return [path('dot', `M${x} ${y - 6}l6 6-6 6-6-6z`)];
    case 'other':
      return [circle('ring', x, y, 4)];
    case 'crash':
      return [cross(x, y, 6)];
    case 'lost':
      return [cross(x, y, 4)];
    case 'network':
      return [path('network', `M${left - 14} ${y}H${words - 12}`)];
    default:
      return sign satisfies never;
  }
}

function eventOf(row: Row, place: number, layout: Layout, isLater: boolean): Shape[] {
  const x = row.lane < 0 ? layout.left - 14 : xOf(layout, row.lane);
  const y = yOf(place);
  const shapes: Shape[] = [];
  for (const { lane, isDropped } of row.stubs) {
    const end = xOf(layout, lane) + (lane > row.lane ? -16 : 16);
    shapes.push(path(isDropped ? 'message lost' : 'message open', `M${x} ${y}L${end} ${y + 11}`));
    if (isDropped) shapes.push(cross(end, y + 11, 3));
  }
  shapes.push(...signOf(row, x, y, layout));
  if (row.mark !== undefined) shapes.push(circle('mark', x, y, 9.5), text('number', x, y + 4.5, String(row.mark)));
  if (isLater) shapes.push(text('ms', layout.times, y + 4, row.ms));
  const result = row.result === '' ? [] : [' ', shape('tspan', { class: 'result' }, [`⇒ ${row.result}`])];
  const isFault = row.sign === 'crash' || row.sign === 'lost' || row.sign === 'network';
  const attributes = { class: isFault ? 'fault' : undefined, x: layout.words, y: y + 4.5 };
  return [...shapes, shape('text', attributes, [row.cause, ...result])];
}
