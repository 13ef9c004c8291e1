/**
 * Runs the TypeScript compiler on programs. Type errors and warnings are shown next to the results, but no verdict
 * depends on them.
 */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Program } from '../loader/program.ts';
import { kitOf, kitRoot } from '../loader/root.ts';
import { makeTempFolder, removeTempFolder } from '../sandbox/process/temp-folder.ts';
import { diagnoseInProcess } from './checker-process.ts';

/** Where a type is missing, in the file of the error that this causes. `line` and `column` count from 1. */
export interface MissingType {
  readonly line: number;
  readonly column: number;
  /** The same for all errors with this cause. */
  readonly advice: string;
}

export interface TypeProblem {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly text: string;
  readonly missingType?: MissingType;
}

/** Code that probably does not do what its author expects. `line` and `column` count from 1. */
export interface Warning {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /** What the code does, and what to write instead. */
  readonly message: string;
}

/** Both are ordered by file and line. */
export interface Diagnostics {
  readonly typeErrors: readonly TypeProblem[];
  readonly warnings: readonly Warning[];
}

interface Options {
  readonly signal: AbortSignal;
  readonly secondsMax: number;
  /** Whether to look for warnings and missing types too. Default: true. */
  readonly warns?: boolean;
}

/** Finds the type errors and warnings in a program's own files. Finds none if that takes over `secondsMax`. */
export async function diagnose(
  lab: string,
  program: Program,
  root: string,
  signal: AbortSignal,
  secondsMax = 20,
): Promise<Diagnostics> {
  // A type checker that is missing or cannot run must not cost anyone a report.
  const found = await diagnoseAll(lab, new Map([[OWN, program]]), root, { signal, secondsMax }).catch(() => undefined);
  const own = <T extends { readonly file: string }>(all: readonly T[] = []) =>
    all.map((it) => ({ ...it, file: it.file.slice(OWN.length + 1) }));
  return { typeErrors: own(found?.typeErrors), warnings: own(found?.warnings) };
}
const OWN = 'program';

/**
 * Checks several programs in one run, with the course's own settings. Each `file` starts with its program's key and a
 * slash. Rejects if the type checker is missing or does not finish.
 */
export async function diagnoseAll(
  lab: string,
  programs: ReadonlyMap<string, Program>,
  root: string,
  options: Options,
): Promise<Diagnostics> {
  if (!existsSync(join(root, 'tsconfig.json'))) throw new Error('The course has no tsconfig.json.');
  const locator = compilerLocatorIn(kitOf(root));
  const folder = makeTempFolder();
  try {
    for (const [id, { files, given }] of programs) {
      for (const [name, text] of files) {
        if (given?.includes(name)) continue;
        mkdirSync(dirname(join(folder, id, name)), { recursive: true });
        writeFileSync(join(folder, id, name), text);
      }
    }
    const compilerOptions = {
      // Each program sees the lab's other files as if they were in its folder.
      rootDirs: [...[...programs.keys()].map((id) => `./${id}`), join(root, 'labs', lab)],
      paths: { '#contract': [join(kitOf(root), 'grader/contract/index.ts')] },
      ...nodeTypesFor([...programs.values()]),
    };
    const config = { extends: join(root, 'tsconfig.json'), compilerOptions, include: ['./**/*.ts'] };
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
    writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(config));
    const question = { locator, folder, warns: options.warns ?? true };
    return (await diagnoseInProcess(question, options)) as Diagnostics; // what `diagnoseFolder` returns
  } finally {
    removeTempFolder(folder);
  }
}

/** Node's types take longer to load than a program takes to check, so only a program that may need them gets them. */
function nodeTypesFor(programs: readonly Program[]) {
  const texts = programs.flatMap(({ files }) => [...files.values()]);
  const signs = [
    /\b(assert|btoa|Buffer|captureStackTrace|console|structuredClone|TextEncoder)\b/,
    /\b(performance|process)\s*(\??\.\w|\[)|typeof process/,
    /[:'"](crypto|process|util)['"]/,
  ];
  if (!texts.some((text) => signs.some((sign) => sign.test(text)))) return { types: [] };
  const manifest = createRequire(join(kitRoot, 'package.json')).resolve('@types/node/package.json');
  return { types: ['node'], typeRoots: [join(manifest, '../..')] };
}

/** The URL of the module with which the TypeScript that is installed in `root` finds its binary. */
function compilerLocatorIn(root: string): string {
  const home = dirname(createRequire(join(root, 'package.json')).resolve('typescript/package.json'));
  // The package does not export it, so check this path whenever TypeScript is updated.
  return pathToFileURL(join(home, 'dist/api/nodeProcess.js')).href;
}
