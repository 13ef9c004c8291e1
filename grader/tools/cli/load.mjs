/** The two ways to load the grader's TypeScript: as a cached bundle, which is fast, or file by file. */
import { createRequire } from 'node:module';
import { cachedBundle } from '#bundle-cache'; // not `#grading`: nothing can load TypeScript yet

const require = createRequire(import.meta.url);

/** @returns {Promise<typeof import('./start.ts')>} */
export const loadStart = () => importBundle('./start.ts');

/** @param {string} path relative to this folder */
export async function importBundle(path) {
  if (process.env.LOCKSTEP_DEBUG) return importSource(path); // for stack traces that name the sources
  const bundle = await cachedBundle({
    entry: `export * from '${path}';`,
    resolveDir: import.meta.dirname,
    outFile: 'cli.cjs',
    // The first three look for files next to their own. ioredis is large, and few commands need it.
    external: ['esbuild', 'open', '@stryker-mutator/instrumenter', 'ioredis'],
  }).catch(() => undefined); // one missing package stops the build, but `doctor` can still run and name it
  return bundle?.file === undefined ? importSource(path) : require(bundle.file);
}

/** @type {Promise<void> | undefined} */
let registered;

/** @param {string} path relative to this folder */
export async function importSource(path) {
  registered ??= register();
  await registered;
  return import(path);
}

async function register() {
  // TypeBox has two hundred small files. Loaded before tsx hooks into every import, they take 0.1 s instead of 0.5 s.
  await import('@sinclair/typebox');
  (await import('tsx/esm/api')).register({ tsconfig: false }); // ignore the tsconfig.json of the current folder
}
