/** The checks behind `lockstep doctor`. */
import { rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { availableParallelism, totalmem } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { save } from '../grading/loader/save.ts';
import type { Context } from './context.ts';

export type Diagnosis =
  | { readonly kind: 'fine'; readonly what: string; readonly found: string }
  /** "limited": grading works, but something else does not, or not as well. "missing": grading does not work. */
  | {
      readonly kind: 'limited' | 'missing';
      readonly what: string;
      readonly found: string;
      readonly cost: string;
      readonly fix: string;
    };

export async function* examine(context: Context): AsyncGenerator<Diagnosis> {
  yield checkNode(process.versions.node);
  yield checkCores(availableParallelism());
  yield checkMemory(Math.min(totalmem(), limitOf(process.constrainedMemory?.())));
  yield checkTerminal(context);
  yield checkWriting(context.cwd);
  yield await checkBuilder();
  yield await checkSandbox(context);
  yield checkTypeChecker();
}

/** The major versions on which `npm run test:slow` checks that grading gives the same report, byte for byte. */
export const testedNodeVersions = [20, 22, 24, 26];

export function checkNode(version: string): Diagnosis {
  const major = Number(version.split('.')[0]);
  if (testedNodeVersions.includes(major))
    return { kind: 'fine', what: 'Node.js', found: `${version}, one of the versions that Lockstep is tested on` };
  const cost =
    `Lockstep is tested on Node ${testedNodeVersions.slice(0, -1).join(', ')} and ${testedNodeVersions.at(-1)}. ` +
    'This version should work, but is not tested.';
  return {
    kind: 'limited',
    what: 'Node.js',
    found: version,
    cost,
    fix: `If something goes wrong, try \`nvm install ${testedNodeVersions.at(-1)}\`.`,
  };
}

export function checkCores(count: number): Diagnosis {
  if (count >= 2) return { kind: 'fine', what: 'Cores', found: `${count}: the program and the judge run in parallel` };
  return {
    kind: 'limited',
    what: 'Cores',
    found: '1',
    cost: 'The program and the judge take turns, so grading takes about twice as long. The verdicts are the same.',
    fix: '',
  };
}

const gigabyte = 1024 ** 3;
const limitOf = (bytes: number | undefined): number => (bytes && bytes > 0 ? bytes : Number.POSITIVE_INFINITY);

export function checkMemory(bytes: number): Diagnosis {
  const found = `${(bytes / gigabyte).toFixed(1)} GB`;
  if (bytes >= 1.5 * gigabyte) return { kind: 'fine', what: 'Memory', found };
  return {
    kind: 'limited',
    what: 'Memory',
    found,
    cost: 'A program that would pass on a larger machine may run out of memory here.',
    fix: 'Close other programs while you grade.',
  };
}

export function checkTerminal({ terminal }: Pick<Context, 'terminal'>): Diagnosis {
  const found =
    `${terminal.width} columns, ${terminal.color ? 'colours' : 'no colours'}, ` +
    `${terminal.unicode ? 'Unicode' : 'ASCII only'}`;
  if (terminal.width < 80)
    return {
      kind: 'limited',
      what: 'Terminal',
      found,
      cost: 'Diagrams are hard to read with fewer than 80 columns.',
      fix: 'Make the window wider.',
    };
  if (!terminal.unicode)
    return {
      kind: 'limited',
      what: 'Terminal',
      found,
      cost: 'Diagrams are drawn in ASCII.',
      fix: 'Set LANG to a UTF-8 locale, for example C.UTF-8.',
    };
  return { kind: 'fine', what: 'Terminal', found };
}

export function checkWriting(folder: string): Diagnosis {
  const probe = join(folder, '.lockstep', `doctor-${process.pid}.tmp`);
  const saved = save(probe, '', { makeFolder: true });
  if (saved.kind === 'saved') {
    rmSync(probe, { force: true });
    return { kind: 'fine', what: 'Writing', found: 'counterexamples can be saved in .lockstep/' };
  }
  return {
    kind: 'limited',
    what: 'Writing',
    found: `.lockstep/ cannot be written here: ${saved.why}`,
    cost: 'Counterexamples are shown, but not saved for `replay`.',
    fix: 'Run Lockstep in a writable folder.',
  };
}

async function checkBuilder(): Promise<Diagnosis> {
  try {
    const { transform, version } = await import('esbuild');
    await transform('const one: number = 1', { loader: 'ts' });
    return { kind: 'fine', what: 'Builder', found: `esbuild ${version} runs` };
  } catch {
    return {
      kind: 'missing',
      what: 'Builder',
      found: 'esbuild does not run',
      cost: 'No program can be built.',
      fix: 'node_modules was probably installed on another system: delete it, then run `npm ci`.',
    };
  }
}

/**
 * Grades the first lab's skeleton with one seed. This exercises the build, a guest process with its permission flags,
 * and the judge.
 */
async function checkSandbox(context: Context): Promise<Diagnosis> {
  context.terminal.status('Starting a program …');
  const what = 'Sandbox';
  const cost = 'No program can be graded.';
  const fix = 'To see where it fails, set the environment variable LOCKSTEP_DEBUG to 1, and run: npx lockstep grade';
  try {
    const course = await context.course();
    const [lab] = await course.labs();
    if (lab === undefined)
      return {
        kind: 'missing',
        what,
        found: 'there is no lab to try',
        cost,
        fix: 'Is this the whole course folder?',
      };
    // Students have no solution, and their own program may not run.
    const program = await course.program(lab, { kind: 'skeleton' });
    const judge = await context.openJudge();
    try {
      const outcome = await judge.grade({ lab: lab.id, program, seeds: 1, signal: context.signal });
      const answered =
        outcome.kind === 'graded' &&
        outcome.report.tests.some(({ verdict }) => verdict === 'passed' || verdict === 'todo');
      if (answered)
        return { kind: 'fine', what, found: 'a program runs in a separate process with restricted permissions' };
      return { kind: 'missing', what, found: `a program could not run (${outcome.kind})`, cost, fix };
    } finally {
      await judge.close();
    }
  } catch (error) {
    return {
      kind: 'missing',
      what,
      found: `a program could not run: ${error instanceof Error ? error.message.split('\n')[0] : String(error)}`,
      cost,
      fix,
    };
  }
}

function checkTypeChecker(): Diagnosis {
  try {
    createRequire(import.meta.url).resolve('typescript/package.json');
    return { kind: 'fine', what: 'TypeScript', found: 'type errors are shown after grading' };
  } catch {
    return {
      kind: 'limited',
      what: 'TypeScript',
      found: 'not installed',
      cost: 'Type errors are not shown after grading; the verdicts are the same.',
      fix: 'Run `npm ci` without --omit=dev to install it.',
    };
  }
}
