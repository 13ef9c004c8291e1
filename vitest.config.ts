import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { defineConfig, type ViteUserConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

// These only end a test that hangs. The longest takes under a minute, and a machine may be many times slower.
const timeouts = { testTimeout: 600_000, hookTimeout: 600_000 };

const root = import.meta.dirname;
const testsIn = (folder: string): string[] =>
  readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.test.ts'))
    .map((name) => `${folder}/${name.replaceAll('\\', '/')}`);

// The skeletons fail the tests in labs/, so `npm test` leaves those out. They run if the command names a lab
// (`npx vitest labs/01`) or a test that a student has added (`npx vitest run mine.test`).
const addedTests = testsIn('labs').filter((file) => !file.endsWith('/lab.test.ts'));
const filters = process.argv.slice(2).filter((word) => !/^(-|\d$|(run|watch|system|slow)$)/.test(word));
const isLabNamed = filters.some(
  (word) => /(^|\/)labs\/|^labs\b/.test(word) || addedTests.some((file) => file.includes(word)),
);

/** `npm test` runs the kit tier. `--mode` selects another tier; tests behave the same in every mode. */
function tierOf(file: string): 'kit' | 'system' | 'slow' {
  if (file.endsWith('.slow.test.ts')) return 'slow';
  return /^solutions\/|\.(system|browser)\.test\.ts$/.test(file) ? 'system' : 'kit';
}

/**
 * A file that mocks or stubs anything, itself or through `fake-class`, gets a process of its own. The others share one,
 * because most take less time to run than the grader takes to load. So a test that fakes timers must restore them.
 */
const needsIsolation = (file: string): boolean =>
  /\bvi\.(mock|doMock|spyOn|stub)|fake-class/.test(readFileSync(join(root, file), 'utf8'));

/**
 * Lets Node load the modules. Vite's module runner, which mocks need, turns every use of an import into a call of a
 * getter, and that slows down the tests that simulate.
 */
const native = {
  execArgv: [
    '--enable-source-maps',
    '--import',
    pathToFileURL(join(root, 'grader/dev/support/typescript-hooks.mjs')).href,
  ],
  experimental: { viteModuleRunner: false, nodeLoader: false },
};

const setupFiles = ['grader/dev/support/fixed-seed.ts', 'grader/dev/support/tuned-engine.ts'];

function projectsOf(mode: string) {
  const tier = mode === 'test' ? 'kit' : mode;
  const files = ['grader', 'solutions'].flatMap(testsIn).filter((file) => tierOf(file) === tier);
  if (tier === 'slow') {
    const resumable = [...setupFiles, 'grader/dev/tiers/skip-passed.ts'];
    return [{ name: tier, include: files, testTimeout: 1_800_000, setupFiles: resumable }];
  }
  return [
    { name: 'isolated', include: files.filter(needsIsolation) },
    {
      name: 'shared',
      include: files.filter((file) => !needsIsolation(file)),
      isolate: false,
      ...native,
    },
  ];
}

/**
 * Without timings from an earlier run, Vitest starts a project's largest files first. But the end-to-end tests are
 * short files that run for long, and if one of them came last, the other cores would idle.
 */
class EndToEndFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const projects = [...new Set(sorted.map(({ project }) => project))];
    const isEndToEnd = ({ moduleId }: TestSpecification) => moduleId.includes('/dev/e2e/');
    return sorted.toSorted(
      (a, b) =>
        projects.indexOf(a.project) - projects.indexOf(b.project) || Number(isEndToEnd(b)) - Number(isEndToEnd(a)),
    );
  }
}

const kitTests = (mode: string): ViteUserConfig['test'] => ({
  // One line for each file. Single tests and their console output are listed only if they fail.
  reporters: [['default', { summary: false }], ...(process.env.GITHUB_ACTIONS ? ['github-actions' as const] : [])],
  slowTestThreshold: 2 ** 31,
  silent: 'passed-only',
  sequence: { sequencer: EndToEndFirst },
  projects: projectsOf(mode).map((project) => ({
    test: {
      ...timeouts,
      setupFiles,
      expect: { requireAssertions: true },
      ...project,
    },
  })),
});

const labTests: ViteUserConfig['test'] = {
  ...timeouts,
  include: ['labs/**/*.test.ts'],
  // A test may call a program's functions directly, and they may use built-ins that this version of Node lacks.
  setupFiles: ['grader/grading/sandbox/guest/load-polyfills.ts'],
  // A failure shows the student's line, not the grader's.
  onStackTrace: (_error, { file }) => file.includes('/labs/'),
};

export default defineConfig(({ mode }) => ({
  test: {
    ...(isLabNamed ? labTests : kitTests(mode)),
    maxWorkers: '100%', // by default one core of two would stay idle
  },
}));
