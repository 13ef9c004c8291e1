import { execFileSync } from 'node:child_process';
import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { stop } from 'esbuild';
import { expect, onTestFinished, test } from 'vitest';
import { cachedBundle } from './bundle-cache.mjs';

/** A bundle that prints a value from a file of its own, with a cache of its own. */
function project() {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'lockstep-test $& cache-')));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const part = join(folder, 'part.ts');
  const cache = join(folder, 'cache');
  const request = { entry: "import it from './part.ts'; console.log(it);", resolveDir: folder, outFile: 'test.cjs' };
  const write = (value: string, seconds = 1000) => {
    writeFileSync(part, `export default ${value};`);
    utimesSync(part, seconds, seconds);
  };
  write("'one'");
  const bundle = () => cachedBundle(request, cache);
  const file = async () => (await bundle()).file ?? expect.unreachable('the cache was not written');
  const run = async () => execFileSync(process.execPath, [await file()], { encoding: 'utf8' }).trim();
  return { part, cache, write, bundle, file, run };
}

test('a bundle is not built again while its sources have the same content', async () => {
  const { write, bundle, file } = project();
  const built = await bundle();
  utimesSync(await file(), 5, 5);
  write("'one'", 2000);
  expect(await bundle()).toEqual(built);
  expect(statSync(await file()).mtimeMs).toBe(5000);
});

test('a change that keeps size and date replaces the bundle', async () => {
  const { cache, write, run } = project();
  expect(await run()).toBe('one');
  write("'two'");
  expect(await run()).toBe('two');
  expect(readdirSync(cache)).toHaveLength(1);
});

test('a deleted source is an error, even if its bundle is cached', async () => {
  const { part, bundle } = project();
  await bundle();
  rmSync(part);
  await expect(bundle()).rejects.toThrow('Could not resolve "./part.ts"');
});

test.skipIf(process.platform === 'win32')('changing the target of a link gives a new bundle', async () => {
  const { part, bundle } = project();
  for (const word of ['spring', 'autumn']) {
    writeFileSync(`${part}.${word}.ts`, `export default '${word}';`);
    rmSync(part);
    symlinkSync(`${part}.${word}.ts`, part);
    expect((await bundle()).code).toContain(`"${word}"`);
  }
});

test.each([
  ['empty', () => ''],
  ['cut off', (text: string) => text.slice(0, 40)],
  ['edited', (text: string) => text.replace('"one"', '"two"')],
])('a cached file that is %s is built again', async (_, damage) => {
  const { file, run } = project();
  const path = await file();
  writeFileSync(path, damage(readFileSync(path, 'utf8')));
  expect(await run()).toBe('one');
});

test('a cache that cannot be written costs only time', async () => {
  const { cache, bundle } = project();
  writeFileSync(cache, 'not a folder');
  expect(await bundle()).toMatchObject({ code: expect.stringContaining('"one"'), file: undefined });
});

test('a module in a bundle knows where its source is', async () => {
  const { part, write, run } = project();
  write('import.meta.url');
  expect(await run()).toBe(pathToFileURL(part).href);
});

test('stopping the compiler of student code, at any moment, does not disturb a bundle', async () => {
  const stopping = setInterval(stop, 1);
  onTestFinished(() => clearInterval(stopping));
  expect(await project().run()).toBe('one');
});
