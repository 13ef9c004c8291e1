import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { cachedBundle } from '../grading/sandbox/process/bundle-cache.mjs';
import { makeTempFolder } from '../grading/sandbox/process/temp-folder.ts';
import { IMPORT_FUNCTION } from './code-cache.mjs';

/** A bundle with a cache of its own. Each run is a new process, because V8 also remembers scripts in memory. */
function project() {
  const folder = makeTempFolder();
  const bundle = (source: string) => {
    writeFileSync(join(folder, 'part.ts'), source);
    const request = { entry: "export * from './part.ts';", resolveDir: folder, outFile: 'test.cjs' };
    return cachedBundle({ ...request, importFunction: IMPORT_FUNCTION }, join(folder, 'cache'));
  };
  const run = async (source: string) => {
    const script = `
      import { evaluateBundle } from ${JSON.stringify(new URL('./code-cache.mjs', import.meta.url))};
      console.log(await evaluateBundle(${JSON.stringify(await bundle(source))}).value());`;
    return execFileSync(process.execPath, ['--input-type=module'], { input: script, encoding: 'utf8' }).trim();
  };
  const cacheFile = async (source: string) => `${(await bundle(source)).file}.v8`;
  return { bundle, run, cacheFile };
}

/** The word is in the top-level code, whose bytecode is what the cache holds. */
const saying = (word: string) => `const word = '${word}'; export const value = () => word;`;

test('the second run uses the cache, and can still import a module', async () => {
  const { run, cacheFile } = project();
  const source = "export const value = async () => (await import('node:path')).posix.sep;";
  expect(await run(source)).toBe('/');
  const written = statSync(await cacheFile(source));
  expect(await run(source)).toBe('/');
  expect(statSync(await cacheFile(source))).toMatchObject({ ino: written.ino, mtimeMs: written.mtimeMs });
});

test('an import that could not be redirected is refused', async () => {
  await expect(project().bundle('export const value = (name) => import(name);')).rejects.toThrow(/"import" expression/);
});

test('other code of the same length does not get the old bytecode', async () => {
  const { run } = project();
  expect([await run(saying('one')), await run(saying('two'))]).toEqual(['one', 'two']);
});

test('a damaged cache is not used', async () => {
  const { run, cacheFile } = project();
  await run(saying('one'));
  const file = await cacheFile(saying('one'));
  const data = readFileSync(file, 'latin1');
  expect(data).toContain('one');
  writeFileSync(file, data.replaceAll('one', 'two'), 'latin1');
  expect(await run(saying('one'))).toBe('one');
});

test('a cache that can be neither read nor written costs only time', async () => {
  const { run, cacheFile } = project();
  mkdirSync(await cacheFile(saying('one')));
  expect(await run(saying('one'))).toBe('one');
});
