/** A program is its hand-in files and exactly the own files that they import. */
import { symlinkSync } from 'node:fs';
import { join, posix } from 'node:path';
import { originalPositionFor, TraceMap } from '@jridgewell/trace-mapping';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { diagnosePatiently } from '#dev/diagnose';
import { gradingOf } from '#dev/edited-solution';
import { courseOf } from '#dev/tiny-course';
import { buildProgram } from '../compiler/build-program.ts';
import { loadManifest } from './load-manifest.ts';
import { ownPathsOf } from './own-files.ts';
import { programFiles } from './program-files.ts';
import { readProgram } from './read-program.ts';
import type { TextFile } from './text-file.ts';

type Texts = Record<string, string>;

const lab = loadManifest('00-warm-up');
const { reportOf } = gradingOf(lab.id);
const solution = readProgram(lab.id, { kind: 'solution' }).files;
const util = 'export function backoff(ms: number) { return ms; }\n';
const entries = [{ file: 'client.ts', export: 'Client' }];

/** The solution, with a client that takes `backoff` from `specifier`. */
function folderWith(specifier: string, own: Texts): string {
  const client = solution.get('client.ts')?.replace('this.options.resendMs', 'backoff($&)');
  return courseOf({
    ...Object.fromEntries(lab.handIn.map((name) => [name, solution.get(name) ?? ''])),
    'client.ts': `import { backoff } from '${specifier}';\n${client}`,
    ...own,
  });
}
const read = (path: string) => readProgram(lab.id, { kind: 'folder', path });

async function problemsIn(folder: string): Promise<string> {
  const built = await buildProgram({ ...read(folder), entries });
  return built.kind === 'built' ? '' : built.problems.map((it) => `${it.file}:${it.line}: ${it.text}`).join('\n');
}

test('a correct client with a file of helpers and a broken draft passes every test', async () => {
  const program = read(folderWith('./util.ts', { 'util.ts': util, 'draft.ts': 'let x = (' }));
  const report = await reportOf({ program, part: 'B', quick: true });
  expect(report.problems).toEqual([]);
  expect(new Set(report.tests.map(({ verdict }) => verdict))).toEqual(new Set(['passed']));
});

test('an exception, a type error and a breakpoint in a nested file have its path and line', async () => {
  const program = read(
    folderWith('./lib/index.ts', {
      'lib/index.ts': "export * from './time/Back_off.js';\nexport const twice = (ms: number) => 2 * ms;",
      'lib/time/Back_off.ts': `import type { Ask } from '../../messages.ts';
import { twice } from '../index.ts';
export function backoff(ms: number, ask?: Ask): number {
  throw new RangeError(twice(ms) + ' ms' + ask?.di);
}`,
    }),
  );
  const where = { file: 'lib/time/Back_off.ts', line: 4 };
  expect((await reportOf({ program, test: 'hello' })).failures).toMatchObject([{ where }]);
  expect((await diagnosePatiently(lab.id, program)).typeErrors).toMatchObject([where]);

  const built = await buildProgram({ ...program, entries, sourceRoot: 'file:///lab/' });
  if (built.kind !== 'built') throw new Error(built.kind);
  // The result cache follows these.
  expect(built.program.imports).toMatchObject({ 'client.ts': ['lib/index.ts'], 'lib/index.ts': [where.file] });
  const lines = built.program.code.split('\n');
  const line = lines.findIndex((it) => it.includes('new RangeError'));
  const map = new TraceMap(atob(lines.at(-1)?.split('base64,')[1] ?? ''));
  const found = originalPositionFor(map, { line: line + 1, column: lines[line]?.indexOf('new RangeError') ?? 0 });
  expect(found).toMatchObject({ source: `file:///lab/${where.file}`, line: 4 });
});

test.each<[string, Texts, RegExp]>([
  ['./util', { 'util.ts': util }, /^$/],
  ['./lib', { 'lib/index.ts': util }, /^$/],
  ['./util.ts', {}, /^client.ts:1: .*has no file util.ts$/],
  ['./Util.ts', { 'util.ts': util }, /has no file Util.ts/],
  ['./my util.ts', { 'my util.ts': util }, /cannot have this name/],
  ['./lib/../../util.ts', {}, /outside this lab's folder/],
  ['./messages.ts', { 'messages.ts': util }, /belong to the lab/],
  ['./tests/util.ts', { 'tests/util.ts': util }, /belong to the lab/],
  ['./scripted.ts', { 'scripted.ts': util }, /tests have a file called scripted.ts/],
  [
    './lib/a.ts',
    { 'lib/a.ts': "export { Client as backoff } from '../reference-client.ts';" },
    /^lib\/a.ts:1: .*tests have/,
  ],
  ['./lib/a.ts', { 'lib/a.ts': 'export const backoff = () => Math.random();' }, /^lib\/a.ts:1: .*Math.random/],
])('importing %s from %j', async (specifier, own, problems) => {
  expect(await problemsIn(folderWith(specifier, own))).toMatch(problems);
});

test('a link to a folder outside is not read', async () => {
  const folder = folderWith('./lib/util.ts', {});
  symlinkSync(courseOf({ 'util.ts': util }), join(folder, 'lib'), 'junction');
  expect(await problemsIn(folder)).toBe('lib/util.ts:0: the file is a link that points outside its folder');
});

const isOwnPath = ownPathsOf(lab);
const filesOf = (textOf: (path: string) => string | undefined) => {
  const fileOf = (text?: string): TextFile => (text === undefined ? { kind: 'missing' } : { kind: 'text', text });
  return programFiles({ ...lab, handIn: ['main.ts'] }, (path) => fileOf(textOf(path)), isOwnPath);
};

test.each([
  [0, 100],
  [400_000, 2],
])('of an endless chain of files with %i spaces, %i are read', (spaces, count) => {
  const files = filesOf((path) => `import './x${path}';${' '.repeat(spaces)}`);
  expect([...files.values()].slice(1).map(({ kind }) => kind)).toEqual([...Array(count).fill('text'), 'unusable']);
});

test('the files are those that real imports reach, in any spelling', () => {
  const paths = ['main.ts', 'a.ts', 'lib/a.ts', 'lib/b.ts', 'lib/deep/main.ts'];
  const real = [
    "import { x } from '@';",
    'import type {\n  X, // it\'s\n} from "@"',
    "export * from '@';",
    "import'@'",
  ];
  const fake = ["// import { x } from '@';", "/*\nimport '@';\n*/", 'say("from \'@\' /*");', "say(`\nimport '@'`);"];
  const line = fc.record({
    from: fc.constantFrom(...paths),
    to: fc.constantFrom(...paths),
    form: fc.constantFrom(...real, ...fake),
    ending: fc.constantFrom('.ts', '.js', ''),
  });
  fc.assert(
    fc.property(fc.array(line, { maxLength: 25, size: 'max' }), (lines) => {
      const texts = new Map(paths.map((path) => [path, '']));
      for (const { from, to, form, ending } of lines) {
        const specifier = `./${posix.relative(posix.dirname(from), to).replace('.ts', ending)}`;
        texts.set(from, `${texts.get(from)}${form.replace('@', specifier)}\n`);
      }
      const reached = new Set(['main.ts']);
      for (const path of reached)
        for (const it of lines) if (it.from === path && real.includes(it.form)) reached.add(it.to);
      expect(new Set(filesOf((path) => texts.get(path)).keys())).toEqual(reached);
    }),
  );
});
