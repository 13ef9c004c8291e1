/**
 * The content of `watch`, as sections of lines. `screen.ts` fits them into a window, and `plain.ts` prints the ones
 * that change.
 */
import type { Failure, GradeReport, PartResult } from '../../grading/judge/report.ts';
import { partsDone } from '../../grading/loader/logbook.ts';
import { gradeCommand, playCommand, shortLab } from '../../views/reports/commands.ts';
import { consequenceLines } from '../../views/reports/consequence.ts';
import { foldedWarningLines } from '../../views/reports/diagnostics.ts';
import { unshownHarmWords } from '../../views/reports/harm.ts';
import { clip, hang, leftAndRight } from '../../views/reports/layout.ts';
import { isLabDone, milestoneLines } from '../../views/reports/milestone.ts';
import { lastPrintedLines, printedLines, undrawnLines } from '../../views/reports/opened-run.ts';
import { sideProblemWords } from '../../views/reports/problems.ts';
import { progressWords } from '../../views/reports/progress.ts';
import { plural, type Style, sanitised, styleOf } from '../../views/reports/style.ts';
import { topicLines } from '../../views/reports/topic-lines.ts';
import type { Topic } from '../../views/reports/topics.ts';
import type { Graded, View } from './events.ts';
import { hintLines, stepLines } from './lesson-lines.ts';
import {
  hintsFor,
  isStale,
  lessonOf,
  passedTestShown,
  reportOf,
  resetChoices,
  showsStepText,
  topicOf,
  type WatchState,
} from './state.ts';

/** The milestone, the notice and the hint. */
export function newsOf(state: WatchState, style: Style): string[][] {
  const { milestone, notice, hint, view } = state;
  const say = (lead: string, text: string) => hang(lead, sanitised(text, style.unicode), style.width);
  const hints = hintsFor(state);
  const topic = topicOf(state);
  const start = (lab: string) => (view.keys ? 'press l' : `npx lockstep watch ${lab}`);
  // Without a topic, `successLines` offers the playground.
  const play = topic && howToPlay(state);
  return [
    milestone ? milestoneLines(milestone, style, { start, play }) : [],
    notice ? say('', notice.text).map(style.ink.yellow) : [],
    hint && hints
      ? hintLines(`Hint ${hint.level} of ${hints.texts.length}  `, hints, hint.level, state.lab.id, style).map(
          style.ink.cyan,
        )
      : [],
  ];
}

/** Renders the topic, of which `room` lines are visible at first. A stale topic is grey. */
export function topicSection(state: WatchState, style: Style, room: number): string[] {
  const { outcome, view } = state;
  const say = (text: string) => hang('', sanitised(text, style.unicode), style.width);
  switch (outcome?.kind) {
    case undefined:
      return [];
    case 'course-bug':
      return say(`This is a mistake in the course, not in your program: ${outcome.text}`);
    case 'failed':
      return say(outcome.text);
    case 'graded':
      if (!isStale(state) || topicOf(state) === undefined) return reportLines(state, outcome, view, room);
      return reportLines(state, outcome, { ...view, color: false }, room).map(style.ink.dim);
    default:
      return outcome satisfies never;
  }
}

function reportLines(
  state: WatchState,
  { report, engineNotes, typeErrors, files, baselines }: Graded,
  view: View,
  room: number,
): string[] {
  const style = styleOf(view);
  const topic = topicOf(state);
  const printable = sanitised(report, style.unicode);
  const printed = printedLines(printable, topic, style);
  const lesson = showsStepText(state) ? lessonOf(state) : undefined;
  const linesOf = (it: Topic) =>
    lesson !== undefined && it.kind === 'next-step'
      ? [
          ...stepLines(report, it, lesson, view.diagrams ? style : { ...style, divider: '' }),
          ...foldedWarningLines(report, typeErrors, style),
        ]
      : topicLines(report, it, { ...view, engineNotes, typeErrors, files, baselines });
  const lines =
    topic === undefined
      ? [...successLines(state, style), ...printed, ...foldedWarningLines(report, typeErrors, style)]
      : [...linesOf(topic), ...printed];
  if (topic?.kind === 'problems') return lines;
  const aside = sideProblemWords(printable);
  const lead = [
    ...(aside === undefined ? [] : [style.ink.dim(clip(aside, style.width, style.ellipsis))]),
    ...passedRunLines(state, printable, style),
  ];
  const visible = lines.slice(0, room - lead.length);
  return [
    ...lead,
    ...lastPrintedLines(printable, topic, visible, style),
    ...lines,
    ...undrawnLines(printable, topic, visible, style),
    ...(topic?.kind === 'failure' ? harmLines(printable, topic.failure, view) : []),
  ];
}

