import fc from 'fast-check';
import { expect, test } from 'vitest';
import { courseOf, tiny } from '#dev/tiny-course';
import { bundlesKeyOf, cacheKeyOf, codeHash, graderSources, JUDGING, JUDGING_GROUPS, testKeysOf } from './cache-key.ts';
import { loadManifest } from './load-manifest.ts';

const LAB = '03-tiny';
const hashesIn = (root: string) => testKeysOf(loadManifest(LAB, root), root);
const suite = `solutions/${LAB}/tests`;
const whole = String(tiny()[`${suite}/index.ts`]);
const split = tiny({
  [`${suite}/live.ts`]:
    `import './helper.ts';\n${whole.replace('hiddenTests', 'all').replace('export ', '')}export ` +
    'const live = all[0];',
  [`${suite}/quick.ts`]: `${whole.replace('hiddenTests', 'all').replace('export ', '')}export const quick = [all[1]];`,
  [`${suite}/helper.ts`]: 'export {};',
  [`${suite}/index.ts`]:
    "import { live } from './live.ts';\nimport { quick } from './quick.ts';\n" +
    'export const hiddenTests = [live, ...quick];',
});

test.each([
  [`${suite}/quick.ts`, ['quick-law']],
  [`${suite}/helper.ts`, ['live-law']],
  [`labs/${LAB}/messages.ts`, ['safe-law']],
  [`${suite}/index.ts`, []],
])('a change to %s affects %j', async (path, tests) => {
  const before = await hashesIn(courseOf(split));
  const after = await hashesIn(courseOf({ ...split, [path]: `${split[path]}\nexport const changed = true;` }));
  expect(Object.keys(before).sort()).toEqual(['live-law', 'quick-law', 'safe-law']);
  expect(Object.keys(before).filter((id) => before[id] !== after[id])).toEqual(tests);
});

test("a lab's key follows the code of its tests, its picture and its stage", () => {
  const keyWith = (path: string, more: string) => {
    const root = courseOf({ ...split, [path]: `${split[path] ?? ''}\n${more}` });
    return cacheKeyOf(loadManifest(LAB, root), root);
  };
  const key = keyWith(`${suite}/helper.ts`, '');
  expect(keyWith(`${suite}/helper.ts`, '// A comment.')).toBe(key);
  expect(keyWith(`labs/${LAB}/one.ts`, 'export const handedIn = 1;')).toBe(key);
  expect(keyWith(`${suite}/helper.ts`, 'export const more = 1;')).not.toBe(key);
  expect(keyWith(`labs/${LAB}/tests/picture.ts`, 'export const picture = 1;')).not.toBe(key);
  expect(keyWith(`labs/${LAB}/tests/stage.ts`, 'export const stage = 1;')).not.toBe(key);
});

test("a lab's key follows the versions of the packages that its tests import", () => {
  const keyWith = (dependencies: object) => {
    const root = courseOf({
      ...split,
      [`${suite}/helper.ts`]: "import 'used';",
      'package.json': JSON.stringify({ dependencies }),
    });
    return cacheKeyOf(loadManifest(LAB, root), root);
  };
  expect(keyWith({ used: '1', unused: '1' })).toBe(keyWith({ used: '1', unused: '2' }));
  expect(keyWith({ used: '1' })).not.toBe(keyWith({ used: '2' }));
});

const hashOf = (text: string, name = 'a.ts') => codeHash(new Map([[name, text]]));

test('comments and layout never count, wherever they are', () => {
  const words = 'export const quorum = { of : [ 1 , 2 ] , size : f ( n / 2 , "//" ) } ;'.split(' ');
  const gap = fc.constantFrom(' ', '\r\n  ', ' /* a */ ', ' // b\n', '\n/** c */\n', ' /*! d */ ');
  fc.assert(
    fc.property(fc.array(gap, { minLength: words.length, maxLength: words.length }), (gaps) => {
      expect(hashOf(words.map((word, place) => word + gaps[place]).join(''))).toBe(hashOf(words.join(' ')));
    }),
    { numRuns: 30 },
  );
});

test('types do not count, but operators, strings, imports, invalid code and other files do', () => {
  expect(hashOf('let a: number = 1;')).toBe(hashOf('let a = 1;'));
  const texts = ['f(a > b)', 'f(a >= b)', 'f("// a")', 'f("// b")', 'import { a } from "a";', '', 'f(', 'f( // a'];
  expect(new Set(texts.map((text) => hashOf(text))).size).toBe(texts.length);
  expect(hashOf('// a', 'a.txt')).not.toBe(hashOf('// b', 'a.txt'));
});

test("the grader's sources are the files and packages that it can run, and no others", () => {
  const kit = courseOf({
    'package.json': JSON.stringify({ dependencies: { '@used/one': '1.2.3', unused: '4' } }),
    'grader/a.ts': `import type { T } from './types.ts';
      import 'node:fs';
      export * from './deep/b.ts';
      // import './comment.ts';
      const text = "import 'unused'";
      start(new URL('./worker.ts', import.meta.url));`,
    'grader/deep/b.ts': "export const later = () => import('@used/one/part');",
    'grader/worker.ts': '',
    'grader/a.test.ts': '',
  });
  const sources = graderSources(['a.ts'], kit);
  expect([...sources.keys()]).toEqual(['grader/a.ts', 'grader/deep/b.ts', 'grader/worker.ts', '@used/one version']);
  expect(sources.get('@used/one version')).toBe('1.2.3');
});

test('the key covers the judge, the guest and their packages, but not the slides or the quiz', () => {
  const names = [...graderSources(JUDGING).keys()];
  for (const end of ['/score.ts', '/guest/serve.ts', '/instrument.ts', '/world.ts', 'ses version', 'esbuild version'])
    expect(names.filter((name) => name.endsWith(end))).toHaveLength(1);
  expect(names.filter((name) => /reveal|quiz|\/views\/|\.test\.ts$/.test(name))).toEqual([]);
});

test("a key of bundles follows each bundle, a test's data, and the code and packages of the judge's main thread", () => {
  const table = `${suite}/table.json`;
  const read = {
    [table]: '[]',
    'package.json': '{}',
    'grader/contract/index.ts': '',
    'grader/engine/base/hash.ts': '',
    'grader/grading/compiler/instrument.ts': '',
    'grader/grading/sandbox/process/bundle-cache.mjs': '',
  };
  const course = tiny({ [`${suite}/index.ts`]: `${whole}\nnew URL('./table.json', import.meta.url);` });
  const keyWith = (changed: Record<string, string>, bundles = ['guest', 'judge']) => {
    const root = courseOf({ ...course, ...read, ...changed });
    return bundlesKeyOf(bundles, loadManifest(LAB, root), root, root);
  };
  const keys = [
    keyWith({}),
    keyWith({}, ['guest', 'other']),
    keyWith({}, ['other', 'judge']),
    ...Object.keys(read).map((path) => keyWith({ [path]: 'changed' })),
  ];
  expect(new Set(keys).size).toBe(keys.length);
  expect(keyWith({ 'grader/views/text.ts': 'new', 'grader/engine/base/hash.test.ts': 'new' })).toBe(keys[0]);
});

test('`bundlesKeyOf` reads every group that the judge imports', () => {
  const paths = [...graderSources(JUDGING).keys()].filter((name) => name.startsWith('grader/'));
  expect(new Set(paths.map((path) => path.split('/')[1]))).toEqual(new Set(JUDGING_GROUPS));
  expect(paths.filter((path) => !/\.(ts|mjs)$/.test(path))).toEqual([]);
});
