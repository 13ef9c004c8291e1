import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';

// Runs the command as a user does: as a process with streams and an exit code.
const bin = fileURLToPath(new URL('./bin.mjs', import.meta.url));
let cwd = '';
beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), 'lockstep-process-'));
});
afterEach(() => rmSync(cwd, { recursive: true, force: true }));

function lockstep(args: string, then: (child: ChildProcess) => void = () => {}) {
  const env = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(npm_|FORCE_COLOR|NO_COLOR)/.test(name)),
  );
  const child = spawn(process.execPath, [bin, ...args.split(' ')], { cwd, env });
  const seen = { out: '', err: '' };
  child.stdout.on('data', (chunk) => {
    seen.out += chunk;
  });
  child.stderr.on('data', (chunk) => {
    seen.err += chunk;
  });
  then(child);
  return new Promise<{ code: number | null; out: string; err: string }>((done) =>
    child.on('close', (code) => done({ code, ...seen })),
  );
}

test('in a pipe: plain text on stdout, nothing on stderr', async () => {
  const { code, out, err } = await lockstep('list');
  expect({ code, err, escapes: out.includes('\u001b') }).toEqual({ code: 0, err: '', escapes: false });
  expect(out).toContain(': npx lockstep watch 0');
});

// If the command cannot be bundled, it falls back to its sources, and is merely slow.
test('the command starts from a bundle, and keeps its bytecode', () => {
  const traceOutput = 'data:text/javascript,process.stdout.write = () => console.trace()';
  const { stderr } = spawnSync(process.execPath, ['--import', traceOutput, bin, '--version'], { encoding: 'utf8' });
  const bundle = /\((.*-cli\.cjs):\d+/.exec(stderr)?.[1];
  expect(existsSync(`${bundle}.v8`), stderr).toBe(true);
});

test('a usage error goes to stderr, and stdout stays empty', async () => {
  const { code, out, err } = await lockstep('grade 00 --seeed 42');
  expect({ code, out }).toEqual({ code: 2, out: '' });
  expect(err).toContain('(Did you mean --seed?)');
});

test('a graded skeleton: points are missing, and the report says where to begin', async () => {
  // Grading the lab's own folder would write a logbook into the checkout.
  cpSync(join(bin, '../../../labs/00-warm-up'), join(cwd, 'mine'), { recursive: true });
  const { code, out, err } = await lockstep('grade 00 --part A --path mine');
  expect({ code, err }).toEqual({ code: 1, err: '' });
  expect(out).toContain('1. Read    labs/00-warm-up/README.md');
});

// These commands load a suite into the main thread, where it must share the classes of the CLI's bundle.
test('a counterexample is replayed in another process', async () => {
  const graded = await lockstep('grade 05 --variant nothing-stored --test votes-after-a-crash');
  const replayed = await lockstep(/replay \.lockstep\S+/.exec(graded.out)?.[0] ?? graded.err);
  expect([graded.err, replayed.err]).toEqual(['', '']);
  expect(replayed.out).toContain('If it crashed now');
  expect(replayed.out, "a variant's lines are in no folder").toMatch(/ server\.ts:\d+/);
});

test('before `npm ci`, the command says so', () => {
  const copy = mkdtempSync(join(tmpdir(), 'lockstep-bare-'));
  onTestFinished(() => rmSync(copy, { recursive: true }));
  const scripts = ['cli/bin.mjs', 'cli/load.mjs', 'cli/code-cache.mjs', 'grading/sandbox/process/bundle-cache.mjs'];
  for (const name of ['../package.json', ...scripts]) cpSync(join(bin, '../..', name), join(copy, 'grader', name));
  const ended = spawnSync(process.execPath, [join(copy, 'grader/cli/bin.mjs'), 'list'], {
    encoding: 'utf8',
    env: {},
  });
  expect(ended).toMatchObject({ status: 2, stderr: expect.stringContaining('Run `npm ci`') });
});

// Only systems with /proc can list the processes that are left.
test.runIf(existsSync('/proc/self/cmdline')).each([
  ['SIGINT', 130],
  ['SIGTERM', 143],
] as const)(
  '%s in the middle: exit %i, nothing written, no process and no temporary file left',
  async (signal, exitCode) => {
    let pid = 0;
    const { code, out, err } = await lockstep('grade 01 --solution --seeds 100000', (child) => {
      pid = child.pid ?? 0;
      void guestsOf(pid, (guests) => guests.length > 0).then(() => child.kill(signal));
    });
    expect({ code, out, err }).toEqual({
      code: exitCode,
      out: '',
      err: 'Interrupted: nothing was graded or written.\n',
    });
    expect(readdirSync(cwd)).toEqual([]);
    expect(readdirSync(tmpdir()).filter((name) => name.startsWith(`lockstep-${pid}-`))).toEqual([]);
    expect(await guestsOf(pid, (guests) => guests.length === 0)).toEqual([]);
  },
);

test('a reader that closes the pipe early (`| head`): no error message', async () => {
  const { err } = await lockstep('help', (child) => child.stdout?.destroy());
  expect(err).toBe('');
});

/**
 * Waits until the guests of a grader are as `wanted`, and returns them. Their command line contains the grader's
 * process id.
 */
async function guestsOf(pid: number, wanted: (guests: readonly string[]) => boolean): Promise<readonly string[]> {
  for (let tries = 0; ; tries++) {
    const guests = readdirSync('/proc').filter(
      (name) => /^\d+$/.test(name) && commandLine(name).includes(`lockstep-${pid}-`),
    );
    if (wanted(guests) || tries > 6000) return guests;
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

function commandLine(process: string): string {
  try {
    return readFileSync(`/proc/${process}/cmdline`, 'utf8');
  } catch {
    return ''; // it has ended meanwhile
  }
}
