/**
 * A student copy does not contain the solution's nodes, so the student's own nodes stand in for them. If a test fails
 * while a stand-in is unfinished or wrong, that says nothing about the part being tested. The test then waits for the
 * stand-in's part, and the other tests decide the points.
 */
import { givenFiles, referenceName } from '../../course/manifest.ts';
import { allTests, filesOf, type Suite, type Test } from '../../course/suite.ts';
import { unjudged } from '../kinds/judge-test.ts';
import { severityOf } from '../kinds/test-failure.ts';
import { type Reason, waiting } from '../verdict.ts';
import { type LabJob, withImported } from './lab-job.ts';
import type { JudgedTest } from './score.ts';

/** The hand-in files whose nodes take the place of the solution's in this test. */
export const standInsOf = (test: Test, { standIns = [] }: LabJob): string[] =>
  standIns.filter((file) => filesOf(test).includes(referenceName(file)));

/** The hand-in files that the test is about. */
const subjectsOf = (test: Test, { manifest }: LabJob): string[] =>
  manifest.handIn.filter((file) => filesOf(test).includes(file));

/** The student's own files that these files import. */
const ownFilesOf = (files: readonly string[], { manifest, imports }: LabJob): string[] =>
  withImported(files, imports).filter((it) => !manifest.handIn.includes(it) && !givenFiles(manifest).includes(it));

/** The stand-ins that the test is not about, each with the first part that is about it. */
function partnersOf(test: Test, job: LabJob, suite: Suite) {
  return standInsOf(test, job)
    .filter((file) => !filesOf(test).includes(file))
    .map((file) => {
      const parts = allTests(suite).flatMap((it) => (filesOf(it).includes(file) ? it.part : []));
      const [part = test.part] = parts.sort();
      return { file, part, isLater: part > test.part };
    });
}

/** The failure of such a test may turn out to be a later part's, so it must not cause other tests to be skipped. */
export const needsLaterPart = (test: Test, job: LabJob, suite: Suite): boolean =>
  partnersOf(test, job, suite).some(({ isLater }) => isLater);

/** A test about this file alone has failed. */
interface FailingFile {
  readonly file: string;
  readonly part: string;
  readonly isUnsafe: boolean;
}

const isUnsafe = ({ failures }: JudgedTest): boolean => failures.some((it) => it.severity === severityOf('safety'));

const reasonsForNotRunning: readonly (Reason | null)[] = ['quick', 'skipped', 'cut-short'];

/** `judged`: by test id. Returns the same, except that the tests that wait have no failures. */
export function withWaiting(judged: ReadonlyMap<string, JudgedTest>, job: LabJob, suite: Suite) {
  const settled = new Map(judged);
  const failingFiles: FailingFile[] = [];
  /** A quick run skips whole parts after a flood. */
  const isSkipped = (part: string) =>
    allTests(suite).every((test) => test.part !== part || judged.get(test.id)?.result.why === 'skipped');
  // A file's own tests are settled before the tests in which it stands in, as far as the order of the parts allows.
  const rankOf = (test: Test) => Math.max(-1, ...partnersOf(test, job, suite).map(({ part }) => part.charCodeAt(0)));
  const ranked = allTests(suite).map((test) => ({ test, rank: rankOf(test) }));
  for (const { test } of ranked.sort((a, b) => a.rank - b.rank)) {
    const found = judged.get(test.id);
    if (found === undefined || found.result.verdict === 'passed' || reasonsForNotRunning.includes(found.result.why))
      continue;
    const wait = waitingVerdictOf(test, found, failingFiles, isSkipped, job, suite);
    const [file, ...others] = subjectsOf(test, job);
    if (wait !== undefined) settled.set(test.id, unjudged({ test, visibility: found.result.visibility }, wait));
    else if (found.failures.length > 0 && file !== undefined && others.length === 0)
      failingFiles.push({ file, part: test.part, isUnsafe: isUnsafe(found) });
  }
  return settled;
}

/** Undefined if the result counts. */
function waitingVerdictOf(
  test: Test,
  found: JudgedTest,
  failingFiles: readonly FailingFile[],
  isSkipped: (part: string) => boolean,
  job: LabJob,
  suite: Suite,
) {
  const subjects = subjectsOf(test, job);
  const used = [...subjects, ...ownFilesOf(subjects, job)];
  const errorIn = (files: readonly string[]) => found.failures.find(({ where }) => where && files.includes(where.file));
  if (used.some((file) => job.unusable.has(file) || errorIn([file])?.verdict === 'todo')) return undefined;
  for (const { file, part, isLater } of partnersOf(test, job, suite)) {
    // An error in a file that both use may be the subject's, so it counts.
    const error = errorIn([file, ...ownFilesOf([file], job).filter((it) => !used.includes(it))]);
    // An earlier part's node can cause a safety violation only by being unsafe itself.
    const explains = (it: FailingFile) => isLater || (it.part <= test.part && (it.isUnsafe || !isUnsafe(found)));
    const failing = failingFiles.find((it) => it.file === file && explains(it));
    if (job.unusable.has(file)) return waiting(part, file, 'cannot run');
    if (error?.verdict === 'todo') return waiting(failing?.part ?? part, file, 'is not finished');
    if (failing !== undefined) return waiting(failing.part, file, 'fails its own tests');
    if (error?.where) return waiting(part, error.where.file, `throws on line ${error.where.line}`);
    const isUngraded = isSkipped(part) || (job.part !== undefined && job.test === undefined);
    if (isLater && isUngraded) return waiting(part, file, 'was not graded');
  }
  return undefined;
}
