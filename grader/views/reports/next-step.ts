/** Says how far a program has got in the lesson, and what its next step still lacks. */
import type { GradeReport, NextStep } from '../../grading/judge/report.ts';
import { gradeCommand, lessonPath } from './commands.ts';
import { causeEntries, verdictLabel } from './counterexample.ts';
import { type Entry, entry } from './entries.ts';
import { failureLines } from './failure-lines.ts';
import { partsThatCannotRun } from './problems.ts';
import { plural } from './style.ts';
import type { Versions } from './where-to-look.ts';

/** "A1 to A3 work. Next: A4." */
export function stepWords({ id, done, isNext, isAttempted }: NextStep): string {
  const next = isAttempted ? `${id} does not work yet.` : `${isNext ? 'Next' : 'To do'}: ${id}.`;
  if (done.length === 0) return next;
  if (done.length === 1) return `${done[0]} works. ${next}`;
  return `${done[0]} ${done.length === 2 ? 'and' : 'to'} ${done.at(-1)} work. ${next}`;
}

export const nextStepOf = ({ nextSteps }: GradeReport, part: string): NextStep | undefined =>
  nextSteps?.find((it) => it.part === part);

/** Whether the part's tests run unfinished code. They are then expected to fail. */
export const isWaiting = ({ lesson }: Pick<GradeReport, 'lesson'>, part: string): boolean =>
  lesson?.waiting.includes(part) ?? false;

/**
 * "3 of 6 steps done", for the required parts or the bonus parts; undefined unless they are being written. It takes the
 * place of the points, because a step that is done right can still cost points until the next one is done.
 */
export function stepsDone(
  report: Partial<Pick<GradeReport, 'lesson' | 'parts' | 'tests'>>,
  isBonus: boolean,
): string | undefined {
  const { parts = [], tests = [] } = report;
  // The steps in a file that cannot run have not been checked.
  if (partsThatCannotRun({ parts, tests }).some(({ bonus }) => bonus === isBonus)) return undefined;
  const steps = report.lesson?.steps.filter(({ bonus }) => bonus === isBonus) ?? [];
  const done = steps.filter(({ isDone }) => isDone);
  // Nobody has to start a bonus part.
  if (!(isBonus ? done : steps).some(({ id }) => isWaiting(report, id.charAt(0)))) return undefined;
  return `${done.length} of ${plural(steps.length, isBonus ? 'bonus step' : 'step')} done`;
}

/** The line to open in an editor. */
export const placeOfStep = ({ failure, todos, file }: NextStep): { file: string; line: number } =>
  failure.where ?? todos[0] ?? { file, line: 1 };

/** The attempt fails a check although its part has all its points. That does not keep the student from moving on. */
export const mayBeOtherDesign = ({ parts }: GradeReport, step: NextStep): boolean =>
  step.isAttempted && parts.some(({ id, points, of }) => id === step.part && points === of);

const OTHER_DESIGN =
  'The tests of this part found nothing wrong in this run. If your design differs on purpose, go on to the next part.';

/** `diagnostics`: the entries about warnings and type errors. */
export function stepEntries(
  report: GradeReport,
  step: NextStep,
  engineNote: Entry[],
  diagnostics: Entry[],
  versions: Versions,
): Entry[] {
  const rerun = gradeCommand(report, `--test ${step.check.id}`);
  return [
    ...checkEntries(step, engineNote, versions),
    ...diagnostics,
    // The report on an attempt points to lines, which say more than the step's file does.
    ...(step.isAttempted && step.todos.length === 0 ? [] : workEntries(step)),
    ...(mayBeOtherDesign(report, step) ? entry.sentence('Note', OTHER_DESIGN) : []),
    ...entry.document('Lesson', lessonPath(report.lab.id)),
    ...(report.unstarted.includes(step.part) && step.failure.verdict === 'todo' ? [] : entry.command('Rerun', rerun)),
  ];
}

/** Why the check does not pass. A todo is listed with the work that is left. */
function checkEntries(
  { id: step, failure, check, isAttempted }: NextStep,
  engineNote: Entry[],
  versions: Versions,
): Entry[] {
  const { id, verdict, because, counterexample } = failure;
  if (verdict === 'todo') return entry.sentence('Not yet', 'The check of this step stops at a todo.');
  const isOwnRule = check.id.startsWith(id);
  if (counterexample === null || !isAttempted) return entry.sentence('Not yet', because);
  const { regression, evidence } = failureLines(counterexample, versions, step);
  return [
    ...regression,
    ...(isOwnRule
      ? entry.sentence('Problem', because, 'violated')
      : entry.sentence(verdictLabel(verdict, counterexample), because, verdict)),
    ...entry.sentence('Instead', counterexample.wait?.instead),
    ...(isOwnRule ? [] : engineNote),
    ...evidence,
    ...causeEntries(counterexample),
  ];
}

/** Where the step's code goes. */
export function workEntries({ todos, file, failure }: NextStep): Entry[] {
  const { verdict, where, because } = failure;
  // The check may also stop at a todo that an earlier step has left behind, or at one of the student's own.
  const isListed = todos.some((it) => it.file === where?.file && it.line === where.line);
  const all = verdict === 'todo' && where !== null && !isListed ? [{ ...where, text: because }, ...todos] : todos;
  if (all.length === 0) return where === null ? entry.source('Work in', { file }) : [];
  return all.flatMap((it) => entry.source('Write', it, it.text));
}
