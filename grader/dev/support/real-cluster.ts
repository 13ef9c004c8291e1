/** Starts `lockstep cluster` or `lockstep node` as a user does, and types commands into it. */
import { setTimeout as sleep } from 'node:timers/promises';
import { courseRoot } from '../../grading/loader/root.ts';
import { type Running, started } from './commands.ts';

export interface RealCluster extends Running {
  /** The gateway's port. */
  readonly port: number;
  /**
   * Waits for output that matches, after the last typed command. Line breaks count as spaces. Rejects, with all the
   * output, if the process ends first.
   */
  see(pattern: RegExp): Promise<string[]>;
  /** Types a command, and waits for such output. */
  ask(line: string, pattern: RegExp): Promise<string[]>;
  /** The cells of each row of the table of nodes. */
  table(): Promise<string[][]>;
}

/** Polls until `find` returns something. The limit only turns a hang into a message. */
export async function eventually<T>(find: () => T | Promise<T>, what = () => String(find)): Promise<NonNullable<T>> {
  const deadline = performance.now() + 60_000;
  while (performance.now() < deadline) {
    const found = await find();
    if (found) return found;
    await sleep(5);
  }
  throw new Error(`Timed out waiting for ${what()}`);
}

/** Resolves once it is ready. `before` and `root` are as for `started`. */
export async function startCluster(
  cwd: string,
  words: string,
  before: readonly string[] = [],
  root = courseRoot,
): Promise<RealCluster> {
  const running = started(root, [...words.split(' '), '--port', '0'], before, cwd);
  let from = 0;
  const since = () => running.printed().slice(from);
  let hasEnded = false;
  void running.ended.then(() => (hasEnded = true));
  const see = (pattern: RegExp) => {
    const wanted = () => `${pattern} in:\n${running.printed()}`;
    return eventually(() => {
      const match = pattern.exec(since().replace(/\s+/g, ' '));
      if (match === null && hasEnded) throw new Error(`The process ended without printing ${wanted()}`);
      return match;
    }, wanted);
  };
  const ask = (line: string, pattern: RegExp) => {
    from = running.printed().length;
    running.type(line);
    return see(pattern);
  };
  const table = async () => {
    await ask('status', /node pid state/);
    return [...since().matchAll(/^\w+ {2,}(\d+ +)?(up|starting|paused|down|unreachable|cut off)\b.*/gm)].map(([row]) =>
      row.split(/ {2,}/),
    );
  };
  const [, port] = await see(/Ready\.(?: Connect with: redis-cli -p (\d+))?.*Type help/).catch(async (error) => {
    await running.kill('SIGKILL');
    throw error;
  });
  return { ...running, port: Number(port), see, ask, table };
}
