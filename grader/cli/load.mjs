/**
 * Loads the command line from a cached bundle. The bundle has every command, but evaluates a module only when a command
 * imports it.
 */
import { existsSync } from 'node:fs';
import { cachedBundle } from '../grading/sandbox/process/bundle-cache.mjs';
import { evaluateBundle, IMPORT_FUNCTION } from './code-cache.mjs';

/** These packages look for files next to their own, so they cannot be bundled. */
const unbundled = ['esbuild', 'open', '@stryker-mutator/instrumenter', 'bullmq'];

/** Few commands need these, and every command would have to read them. */
const large = ['ioredis', 'katex', 'highlight.js', 'fast-check', 'yaml', 'tar', 'ses', 'core-js', '@stdlib/*'];

/** @returns {Promise<typeof import('./start.ts')>} */
export async function loadStart() {
  if (process.env.LOCKSTEP_DEBUG) return loadSources(); // for stack traces that name the sources
  // The student copy has no teachers' commands, and never imports them.
  const absent = existsSync(new URL('teacher/teacher-commands.ts', import.meta.url)) ? [] : ['./teacher/*'];
  const bundle = await cachedBundle({
    entry: "export * from './start.ts';",
    resolveDir: import.meta.dirname,
    outFile: 'cli.cjs',
    external: [...unbundled, ...large, ...absent],
    importFunction: IMPORT_FUNCTION,
  }).catch(() => undefined); // one missing package stops the build, but `doctor` can still run and name it
  return bundle?.file === undefined ? loadSources() : evaluateBundle({ ...bundle, file: bundle.file });
}

async function loadSources() {
  // TypeBox has two hundred small files. Loaded before tsx hooks into every import, they take 0.1 s instead of 0.5 s.
  await import('@sinclair/typebox');
  (await import('tsx/esm/api')).register({ tsconfig: false }); // ignore the tsconfig.json of the current folder
  return import('./start.ts');
}
