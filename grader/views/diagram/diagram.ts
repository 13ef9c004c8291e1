/**
 * The space-time diagram of a run in a terminal. Time flows down and every node has a lifeline. An arrow is drawn where
 * its message arrives, and names the event that sent it. The text goes next to the lifelines, where there is space for
 * it.
 */

import type { NodeId } from '#contract';
import {
  asciiOf,
  eventOf,
  type HandlerEvent,
  millisOf,
  name,
  type Ref,
  shortenMiddle,
  type TraceEvent,
  takeColumns,
  widthOf,
  wrap,
} from '#engine';
import { asciiPen, drawHidden, drawRow, type Pen, type Scene, unicodePen } from './canvas.ts';
import { isQuietStart, type Shown } from './excerpt.ts';
import { flightsOf } from './flights.ts';
import { type Layout, Lifelines, layoutOf } from './lifelines.ts';
import { isMarked, type Row, type RowContext } from './row.ts';
import { rowsOf, startsRow } from './rows.ts';

export interface DiagramOptions {
  /** The maximum width of a line, in terminal columns. Default: 80. */
  readonly width?: number;
  /** The two facts that contradict each other: marked ① and ②. */
  readonly facts?: readonly Ref[];
  /** false: only ASCII. Default true. */
  readonly unicode?: boolean;
}

/** The maximum number of lines for the text of one row. The rest is cut off, unless the event is marked. */
const linesMax = 4;

/** `shown` is a run, or an `excerpt` of it. `nodes` lists all nodes in order. */
export function diagram(shown: readonly Shown[], nodes: readonly NodeId[], options: DiagramOptions = {}): string[] {
  const { width = 80, facts = [], unicode = true } = options;
  const pen = unicode ? unicodePen : asciiPen;
  const layout = layoutOf(shown, nodes, facts, width, pen);
  const context: RowContext = { nodes, facts, flights: flightsOf(shown), textWidth: layout.textWidth };
  const lifelines = new Lifelines(shown, layout);
  const lines = [header(layout, pen)];
  for (let i = 0; i < shown.length; ) {
    const item = shown[i];
    if (item === undefined) break;
    if (item.kind === 'hidden') {
      for (const event of item.events) {
        lifelines.enter(event);
        lifelines.leave(event);
      }
      const { length } = item.events;
      const words = `${pen.ellipsis} ${length} events not shown ${pen.ellipsis}`;
      const picture = drawHidden(lifelines.scene(), pen);
      lines.push(
        ...wrap(words, layout.textWidth, linesMax).map((text) => line(layout, pen, '', '', [], picture, text)),
      );
      i++;
      continue;
    }
    const starts = quietStarts(shown, i, facts);
    const events = starts.length > 0 ? starts : [item];
    const rows = starts.length > 0 ? [startsRow(starts, nodes)] : rowsOf(item, context);
    for (const event of events) lifelines.enter(event);
    lines.push(...linesOf(rows, item, lifelines.scene(), layout, pen, isMarked(item, context)));
    for (const event of events) lifelines.leave(event);
    i += events.length;
  }
  return lines.map((text) => takeColumns(text, width).trimEnd());
}

/** The consecutive first boots, starting at `at`, in which nothing else happens. */
function quietStarts(shown: readonly Shown[], at: number, facts: readonly Ref[]): HandlerEvent[] {
  const starts: HandlerEvent[] = [];
  for (let i = at; i < shown.length; i++) {
    const event = shown[i];
    if (event?.kind !== 'handler' || !isQuietStart(event)) break;
    if (facts.some((fact) => eventOf(fact) === event.n)) break;
    starts.push(event);
  }
  return starts;
}

/** The lines of one event. The first has its number and time. */
function linesOf(
  rows: readonly Row[],
  event: TraceEvent,
  scene: Scene,
  layout: Layout,
  pen: Pen,
  isWhole: boolean,
): string[] {
  const quiet = drawRow([], scene, pen);
  return rows.flatMap((row, i) => {
    const picture = drawRow(row.strokes, scene, pen);
    // When nodes share a lifeline, the text names the node.
    const who = i === 0 && layout.others && 'node' in event && layout.columnOf(event.node) === layout.columns.length;
    const named = who ? `${name(event.node)}: ${row.text}` : row.text;
    const text = pen === asciiPen ? asciiOf(named) : named;
    const words = wrap(
      text,
      layout.textWidth,
      row.linesMax ?? (isWhole ? Number.POSITIVE_INFINITY : linesMax),
      pen.ellipsis,
    );
    return words.map((words, part) => {
      const first = i === 0 && part === 0;
      const [number, time] = first ? [String(event.n), millisOf(event.at)] : ['', ''];
      return line(layout, pen, number, time, part === 0 ? row.marks : [], part === 0 ? picture : quiet, words);
    });
  });
}

function line(
  layout: Layout,
  pen: Pen,
  number: string,
  time: string,
  marks: readonly number[],
  picture: string,
  words: string,
) {
  const mark = marks.map((which) => pen.marks[which - 1] ?? '').join('');
  const gutter = `${mark.padEnd(layout.markWidth)}${number.padStart(layout.numberWidth)} ${time.padStart(layout.timeWidth)}`;
  return `${gutter}  ${picture}  ${words}`;
}

function header(layout: Layout, pen: Pen): string {
  const names = [...layout.columns.map(name), ...(layout.others ? ['others'] : [])];
  const cells = names.map((text, i) => {
    const spelling = pen === asciiPen ? asciiOf(text) : text;
    const shown = i === names.length - 1 ? spelling : shortenMiddle(spelling, layout.gap - 1, pen.ellipsis);
    return shown + ' '.repeat(Math.max(0, layout.gap - widthOf(shown)));
  });
  return line(layout, pen, '#', 'ms', [], cells.join('').trimEnd(), '');
}
