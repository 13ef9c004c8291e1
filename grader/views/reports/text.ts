/** Formats a report for the terminal: the score, then the failures worth reading now, then what to do next. */

import type { Counterexample, GradeReport, PartResult, TestResult, Verdict } from '#grading';
import { gradeCommand, handoutPath, hintCommand, sourceFolder } from './commands.ts';
import {
  asShown,
  counterexampleLines,
  counterexampleSection,
  type FailedTest,
  failureLine,
  isFailed,
  nextStep,
  nodeErrorOf,
  type ReportContext,
} from './counterexample.ts';
import { scoreSentences } from './deductions.ts';
import { firstSteps } from './first-steps.ts';
import { byImportance } from './importance.ts';
import { hang } from './layout.ts';
import { problemSection } from './problems.ts';
import { plainPage, plural, type Style, shown, standingOf, styleOf, type TextOptions } from './style.ts';
import { summary } from './summary.ts';
import { isUnstarted, isUntouched, testsOfPart } from './unstarted.ts';

export interface ReportTextOptions extends TextOptions {
  /** Whether the counterexamples were saved. Default: true. */
  readonly saved?: boolean;
  /** Where they were saved. Default: .lockstep/. */
  readonly runsFolder?: string;
  /** The Node.js messages for exceptions, by test. They are displayed, but are never part of a report. */
  readonly engineNotes?: readonly { readonly test: string; readonly text: string }[];
}

export function renderText(given: GradeReport, options: ReportTextOptions): string {
  const style = styleOf(options);
  const report = shown(given, options.unicode);
  if (isUntouched(report)) return finish(firstSteps(report, style));
  return finish([
    ...summary(report, style),
    ...problemsOf(report, options),
    ...counterexampleSections(report, contextOf(options)),
    '',
    ...closing(report, style),
  ]);
}

function problemsOf(report: GradeReport, options: TextOptions): string[] {
  if (report.problems.length === 0) return [];
  const whole = report.tests.every((test) => test.verdict === 'rejected');
  const title = whole ? 'The program cannot run yet' : 'Part of the program cannot run yet';
  return ['', ...problemSection(report.problems, title, sourceFolder(report.lab.id, report.program), options)];
}

function contextOf(options: ReportTextOptions): ReportContext {
  const notes = shown(options.engineNotes ?? [], options.unicode);
  return {
    style: styleOf(options),
    saved: options.saved ?? true,
    runsFolder: options.runsFolder,
    engineNotes: new Map(notes.map((note) => [note.test, note.text])),
  };
}

/** Formats one counterexample without a report around it, for the editor's test runner and for `replay`. */
export function renderCounterexample(
  given: Counterexample,
  options: TextOptions & { readonly folder?: string } = plainPage,
): string {
  const counterexample = shown(given, options.unicode);
  return finish(
    counterexampleLines(counterexample, styleOf(options), {
      verdict: verdictOf(counterexample),
      folder: options.folder ?? '',
    }),
  );
}

export function verdictOf(counterexample: Counterexample): Verdict {
  if (counterexample.property !== null) return 'violated';
  const nodeError = nodeErrorOf(counterexample);
  if (nodeError === undefined && counterexample.events.length > 0) return 'not-established'; // an endless run
  return nodeError?.kind === 'todo' ? 'todo' : 'threw';
}

const finish = (lines: readonly string[]): string =>
  `${lines
    .map((line) => line.trimEnd())
    .join('\n')
    .replace(/\n+$/, '')}\n`;

/**
 * Shows the most important failure of each part in full and only lists the others, because nobody reads twelve
 * diagrams.
 */
function counterexampleSections(report: GradeReport, context: ReportContext): string[] {
  return report.parts.flatMap((part) => {
    const failed = failuresOf(report, part);
    const todo = failed.filter((test) => test.verdict === 'todo');
    const [first, ...others] = byImportance(failed.filter((test) => test.verdict !== 'todo'));
    return [
      ...(todo.length === 0 ? [] : ['', ...nextStep(report, part, todo, context.style)]),
      ...(first === undefined ? [] : ['', ...counterexampleSection(report, first, context)]),
      ...(others.length === 0 ? [] : ['', ...alsoFailing(report, part, others, context.style)]),
    ];
  });
}

