/** Builds what a lab's page needs to edit and grade in a browser. It includes nothing that the student copy lacks. */
import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, posix } from 'node:path';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { consoleMethods } from '../../engine/simulator/printing.ts';
import { givenPath, type Manifest } from '../../grading/course/manifest.ts';
import { entriesIn } from '../../grading/judge/lab/lab-files.ts';
import { hashFiles, modulesOf } from '../../grading/loader/hash.ts';
import { loadSuite, suiteSource } from '../../grading/loader/load-suite.ts';
import { testModulesOf } from '../../grading/loader/own-files.ts';
import { asProgramFile } from '../../grading/loader/program-files.ts';
import { courseRoot, kitRoot } from '../../grading/loader/root.ts';
import { skeletonPath } from '../../grading/loader/skeletons.ts';
import { specifierOf } from '../../grading/sandbox/process/bundle.ts';
import { cachedBundle } from '../../grading/sandbox/process/bundle-cache.mjs';
import type { SiteLabData } from '../../web/editor/lab-data.ts';
import { labPageData } from '../../web/lab/page.ts';
import type { Files } from '../../web/lab/page-data.ts';
import { bundle } from '../../web/page/bundle.ts';
import { loadLab, workerCode } from '../../web/playground/load-lab.ts';
import { builtSuite, skeletonFiles } from '../handout/contents.ts';
import type { Assets } from './assets.ts';
import { Once } from './once.ts';
import { labAssets } from './playgrounds.ts';

const resolve = createRequire(import.meta.url).resolve;
/** Not every web server compresses these types, and they make up most of the download. */
const gzipped = promisify(gzip);

const editorFiles = {
  'page.js': () => bundle(new URL('../../web/editor/main.browser.ts', import.meta.url)),
  'page.css': () => bundle(new URL('../../web/editor/editor.css', import.meta.url)),
  'compiler.js': () =>
    workerBundle(`import ${specifierOf(new URL('../../web/editor/compiler-worker.browser.ts', import.meta.url))};`, {
      esbuild: 'esbuild-wasm',
    }),
  'fixer.js': () => bundle(new URL('./challenge-fixer.browser.ts', import.meta.url)),
  'esbuild.wasm.gz': () => gzipped(readFileSync(resolve('esbuild-wasm/esbuild.wasm'))),
  'types.js.gz': async () => gzipped(await typesWorker()),
  'types.json.gz': () => gzipped(JSON.stringify(declarations())),
};
const built = new Once<string, string | Uint8Array>();

/** The files that the pages of all labs use. */
export const editorAssets: Assets = new Map(
  Object.entries(editorFiles).map(([name, make]) => [`assets/editor/${name}`, () => built.get(name, make)]),
);

/** Those of them that a challenge needs in order to compile a fix. */
export const compilerAssets: Assets = new Map(
  [...editorAssets].filter(([path]) => /\/(compiler\.js|fixer\.js|esbuild\.wasm\.gz)$/.test(path)),
);

/** The paths in the site of the scripts that only this lab's page uses. */
export const workerPaths = (lab: string) => ({
  judge: `${labAssets(lab)}/judge.js`,
  playground: `${labAssets(lab)}/playground.js`,
});

/** The script of the type checker's worker. */
export const typesWorker = (): Promise<string> =>
  workerBundle(`import ${specifierOf(new URL('../../web/editor/types-worker.browser.ts', import.meta.url))};`, {
    'typescript/ast': 'typescript6',
    'typescript/sync': 'typescript6',
  });

async function workerBundle(entry: string, alias = {}): Promise<string> {
  const { code } = await cachedBundle({ entry, resolveDir: courseRoot, outFile: 'worker.js', alias, forBrowser: true });
  return `'use strict';${code}`; // SES refuses to start in sloppy mode
}

