/** Grades one submission on Gradescope, PrairieLearn or Classroom 50, in the autograder that a teacher uploaded. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CourseError } from '../../grading/course/errors.ts';
import { type Manifest, solutionPath } from '../../grading/course/manifest.ts';
import type { GradeRequest } from '../../grading/judge/api.ts';
import { officialKeyOf } from '../../grading/judge/lab/official.ts';
import { KEY_FILE, readCourseKey } from '../../grading/loader/course-key.ts';
import { wholeFile } from '../../grading/loader/program.ts';
import { withGiven } from '../../grading/loader/read-program.ts';
import { readRecord } from '../../grading/loader/student-copy.ts';
import { wantsOf } from '../../grading/work/versions.ts';
import type { Files } from './files.ts';
import { findHandIn } from './hand-in.ts';
import {
  classroom50Result,
  githubSummary,
  gradescopeResults,
  prairieLearnResults,
  type ReportWithChoices,
} from './platforms.ts';
import { readTree } from './tree.ts';

export type Platform = 'gradescope' | 'prairielearn' | 'classroom50';

type Env = Readonly<Record<string, string | undefined>>;

/** The files of the solution that the lab's tests run next to the student's nodes. */
export const ourNodes = (lab: Manifest): string[] => (lab.reference ?? []).map((name) => solutionPath(lab, name));

export const json = (value: unknown): string => `${JSON.stringify(value, null, 2)}\n`;

/**
 * The id of the seeds for every upload. Students see the results at once and can upload again, so these must differ
 * from the class's, even if LOCKSTEP_KEY gives the autograder the course's own key.
 */
const AUTOGRADER = 'autograder';

const OTHER_SEEDS =
  'Every upload is tested with the same seeds. After the deadline your teacher may grade with others, which can ' +
  'expose a rare bug.';

/**
 * For each platform: where it puts the submission, and the files that it expects back. All paths are relative to the
 * platform's folder.
 */
const platforms: Record<
  Platform,
  {
    readonly submission: string;
    /** Whether it keeps the autograder's files from students. Only then do they include a key and our nodes. */
    readonly isPrivate: boolean;
    readonly results: (report: ReportWithChoices, env: Env) => Record<string, string>;
  }
> = {
  gradescope: {
    submission: 'submission',
    isPrivate: true,
    results: (report) => ({ 'results/results.json': json(gradescopeResults(report)) }),
  },
  prairielearn: {
    submission: 'student',
    isPrivate: true,
    results: (report) => ({ 'results/results.json': json(prairieLearnResults(report)) }),
  },
  classroom50: {
    submission: '.',
    isPrivate: false,
    results: (report, env) => ({
      'result.json': json(classroom50Result(report, env)),
      'release-body.md': githubSummary(report),
    }),
  },
};

/** Throws a CourseError if the autograder in `root` lacks a file: without some of them, it would give other points. */
function checkComplete(platform: Platform, lab: Manifest, root: string, isKeyMissing: boolean): void {
  const record = readRecord(root);
  const needed = Object.keys(record?.files ?? {}).filter((path) => /^(grader|labs)\//.test(path));
  if (record !== undefined && platforms[platform].isPrivate) needed.push(...ourNodes(lab));
  const missing = [...(isKeyMissing ? [KEY_FILE] : []), ...needed.filter((path) => !existsSync(join(root, path)))];
  if (missing.length === 0) return;
  throw new CourseError(
    'Nothing was graded, and the submission is not at fault: ' +
      `the autograder lacks ${isKeyMissing ? 'its secret key, ' : ''}${missing[0]}` +
      `${missing.length > 1 ? `, and ${missing.length - 1} more of its files` : ''}.\n` +
      'For the course staff: hidden files are easily lost in copying. ' +
      `Run \`npx lockstep autograder ${lab.id} ${platform}\` again, upload or commit all that it writes, and regrade.`,
  );
}

/**
 * What to grade on a platform, and remarks for the student, such as the choices made in reading the upload. A refused
 * upload also gets a report, which says why. Throws a CourseError, rather than grade with other seeds or tests than the
 * teacher meant, if the autograder in `root` is incomplete.
 */
export async function hostedRequest(
  platform: Platform,
  lab: Manifest,
  folder: string,
  env: Env,
  root: string,
): Promise<{ readonly request: GradeRequest; readonly choices: readonly string[] }> {
  const { submission, isPrivate } = platforms[platform];
  const key = isPrivate ? readCourseKey(root, env) : undefined;
  checkComplete(platform, lab, root, isPrivate && key === undefined);
  const entries = await readTree(join(folder, submission), submission, wantsOf(lab));
  const found = findHandIn(entries, lab);
  const { files, problems } =
    found.kind === 'found'
      ? found.handIn
      : { files: [], problems: lab.handIn.map((name) => wholeFile(name, 'the upload was not graded', found.why)) };
  const request = { lab: lab.id, program: withGiven({ label: 'handed in', files: new Map(files), problems }, lab) };
  const choices = found.kind === 'found' ? [...found.choices, ...found.remarks] : [];
  const official = key === undefined ? undefined : officialKeyOf(key, AUTOGRADER);
  return { request: { ...request, official }, choices: [...choices, OTHER_SEEDS] };
}

export const hostedResults = (platform: Platform, report: ReportWithChoices, env: Env): Files =>
  new Map(Object.entries(platforms[platform].results(report, env)));
