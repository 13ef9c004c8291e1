/** Grades one submission on Gradescope, PrairieLearn or Classroom 50, in the autograder that a teacher uploaded. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CourseError } from '../../grading/course/errors.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import type { GradeRequest } from '../../grading/judge/api.ts';
import { officialKeyOf } from '../../grading/judge/lab/official.ts';
import { KEY_FILE, readCourseKey } from '../../grading/loader/course-key.ts';
import { wholeFile } from '../../grading/loader/program.ts';
import { withGiven } from '../../grading/loader/read-program.ts';
import { readText } from '../../grading/loader/read-text.ts';
import { readRecord } from '../../grading/loader/student-copy.ts';
import { wantsOf } from '../../grading/work/versions.ts';
import type { Files } from './files.ts';
import { findHandIn } from './hand-in.ts';
import {
  classroom50Result,
  githubSummary,
  gradescopeResults,
  prairieLearnResults,
  type Remarked,
} from './platforms.ts';
import { teamOf } from './team.ts';
import { readTree } from './tree.ts';

export type Platform = 'gradescope' | 'prairielearn' | 'classroom50';

type Env = Readonly<Record<string, string | undefined>>;

/** The files of the solution that the lab's tests run next to the student's nodes. */
export const ourNodes = ({ id, reference = [] }: Manifest): string[] =>
  reference.map((name) => `solutions/${id}/${name}`);

export const json = (value: unknown): string => `${JSON.stringify(value, null, 2)}\n`;

/** The platform's file that says who handed in, and how to find their ids in it. */
interface Identity {
  readonly file: string;
  // biome-ignore lint/suspicious/noExplicitAny: the platform's own JSON
  readonly of: (json: any) => readonly unknown[];
}

/**
 * For each platform: where it puts the submission, who handed it in, and the files that it expects back. All paths are
 * relative to the platform's folder.
 */
const platforms: Record<
  Platform,
  {
    readonly submission: string;
    /** Absent if the platform cannot keep a key secret. */
    readonly student?: Identity;
    readonly results: (report: Remarked, env: Env) => Record<string, string>;
  }
> = {
  gradescope: {
    submission: 'submission',
    student: {
      file: 'submission_metadata.json',
      of: ({ users }) => users.map(({ email }: { email: unknown }) => email),
    },
    results: (report) => ({ 'results/results.json': json(gradescopeResults(report)) }),
  },
  prairielearn: {
    submission: 'student',
    // It does not name the student, but each student has one variant.
    student: { file: 'data/data.json', of: ({ variant_seed }) => [variant_seed] },
    results: (report) => ({ 'results/results.json': json(prairieLearnResults(report)) }),
  },
  classroom50: {
    submission: '.',
    results: (report, env) => ({
      'result.json': json(classroom50Result(report, env)),
      'release-body.md': githubSummary(report),
    }),
  },
};

const notGraded = (why: string, next: string) =>
  new CourseError(`Nothing was graded, and the submission is not at fault: ${why}\nFor the course staff: ${next}`);

/** Empty only if the platform says that the upload belongs to nobody. Throws a CourseError. */
function idsIn(folder: string, { file, of }: Identity): string[] {
  const read = readText(join(folder, file));
  try {
    const ids = of(JSON.parse(read.kind === 'text' ? read.text : ''));
    if (ids.every((id) => typeof id === 'number' || (typeof id === 'string' && id.trim() !== '')))
      return ids.map(String);
  } catch {
    // Reported below, like a file without the ids.
  }
  const fault = read.kind === 'text' ? 'does not say who handed it in' : 'cannot be read';
  throw notGraded(
    `${file} ${fault}, and the seeds depend on that.`,
    'the platform writes this file. Check that the autograder was made for this platform, and grade again.',
  );
}

/** Throws a CourseError if the autograder in `root` lacks a file: without some of them, it would give other points. */
function checkComplete(platform: Platform, lab: Manifest, root: string, isKeyMissing: boolean): void {
  const record = readRecord(root);
  const needed = Object.keys(record?.files ?? {}).filter((path) => /^(grader|labs)\//.test(path));
  if (record !== undefined && platforms[platform].student !== undefined) needed.push(...ourNodes(lab));
  const missing = [...(isKeyMissing ? [KEY_FILE] : []), ...needed.filter((path) => !existsSync(join(root, path)))];
  if (missing.length === 0) return;
  throw notGraded(
    `the autograder lacks ${isKeyMissing ? 'its secret key, ' : ''}${missing[0]}` +
      `${missing.length > 1 ? `, and ${missing.length - 1} more of its files` : ''}.`,
    `hidden files are easily lost in copying. Run \`npx lockstep autograder ${lab.id} ${platform}\` again, ` +
      'upload or commit all that it writes, and regrade.',
  );
}

/**
 * What to grade on a platform, and the choices made in reading the upload. A refused upload also gets a report, which
 * says why. Throws a CourseError, rather than grade with other seeds or tests than the teacher meant, if the autograder
 * in `root` is incomplete or the student is unknown.
 */
export async function hostedRequest(
  platform: Platform,
  lab: Manifest,
  folder: string,
  env: Env,
  root: string,
): Promise<{ readonly request: GradeRequest; readonly choices: readonly string[] }> {
  const { submission, student } = platforms[platform];
  const key = student && readCourseKey(root, env);
  checkComplete(platform, lab, root, student !== undefined && !key);
  const ids = student && idsIn(folder, student);
  const entries = await readTree(join(folder, submission), submission, wantsOf(lab));
  const found = findHandIn(entries, lab);
  const { files, problems } =
    found.kind === 'found'
      ? found.handIn
      : { files: [], problems: lab.handIn.map((name) => wholeFile(name, 'the upload was not graded', found.why)) };
  const request = { lab: lab.id, program: withGiven({ label: 'handed in', files: new Map(files), problems }, lab) };
  const choices = found.kind === 'found' ? [...found.choices, ...found.remarks] : [];
  if (key === undefined || ids === undefined) return { request, choices };
  // Gradescope's "Test Autograder" button makes such an upload.
  if (ids.length === 0) choices.push("This upload is not linked to a student, so no student's seeds were used.");
  return { request: { ...request, official: officialKeyOf(key, teamOf(ids)) }, choices };
}

export const hostedResults = (platform: Platform, report: Remarked, env: Env): Files =>
  new Map(Object.entries(platforms[platform].results(report, env)));
