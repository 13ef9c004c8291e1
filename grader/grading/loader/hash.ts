/**
 * SHA-256 hashes of everything that a verdict depends on: the program, the tests and the grader. Line endings and the
 * order of the files do not count.
 */
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import type { Manifest } from '../course/manifest.ts';
import { listFolder } from './clutter.ts';
import { loadManifest } from './load-manifest.ts';
import { suiteEntries } from './load-suite.ts';
import type { Program } from './program.ts';
import { readText } from './read-text.ts';
import { courseRoot } from './root.ts';
import { readRecord } from './student-copy.ts';

export const sourceHash = (program: Program): string => hashFiles(program.files);

/**
 * The hash of lab.json and of every module that the tests import from the course's own files. Hints, achievements and
 * the settings of a quick run do not count, because no full run depends on them. Built tests have the hash of their
 * sources.
 */
export function suiteHash(lab: string, root: string = courseRoot): string {
  const { quick, longScenarios, parts, ...manifest } = loadManifest(lab, root);
  const judged = { ...manifest, parts: parts.map(({ hints, achievement, ...part }) => part) };
  const modules = modulesOf(suiteEntries(lab, root), manifest, root);
  const hash = hashFiles(modules.set(`labs/${lab}/lab.json`, JSON.stringify(judged)));
  return readRecord(root)?.suites[hash] ?? hash;
}

/** Path → text, for these modules of a lab's tests and all the course modules that they import. */
export function modulesOf(entries: readonly string[], lab: Pick<Manifest, 'id' | 'handIn'>, root: string) {
  const handIn = new Set(lab.handIn.map((name) => `labs/${lab.id}/${name}`));
  const files = new Map<string, string>();
  const waiting = [...entries];
  for (let name = waiting.pop(); name !== undefined; name = waiting.pop()) {
    // A suite may import types from a hand-in file, but that file belongs to the program.
    if (files.has(name) || handIn.has(name)) continue;
    const file = readText(join(root, name));
    if (file.kind !== 'text') continue; // loading the suite gives a better message
    files.set(name, file.text);
    waiting.push(...importsOf(file.text).map((path) => pathOf(path, name)));
  }
  return files;
}

/** The groups that can affect a verdict. */
const judging = ['contract', 'engine', 'grading'];

/**
 * The hash of the grader's sources. Verdicts that are cached on disk are valid only while this hash stays the same. No
 * report contains it.
 */
export function graderHash(root: string = courseRoot): string {
  const files = new Map<string, string>();
  for (const group of judging) {
    for (const name of listFolder(join(root, 'grader', group), { recursive: true })) {
      if (!name.endsWith('.ts') || name.startsWith('tests/')) continue;
      const file = readText(join(root, 'grader', group, name));
      if (file.kind === 'text') files.set(`${group}/${name}`, file.text);
    }
  }
  return hashFiles(files);
}

/**
 * The course's own files that a module imports. Text that only looks like an import names no file, so it does no harm.
 */
const importsOf = (text: string): string[] =>
  [...text.matchAll(/\b(?:from|import)\s*\(?\s*(['"])(\.[^'"\n]+|#lab\/[^'"\n]+)\1/g)].map((match) => match[2] ?? '');

/** The file that an import resolves to. `#lab/NN-name` is defined in package.json. */
export const pathOf = (imported: string, from: string): string =>
  imported.startsWith('#lab/')
    ? `labs/${imported.slice('#lab/'.length)}/tests/rules/index.ts`
    : join(from, '..', imported).replaceAll('\\', '/');

export function hashFiles(files: ReadonlyMap<string, string>): string {
  const hash = createHash('sha256');
  for (const [name, text] of [...files].sort(([a], [b]) => (a < b ? -1 : 1))) {
    // quoted, so that different lists never give the same text
    hash.update(JSON.stringify([name, text.replace(/\r\n?/g, '\n')]));
  }
  return hash.digest('hex');
}
