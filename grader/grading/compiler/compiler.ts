/**
 * Runs esbuild on student code. All calls share one process, which pathological input can crash or hang. The calls
 * therefore take turns: the one that is running when this happens is to blame, and the next one gets a new process.
 */
import { stop } from 'esbuild';

/** Like a program that hangs, this depends on the machine. A hand-in file normally takes a few milliseconds. */
export class CompilerGaveUp extends Error {}

const CHECKS = 20;

let lastCall: Promise<unknown> = Promise.resolve();

/** Rejects as `call` does if the text has errors, and otherwise with a `CompilerGaveUp`. */
export function inTurn<T>(call: () => Promise<T>, secondsMax = 20): Promise<T> {
  const result = lastCall.then(() => withTimeLimit(call, secondsMax, true));
  lastCall = result.catch(() => {});
  return result;
}

/** `mayRepeat`: something else may have ended the process. */
async function withTimeLimit<T>(call: () => Promise<T>, secondsMax: number, mayRepeat: boolean): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  // Count checks instead of seconds, so time that a laptop spends asleep does not count against the program.
  const late = new Promise<never>((_, reject) => {
    let checks = 0;
    const check = () => {
      checks++;
      if (checks === CHECKS) reject(new CompilerGaveUp('it took too long'));
    };
    timer = setInterval(check, (secondsMax * 1000) / CHECKS);
  });
  try {
    return await Promise.race([call(), late]);
  } catch (error) {
    if (error instanceof Error && 'errors' in error) throw error;
    await stop();
    if (error instanceof CompilerGaveUp) throw error;
    if (!mayRepeat) throw new CompilerGaveUp('its process ended');
  } finally {
    clearInterval(timer);
  }
  return withTimeLimit(call, secondsMax, false);
}
