/**
 * Runs TypeScript's own binary, without a second Node. Type errors are shown next to the results, but no verdict
 * depends on them.
 */
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Program } from '../../loader/program.ts';
import { kitOf, kitRoot } from '../../loader/root.ts';
import { makeTempFolder, removeTempFolder } from '../process/temp-folder.ts';

export interface TypeProblem {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly text: string;
}

interface Limits {
  readonly signal: AbortSignal;
  readonly secondsMax: number;
}

/**
 * Finds the type errors in a program's own files, in about 0.3 s. Empty if the course in `root` has no type checker, or
 * if it cannot run: that must not cost anyone a report.
 */
export async function typeErrorsOf(lab: string, program: Program, root: string, signal: AbortSignal) {
  const checked = await checkTypes(lab, new Map([[OWN, program]]), root, { signal, secondsMax: 20 }).catch(
    () => undefined,
  );
  return (checked?.errors ?? []).flatMap((error): TypeProblem[] =>
    error.file.startsWith(`${OWN}/`) ? [{ ...error, file: error.file.slice(OWN.length + 1) }] : [],
  );
}
const OWN = 'program';

/**
 * Checks several programs in one run, with the course's own settings. The `file` of an error in a program starts with
 * that program's key and a slash. Undefined if there is no type checker.
 */
export async function checkTypes(lab: string, programs: ReadonlyMap<string, Program>, root: string, limits: Limits) {
  if (!existsSync(join(root, 'tsconfig.json'))) return undefined;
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
    const config = { extends: join(root, 'tsconfig.json'), compilerOptions, include: ['./*/*.ts'] };
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
    writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(config));
    const output = await runTypeChecker(
      kitOf(root),
      ['--noEmit', '--pretty', 'false', '--project', '.'],
      folder,
      limits,
    );
    return output === undefined ? undefined : { output, errors: parseTypeErrors(output) };
  } finally {
    removeTempFolder(folder);
  }
}

/** Node's types take longer to load than a program takes to check, so only a program that may need them gets them. */
function nodeTypesFor(programs: readonly Program[]) {
  const texts = programs.flatMap(({ files }) => [...files.values()]);
  if (!texts.some((text) => /\b(assert|console|structuredClone)\b/.test(text))) return { types: [] };
  const manifest = createRequire(join(kitRoot, 'package.json')).resolve('@types/node/package.json');
  return { types: ['node'], typeRoots: [join(manifest, '../..')] };
}

/** Runs the type checker installed in `root` and returns what it prints; undefined if there is none. */
async function runTypeChecker(
  root: string,
  args: readonly string[],
  cwd: string,
  options: Limits,
): Promise<string | undefined> {
  try {
    const home = dirname(createRequire(join(root, 'package.json')).resolve('typescript/package.json'));
    const { default: getExePath } = (await import(pathToFileURL(join(home, 'lib', 'getExePath.js')).href)) as {
      default: () => string;
    }; // TypeScript 7's own way of locating its binary
    return await outputOf(getExePath(), args, cwd, options);
  } catch {
    return undefined;
  }
}

function outputOf(
  command: string,
  args: readonly string[],
  cwd: string,
  { signal, secondsMax }: Limits,
): Promise<string> {
  return new Promise((done, failed) => {
    const stdio: ['ignore', 'pipe', 'ignore'] = ['ignore', 'pipe', 'ignore'];
    const child = spawn(command, args, { cwd, signal, stdio, timeout: secondsMax * 1000 });
    let text = '';
    child.stdout.setEncoding('utf8');
    child.stdout.on('data', (chunk: string) => {
      text += chunk;
    });
    child.on('error', failed);
    child.on('close', () => done(text));
  });
}

/** `labs/x/y.ts(12,5): error TS2322: Type …`; indented lines continue the one before and are left out. */
function parseTypeErrors(output: string): TypeProblem[] {
  return output.split(/\r?\n/).flatMap((line) => {
    const match = /^(.+?)\((\d+),(\d+)\): error TS\d+: (.*)$/.exec(line);
    return match
      ? [
          {
            file: (match[1] ?? '').replaceAll('\\', '/'),
            line: Number(match[2]),
            column: Number(match[3]),
            text: match[4] ?? '',
          },
        ]
      : [];
  });
}
