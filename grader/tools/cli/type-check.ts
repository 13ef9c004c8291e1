/**
 * Type errors do not change a verdict, because the program runs without types, but they often explain a failure.
 * Checking a lab takes about 0.3 s.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Manifest } from '#grading';
import { parseTypeErrors, runTypeChecker } from '#grading';
import { hang, shown, styleOf, type TextOptions } from '#views';

const shownMax = 5;

/** A section for the end of a report. Empty when there are no type errors, or no type checker. */
export async function typeErrorLines(
  root: string,
  lab: Manifest,
  look: TextOptions,
  signal: AbortSignal,
): Promise<string> {
  const files = lab.handIn.map((file) => `labs/${lab.id}/${file}`);
  const output = await runChecker(root, files, signal);
  const errors = parseTypeErrors(output ?? '').filter((error) => files.includes(error.file));
  if (errors.length === 0) return '';
  const { ink, width } = styleOf(look);
  const lines = ['', ink.bold('Type errors (they do not change the verdict)')];
  for (const error of errors.slice(0, shownMax)) {
    const { file, line, column, text } = shown(error, look.unicode);
    lines.push(`  ${ink.cyan(`${file}:${line}:${column}`)}`, ...hang('    ', text, width));
  }
  if (errors.length > shownMax) lines.push(`  and ${errors.length - shownMax} more: npx tsc --noEmit`);
  return `${lines.join('\n')}\n`;
}

/** What the checker prints. Undefined when the course has no tsconfig.json or no checker. */
function runChecker(root: string, files: readonly string[], signal: AbortSignal): Promise<string | undefined> {
  const config = join(root, 'tsconfig.json');
  if (!existsSync(config)) return Promise.resolve(undefined);
  const flags = ['--noEmit', '--pretty', 'false', '--ignoreConfig', ...flagsOf(config)];
  return runTypeChecker(root, [...flags, ...files], root, { signal, secondsMax: 20 });
}

/** The project's options as flags: the checker ignores tsconfig.json when files are named on the command line. */
function flagsOf(file: string): string[] {
  const { compilerOptions } = JSON.parse(readFileSync(file, 'utf8')) as {
    compilerOptions: Readonly<Record<string, unknown>>;
  }; // the project's own file
  return Object.entries(compilerOptions).flatMap(([name, value]) => {
    if (name === 'rootDirs' || name === 'paths') return []; // these cannot be flags, and no hand-in file needs them
    return [`--${name}`, Array.isArray(value) ? value.join(',') : String(value)];
  });
}
