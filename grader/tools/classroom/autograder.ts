/**
 * Autograders for Gradescope, PrairieLearn and Classroom 50: the files that a teacher uploads, and the code that grades
 * one submission there.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { GradeRequest, Manifest } from '#grading';
import { CourseError, KEY_FILE, officialKeyOf, projectRoot, readCourseKey, wholeFile, withGiven } from '#grading';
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
import { teamOf } from './submissions/submission.ts';
import { readTree } from './submissions/tree.ts';

export type Platform = 'gradescope' | 'prairielearn' | 'classroom50';

type Env = Readonly<Record<string, string | undefined>>;

const NODE = 'v22.23.3';
const INSTALL = 'npm ci --omit=dev --no-audit --no-fund';
const json = (value: unknown): string => `${JSON.stringify(value, null, 2)}\n`;

/**
 * The files to upload: the student copy of this lab and the scripts that start it. Students see counterexamples on
 * every upload, so the seeds come from a derived key that does not reveal `key`. Classroom 50 publishes the files, so
 * it gets neither a key nor the reference.
 */
export async function autograderFiles(platform: Platform, lab: Manifest, key: () => string): Promise<Files> {
  const selection = { labs: [lab.id], solutions: [], reference: platform !== 'classroom50' };
  const gathered = await courseFiles(selection, projectRoot);
  const { leaks } = scan(gathered, selection, readCourseKey(projectRoot, {}), projectRoot);
  if (leaks.length > 0) throw new CourseError(`The autograder would leak secret material:\n  ${leaks.join('\n  ')}`);
  const open = withRecord(gathered, selection, projectRoot);
  const withKey = () => new Map(open).set(KEY_FILE, `${hashOf(['autograder', key()])}\n`);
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
        ...inside('tests/course', withKey()),
        [
          'tests/run.sh',
          `#!/usr/bin/env bash\nset -e\ncd "$(dirname "$0")/course"\n${INSTALL}\nexec node ${command} ../..\n`,
        ],
        ['info.json', json(questionOf(lab))],
        [
          'question.html',
          `<pl-question-panel>\n  <p>Upload your files from labs/${lab.id}.</p>\n` +
            `  <pl-file-upload file-names="${lab.handIn.join(', ')}"></pl-file-upload>\n</pl-question-panel>\n` +
            '<pl-submission-panel>\n  <pl-external-grader-results></pl-external-grader-results>\n' +
            '  <pl-file-preview></pl-file-preview>\n</pl-submission-panel>\n',
        ],
      ]);
    case 'classroom50':
      return new Map<string, Content>([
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

/**
 * For each platform: where it puts the submission, who handed it in, and the files that it expects back. All paths are
 * relative to the platform's folder.
 */
const platforms: Record<
  Platform,
  {
    readonly submission: string;
    // biome-ignore lint/suspicious/noExplicitAny: the platform's own JSON
    readonly student?: { readonly file: string; readonly of: (json: any) => readonly string[] };
    readonly results: (report: Remarked, env: Env) => Record<string, string>;
  }
> = {
  gradescope: {
    submission: 'submission',
    student: { file: 'submission_metadata.json', of: ({ users = [] }) => users.map(({ email = '' }) => email) },
    results: (report) => ({ 'results/results.json': json(gradescopeResults(report)) }),
  },
  prairielearn: {
    submission: 'student',
    // It does not identify the student.
    student: { file: 'data/data.json', of: ({ variant_seed }) => [String(variant_seed)] },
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

/**
 * What to grade on a platform, and the choices made in reading the upload. A refused upload also gets a report, which
 * says why.
 */
export async function hostedRequest(
  platform: Platform,
  lab: Manifest,
  folder: string,
  env: Env,
): Promise<{ readonly request: GradeRequest; readonly choices: readonly string[] }> {
  const { submission, student } = platforms[platform];
  const entries = await readTree(join(folder, submission), submission, wantsOf(lab));
  const found = findHandIn(entries, lab);
  const { files, problems } =
    found.kind === 'found'
      ? found.handIn
      : { files: [], problems: lab.handIn.map((name) => wholeFile(name, 'the upload was not graded', found.why)) };
  const request = { lab: lab.id, program: withGiven({ label: 'handed in', files: new Map(files), problems }, lab) };
  const key = readCourseKey(projectRoot, env);
  const choices = found.kind === 'found' ? [...found.choices, ...found.remarks] : [];
  if (key === undefined || student === undefined) return { request, choices };
  const file = join(folder, student.file);
  const ids = existsSync(file) ? student.of(JSON.parse(readFileSync(file, 'utf8'))) : [];
  return { request: { ...request, official: officialKeyOf(key, teamOf(ids)) }, choices };
}

export const hostedResults = (platform: Platform, report: Remarked, env: Env): Files =>
  new Map(Object.entries(platforms[platform].results(report, env)));
