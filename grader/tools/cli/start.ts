/** Runs the command line in this process, with its real streams and signals. */
import { availableParallelism } from 'node:os';
import process from 'node:process';
import { isStudentCopy, openJudge, projectRoot } from '#grading';
import { openInBrowser } from './browser.ts';
import type { Context } from './context.ts';
import { exit } from './exit.ts';
import { main } from './main.ts';
import { terminalOf } from './terminal.ts';

/**
 * One worker for each core, but at most 4: only a few tests in a lab are slow, and each worker needs memory for model
 * checking.
 */
const workers = Math.min(availableParallelism(), 4);

/**
 * This file usually runs in a bundle, which contains no suite. Whatever loads a suite into this thread comes from
 * `importSource`, so that both have the same classes (`Violation`).
 */
export async function start(importSource: <Module>(path: string) => Promise<Module>): Promise<void> {
  const interrupted = new AbortController();
  const context: Context = {
    terminal: terminalOf(process, process.env, process.platform),
    env: process.env,
    cwd: process.cwd(),
    isStudentCopy: isStudentCopy(projectRoot),
    signal: interrupted.signal,
    now: () => performance.now(),
    openInBrowser,
    course: async () => (await import('./this-course.ts')).thisCourse(process.cwd()),
    openJudge: async (options) => openJudge({ workers, ...options }),
    checker: () => importSource('../check/check-lab.ts'),
    replayer: () => importSource('./replayer.ts'),
    lectures: () => importSource('../site/index.ts'),
    finder: () => importSource('../figures/until.ts'),
    strength: () => importSource('../strength/index.ts'),
    classroom: () => importSource('../classroom/index.ts'),
    etcd: () => importSource('../etcd/index.ts'),
  };
  onSignals(interrupted, context);
  // The reader has closed the pipe (`| head`): nothing more can be printed.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => process.exit(exit.ok));
  const ended = await main(process.argv.slice(2), context);
  const code = codeOfSignal ?? ended;
  process.exitCode = code;
  // Exit only when all output has reached the pipe, and then immediately, even if a library still keeps something open.
  process.stdout.write('', () => process.stderr.write('', () => process.exit(code)));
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
