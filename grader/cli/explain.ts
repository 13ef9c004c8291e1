/** Turns every error into an exit code and a message: what went wrong, whose mistake it is, and what to do. */
import { tmpdir } from 'node:os';
import { CommanderError } from 'commander';
import { describeFileError } from '../grading/loader/save.ts';
import { sanitised } from '../views/reports/style.ts';
import type { Context } from './context.ts';
import { type ExitCode, exit } from './exit.ts';

/** `isTeacher`: the command is meant for teachers. */
export function explain(error: unknown, { terminal, env, signal }: Context, isTeacher = false): ExitCode {
  terminal.status(null);
  if (error instanceof CommanderError) return explainCommandLine(error, (text) => terminal.err(text));
  if (signal.aborted) {
    terminal.err('Interrupted.\n');
    return exit.interrupted;
  }
  if (isAboutTemporaryFiles(error)) {
    terminal.err(
      `The temporary folder ${tmpdir()} cannot be used: ${describeFileError(error)}.\n` +
        'Free up space there, or set TMPDIR to another folder. Then run the command again.\n',
    );
    return exit.usage;
  }
  const { name, stack, message: raw } = describe(error);
  // A message may quote what a student typed or wrote, with control characters in it that would move the cursor.
  const lines = raw.split('\n').map((line) => sanitised(line, terminal.unicode));
  const message = lines.join('\n');
  if (name === 'UsageError') {
    terminal.err(`${message}\n`);
    return exit.usage;
  }
  if (name === 'CourseError') {
    terminal.err(
      isTeacher
        ? `${message}\n`
        : `This is a mistake in the course, not in your program:\n\n${message}\n\nPlease show it to your instructor.\n`,
    );
    return exit.course;
  }
  terminal.err(
    `This is a bug in Lockstep, not in your program: ${lines[0]}\n` +
      'Please report it, and include the command you ran. To see a stack trace, set the environment variable ' +
      'LOCKSTEP_DEBUG to 1.\n',
  );
  if (env.LOCKSTEP_DEBUG) terminal.err(`\n${stack}\n`);
  return exit.course;
}

function explainCommandLine(error: CommanderError, print: (text: string) => void): ExitCode {
  if (error.exitCode === 0) return exit.ok; // the help text was shown
  if (error.code === 'lockstep.usage') print(`${error.message}\n`);
  return exit.usage; // commander has printed its own message
}

/** All other files are written by `save`, which reports its own errors. */
function isAboutTemporaryFiles(error: unknown): boolean {
  // Any value may be thrown.
  const { code, path } = (error ?? {}) as { readonly code?: unknown; readonly path?: unknown };
  if (code === 'ENOSPC' || code === 'EDQUOT') return true;
  return typeof path === 'string' && (path === tmpdir() || path.includes(`lockstep-${process.pid}-`));
}

// Errors are identified by name, not by class: one that comes from a worker thread has lost its class.
function describe(error: unknown): { name: string; message: string; stack: string } {
  if (error instanceof Error) return { name: error.name, message: error.message, stack: error.stack ?? error.message };
  return { name: '', message: String(error), stack: String(error) };
}
