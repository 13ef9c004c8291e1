/**
 * Autograders for Gradescope, PrairieLearn and Classroom 50: the files that a teacher uploads, and the code that grades
 * one submission there.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { GradeRequest, Manifest } from '#grading';
import {
  CourseError,
  courseRoot,
  KEY_FILE,
  officialKeyOf,
  readCourseKey,
  readRecord,
  readText,
  wholeFile,
  withGiven,
} from '#grading';
import { type Content, type Files, inside, zipOf } from './files.ts';
import { hashOf } from './grading/version.ts';
import {
  classroom50Result,
  githubSummary,
  gradescopeResults,
  prairieLearnResults,
  type Remarked,
} from './results/platforms.ts';
import { scan } from './student-copy/canaries.ts';
import { courseFiles } from './student-copy/contents.ts';
import { withRecord } from './student-copy/record.ts';
import { findHandIn, wantsOf } from './submissions/hand-in.ts';
import { teamOf } from './submissions/team.ts';
import { readTree } from './submissions/tree.ts';

export type Platform = 'gradescope' | 'prairielearn' | 'classroom50';

type Env = Readonly<Record<string, string | undefined>>;

const NODE = 'v22.23.3';
const INSTALL = 'npm ci --omit=dev --no-audit --no-fund';

/**
 * For a folder that the teacher commits. Git prefers these files to those of the repository around it, whose patterns
 * (`build/`, `*.zip`, `.course-key`) would leave files out without a word, or store a Git LFS pointer in their place.
 */
const commitEverything: Files = new Map([
  ['.gitignore', '# The autograder needs every one of these files.\n!*\nnode_modules/\n'],
  ['.gitattributes', '* -text -filter\n'],
]);

const ourNodes = ({ id, reference = [] }: Manifest): string[] => reference.map((name) => `solutions/${id}/${name}`);

const json = (value: unknown): string => `${JSON.stringify(value, null, 2)}\n`;

/**
 * The files to upload: the student copy of this lab and the scripts that start it. Students see counterexamples on
 * every upload, so the seeds come from a derived key that does not reveal `key`. Classroom 50 publishes the files, so
 * it gets neither a key nor the solution's nodes. `lab`: with only the parts to grade.
 */
export async function autograderFiles(platform: Platform, lab: Manifest, key: () => string): Promise<Files> {
  const selection = { labs: [lab.id], solutions: [], parts: { [lab.id]: lab.parts.map(({ id }) => id) } };
  const gathered = await courseFiles(selection, courseRoot);
  const { leaks } = scan(gathered, selection, readCourseKey(courseRoot, {}), courseRoot);
  if (leaks.length > 0) throw new CourseError(`The autograder would leak secret material:\n  ${leaks.join('\n  ')}`);
  const open = withRecord(gathered, selection, courseRoot);
  const secret = ourNodes(lab).map((path) => [path, readFileSync(join(courseRoot, path))] as const);
  const withKey = () => new Map([...open, ...secret]).set(KEY_FILE, `${hashOf(['autograder', key()])}\n`);
  const command = `grader/tools/cli/bin.mjs autograde ${lab.id} ${platform}`;
  switch (platform) {
    case 'gradescope':
      return new Map([
        ...inside('course', withKey()),
        [
          'setup.sh',
          `#!/usr/bin/env bash
set -euo pipefail
if [ "$(node -p process.features.require_module 2>/dev/null)" != true ]; then # older than 20.19, or none
  command -v curl >/dev/null || { apt-get update && apt-get install -y curl ca-certificates; }
  arch=$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')
  curl -fsSL "https://nodejs.org/dist/${NODE}/node-${NODE}-linux-$arch.tar.gz" | tar xz -C /usr/local --strip-components 1
  hash -r
fi
cd "\${AUTOGRADER:-/autograder}/source/course"
[ -s ${KEY_FILE} ] || { echo "course/${KEY_FILE} is missing. Upload the zip exactly as Lockstep made it." >&2; exit 1; }
${INSTALL}
`,
        ],
        [
          'run_autograder',
          `#!/usr/bin/env bash\nset -e\ncd "\${AUTOGRADER:-/autograder}"\nexec node source/course/${command} .\n`,
        ],
      ]);
    case 'prairielearn':
      return new Map([
        ...inside('tests/course', new Map([...withKey(), ...commitEverything])), // replaces the student copy's own
        ...inside('tests', commitEverything),
        [
          'tests/run.sh',
          `#!/usr/bin/env bash\nset -e\ncd "$(dirname "$0")/course"\n${INSTALL}\nexec node ${command} ../..\n`,
        ],
        ['info.json', json(questionOf(lab))],
        [
          'question.html',
          `<pl-question-panel>\n  <p>Upload your files from labs/${lab.id}.</p>\n` +
            `  <pl-file-upload file-names="${lab.handIn.join(', ')}" optional-file-patterns="*.ts">` +
            '</pl-file-upload>\n</pl-question-panel>\n' +
            '<pl-submission-panel>\n  <pl-external-grader-results></pl-external-grader-results>\n' +
            '  <pl-file-preview></pl-file-preview>\n</pl-submission-panel>\n',
        ],
      ]);
    case 'classroom50':
      return new Map<string, Content>([
        ...commitEverything,
        ['course.zip', await zipOf(open)],
        [
          'autograder.py',
          `"""Grades the student's checkout with this copy of Lockstep, not with the one that the student could change."""
import os, subprocess, tempfile, zipfile
from pathlib import Path

with tempfile.TemporaryDirectory() as course:
    zipfile.ZipFile(Path(__file__).parent / "course.zip").extractall(course)
    subprocess.run("${INSTALL}".split(), cwd=course, check=True)
    subprocess.run([*"node ${command}".split(), os.getcwd()], cwd=course, check=True)
`,
        ],
      ]);
    default:
      return platform satisfies never;
  }
}

const questionOf = ({ title }: Manifest) => ({
  uuid: crypto.randomUUID(),
  title,
  topic: 'Distributed systems',
  type: 'v3',
  singleVariant: true,
  gradingMethod: 'External',
  externalGradingOptions: {
    image: 'node:22',
    entrypoint: 'bash /grade/tests/run.sh',
    timeout: 600,
    enableNetworking: true,
  },
});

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
