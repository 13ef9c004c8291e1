/** What a page marks in the program's source, and where it scrolls to: for a failure, and for one event of its run. */
import type { HandlerEvent, RanFunction, TraceEvent } from '../../engine/trace/events.ts';
import type { SourceLine } from '../../engine/trace/provenance.ts';
import type { Entry, ShownLine } from './entries.ts';
import { mainFunctionOf } from './executed.ts';

export interface LineMark extends SourceLine {
  /** It ran in the chosen event. */
  readonly hasRun: boolean;
  /** The report points to it, or the chosen event ended there with an error. */
  readonly isCited: boolean;
  /** What to show beside it. It may be empty. */
  readonly text: string;
}

/** The lines that these entries point to, the most important first. */
export const shownLinesIn = (entries: readonly Entry[]): ShownLine[] =>
  entries.flatMap((it) => (it.kind === 'lines' ? it.lines : []));

/**
 * The simulator runs a handler to its end, and a crash then takes back its last effects. So some of the changes and
 * lines that were recorded for it would come after the crash.
 */
export const isCutShort = (event: HandlerEvent | undefined): boolean => Boolean(event?.cut?.lost);

export const errorPlaceOf = (event: HandlerEvent) => event.errorPlace ?? event.nodeError?.at;

/**
 * One mark for each line that is `shown`, or that ran in `event`, which must be of the same run. A text that is not
 * about `event` starts with the number of its own event.
 */
export function codeMarks(shown: readonly ShownLine[], event?: TraceEvent): LineMark[] {
  const marks = new Map<string, LineMark>();
  const add = ({ file, line }: SourceLine, change: Partial<LineMark>) => {
    const key = `${line} ${file}`;
    marks.set(key, { file, line, hasRun: false, isCited: false, text: '', ...marks.get(key), ...change });
  };
  // A later text replaces an earlier one.
  for (const it of shown.toReversed()) {
    const text = it.event === undefined || it.text === '' ? it.text : `#${it.event}: ${it.text}`;
    add(it, { isCited: true, text });
  }
  if (event?.kind !== 'handler') return [...marks.values()];
  for (const { file, lines, values = [] } of isCutShort(event) ? [] : (event.ran ?? [])) {
    for (const line of lines) add({ file, line }, { hasRun: true });
    for (const [line, text] of values) add({ file, line }, { text });
  }
  for (const it of shown.toReversed()) if (it.event === event.n && it.text !== '') add(it, { text: it.text });
  const error = errorPlaceOf(event);
  if (error !== undefined) add(error, { isCited: true });
  return [...marks.values()];
}

/** The event's main function. If that is a handler with no effects of its own: the callee that had the last. */
function workingFunctionOf(event: HandlerEvent): RanFunction | undefined {
  const { ran = [], changes = [], places = [] } = event;
  const main = mainFunctionOf(event);
  const made = [...changes.map(({ at }) => at), ...places].flatMap((it) => it ?? []);
  const last = made.at(-1);
  if (main !== ran[0] || last === undefined || made.some(({ callers = [] }) => callers.length === 0)) return main;
  const called = [last, ...(last.callers ?? [])].at(-2);
  return ran.find(({ file, lines }) => file === called?.file && lines.includes(called.line)) ?? main;
}

/** About as many lines as a short Code pane shows. */
const VISIBLE_LINES = 10;

/** The line to scroll to for an event. Undefined if none of the student's code is known to have run in it. */
export function placeOfEvent(shown: readonly ShownLine[], event: TraceEvent): SourceLine | undefined {
  if (event.kind !== 'handler') return undefined;
  const cited = shown.find((it) => it.event === event.n) ?? errorPlaceOf(event);
  if (cited !== undefined) return cited;
  const main = workingFunctionOf(event);
  if (main === undefined) return event.places?.find((it) => it !== null) ?? event.notes?.find(({ at }) => at)?.at;
  // In a handler with a case for each message, most of the lines that ran are far below its start.
  const countFrom = (first: number) => main.lines.filter((it) => first <= it && it < first + VISIBLE_LINES).length;
  const [line = main.from] = main.lines.toSorted((a, b) => countFrom(b) - countFrom(a));
  return { file: main.file, line };
}

/**
 * Where the lines of `before` are in `after`, counted from 1. A line that was edited or deleted has no entry. Only a
 * line that occurs once in each text, or an end of the text, identifies its equal neighbours (Heckel, 1978), so that
 * a `return;` is never taken for another.
 */
export function keptLines(before: string, after: string): Map<number, number> {
  const linesOf = (text: string) => text.split(/\r?\n/).map((line) => line.trim());
  const old = linesOf(before);
  const now = linesOf(after);
  const kept = new Map<number, number>();
  const taken = new Set<number>();
  const extend = (from: number, to: number, step: 1 | -1) => {
    for (; old[from] !== undefined && old[from] === now[to]; from += step, to += step) {
      if (kept.has(from + 1) || taken.has(to)) return;
      kept.set(from + 1, to + 1);
      taken.add(to);
    }
  };
  const uniqueNow = uniqueLines(now);
  const anchors = [...uniqueLines(old)].flatMap(([text, from]) => {
    const to = uniqueNow.get(text);
    // A lone bracket or `return;` can be unique by accident.
    return to !== undefined && /\w\W+\w/.test(text) ? [{ from, to }] : [];
  });
  extend(0, 0, 1);
  for (const { from, to } of anchors) extend(from, to, 1);
  extend(old.length - 1, now.length - 1, -1);
  for (const { from, to } of anchors) extend(from - 1, to - 1, -1);
  return kept;
}

/** Text → index, of the lines that occur once. */
function uniqueLines(lines: readonly string[]): Map<string, number> {
  const places = new Map(lines.map((text, place) => [text, place]));
  for (const [place, text] of lines.entries()) if (places.get(text) !== place) places.delete(text);
  return places;
}

/** The marks of one file, on the lines of its text as it is `now`. Those of edited lines are left out. */
export function marksAfterEdits(marks: readonly LineMark[], graded: string, now: string): LineMark[] {
  const kept = keptLines(graded, now);
  return marks.flatMap((it) => {
    const line = kept.get(it.line);
    return line === undefined ? [] : { ...it, line };
  });
}

/** Where a line of the graded text is `now`. If it was edited: the line after the nearest one above it that was not. */
export function lineAfterEdits(line: number, graded: string, now: string): number {
  const kept = keptLines(graded, now);
  const above = Math.max(0, ...[...kept.keys()].filter((it) => it < line));
  return kept.get(line) ?? (kept.get(above) ?? 0) + 1;
}
