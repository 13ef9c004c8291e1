/** Whole commands, as a user runs them, in this course or a copy of it. Needs `sh`. Used by benchmarks and tests. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** A course key that is long enough to be accepted. */
export const testKey = 'the-course-key-of-a-test';

/** In seconds; `cpu` includes all processes that the command has waited for. */
export function timed(root: string, command: string): { readonly wall: number; readonly cpu: number } {
  const script = `LOCKSTEP_KEY=${testKey} npx lockstep ${command} >/dev/null; echo "exit $?"; times`;
  const from = performance.now();
  const { stdout, stderr } = spawnSync('sh', ['-c', script], { cwd: root, encoding: 'utf8' });
  if (!/^exit [014]$/m.test(stdout)) throw new Error(`lockstep ${command} failed in ${root}: ${stderr}${stdout}`);
  const times = [...stdout.matchAll(/(\d+)m([\d.]+)s/g)];
  const cpu = times.reduce((sum, [, minutes, seconds]) => sum + 60 * Number(minutes) + Number(seconds), 0);
  return { wall: (performance.now() - from) / 1000, cpu };
}

export interface Running {
  readonly pid: number;
  /** Both streams, so far. */
  printed(): string;
  /** Writes a line to its standard input. */
  type(line: string): void;
  /** The exit code; null after a signal that it could not catch. */
  readonly ended: Promise<number | null>;
  /** Signals its guests too, as a terminal does. Resolves as `ended` does. */
  kill(signal: NodeJS.Signals): Promise<number | null>;
}

/** `before`: a command that starts it, such as taskset. */
export function started(root: string, words: readonly string[], before: readonly string[] = [], cwd = root): Running {
  return startedProgram([...before, process.execPath, join(root, 'grader/cli/bin.mjs'), ...words], cwd);
}

export function startedProgram([program = '', ...rest]: readonly string[], cwd: string): Running {
  const env = { ...process.env, LOCKSTEP_KEY: testKey, NO_COLOR: '1' };
  const child = spawn(program, rest, { cwd, env, detached: true });
  let printed = '';
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text) => {
      printed += text;
    });
  const ended = once(child, 'close').then(([code]) => code);
  const pid = child.pid ?? Number.NaN;
  const kill = (signal: NodeJS.Signals) => {
    if (child.exitCode === null && child.signalCode === null) process.kill(-pid, signal);
    return ended;
  };
  return { pid, printed: () => printed, type: (line) => void child.stdin.write(`${line}\n`), ended, kill };
}

/** Path → content, for a folder of results, without its cache and its records. */
export function contentsOf(folder: string): Record<string, string> {
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort();
  const internal = /^(\.kept|\.lockstep[/\\]cache|lockstep-records\.json$)/;
  const files = paths.filter((path) => !internal.test(path) && statSync(join(folder, path)).isFile());
  return Object.fromEntries(files.map((path) => [path, readFileSync(join(folder, path), 'latin1')]));
}