/** What a program can use beyond the language. Node's own declarations have 2 MB, and promise far more. */
const GLOBALS = `
declare const console: Record<'${consoleMethods.join("' | '")}', (...values: unknown[]) => void>;
declare function structuredClone<T>(value: T): T;
interface ErrorConstructor { captureStackTrace(error: object, above?: Function): void }
declare const performance: { now(): number };
declare const process: Record<'stdout' | 'stderr', { write(text: string): boolean; isTTY?: boolean }> & {
  env: Record<string, string | undefined>;
  argv: string[];
};
declare module 'node:process' { export = process; }
declare module 'process' { export = process; }
declare function btoa(text: string): string;
declare class TextEncoder { encode(text?: string): Uint8Array }
type BufferReaders<Prefix extends string, Suffix extends string, Result> =
  Record<\`\${Prefix}\${'Int' | 'UInt' | 'Uint'}\${Suffix}\`, (offset?: number, size?: number) => Result>;
interface Buffer extends Uint8Array<ArrayBuffer>, BufferReaders<'readBig', '64BE' | '64LE', bigint>,
  BufferReaders<'read', '8' | '16BE' | '16LE' | '32BE' | '32LE' | 'BE' | 'LE', number> {
  toString(encoding?: string, start?: number, end?: number): string;
  slice(start?: number, end?: number): Buffer;
  subarray(start?: number, end?: number): Buffer;
  equals(other: Uint8Array): boolean;
}
declare const Buffer: {
  from(data: string | ArrayLike<number>, encoding?: string): Buffer;
  byteLength(data: string | Uint8Array, encoding?: string): number;
};
declare module 'node:crypto' {
  export interface Hash {
    update(data: string | Uint8Array, encoding?: string): Hash;
    copy(): Hash;
    digest(): Buffer;
    digest(encoding: string): string;
  }
  export function createHash(algorithm: string): Hash;
  export function hash(algorithm: string, data: string | Uint8Array, encoding: 'buffer'): Buffer;
  export function hash(algorithm: string, data: string | Uint8Array, encoding?: string): string;
}
declare module 'crypto' { export * from 'node:crypto'; }
declare module 'node:util' {
  export function debuglog(section: string): { (...values: unknown[]): void; enabled: boolean };
  export function styleText(style: string | string[], text: string): string;
  export function isDeepStrictEqual(a: unknown, b: unknown): boolean;
  export function inspect(value: unknown, ...options: unknown[]): string;
  export function format(...values: unknown[]): string;
}
declare module 'util' { export * from 'node:util'; }
declare module 'node:assert' {
  function assert(value: unknown, message?: string | Error): asserts value;
  namespace assert {
    function ok(value: unknown, message?: string | Error): asserts value;
    function fail(message?: string | Error): never;
    function ifError(value: unknown): asserts value is null | undefined;
    class AssertionError extends Error {}
    const strict: typeof assert;
    type Comparison = (actual: unknown, expected: unknown, message?: string | Error) => void;
    const equal: Comparison, notEqual: Comparison, strictEqual: Comparison, notStrictEqual: Comparison;
    const deepEqual: Comparison, notDeepEqual: Comparison, deepStrictEqual: Comparison, notDeepStrictEqual: Comparison;
    const match: Comparison, doesNotMatch: Comparison;
  }
  export = assert;
}
${['assert', 'assert/strict', 'node:assert/strict'].map((name) => `declare module '${name}' { import assert = require('node:assert'); export = assert; }`).join('\n')}
`;

