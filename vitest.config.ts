import { configDefaults, defineConfig, type ViteUserConfig } from 'vitest/config';

// labs/*/tests/lab.test.ts are the student's own tests: the skeletons fail them as shipped, so `npm test` leaves them
// out unless a lab is asked for by name (`npx vitest labs/01`).
const isLabNamed = process.argv.some((word) => /(^|\/)labs\//.test(word) || /^labs\b/.test(word));

const timeouts = { testTimeout: 120_000, hookTimeout: 120_000 };

/** A file's name says which tier it belongs to. `--mode` only chooses the files; no test can see it. */
const system = '{grader,solutions}/**/*.{system,browser}.test.ts';
const slow = '{grader,solutions}/**/*.slow.test.ts';

/**
 * These files mock nothing and change no globals, so one process runs many of them and loads the grader only once. Most
 * take less time to run than to load.
 */
const sharing = ['grader/{engine,views}/tests/**/*.test.ts', 'grader/grading/tests/{codec,course}/**/*.test.ts'];

function projectsOf(mode: string) {
  if (mode === 'system') return [{ name: 'system', include: [system] }];
  if (mode === 'slow') return [{ name: 'slow', include: [slow], testTimeout: 1_800_000 }];
  const exclude = [...configDefaults.exclude, system, slow];
  return [
    { name: 'isolated', include: ['{grader,solutions}/**/*.test.ts'], exclude: [...exclude, ...sharing] },
    { name: 'shared', include: sharing, exclude, isolate: false },
  ];
}

const kitTests = (mode: string): ViteUserConfig['test'] => ({
  // One line for each file. Single tests and their console output are listed only if they fail.
  reporters: [['default', { summary: false }], ...(process.env.GITHUB_ACTIONS ? ['github-actions' as const] : [])],
  slowTestThreshold: 2 ** 31,
  silent: 'passed-only',
  projects: projectsOf(mode).map((project) => ({
    test: {
      ...timeouts,
      setupFiles: ['grader/dev/support/fixed-seed.ts', 'grader/grading/tests/tuned-engine.ts'],
      expect: { requireAssertions: true },
      ...project,
    },
  })),
});

export default defineConfig(({ mode }) => ({
  test: {
    ...(isLabNamed ? { ...timeouts, include: ['labs/**/*.test.ts'] } : kitTests(mode)),
    maxWorkers: '100%', // by default one core of two would stay idle
  },
}));
