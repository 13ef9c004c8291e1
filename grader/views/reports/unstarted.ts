/** Helpers for the parts that have not been started (`GradeReport.unstarted`). */
import type { Failure, GradeReport, PartResult, TestResult } from '../../grading/judge/report.ts';
import { lessonPath, sourceFolder } from './commands.ts';

export const testsOfPart = (report: GradeReport, part: Pick<PartResult, 'id'>): readonly TestResult[] =>
  report.tests.filter((test) => test.part === part.id);

export const isUnstarted = (report: GradeReport, part: PartResult): boolean => report.unstarted.includes(part.id);

/**
 * Whether the tests see only the skeleton: the first part that was graded has not been started, and no other shows an
 * attempt. The student may still have written something, such as a line before the todo, or a part that was left out.
 */
export function isUntouched(report: GradeReport): boolean {
  const first = report.parts.find((part) => testsOfPart(report, part).length > 0);
  if (first === undefined || report.points + report.bonus > 0 || !isUnstarted(report, first)) return false;
  if (report.nextSteps?.some(({ part }) => !report.unstarted.includes(part))) return false;
  return report.tests.every(({ verdict }) => ['todo', 'violated', 'not-established'].includes(verdict));
}

/** The Todos that the tests of the part reached, in the order of the tests. */
export const todosOf = (report: GradeReport, part: Pick<PartResult, 'id'>): Failure[] =>
  report.failures.filter((it) => it.verdict === 'todo' && it.part === part.id);

/** Where to write what the Todo asks for. */
export const todoPlace = ({ lab, program }: GradeReport, { where }: Pick<Failure, 'where'>): string =>
  where === null ? lessonPath(lab.id) : `${sourceFolder(lab.id, program)}/${where.file}:${where.line}`;

/** "Still to do: part A: the rules IR1 and IR2." → "the rules IR1 and IR2" */
export const todoText = (because: string): string =>
  because
    .replace(/^Still to do:\s*/, '')
    .replace(/^part [A-Z]\s*[:,]\s*/i, '')
    .replace(/\.$/, '');
