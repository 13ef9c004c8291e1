/** Lays out a node's state as a table. The choice of a question depends on it too, because the table has to fit. */
import { widthOf } from '../../../engine/trace/text.ts';
import type { Binding, EventQuestion } from './questions.ts';

/** How many printed lines of state fit on half a page, together with the space for an answer. */
export const STATE_LINES_MAX = 15;

/** In characters, as `quiz.css` prints them: a whole row, the padding of a name and its value, and the widest name. */
const widths = { row: 90, padding: 3, nameMax: 32 };
/** A line that breaks at a space leaves some of its width unused. */
const WRAPPED_SHARE = 0.8;

export interface StateTable {
  /** In characters. */
  readonly nameWidth: number;
  /** Each has one binding, or two short ones. */
  readonly rows: readonly (readonly Binding[])[];
}

/** One row for each binding, in their order, as the entries of a log need. */
export function inOneColumn(bindings: readonly Binding[]): StateTable {
  const longest = Math.max(0, ...bindings.map(([name]) => widthOf(name)));
  return { nameWidth: Math.min(longest, widths.nameMax), rows: bindings.map((it) => [it]) };
}

/** The short bindings come first, and read down one column and then down the other. */
export function inTwoColumns(bindings: readonly Binding[]): StateTable {
  const { nameWidth } = inOneColumn(bindings);
  const valueWidth = widths.row / 2 - widths.padding - nameWidth;
  const short = bindings.filter(([name, value]) => widthOf(name) <= nameWidth && widthOf(value) <= valueWidth);
  const long = bindings.filter((it) => !short.includes(it));
  const height = Math.ceil(short.length / 2);
  const pairs = Array.from({ length: height }, (_, row) => short.filter((_, nth) => nth % height === row));
  return { nameWidth, rows: [...pairs, ...long.map((it) => [it])] };
}

/** An estimate of how many printed lines the question's state and event take. */
export function stateLinesOf(question: EventQuestion): number {
  const common = heightOf(inTwoColumns(question.given)) + heightOf(inTwoColumns(question.fields));
  if (question.kind === 'restart') return common;
  return common + Math.max(1, heightOf(inOneColumn(question.storage))) + linesFor(question.cause, widths.row);
}

function heightOf({ nameWidth, rows }: StateTable): number {
  const valueWidth = widths.row - widths.padding - nameWidth;
  let lines = 0;
  for (const row of rows)
    lines += Math.max(...row.flatMap(([name, value]) => [linesFor(name, nameWidth), linesFor(value, valueWidth)]));
  return lines;
}

const linesFor = (text: string, width: number): number =>
  widthOf(text) <= width ? 1 : Math.ceil(widthOf(text) / (width * WRAPPED_SHARE));
