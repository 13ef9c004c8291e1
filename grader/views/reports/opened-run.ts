/** Formats a run that is not a counterexample: the one that was asked for, or the lines that the program printed. */
import { describeNote, name } from '../../engine/trace/describe.ts';
import type { Note } from '../../engine/trace/events.ts';
import type { GradeReport, OpenedRun } from '../../grading/judge/report.ts';
import { excerpt } from '../diagram/excerpt.ts';
import { gradeCommand } from './commands.ts';
import {
  callEntries,
  captionLines,
  commandLines,
  diagramLines,
  entryLines,
  header,
  labelled,
  stateLines,
} from './counterexample.ts';
import { unprintedWords } from './executed.ts';
import { clip, hang } from './layout.ts';
import { plural, type Style } from './style.ts';
import { failureOf, type Topic } from './topics.ts';

/** `room`: the number of lines for the diagram; every event is drawn if it is infinite. */
export function openedRunLines(run: OpenedRun, style: Style, room: number): string[] {
  const { events, call, ending } = run;
  return [
    header(`Test ${run.test} ${style.dot} seed ${run.seed}`, style),
    ...labelled('Result', ending, style),
    ...entryLines(callEntries(call), style),
    ...(events.length === 0
      ? []
      : ['', ...captionLines(run.caveat, style), ...fittedLines(run, style, room), '', ...stateLines(run, style)]),
  ];
}

/** As many events as fit into `room` lines, but at least two. */
function fittedLines(run: OpenedRun, style: Style, room: number): string[] {
  for (let most = Math.min(room, run.events.length); ; most--) {
    const lines = diagramLines(excerpt(run.events, [], most), { ...run, facts: [] }, style);
    if (lines.length <= room || most <= 2) return lines;
  }
}

/** Each with a prefix that names its event, if it has one. */
const notesOf = ({ call, events }: Pick<OpenedRun, 'call' | 'events'>): (readonly [event: string, note: Note])[] => [
  ...(call?.notes ?? []).map((note) => ['', note] as const),
  ...events.flatMap((event) =>
    event.kind === 'handler' ? (event.notes ?? []).map((it) => [`#${event.n} ${name(event.node)}  `, it] as const) : [],
  ),
];

/** The counterexample that the topic shows, if any. */
export function runOfTopic({ unstarted }: GradeReport, topic: Topic | undefined) {
  const found = topic && failureOf(topic)?.counterexample;
  return (found?.events.length || found?.call) && !unstarted.includes(topic?.part?.id ?? '') ? found : undefined;
}

/** How many printed lines go above a topic. More would push the failure off the screen. */
const LAST_MAX = 2;

/**
 * The last lines that the program printed, and a blank line, to go above a topic. Empty if there are none, or if one is
 * among the `visible` lines already.
 */
export function lastPrintedLines(
  report: GradeReport,
  topic: Topic | undefined,
  visible: readonly string[],
  style: Style,
): string[] {
  const run = runOfTopic(report, topic) ?? report.run;
  const notes = run === undefined ? [] : notesOf(run).filter(([, { at }]) => at !== undefined);
  // On the last line, the text itself may be cut off.
  if (notes.length === 0 || visible.slice(0, -1).some((line) => line.includes(' prints:'))) return [];
  const last = notes.slice(-LAST_MAX);
  const title = last.length === notes.length ? 'Printed' : `Printed ${style.dot} the last ${last.length} lines`;
  return [header(title, style), ...noteLines(last, 2, style), ''];
}

/** `most`: the number of lines that one note may wrap to. */
const noteLines = (notes: ReturnType<typeof notesOf>, most: number, style: Style): string[] =>
  notes.flatMap(([event, note]) => {
    const lead = `  ${event}`;
    return hang(lead, clip(describeNote(note), most * (style.width - lead.length), style.ellipsis), style.width);
  });

const PRINTED_MAX = 12;
/** The number of lines that one note may wrap to. */
const WRAPPED_MAX = 3;

/**
 * A blank line, and the first and last lines that were printed in the report's opened run. Empty if there are none, or
 * if the topic has a run of its own, with which they could be confused.
 */
export function printedLines(report: GradeReport, topic: Topic | undefined, style: Style): string[] {
  const { run } = report;
  if (run === undefined || runOfTopic(report, topic) !== undefined) return [];
  const notes = notesOf(run);
  if (notes.length === 0) return [];
  return [
    '',
    header(`Printed in the test ${run.test}`, style),
    ...firstAndLast(notes, style),
    ...commandLines('Whole run', openCommand(report, run), style),
  ];
}

/**
 * A diagram leaves out events, and a missing line would suggest that its code never ran. So this lists what was printed
 * in the topic's run, unless all of it is among the lines that are `drawn`.
 */
export function undrawnLines(
  report: GradeReport,
  topic: Topic | undefined,
  drawn: readonly string[],
  style: Style,
): string[] {
  const run = runOfTopic(report, topic);
  if (run === undefined) return [];
  const notes = notesOf(run);
  if (notes.length === 0 && report.run !== undefined && unprintedWords(run) === undefined)
    return ['', 'Your program prints nothing in this run.'];
  const printed = notes.filter(([, { at }]) => at !== undefined);
  if (drawn.filter((line) => line.includes(' prints:')).length >= printed.length) return [];
  return ['', header('Printed in this run', style), ...firstAndLast(notes, style)];
}

function firstAndLast(notes: ReturnType<typeof notesOf>, style: Style): string[] {
  const linesOf = (some: typeof notes) => noteLines(some, WRAPPED_MAX, style);
  if (notes.length <= PRINTED_MAX) return linesOf(notes);
  const hidden = `  ${style.ellipsis} ${plural(notes.length - PRINTED_MAX, 'more line')} ${style.ellipsis}`;
  return [...linesOf(notes.slice(0, PRINTED_MAX / 3)), hidden, ...linesOf(notes.slice((-2 * PRINTED_MAX) / 3))];
}

const openCommand = (report: GradeReport, { test, seed }: OpenedRun): string =>
  gradeCommand(report, `--test ${test} --seed ${seed} --verbose`);
