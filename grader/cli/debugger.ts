/** Connects this process to a debugger. */
import inspector from 'node:inspector';
import process from 'node:process';
import { setTimeout } from 'node:timers/promises';
import { UsageError } from '../grading/course/errors.ts';

/** A debugger places breakpoints in the background, and never says when it is done. A run would often end first. */
const BREAKPOINTS_MS = 1000;

/**
 * Unless a debugger has started this process, as VS Code does, this calls `announce` and waits for one to attach on
 * this port. Throws a UsageError if the port is taken.
 */
export async function attachDebugger(port: number, announce: () => void): Promise<void> {
  // No handler can run while the process waits or is paused, so let these signals end it directly.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.removeAllListeners(signal);
  if (inspector.url() === undefined) waitOn(port, announce);
  await setTimeout(BREAKPOINTS_MS);
}

function waitOn(port: number, announce: () => void): void {
  inspector.open(port, '127.0.0.1');
  if (inspector.url() === undefined)
    throw new UsageError(
      `Port ${port} is in use, usually by an earlier \`lockstep debug\`. End that one, or add --port ${port + 1}.`,
    );
  announce();
  inspector.waitForDebugger();
  // Node would otherwise keep running until the user closes the debugger's window.
  process.once('exit', () => inspector.close());
}
