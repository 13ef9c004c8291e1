/** Says how far a program has got in the lesson, and what its next step still lacks. */
import type { Failure, GradeReport, NextStep } from '../../grading/judge/report.ts';
import { gradeCommand, lessonPath } from './commands.ts';
import { causeEntries, labelOf } from './counterexample.ts';
import { type Entry, entry } from './entries.ts';

/** "A1 to A3 work. Next: A4." */
export function stepWords({ id, done }: NextStep): string {
  const next = `Next: ${id}.`;
  if (done.length === 0) return next;
  if (done.length === 1) return `${done[0]} works. ${next}`;
  return `${done[0]} ${done.length === 2 ? 'and' : 'to'} ${done.at(-1)} work. ${next}`;
}

export const nextStepOf = ({ nextSteps }: GradeReport, part: string): NextStep | undefined =>
  nextSteps?.find((it) => it.part === part);

/** Whether the part is still being written. Its tests are then expected to fail. */
export const isUnfinished = (report: GradeReport, part: string): boolean =>
  nextStepOf(report, part)?.comesFirst ?? false;

/** An unfinished part violates rules because of the steps that it lacks, so those failures are not worth listing. */
export const isExpected = (report: GradeReport, { verdict, part }: Failure): boolean =>
  verdict === 'violated' && isUnfinished(report, part);

/** The line to open in an editor. */
export const placeOfStep = ({ failure, todos, file }: NextStep): { file: string; line: number } =>
  failure.where ?? todos[0] ?? { file, line: 1 };

/** `diagnostics`: the entries about warnings and type errors. */
export function stepEntries(report: GradeReport, step: NextStep, engineNote: Entry[], diagnostics: Entry[]): Entry[] {
  const rerun = gradeCommand(report, `--test ${step.check.id}`);
  return [
    ...checkEntries(step, engineNote),
    ...diagnostics,
    ...workEntries(step),
    ...entry.document('Lesson', lessonPath(report.lab.id)),
    ...(report.unstarted.includes(step.part) ? [] : entry.command('Rerun', rerun)),
  ];
}

/** Why the check does not pass. A todo is listed with the work that is left. */
function checkEntries({ failure, check }: NextStep, engineNote: Entry[]): Entry[] {
  const { id, verdict, because, where, counterexample } = failure;
  if (verdict === 'todo') return entry.sentence('Not yet', 'The check of this step stops at a todo.');
  const isOwnRule = check.id.startsWith(id);
  if (counterexample === null) return entry.sentence('Not yet', because);
  const instead = entry.sentence('Instead', counterexample.wait?.instead);
  if (isOwnRule) return [...entry.sentence('Not yet', because), ...instead, ...causeEntries(counterexample)];
  return [
    ...entry.sentence(labelOf(verdict, counterexample), because, verdict),
    ...instead,
    ...engineNote,
    ...entry.source('Where', where),
    ...causeEntries(counterexample),
  ];
}

function workEntries({ todos, file, failure }: NextStep): Entry[] {
  const { verdict, where, because } = failure;
  // The check may also stop at a todo that an earlier step has left behind, or at one of the student's own.
  const isListed = todos.some((it) => it.file === where?.file && it.line === where.line);
  const all = verdict === 'todo' && where !== null && !isListed ? [{ ...where, text: because }, ...todos] : todos;
  if (all.length === 0) return where === null ? entry.source('Work in', { file }) : [];
  return all.flatMap((it) => entry.source('Write', it, it.text));
}
