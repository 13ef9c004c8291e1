/** Builds the files that a teacher uploads to Gradescope, PrairieLearn or Classroom 50. */

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CourseError } from '../../grading/course/errors.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import { KEY_FILE } from '../../grading/loader/course-key.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { type Content, type Files, underFolder } from '../../student/hand-in/files.ts';
import { json, ourNodes, type Platform } from '../../student/hand-in/hosted.ts';
import { withRecord } from '../../student/update/record.ts';
import { scanForLeaks } from './canaries.ts';
import { courseFiles } from './contents.ts';
import { zipOf } from './zip.ts';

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

/** Changing this would change every autograder's seeds. */
const derivedKey = (key: string): string =>
  createHash('sha256')
    .update(JSON.stringify(['autograder', key]))
    .digest('hex');

/**
 * The files to upload: the student copy of this lab and the scripts that start it. Students see counterexamples on
 * every upload, so the seeds come from a derived key that does not reveal `key`. Classroom 50 publishes the files, so
 * it gets neither a key nor the solution's nodes. `lab`: with only the parts to grade. `known`: the course keys to scan
 * for, if there are any yet; calling `key` would create one.
 */
export async function autograderFiles(
  platform: Platform,
  lab: Manifest,
  key: () => string,
  known: readonly string[],
): Promise<Files> {
  const selection = { labs: [lab.id], solutions: [], parts: { [lab.id]: lab.parts.map(({ id }) => id) } };
  const gathered = await courseFiles(selection, courseRoot);
  const { leaks } = scanForLeaks(gathered, selection, known, courseRoot);
  if (leaks.length > 0) throw new CourseError(`The autograder would leak secret material:\n  ${leaks.join('\n  ')}`);
  const secret = ourNodes(lab).map((path) => [path, readFileSync(join(courseRoot, path))] as const);
  const withKey = () => {
    const copy = withRecord(new Map([...gathered, ...secret]), selection, courseRoot);
    return new Map(copy).set(KEY_FILE, `${derivedKey(key())}\n`);
  };
  const command = `grader/cli/bin.mjs autograde ${lab.id} ${platform}`;
  switch (platform) {
    case 'gradescope':
      return new Map([
        ...underFolder('course', withKey()),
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
        ...underFolder('tests/course', new Map([...withKey(), ...commitEverything])), // replaces the student copy's own
        ...underFolder('tests', commitEverything),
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
        ['course.zip', await zipOf(withRecord(gathered, selection, courseRoot))],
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
