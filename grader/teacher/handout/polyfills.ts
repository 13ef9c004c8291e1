/**
 * The student copy gets its polyfills already bundled. Programs need only a few of core-js's modules, and the whole
 * package would add thousands of files (16 MB on disk) to every installation.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { build } from 'esbuild';
import { kitRoot } from '../../grading/loader/root.ts';

export const POLYFILLS = 'grader/grading/sandbox/guest/load-polyfills.ts';

/** The text that replaces `POLYFILLS` in the copy. It imports nothing. */
export async function builtPolyfills(): Promise<string> {
  const entry = join(kitRoot, POLYFILLS);
  const library = dirname(createRequire(entry).resolve('core-js/package.json'));
  const { outputFiles } = await build({
    entryPoints: [entry],
    absWorkingDir: library, // the bundle contains the paths of its modules, which must not depend on the machine
    bundle: true,
    minifyWhitespace: true, // but not names, which a program can read
    lineLimit: 120,
    format: 'esm',
    target: 'es2022',
    write: false,
    logLevel: 'silent',
  });
  const licence = readFileSync(join(library, 'LICENSE'), 'utf8');
  const code = outputFiles.map(({ text }) => text).join('');
  return `// @ts-nocheck\n/* Generated from core-js.\n\n${licence}*/\n${code}export {};\n`;
}
