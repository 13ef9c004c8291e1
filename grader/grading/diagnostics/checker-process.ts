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

/** It does not keep this process alive, and it ends when this process does. */
let idle: ChildProcess | undefined;

/**
 * Resolves to the result of `diagnoseFolder`. Rejects if the check fails, is cancelled, or takes more than
 * `secondsMax`. The process is then killed.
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
    const settle = (answer: Answer) => {
      clearTimeout(timer);
      signal.removeEventListener('abort', stop);
      child.off('message', settle).off('exit', stop).off('error', stop);
      if ('found' in answer) resolve(answer.found);
      else reject(new Error(answer.error));
    };
    const stop = () => settle({ error: 'The type checker did not finish.' });
    const timer = setTimeout(stop, secondsMax * 1000);
    signal.addEventListener('abort', stop);
    child.on('message', settle).on('exit', stop).on('error', stop);
    if (signal.aborted) stop();
    else child.send(question);
  });
}
