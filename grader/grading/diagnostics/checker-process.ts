/**
 * Runs `diagnoseFolder` in a process of its own. The process is kept for the next check, because starting it takes a
 * third of the time, and `watch` waits for a check after every save.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { tmpdir } from 'node:os';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundleEntry, specifierOf } from '../sandbox/process/bundle.ts';

interface Question {
  /** The URL of the module with which TypeScript finds its binary. */
  readonly locator: string;
  readonly folder: string;
  readonly warns: boolean;
}

type Answer = { readonly found: unknown } | { readonly error: string };

const entry = `
  import { diagnoseFolder } from ${specifierOf(new URL('./diagnose-folder.ts', import.meta.url))};
  process.on('message', ({ locator, folder, warns }) =>
    import(locator)
      .then(({ getDefaultExePath }) => ({ found: diagnoseFolder(getDefaultExePath(), folder, warns) }))
      .catch((error) => ({ error: String(error) }))
      .then((answer) => process.send(answer)),
  );
`;

export class CheckerTimeout extends Error {}

/** It does not keep this process alive, and it ends when this process does. */
let idle: ChildProcess | undefined;

/**
 * Resolves to the result of `diagnoseFolder`. Rejects if the check fails or is cancelled, and with a `CheckerTimeout`
 * if it takes more than `secondsMax`. The process is then killed.
 */
export async function diagnoseInProcess(
  question: Question,
  { signal, secondsMax }: { readonly signal: AbortSignal; readonly secondsMax: number },
): Promise<unknown> {
  const child = takeIdle() ?? (await start());
  try {
    const found = await ask(child, question, signal, secondsMax);
    idle?.kill();
    idle = child;
    return found;
  } catch (error) {
    child.kill();
    throw error;
  }
}

function takeIdle(): ChildProcess | undefined {
  const child = idle;
  idle = undefined;
  return child?.connected ? child : undefined;
}

async function start(): Promise<ChildProcess> {
  const resolveDir = dirname(fileURLToPath(import.meta.url));
  const script = await bundleEntry({ entry, resolveDir, outFile: 'diagnose.cjs' });
  // Windows cannot delete the working directory of a process.
  const child = fork(script.file, { cwd: tmpdir(), execArgv: [], stdio: ['ignore', 'ignore', 'ignore', 'ipc'] });
  child.on('error', () => {}); // `ask` reports the errors that matter
  child.unref();
  child.channel?.unref();
  return child;
}

/** Its timer keeps this process alive until the answer arrives. */
function ask(child: ChildProcess, question: Question, signal: AbortSignal, secondsMax: number): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const settle = (result: { found: unknown } | Error) => {
      clearTimeout(timer);
      signal.removeEventListener('abort', onAbort);
      child.off('message', onAnswer).off('exit', onExit).off('error', settle);
      if (result instanceof Error) reject(result);
      else resolve(result.found);
    };
    const onAnswer = (answer: Answer) => settle('found' in answer ? answer : new Error(answer.error));
    const onAbort = () => settle(new Error('The type check was cancelled.'));
    const onExit = (code: number | null, cause: string | null) =>
      settle(new Error(`The type checker ended with ${cause ?? `exit code ${code}`}.`));
    const timer = setTimeout(() => settle(new CheckerTimeout()), secondsMax * 1000);
    signal.addEventListener('abort', onAbort);
    child.on('message', onAnswer).on('exit', onExit).on('error', settle);
    if (signal.aborted) onAbort();
    else child.send(question);
  });
}
