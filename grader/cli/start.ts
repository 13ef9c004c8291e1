/** Runs the command line in this process, with its real streams and signals. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import process from 'node:process';
import { defaultWorkers, openJudge } from '../grading/judge/workers/open-judge.ts';
import { courseRoot, isCourseFolder, kitRoot } from '../grading/loader/root.ts';
import { isStudentCopy } from '../grading/loader/student-copy.ts';
import { openInBrowser } from './browser.ts';
import type { Context } from './context.ts';
import { type ExitCode, exit } from './exit.ts';
import { explain } from './explain.ts';
import { main } from './main.ts';
import { terminalOf } from './terminal.ts';

export async function start(): Promise<void> {
  const interrupted = new AbortController();
  const context: Context = {
    terminal: terminalOf(process, process.env, process.platform),
    env: process.env,
    cwd: process.cwd(),
    isStudentCopy: isStudentCopy(courseRoot),
    isCourseFolder,
    signal: interrupted.signal,
    now: () => performance.now(),
    openInBrowser,
    attachDebugger: async (...args) => (await import('./debugger.ts')).attachDebugger(...args),
    restart: (words) => restart(words, interrupted),
    isRestarted: process.env.LOCKSTEP_RESTARTED !== undefined,
    course: async () => (await import('./this-course.ts')).thisCourse(process.cwd()),
    openJudge: async (options) => openJudge({ workers: defaultWorkers(), ...options }),
  };
  onSignals(interrupted, context);
  // The reader has closed the pipe (`| head`): nothing more can be printed.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => process.exit(exit.ok));
  // If a promise never settles, Node runs out of work and exits without a word.
  process.once('beforeExit', () => {
    process.exitCode = explain(new Error('the command was waiting for something that can no longer happen.'), context);
  });
  const ended = await main(process.argv.slice(2), context);
  const code = codeOfSignal ?? ended;
  process.exitCode = code;
  // Exit only when all output has reached the pipe, and then immediately, even if a library still keeps something open.
  process.stdout.write('', () => process.stderr.write('', () => process.exit(code)));
}

async function restart(words: readonly string[], { signal }: AbortController): Promise<ExitCode> {
  const env = { ...process.env, LOCKSTEP_RESTARTED: '1' };
  const child = spawn(process.execPath, [join(kitRoot, 'grader/cli/bin.mjs'), ...words], {
    stdio: 'inherit',
    env,
  });
  signal.addEventListener('abort', () => child.kill());
  const [code] = await once(child, 'exit');
  return code ?? exit.interrupted;
}

/** 128 plus the signal number, by shell convention. Undefined until a signal arrives. */
let codeOfSignal: number | undefined;
/** How long a command may take to end after a signal. Not every command checks for one. */
const patienceMs = 5000;

/** The first Ctrl-C lets the command exit cleanly; a second one exits immediately. */
function onSignals(interrupted: AbortController, { terminal }: Context): void {
  const end = (code: number) => () => {
    if (interrupted.signal.aborted) process.exit(code);
    codeOfSignal = code;
    terminal.status(null);
    interrupted.abort();
    setTimeout(() => process.exit(code), patienceMs).unref();
  };
  process.on('SIGINT', end(exit.interrupted));
  process.on('SIGTERM', end(143));
  process.on('SIGHUP', end(129));
}
