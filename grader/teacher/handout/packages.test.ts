import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { courseOf } from '#dev/tiny-course';
import { courseRoot } from '../../grading/loader/root.ts';
import { files, MEGABYTES_MAX, megabytesIn, packages } from './packages.fixture.ts';
import { packageFiles } from './packages.ts';
import { linkPackages } from './trial.ts';

test.each([
  ['a clone', ''],
  ['a course folder', 'node_modules/lockstep/'],
])('in %s, the lock file keeps what is imported, and says again what only development needs', (_name, kit) => {
  const top = {
    dependencies: { used: '1', unused: '1', vitest: '1' },
    devDependencies: { linter: '1' },
  };
  const packages = {
    '': top,
    'node_modules/used': { dependencies: { shared: '2' }, optionalDependencies: { windows: '1' } },
    'node_modules/used/node_modules/shared': {},
    'node_modules/windows': { optional: true, os: ['win32'] },
    'node_modules/unused': { dependencies: { shared: '1' } },
    'node_modules/shared': { resolved: 'https://private.example/shared/-/shared-1.tgz' },
    'node_modules/vitest': {
      dependencies: { shared: '1' },
      peerDependencies: { linter: '1' },
      peerDependenciesMeta: { linter: { optional: true } },
    },
    'node_modules/linter': { dev: true },
  };
  const root = courseOf({
    [`${kit}grader/cli/command/package.json`]: '{ "name": "lockstep-command" }',
    [`${kit}package.json`]: JSON.stringify({ ...top, bin: 'slow.mjs', overrides: { unused: '1', shared: '1' } }),
    'package-lock.json': JSON.stringify({ packages }),
  });
  const code = new Map([
    ['a.ts', "import { a } from 'used/part';"],
    ['b.js', 'await import("vitest")'],
    ['c.md', "import 'unused';"],
  ]);
  const [own, lock] = [...packageFiles(code, root).values()].map((it) => JSON.parse(String(it)));
  const kept = {
    dependencies: { used: '1', 'lockstep-command': 'file:grader/cli/command' },
    devDependencies: { vitest: '1' },
  };
  expect(own).toEqual({
    ...kept,
    overrides: { shared: '1' },
    scripts: { start: 'lockstep start', test: 'vitest run' },
  });
  const { 'node_modules/unused': _, 'node_modules/linter': __, ...staying } = packages;
  expect(lock.packages).toEqual({
    ...staying,
    '': kept,
    'node_modules/shared': { dev: true },
    'node_modules/vitest': { ...packages['node_modules/vitest'], dev: true },
    'grader/cli/command': { name: 'lockstep-command' },
    'node_modules/lockstep-command': { link: true, resolved: 'grader/cli/command' },
  });
});

describe('a copy with every lab', () => {
  test(`needs at most ${MEGABYTES_MAX} MB of packages, none of them deprecated`, () => {
    expect(megabytesIn(courseRoot)).toBeLessThanOrEqual(MEGABYTES_MAX);
    expect(packages.filter(([, it]) => it.deprecated)).toEqual([]);
  });

  test('does not install what only the site and the course file need', () => {
    const folders = packages.map(([folder]) => folder.replace('node_modules/', ''));
    const names = ['esbuild', 'esbuild-wasm', 'codemirror', '@codemirror/view', 'typescript6', 'fflate', 'yaml'];
    expect(names.filter((name) => folders.includes(name))).toEqual(['esbuild']);
  });

  test('does not install the libraries that it has as bundles', () => {
    expect(packages.map(([folder]) => folder).filter((folder) => /core-js|@stdlib/.test(folder))).toEqual([]);
  });

  test("is tried out without the teacher's packages", () => {
    const copy = courseOf({ 'package.json': files.get('package.json') ?? '' });
    linkPackages(copy);
    const names = ['vitest', 'typescript', 'bullmq', 'csv-parse', '@dodona/dolos-core', 'katex', '@biomejs/biome'];
    expect(names.filter((name) => existsSync(join(copy, 'node_modules', name)))).toEqual(['vitest', 'typescript']);
  });
});
