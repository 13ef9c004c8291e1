/**
 * The cache key that `grade`, `check`, `class`, `strength` and `handout` share. It covers the code that judges a
 * program, but not that code's comments, layout or types. It is the same on every machine, and no report contains it.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { transformSync, version } from 'esbuild';
import type { Manifest } from '../course/manifest.ts';
import { allTests } from '../course/suite.ts';
import { listFolder } from './clutter.ts';
import { hashFiles, modulesOf } from './hash.ts';
import { loadSuite, pictureEntry, suiteEntries } from './load-suite.ts';
import { courseRoot, kitRoot } from './root.ts';
import { save } from './save.ts';

/** The groups that can affect a verdict. */
const JUDGING = ['contract', 'engine', 'grading'];

/** A hash of the grader, its packages and the lab's tests. A caller adds the program and the grading options. */
export const cacheKeyOf = (lab: Manifest, root = courseRoot): string =>
  keyOf(graderHash(), suiteEntries(lab.id, root), lab, root);

/**
 * Test id → the same key, narrowed to the module that defines the test and what that module imports. A change to one
 * file of a suite then keeps the results of the tests in its other files. Unlike `cacheKeyOf`, this loads the suite.
 */
export async function testKeysOf(lab: Manifest, root = courseRoot): Promise<Record<string, string>> {
  const tests = allTests(await loadSuite(lab.id, root));
  const grader = graderHash();
  const modules = [...modulesOf(suiteEntries(lab.id, root), lab, root).keys()]
    .map((path) => ({ path, size: modulesOf([path], lab, root).size }))
    .sort((a, b) => a.size - b.size);
  const keys: Record<string, string> = {};
  // Lists re-export tests from other modules, so the smallest module that exports a test is the one that defines it.
  for (const { path } of modules) {
    const module: object = await import(/* @vite-ignore */ pathToFileURL(join(root, path)).href);
    const exported = new Set(Object.values(module).flat(2));
    const defined = tests.filter((test) => exported.has(test) && !Object.hasOwn(keys, test.id));
    if (defined.length === 0) continue;
    const key = keyOf(grader, [path], lab, root);
    for (const { id } of defined) keys[id] = key;
  }
  return keys;
}

function keyOf(grader: string, entries: readonly string[], lab: Manifest, root: string): string {
  const picture = pictureEntry(lab.id, root) ?? []; // counterexamples contain pictures
  return codeHash(modulesOf(entries.concat(picture), lab, root).set('grader', grader));
}

function graderHash(): string {
  const { dependencies } = JSON.parse(readFileSync(join(kitRoot, 'package.json'), 'utf8'));
  return codeHash(graderSources(JUDGING).set('packages', JSON.stringify(dependencies)));
}

/** Path → text, for the code and style sheets in these folders of `grader/`, without their tests. */
export function graderSources(folders: readonly string[], kit = kitRoot): Map<string, string> {
  const files = new Map<string, string>();
  for (const folder of folders) {
    for (const name of listFolder(join(kit, 'grader', folder), { recursive: true })) {
      if (!/\.(ts|mjs|css)$/.test(name) || name.startsWith('tests/')) continue;
      const path = `grader/${folder}/${name}`;
      files.set(path, readFileSync(join(kit, path), 'utf8'));
    }
  }
  return files;
}

/** Compiling the grader takes half a second, so this file maps the hash of each source to the hash of its code. */
const compiledFile = join(courseRoot, `node_modules/.cache/lockstep/code-hashes-${version}.json`);
const COMPILED_MAX = 5000;
let compiled: Map<string, string> | undefined;

/** Like `hashFiles`, but ignores comments, layout and types in TypeScript and JavaScript files. */
export function codeHash(files: ReadonlyMap<string, string>): string {
  compiled ??= readCompiled();
  const sizeBefore = compiled.size;
  const hashed = new Map(files);
  for (const [path, text] of files) {
    if (!/\.m?[jt]s$/.test(path)) continue;
    const source = shortHash(text);
    const code = compiled.get(source) ?? shortHash(codeOf(text));
    compiled.set(source, code);
    hashed.set(path, code);
  }
  if (compiled.size > sizeBefore)
    save(compiledFile, JSON.stringify([...compiled].slice(-COMPILED_MAX)), { makeFolder: true });
  return hashFiles(hashed);
}

function readCompiled(): Map<string, string> {
  try {
    return new Map(JSON.parse(readFileSync(compiledFile, 'utf8')));
  } catch {
    return new Map(); // missing or damaged
  }
}

const shortHash = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 24);

function codeOf(text: string): string {
  try {
    return transformSync(text, {
      loader: 'ts',
      minifyWhitespace: true,
      legalComments: 'none',
      tsconfigRaw: { compilerOptions: { verbatimModuleSyntax: true } }, // an unused import still runs its module
    }).code;
  } catch {
    return text; // whatever loads the file will report its syntax error
  }
}
