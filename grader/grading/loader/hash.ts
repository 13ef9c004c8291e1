/**
 * The SHA-256 hashes by which a report identifies its program and its tests. Line endings and the order of the files do
 * not count. Caches use `cache-key.ts` instead.
 */
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Manifest } from '../course/manifest.ts';
import { dependenciesOf } from './imports.ts';
import { loadManifest } from './load-manifest.ts';
import { suiteEntries } from './load-suite.ts';
import type { Program } from './program.ts';
import { hashedText } from './program-files.ts';
import { readText } from './read-text.ts';
import { courseRoot } from './root.ts';
import { readRecord } from './student-copy.ts';

export const sourceHash = (program: Program): string => hashFiles(program.files);

/** The manifest without hints, achievements and the settings of a quick run, on which no full run depends. */
export function judgedFields({ quick, longScenarios, parts, ...rest }: Manifest) {
  return { ...rest, parts: parts.map(({ hints, achievement, ...part }) => part) };
}

/** `watch` asks for the same hash several times a second, and comparing the files is much faster than hashing them. */
let latest: { readonly modules: ReadonlyMap<string, string>; readonly hash: string } | undefined;

/**
 * The hash of lab.json's `judgedFields`, and of every module that the tests import from the course's own files. Built
 * tests have the hash of their sources.
 */
export function suiteHash(lab: string, root: string = courseRoot): string {
  const manifest = loadManifest(lab, root);
  const modules = modulesOf(suiteEntries(lab, root), manifest, root);
  modules.set(`labs/${lab}/lab.json`, JSON.stringify(judgedFields(manifest)));
  if (latest === undefined || !isDeepStrictEqual(latest.modules, modules))
    latest = { modules, hash: hashFiles(modules) };
  return readRecord(root)?.suites[latest.hash] ?? latest.hash;
}

/** Path → text, for these modules of a lab's tests and all the course modules that they import. */
export function modulesOf(entries: readonly string[], lab: Pick<Manifest, 'id' | 'handIn'>, root: string) {
  const handIn = new Set(lab.handIn.map((name) => `labs/${lab.id}/${name}`));
  const read = (path: string) => {
    // A suite may import types from a hand-in file, but that file belongs to the program.
    if (path.startsWith('grader/') || handIn.has(path)) return undefined;
    const file = readText(join(root, path));
    return file.kind === 'text' ? file.text : undefined; // loading the suite gives a better message
  };
  return dependenciesOf(entries, read, { withTypes: true }).files;
}

export const hashFiles = (files: ReadonlyMap<string, string>): string =>
  createHash('sha256').update(hashedText(files)).digest('hex');
