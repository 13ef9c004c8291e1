/**
 * A copy of the course in a temporary folder, in which a student's files may be edited. Used by benchmarks and tests.
 */
import { cpSync, mkdtempSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { solutionPath } from '../../grading/course/manifest.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { logbookPath } from '../../grading/loader/logbook.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { linkPackages } from '../../teacher/handout/trial.ts';

/** Returns its folder, which the caller removes. */
export function copyCourse(): string {
  const root = mkdtempSync(join(tmpdir(), 'lockstep-copy-'));
  const filter = (path: string) => path !== join(courseRoot, logbookPath);
  const tops = ['package.json', 'package-lock.json', 'tsconfig.json', '.npmrc', '.gitignore', '.gitattributes'];
  for (const name of [...tops, 'LICENSE', '.vscode', 'README.md', 'grader', 'labs', 'solutions', 'lectures'])
    cpSync(join(courseRoot, name), join(root, name), { recursive: true, filter });
  linkPackages(root);
  symlinkSync(join(root, 'grader/cli/bin.mjs'), join(root, 'node_modules/.bin/lockstep'));
  return root;
}

/** Puts the solution in place of the skeleton. */
export function solve(root: string, lab: string, files: readonly string[] = loadManifest(lab).handIn): void {
  for (const file of files) cpSync(join(root, solutionPath(loadManifest(lab), file)), join(root, 'labs', lab, file));
}