/** The consequence of a failure, and what it means for the points if the tests of some part show none. */
function harmLines(report: GradeReport, failure: Failure, view: View): string[] {
  const { id } = failure;
  const lacksHarm = ({ cap, uncappedSteps }: PartResult) =>
    (cap?.rule === id && cap.harm === null) || uncappedSteps?.includes(id);
  const words = report.parts.some(lacksHarm) ? unshownHarmWords(report) : [];
  return [...consequenceLines(failure, view), ...words.flatMap((it) => ['', ...hang('', it, styleOf(view).width)])];
}

function passedRunLines(state: WatchState, report: GradeReport, { ink }: Style): string[] {
  const test = passedTestShown(state);
  if (test === undefined) return [];
  const how = state.view.keys ? 'press v' : gradeCommand(report, `--test ${test}`);
  return [ink.green(`See a run that passed: ${how}`)];
}

function howToPlay(state: WatchState): string {
  const command = playCommand(state.lab.id);
  return state.view.keys ? `press p, or run ${command}` : command;
}

const invitation =
  'In the playground your own program runs in front of you, one message at a time. Crash a node, cut a link or ' +
  'drop a message, and see how it copes.';

/** There is nothing left to fix: what the program can do, unless the milestone says so, and how to see it. */
function successLines(state: WatchState, style: Style): string[] {
  const { lab, logbook, milestone } = state;
  const say = (lead: string, text: string) => hang(lead, sanitised(text, style.unicode), style.width);
  const done = milestone?.fresh.length ? [] : partsDone(logbook, lab.id);
  const achievements = lab.parts.flatMap(({ id, achievement }) =>
    achievement !== undefined && done.includes(id) ? say(`${style.mark('passed')} `, achievement) : [],
  );
  return [
    ...say('', `Every rule holds. Now see it work: ${howToPlay(state)}`).map(style.ink.bold),
    ...say('', invitation),
    ...(achievements.length === 0 ? [] : ['', ...achievements.map(style.ink.green)]),
  ];
}

export interface Menu {
  readonly question: string;
  readonly entries: readonly string[];
  readonly cursor: number;
}

export function menuOf({ menu, lab, labs, logbook }: WatchState, style: Style): Menu | undefined {
  if (menu === undefined) return undefined;
  if (menu.kind === 'reset') {
    const question = 'Replace your work with the skeleton? A backup will be saved.';
    const entries = resetChoices(lab).map((files) =>
      files.length === 1 ? `${files[0]}` : `all ${files.length} files`,
    );
    return { question, entries, cursor: menu.cursor };
  }
  const entries = labs.map((one) => {
    const done = partsDone(logbook, one.id);
    const parts = one.parts.filter(({ id }) => done.includes(id)).length;
    const progress = parts === 0 ? '' : `${parts} of ${one.parts.length} parts done`;
    const words = isLabDone(one, done) ? 'done' : progress;
    return leftAndRight(
      `${shortLab(one.id)}  ${sanitised(one.title, style.unicode)}`,
      words,
      56,
      style.ellipsis,
    ).trimEnd();
  });
  return { question: 'Which lab?', entries, cursor: menu.cursor };
}

/** The status line. `withProgress` adds the progress so far. */
export function statusLine(state: WatchState, withProgress: boolean): string {
  const { phase, more } = state;
  const beyond = plural(more.runs, 'more run');
  if (phase.kind === 'saving') return 'Grading';
  if (phase.kind === 'grading') {
    const doing = {
      quick: 'Grading',
      full: 'Continuing with a full run',
      more: 'Trying more seeds',
      show: 'Shrinking the run',
    }[phase.depth];
    if (!withProgress || phase.depth === 'show' || phase.progress === undefined) return doing;
    return `${doing}: ${phase.depth === 'more' ? `nothing found in ${beyond}` : progressWords(phase.progress)}`;
  }
  const kind = reportOf(state)?.seeds.kind;
  if (kind === undefined) return 'Waiting for changes.';
  const done = kind === 'quick' ? 'Quick run' : `Full run${more.runs === 0 ? '' : ` and ${beyond}`}`;
  const skipped = reportOf(state)?.tests.filter(({ why }) => why === 'skipped').length ?? 0;
  return `${done} done${skipped === 0 ? '' : `, ${plural(skipped, 'test')} skipped`}. Waiting for changes.`;
}
