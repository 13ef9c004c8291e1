/** Hashes that say which results are still valid after the course has changed. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Manifest } from '#grading';
import {
  courseRoot,
  graderHash,
  hashFiles,
  loadSuite,
  modulesOf,
  pictureEntry,
  sourceHash,
  suiteEntries,
  suiteHash,
  withGiven,
} from '#grading';

export const hashOf = (value: unknown): string => createHash('sha256').update(JSON.stringify(value)).digest('hex');

const graderVersion = (): string =>
  hashOf([graderHash(), JSON.parse(readFileSync(join(courseRoot, 'package.json'), 'utf8')).dependencies]);

/** Counterexamples contain pictures. */
const pictureHash = (lab: Manifest, root = courseRoot): string =>
  hashFiles(modulesOf([pictureEntry(lab.id, root) ?? []].flat(), lab, root));

/** A hash of everything that the reports of these labs depend on, except the submissions and the seeds. */
export const versionOf = (...labs: readonly Manifest[]): string =>
  hashOf([
    graderVersion(),
    labs.map((lab) => [
      suiteHash(lab.id),
      pictureHash(lab),
      sourceHash(withGiven({ label: '', files: new Map() }, lab)),
    ]),
  ]);

/**
 * Test id → a hash of the grader, the module that defines the test, and everything that module imports. A change to one
 * file of a suite therefore does not invalidate the tests in its other files.
 */
export async function testHashesOf(lab: Manifest, root = courseRoot): Promise<Record<string, string>> {
  const { public: open, hidden } = await loadSuite(lab.id, root);
  const grader = [graderVersion(), pictureHash(lab, root)];
  const closures = [...modulesOf(suiteEntries(lab.id, root), lab, root).keys()]
    .map((path) => ({ path, modules: modulesOf([path], lab, root) }))
    .sort((a, b) => a.modules.size - b.modules.size);
  const hashes: Record<string, string> = {};
  // Lists re-export tests from other modules, so the smallest module that exports a test is the one that defines it.
  for (const { path, modules } of closures) {
    const module: object = await import(/* @vite-ignore */ pathToFileURL(join(root, path)).href);
    const exported = new Set(Object.values(module).flat(2));
    for (const test of [...open, ...hidden])
      if (exported.has(test)) hashes[test.id] ??= hashOf([grader, hashFiles(modules)]);
  }
  return hashes;
}
