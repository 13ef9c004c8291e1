/** Where the lifelines, the rows and the text of a diagram go. Lengths are in pixels. */
import { pixelWidth, tightPixelWidth, wrapToPixels } from '../picture/svg-text.ts';
import type { Row, SpaceTime } from './rows.ts';

/** The height of a row with one line of text, and of each further line. */
const ROW = 26;
export const LINE = 16;

const FONT = 13;
/** How much wider bold text is: at most, and usually. */
const BOLD = 1.14;
const CLOSE_BOLD = 1.09;
/** The least distance between two lifelines. */
const GAP_MIN = 15;

export interface Layout {
  readonly width: number;
  readonly height: number;
  /** The x coordinates of the ends of the first two columns, the first lifeline and the start of the text. */
  readonly numbers: number;
  readonly times: number;
  readonly left: number;
  readonly words: number;
  readonly gap: number;
  /** The names of the nodes are slanted, because they do not fit side by side. */
  readonly isSlanted: boolean;
  /** The y coordinate at which each row starts, and then the one at which the last row ends. */
  readonly tops: readonly number[];
}

type Columns = Omit<Layout, 'height' | 'tops'>;

/** `room`: the diagram's maximum width. To fit, the lifelines move closer together, and the text wraps. */
export function layoutOf(run: SpaceTime, room = Number.POSITIVE_INFINITY): Layout {
  const roomy = roomyColumns(run);
  const columns = roomy.width <= room ? roomy : tightColumns(run, roomy, room);
  const longestName = Math.max(...run.lanes.map((name) => pixelWidth(name, FONT)));
  // The names of the nodes are above the first row.
  let y = columns.isSlanted ? Math.round(20 + 0.8 * longestName) : 30;
  const tops = [y];
  for (const row of run.rows) {
    const wrapped = columns === roomy ? undefined : wrappedText(row, columns);
    y += wrapped === undefined ? ROW : ROW + LINE * (wrapped.cause.length + wrapped.result.length - 1);
    tops.push(y);
  }
  return { ...columns, height: y + 8, tops };
}

const widest = (rows: readonly Row[], of: (row: Row) => number) => rows.reduce((most, it) => Math.max(most, of(it)), 0);
const textWidth = (row: Row): number => pixelWidth(row.cause, FONT) + BOLD * pixelWidth(row.result, FONT);
const closeTextWidth = ({ cause, result }: Row): number =>
  tightPixelWidth(cause, FONT) + (result === '' ? 0 : CLOSE_BOLD * tightPixelWidth(` ⇒ ${result}`, FONT));

function roomyColumns({ lanes, rows }: SpaceTime): Columns {
  const numbers = Math.round(pixelWidth(`#${rows.at(-1)?.n ?? 0}`, 11) + 3);
  const timesWidth = Math.round(Math.max(22, widest(rows, (row) => pixelWidth(row.ms, 11)) + 6));
  const times = numbers + (rows[0]?.ms === '' ? 0 : timesWidth);
  const gap = Math.round(Math.max(72, Math.min(170, 360 / Math.max(1, lanes.length - 1))));
  const left = times + Math.max(26, Math.round(pixelWidth(lanes[0] ?? '', 16) / 2) + 8);
  const words = left + gap * (lanes.length - 1) + 30;
  return {
    width: Math.round(words + widest(rows, textWidth) + 28),
    numbers,
    times,
    left,
    words,
    gap,
    isSlanted: false,
  };
}

/** The text gets what it needs, but a good third of the room is left for the lifelines. */
function tightColumns({ lanes, rows }: SpaceTime, roomy: Columns, room: number): Columns {
  const { numbers, times } = roomy;
  const text = Math.min(widest(rows, closeTextWidth) + 4, (room < 600 ? 0.54 : 0.62) * room);
  const gaps = Math.max(1, lanes.length - 1);
  const gapFrom = (left: number) =>
    Math.floor(Math.max(GAP_MIN, Math.min(roomy.gap, (room - text - left - 18) / gaps)));
  const names = lanes.map((name) => CLOSE_BOLD * tightPixelWidth(name, 14));
  const upright = times + Math.max(16, Math.round((names[0] ?? 0) / 2) + 6);
  const isSlanted = names.some((width, i) => i > 0 && (width + (names[i - 1] ?? 0)) / 2 > gapFrom(upright));
  const left = isSlanted ? times + 16 : upright;
  const gap = gapFrom(left);
  const words = left + gap * (lanes.length - 1) + 18;
  return { width: Math.max(Math.floor(room), words + 100), numbers, times, left, words, gap, isSlanted };
}

/** The lines of a row's text, or undefined if it fits on one. */
export function wrappedText(row: Row, { width, words }: Columns): { cause: string[]; result: string[] } | undefined {
  const room = width - words - 2;
  if (closeTextWidth(row) <= room) return undefined;
  const result =
    row.result === '' ? [] : wrapToPixels(`⇒\u00a0${row.result}`, room / CLOSE_BOLD, FONT, tightPixelWidth);
  return { cause: wrapToPixels(row.cause, room, FONT, tightPixelWidth), result };
}

export const xOf = ({ left, gap }: Layout, lane: number): number => left + gap * lane;

/** The y coordinate of a row's event. Halfway between two rows, it is that of the border between them. */
export function yOf({ tops }: Layout, row: number): number {
  const top = tops[Math.min(Math.ceil(row), tops.length - 1)] ?? 0;
  return Number.isInteger(row) ? top + ROW / 2 : top;
}

/** The row at this y coordinate, or the nearest one. */
export function rowAt({ tops }: Layout, y: number): number {
  const below = tops.findIndex((top) => top > y);
  return Math.max(0, below < 0 ? tops.length - 2 : below - 1);
}