/** The type checker's files and settings: the language, the contract, and what `messages.ts` imports. */
export function declarations() {
  const files: Record<string, string> = { 'globals.d.ts': GLOBALS };
  const add = (folder: string, prefix: string, pattern: RegExp) => {
    const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((it) => it.replaceAll('\\', '/'));
    for (const name of names.filter((it) => pattern.test(it)).sort())
      files[prefix + name] = readFileSync(join(folder, name), 'utf8');
  };
  add(
    dirname(resolve('typescript6')),
    '',
    /^lib\.(es5|es201\d|es202[0-5]|esnext\.collection|decorators)(?!.*\.full\.)/,
  );
  add(join(resolve('@sinclair/typebox'), '../../esm'), 'typebox/', /^(index|type\/.*)\.d\.mts$/);
  add(join(kitRoot, 'grader/contract'), 'contract/', /^index\.ts$/);
  add(join(kitRoot, 'grader/grading/course'), '', /^schemas\.ts$/);
  const { compilerOptions } = JSON.parse(readFileSync(join(kitRoot, 'tsconfig.json'), 'utf8'));
  const paths = {
    '#contract': ['/contract/index.ts'],
    '#schemas': ['/schemas.ts'],
    '@sinclair/typebox': ['/typebox/index.d.mts'],
  };
  return { files, options: { ...compilerOptions, types: [], rootDirs: [], paths } };
}

/** The lab's files that are neither handed in nor tests, and those that they import, relative to the lab's folder. */
export function readOnlyFiles(manifest: Manifest): Files {
  const folder = `labs/${manifest.id}`;
  const own = ['messages.ts', ...testModulesOf(manifest)].flatMap((name) =>
    name.startsWith('tests/') ? [] : `${folder}/${name}`,
  );
  return Object.fromEntries(
    [...modulesOf(own, manifest, courseRoot)].map(([path, it]) => [posix.relative(folder, path), it]),
  );
}

export interface BuiltLab {
  readonly data: Omit<SiteLabData, 'lesson' | 'site' | 'chapters' | 'parts' | 'labs' | 'nextLab'>;
  readonly hasHiddenTests: boolean;
  /** Path in the site → content, for `workerPaths`. The page also needs `editorAssets`. */
  readonly assets: ReadonlyMap<string, string>;
  /** Path in the course → text, for the source files that `data` contains. */
  readonly sources: ReadonlyMap<string, string>;
}

/** Throws a CourseError. */
export async function buildLab(manifest: Manifest, hasHiddenTests: boolean): Promise<BuiltLab> {
  const { id } = manifest;
  const tests = hasHiddenTests ? 'all' : 'public';
  // This refuses hidden tests that import a solution, which no scan would recognise once it is minified.
  if (hasHiddenTests) await builtSuite(id, courseRoot);
  const judgeWorker = new URL('../../web/editor/judge-worker.browser.ts', import.meta.url);
  const entry = `import { serveJudge } from ${specifierOf(judgeWorker)};
${suiteSource(id, { hasHiddenTests })}
serveJudge(suite);`;
  // One bundle at a time, because esbuild needs memory for each.
  const assets = new Map([
    [workerPaths(id).judge, await workerBundle(entry)],
    [workerPaths(id).playground, await workerCode(manifest, tests)],
  ]);
  const lab = await loadLab(manifest, tests);
  const suite = await loadSuite(id);
  const read = (path: string) => readFileSync(join(courseRoot, path), 'utf8').replace(/\r\n?/g, '\n');
  const skeleton = skeletonFiles(manifest, courseRoot);
  const given = (manifest.given ?? []).map((name) => [name, read(givenPath(id, name))] as const);
  const readOnly = readOnlyFiles(manifest);
  const scripts = new Map(assets);
  for (const [path, make] of editorAssets) if (!path.endsWith('.gz')) scripts.set(path, String(await make()));
  return {
    data: {
      ...labPageData(lab),
      skeleton: Object.fromEntries(skeleton),
      given: Object.fromEntries(given.map(([name, text]) => [name, asProgramFile(text)])),
      readOnly,
      entries: { judge: entriesIn(hasHiddenTests ? suite : { ...suite, hidden: [] }), playground: lab.entries },
      version: hashFiles(scripts).slice(0, 12),
    },
    hasHiddenTests,
    assets,
    sources: new Map([
      ...[...skeleton].map(([name, text]) => [skeletonPath(id, name), text] as const),
      ...given.map(([name, text]) => [givenPath(id, name), text] as const),
      ...Object.entries(readOnly).map(([name, text]) => [posix.join(`labs/${id}`, name), text] as const),
    ]),
  };
}
