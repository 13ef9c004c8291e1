/** Finds the bonus parts that a student has left alone. Their tests fail, but that is nobody's mistake. */
import { missingFile } from '../../loader/program.ts';
import type { GradeReport, PartResult, TestResult } from '../report.ts';
import { unstartedParts } from './importance.ts';

type Problem = GradeReport['problems'][number];

/** The ids of the bonus parts that show no sign of work. */
export const unattemptedParts = (report: GradeReport): string[] =>
  report.parts.filter((part) => part.bonus && !showsWork(report, part)).map(({ id }) => id);

function showsWork(report: GradeReport, part: PartResult): boolean {
  if (report.unstarted.includes(part.id)) return false;
  const { asked, lesson } = report;
  const wasAskedFor = asked.part !== null || asked.test !== null;
  if (wasAskedFor || part.properties.some(({ points }) => points > 0)) return true;
  const tests = testsOfPart(report, part);
  if (tests.some(({ verdict }) => verdict === 'rejected')) return tests.some((test) => hasOwnProblem(report, test));
  // The required parts alone can pass a test of a bonus part, as in labs 06 to 08. The lesson's steps can tell that
  // from a real attempt, but an official run does not check them.
  const others = tests.filter(({ verdict }) => verdict !== 'passed');
  if (lesson !== undefined || others.length === tests.length) return true;
  return unstartedParts({ parts: [part], tests: others, asked }).length === 0;
}

const testsOfPart = ({ tests }: GradeReport, { id }: PartResult): TestResult[] =>
  tests.filter(({ part }) => part === id);

const isMissing = ({ file, text }: Problem): boolean => text === missingFile(file).text;

const isBlockedBy = ({ verdict, because }: TestResult, { file }: Problem): boolean =>
  verdict === 'rejected' && because !== null && because.startsWith(`${file}:`);

/** Whether the test cannot run because of a file that was handed in, and that no required part needs. */
function hasOwnProblem(report: GradeReport, test: TestResult): boolean {
  const required = report.parts.filter(({ bonus }) => !bonus).flatMap((part) => testsOfPart(report, part));
  return report.problems.some(
    (problem) => isBlockedBy(test, problem) && !isMissing(problem) && !required.some((it) => isBlockedBy(it, problem)),
  );
}

/** The report's problems, without the missing files that only the `unattempted` parts need. */
export const problemsOutside = (unattempted: readonly string[], { problems, tests }: GradeReport): Problem[] =>
  problems.filter((problem) => {
    const blocked = isMissing(problem) ? tests.filter((test) => isBlockedBy(test, problem)) : [];
    return blocked.length === 0 || blocked.some(({ part }) => !unattempted.includes(part));
  });
