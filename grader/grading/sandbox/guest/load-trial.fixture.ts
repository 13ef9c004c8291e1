/**
 * For tests: runs small programs and returns their outcomes, in this process or sealed in a child process (`lockdown`
 * cannot be undone, so a test never seals its own process).
 */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { buildProgram } from '../../compiler/build-program.ts';
import type { BuildResult, BuiltProgram } from '../../compiler/program.ts';
import type { Outcome } from './load-trial-run.fixture.ts';

const trialFile = 'trial.ts';

/** Builds a program of one file, whose `main` the test calls. */
export function buildTrial(text: string): Promise<BuildResult> {
  return buildProgram({
    files: new Map([[trialFile, text]]),
    entries: [{ file: trialFile, export: 'main' }],
    measuresCoverage: true,
  });
}

export async function builtTrial(text: string): Promise<BuiltProgram> {
  const result = await buildTrial(text);
  if (result.kind === 'built') return result.program;
  throw new Error(result.problems.map((problem) => `${problem.line}: ${problem.text}`).join('\n'));
}

export interface Trial {
  readonly title: string;
  readonly text: string;
  readonly outcome: Outcome;
}

/** Reads `trials/NAME.txt`: for each trial a title, the program and its outcome. */
export function readTrials(name: string): Trial[] {
  const file = readFileSync(new URL(`./trials/${name}.txt`, import.meta.url), 'utf8');
  const [, ...sections] = file.split(/^# /m);
  return sections.map((section) => {
    const [title = '', ...lines] = section.trimEnd().split('\n');
    return { title, text: lines.slice(0, -1).join('\n'), outcome: readOutcome(lines.at(-1) ?? '') };
  });
}

function readOutcome(line: string): Outcome {
  if (line.startsWith('= ')) return { kind: 'returned', value: JSON.parse(line.slice(2)) };
  const [, what = '', at = ''] = /^! (\w+) at (\d+)$/.exec(line) ?? [];
  if (at === '') throw new Error(`A trial ends with "= value" or "! what at line", not with "${line}".`);
  if (what === 'steps' || what === 'depth') return { kind: 'overrun', what, line: Number(at) };
  return { kind: 'threw', name: what, line: Number(at) };
}

/** Runs all programs sealed, in one process, and returns the outcomes in the same order. */
export async function trySealed(
  programs: readonly BuiltProgram[],
  steps = 100_000,
  node = process.execPath,
): Promise<unknown[]> {
  const folder = await mkdtemp(join(tmpdir(), 'lockstep-trial-'));
  try {
    const runner = join(folder, 'runner.cjs');
    await build({
      stdin: {
        contents: `import { readFileSync } from 'node:fs'; import { loadSealed, sealRealm } from './load.ts'; import { tryProgram } from './load-trial-run.fixture.ts';
          sealRealm();
          const { programs, steps } = JSON.parse(readFileSync(process.argv[2], 'utf8'));
          process.stdout.write(JSON.stringify(programs.map((program) => tryProgram(loadSealed(program.code, program.stateless), program, steps))));`,
        resolveDir: fileURLToPath(new URL('.', import.meta.url)),
        loader: 'ts',
      },
      bundle: true,
      platform: 'node',
      format: 'cjs',
      banner: { js: "'use strict';" },
      outfile: runner,
      logLevel: 'silent',
    });
    const input = join(folder, 'programs.json');
    await writeFile(input, JSON.stringify({ programs, steps }));
    const { stdout } = await promisify(execFile)(node, [runner, input], { maxBuffer: 1 << 26 });
    return JSON.parse(stdout) as unknown[];
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
