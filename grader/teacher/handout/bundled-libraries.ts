/**
 * The student copy gets two libraries already bundled, because it needs only a small part of each. Installing them
 * would add thousands of files: core-js is one large package, and two functions of stdlib take 150 small ones.
 */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { build } from 'esbuild';
import { kitRoot } from '../../grading/loader/root.ts';

export const POLYFILLS = 'grader/grading/sandbox/guest/load-polyfills.ts';
export const STDLIB = 'grader/grading/sandbox/guest/load-stdlib.ts';

/** Path → the text that replaces that file in the copy. It imports nothing. */
export async function bundledLibraries(): Promise<Map<string, string>> {
  return new Map([
    [POLYFILLS, await bundled(POLYFILLS, 'core-js', 'core-js')],
    [STDLIB, await bundled(STDLIB, 'stdlib', '@stdlib/math-base-special-pow')],
  ]);
}

/** `imported`: one of the packages that the file imports. */
async function bundled(path: string, library: string, imported: string): Promise<string> {
  const entry = join(kitRoot, path);
  const folder = dirname(createRequire(entry).resolve(`${imported}/package.json`));
  const { outputFiles, metafile } = await build({
    entryPoints: [entry],
    absWorkingDir: folder, // the bundle contains the paths of its modules, which must not depend on the machine
    bundle: true,
    minifyWhitespace: true, // but not names, which a program can read
    legalComments: 'none', // each file repeats its package's licence
    lineLimit: 120,
    format: 'esm',
    target: 'es2022',
    metafile: true,
    write: false,
    logLevel: 'silent',
  });
  const modules = Object.keys(metafile.inputs).map((input) => resolve(folder, input));
  const licences = licencesOf(modules.filter((module) => module !== entry));
  const code = outputFiles.map(({ text }) => text).join('');
  // As line comments, because a licence may contain the end of a block comment.
  const header = [`Generated from ${library}.`, ...licences].join('\n\n').replace(/^/gm, '// ').replace(/ +$/gm, '');
  return `// @ts-nocheck\n${header}\n${code}export {};\n`;
}

/** The distinct licences and notices of the packages that these files belong to. */
function licencesOf(modules: readonly string[]): string[] {
  const packageOf = (file: string): string =>
    existsSync(join(dirname(file), 'LICENSE')) || dirname(file) === file ? dirname(file) : packageOf(dirname(file));
  const files = [...new Set(modules.map(packageOf))].flatMap((it) => [join(it, 'LICENSE'), join(it, 'NOTICE')]);
  const texts = files.filter(existsSync).map((file) => readFileSync(file, 'utf8').trim());
  return [...new Set(texts)].sort();
}