function alsoFailing(report: GradeReport, part: PartResult, others: readonly FailedTest[], style: Style): string[] {
  const lead = `Also failing in part ${part.id} (run a command to see the details):`;
  return [
    ...hang('  ', lead, style.width).map(style.ink.dim),
    ...others.flatMap((test) => failureLine(report, test, style)),
  ];
}

/** Empty for a part that has not been started. */
export const failuresOf = (report: GradeReport, part: PartResult): FailedTest[] =>
  isUnstarted(report, part) ? [] : testsOfPart(report, part).filter(isFailed).map(asShown);

function closing(report: GradeReport, style: Style): string[] {
  const { ink } = style;
  const decides = report.asked.test === null ? '' : ' for this test';
  const score = `${scoreWords(report)}${decides}.`;
  const isQuick = report.seeds.kind === 'quick' && report.asked.test === null;
  const full = gradeCommand(report, report.asked.part === null ? '--full' : `--part ${report.asked.part} --full`);
  const beforeHandingIn = [
    ...hang('', 'Your points come from a full run, which uses all the seeds and may find more.', style.width),
    `${'Before you hand in'.padEnd(22)} ${ink.cyan(full)}`,
  ];
  const explanation = scoreSentences(report).flatMap((sentence) => hang('', sentence, style.width));
  if (report.points === report.of && report.bonus === report.bonusOf && !report.tests.some(showsMistake)) {
    const runs = report.tests.reduce((sum, test) => sum + test.runs.tried, 0);
    const tests = report.tests.filter((test) => test.runs.tried > 0).length;
    const remarks = report.parts.flatMap(({ properties }) => properties).filter((it) => it.verdict === 'remark').length;
    const found =
      remarks === 0
        ? 'no rule was violated'
        : `${plural(remarks, 'remark')}, which cost${remarks === 1 ? 's' : ''} nothing`;
    const done = `${score} ${plural(tests, 'test')}, ${plural(runs, 'run')}, and ${found}.`;
    return [...hang('', done, style.width).map(ink.green), ...explanation, ...(isQuick ? beforeHandingIn : [])];
  }
  const waiting = pointsNotJudged(report);
  const notJudged = waiting === 0 ? '' : ` Not judged yet: ${plural(waiting, 'point')}.`;
  const lines = hang('', score + notJudged, style.width).map((line) => ink.bold(line));
  lines.push(...explanation);
  if (isQuick && waiting > 0) lines.push(`${'Judge them all'.padEnd(22)} ${ink.cyan(full)}`);
  else if (isQuick && report.of > 0 && report.points === report.of) lines.push(...beforeHandingIn);
  const part =
    report.parts.find((part) => part.points < part.of && !part.bonus && part.properties.length > 0) ??
    report.parts.find((part) => part.points < part.of);
  if (part !== undefined && report.seeds.kind !== 'official') lines.push(...nextSteps(report, part, style));
  return lines;
}

const showsMistake = ({ verdict }: TestResult): boolean => verdict === 'violated' || verdict === 'threw';

export const pointsNotJudged = ({ parts }: GradeReport): number =>
  parts.reduce((sum, { properties, points, of, cap }) => {
    const waiting = properties.reduce((total, it) => total + (standingOf(it) === 'not-yet' ? it.of : 0), 0);
    return sum + Math.min(waiting, (cap?.points ?? of) - points);
  }, 0);

/** Omits "0 of 0 points" when only a bonus part was requested. */
export function scoreWords({
  points,
  of,
  bonus,
  bonusOf,
}: Pick<GradeReport, 'points' | 'of' | 'bonus' | 'bonusOf'>): string {
  const bonusWords = `${bonus} of ${plural(bonusOf, 'bonus point')}`;
  if (of === 0 && bonusOf > 0) return bonusWords;
  return `${points} of ${plural(of, 'point')}${bonusOf === 0 ? '' : `, and ${bonusWords}`}`;
}

function nextSteps(report: GradeReport, part: PartResult, style: Style): string[] {
  const { ink } = style;
  const isStarted = !isUnstarted(report, part);
  const label = isStarted ? `Rerun part ${part.id}` : `Grade part ${part.id}`;
  const handout = isStarted ? [] : [`${'Read the handout'.padEnd(22)} ${ink.cyan(handoutPath(report.lab.id))}`];
  return [
    ...handout,
    `${label.padEnd(22)} ${ink.cyan(gradeCommand(report, `--part ${part.id}`))}`,
    `${'Get a hint'.padEnd(22)} ${ink.cyan(hintCommand(report.lab.id, part.id))}`,
  ];
}
