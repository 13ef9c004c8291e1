import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { libertiesOf } from '../course/liberties.ts';
import type { Manifest } from '../course/manifest.ts';
import type { Test } from '../course/suite.ts';
import { listFolder } from './clutter.ts';
import { importFromCourse } from './course-modules.ts';
import { hashFiles, modulesOf } from './hash.ts';
import { codeHashesOf, dependenciesOf } from './imports.ts';
import { drawingEntries, loadSuite, publicEntry, suiteEntries } from './load-suite.ts';
import { courseRoot, kitOf, kitRoot } from './root.ts';

/** Whatever can affect a verdict is one of these files of `grader/`, or is imported by one. */
export const JUDGING = [
  'grading/judge/workers/open-judge.ts',
  'grading/judge/workers/grade-locally.ts',
  'grading/course/index.ts',
  'grading/course/schemas.ts',
];

/** A hash of the grader, its packages and the lab's tests. A caller adds the program and the grading options. */
export const cacheKeyOf = (lab: Manifest, root = courseRoot): string =>
  keyOf(graderHash(), suiteEntries(lab.id, root), lab, root);

/** The groups of `grader/` that the judge's main thread can import. */
export const JUDGING_GROUPS = ['contract', 'engine', 'grading'];

/**
 * A key for the results that a judge and a guest give when they run the bundles with these hashes. It changes whenever
 * `cacheKeyOf` must, but a comment changes it too. In return, the grader need not be compiled, which would take a
 * second.
 */
export function bundlesKeyOf(bundles: readonly string[], lab: Manifest, root = courseRoot, kit = kitRoot): string {
  const hash = createHash('sha256');
  for (const bundle of bundles) hash.update(bundle).update('\0');
  // A bundle lacks the files that a test reads at run time.
  hash.update(hashFiles(modulesWithDrawings(suiteEntries(lab.id, root), lab, root)));
  // The program is compiled in the main thread, whose code and packages are in neither bundle.
  const sources = JUDGING_GROUPS.flatMap((group) =>
    listFolder(join(kit, 'grader', group), { recursive: true })
      .filter((name) => /(?<!\.test|\.fixture)\.(ts|mjs)$/.test(name))
      .map((name) => `grader/${group}/${name}`),
  );
  for (const path of ['package.json', ...sources]) hash.update(readFileSync(join(kit, path))).update('\0');
  return hash.digest('hex');
}

/**
 * Test id → the key of `cacheKeyOf`, narrowed to the module that defines the test and what that module imports. A
 * change to one file of a suite then keeps the results of the tests in its other files. This loads the suite.
 */
export async function testKeysOf(lab: Manifest, root = courseRoot): Promise<Record<string, string>> {
  await loadSuite(lab.id, root);
  const grader = graderHash();
  const entries = suiteEntries(lab.id, root);
  const paths = [...modulesOf(entries, lab, root).keys()]
    .map((path) => ({ path, size: modulesOf([path], lab, root).size }))
    .sort((a, b) => a.size - b.size)
    .map(({ path }) => path);
  const modules = await importFromCourse(paths, root);
  const tests = entries.flatMap((path) => {
    const { publicTests, hiddenTests } = modules[paths.indexOf(path)] ?? {};
    return [publicTests ?? [], hiddenTests ?? []].flat() as Test[]; // `loadSuite` has checked them
  });
  const keys: Record<string, string> = {};
  // Lists re-export tests from other modules, so the smallest module that exports a test is the one that defines it.
  for (const [place, path] of paths.entries()) {
    const exported = new Set(Object.values(modules[place] ?? {}).flat(2));
    const defined = tests.filter((test) => exported.has(test) && !Object.hasOwn(keys, test.id));
    if (defined.length === 0) continue;
    // A liberty names public tests, on which the result may depend.
    const hasLiberties = defined.some((test) => libertiesOf(test).length > 0);
    const key = keyOf(grader, hasLiberties ? [path, publicEntry(lab.id)] : [path], lab, root);
    for (const { id } of defined) keys[id] = key;
  }
  return keys;
}

/** The lab's picture and its words for the stage count too, because counterexamples contain what they draw. */
const modulesWithDrawings = (entries: readonly string[], lab: Manifest, root: string) =>
  modulesOf([...entries, ...drawingEntries(lab.id, root)], lab, root);

function keyOf(grader: string, entries: readonly string[], lab: Manifest, root: string): string {
  const modules = modulesWithDrawings(entries, lab, root);
  const { packages } = dependenciesOf(modules.keys(), (path) => modules.get(path));
  return codeHash(new Map([...modules, ...versionsOf(packages, kitOf(root)), ['grader', grader]]));
}

const graderHash = (): string => codeHash(graderSources(JUDGING));

/**
 * Path → text, for these files of `grader/` and all that they import. For each package that they import, it has the
 * version under `NAME version`.
 */
export function graderSources(entries: readonly string[], kit = kitRoot): Map<string, string> {
  const read = (path: string) => readFileSync(join(kit, path), 'utf8');
  const { files, packages } = dependenciesOf(
    entries.map((it) => `grader/${it}`),
    read,
  );
  return new Map([...files, ...versionsOf(packages, kit)]);
}

function versionsOf(packages: ReadonlySet<string>, kit: string): [name: string, version: string][] {
  if (packages.size === 0) return [];
  const { dependencies } = JSON.parse(readFileSync(join(kit, 'package.json'), 'utf8'));
  return [...packages].map((name) => [`${name} version`, dependencies[name] ?? '']);
}

/** Like `hashFiles`, but ignores the comments, layout and types of code. */
export const codeHash = (files: ReadonlyMap<string, string>): string => hashFiles(codeHashesOf(files));
