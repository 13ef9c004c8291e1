/** Formats a run that is not a counterexample: the one that was asked for, or the lines that the program printed. */
import { describeNote, type Note, name } from '#engine';
import type { GradeReport, OpenedRun } from '#grading';
import { gradeCommand } from './commands.ts';
import { callLines, command, fittedRunLines, header, labelled, runLines, stateLines } from './counterexample.ts';
import { clip, hang } from './layout.ts';
import { plural, type Style } from './style.ts';
import { failureOf, type Topic } from './topics.ts';

/** `room`: the number of lines for the diagram; every event is drawn if it is infinite. */
export function openedRunLines(run: OpenedRun, style: Style, room: number): string[] {
  const { events, call, ending } = run;
  const drawn = { ...run, facts: [] };
  const diagram = () => (Number.isFinite(room) ? fittedRunLines(drawn, style, room) : runLines(drawn, style, room));
  return [
    header(`Test ${run.test} ${style.dot} seed ${run.seed}`, style),
    ...labelled('Result', ending, style),
    ...callLines(call, style),
    ...(events.length === 0 ? [] : ['', ...diagram(), '', ...stateLines(run, style)]),
  ];
}

const PRINTED_MAX = 8;
/** The number of lines that one note may wrap to. */
const WRAPPED_MAX = 3;

/**
 * A blank line, and the first and last lines that were printed in the report's opened run. Empty if there are none, or
 * if the topic has a run of its own, with which they could be confused.
 */
export function printedLines(report: GradeReport, topic: Topic | undefined, style: Style): string[] {
  const { run, unstarted } = report;
  const { events, call } = (topic && failureOf(topic)?.counterexample) ?? {};
  const hasRun = (events?.length || call) && !unstarted.includes(topic?.part?.id ?? '');
  if (run === undefined || hasRun) return [];
  const notes: (readonly [lead: string, note: Note])[] = [
    ...(run.call?.notes ?? []).map((note) => ['  ', note] as const),
    ...run.events.flatMap((event) =>
      event.kind === 'handler'
        ? (event.notes ?? []).map((it) => [`  #${event.n} ${name(event.node)}  `, it] as const)
        : [],
    ),
  ];
  if (notes.length === 0) return [];
  const linesOf = (some: typeof notes) =>
    some.flatMap(([lead, note]) => {
      const most = WRAPPED_MAX * (style.width - lead.length);
      return hang(lead, clip(describeNote(note), most, style.ellipsis), style.width);
    });
  const hidden = `  ${style.ellipsis} ${plural(notes.length - PRINTED_MAX, 'more line')} ${style.ellipsis}`;
  return [
    '',
    header(`Printed in the test ${run.test}`, style),
    ...(notes.length <= PRINTED_MAX
      ? linesOf(notes)
      : [...linesOf(notes.slice(0, PRINTED_MAX / 2)), hidden, ...linesOf(notes.slice(-PRINTED_MAX / 2))]),
    ...command('Whole run', openCommand(report, run), style),
  ];
}

export const openCommand = (report: GradeReport, { test, seed }: OpenedRun): string =>
  gradeCommand(report, `--test ${test} --seed ${seed} --verbose`);
