/** Hashes that say which results are still valid after the course has changed. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { graderHash, loadSuite, projectRoot, sourceHash, suiteHash } from '../../course/catalogue.ts';
import { hashFiles, modulesOf } from '../../course/hash.ts';
import { suiteEntries } from '../../course/load-suite.ts';
import type { Manifest } from '../../course/manifest.ts';
import { withGiven } from '../../course/read-program.ts';

export const hashOf = (value: unknown): string => createHash('sha256').update(JSON.stringify(value)).digest('hex');

const graderVersion = (): string =>
  hashOf([graderHash(), JSON.parse(readFileSync(join(projectRoot, 'package.json'), 'utf8')).dependencies]);

/** Stands for all that the reports of these labs depend on, except the submissions and the seeds. */
export const versionOf = (...labs: readonly Manifest[]): string =>
  hashOf([
    graderVersion(),
    labs.map((lab) => [suiteHash(lab.id), sourceHash(withGiven({ label: '', files: new Map() }, lab))]),
  ]);

/**
 * Test id → the hash of the grader, of the module that makes the test, and of all that this module imports. So a change in one
 * file of a suite leaves the tests of the others as they are.
 */
export async function testHashesOf(lab: Manifest, root = projectRoot): Promise<Record<string, string>> {
  const { public: open, hidden } = await loadSuite(lab.id, root);
  const grader = graderVersion();
  const closures = [...modulesOf(suiteEntries(lab.id, root), lab, root).keys()]
    .map((path) => ({ path, modules: modulesOf([path], lab, root) }))
    .sort((a, b) => a.modules.size - b.modules.size);
  const hashes: Record<string, string> = {};
  // A list of tests also exports those that others make: the smallest module that exports a test makes it.
  for (const { path, modules } of closures) {
    const module: object = await import(/* @vite-ignore */ pathToFileURL(join(root, path)).href);
    const exported = new Set(Object.values(module).flat(2));
    for (const test of [...open, ...hidden])
      if (exported.has(test)) hashes[test.id] ??= hashOf([grader, hashFiles(modules)]);
  }
  return hashes;
}
