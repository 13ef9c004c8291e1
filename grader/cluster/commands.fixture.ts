/** The real command, for tests. Any operation may time out on a busy machine, so tests retry. */
import { onTestFinished } from 'vitest';
import { started } from '#dev/commands';
import { eventually, type RealCluster, startCluster } from '#dev/real-cluster';
import { redisCli } from '#dev/redis';
import { courseRoot } from '../grading/loader/root.ts';

export async function start(...args: Parameters<typeof startCluster>): Promise<RealCluster> {
  const cluster = await startCluster(...args);
  onTestFinished(async () => void (await cluster.kill('SIGKILL')));
  return cluster;
}

/** Resolves to the exit code and the output, on one line. */
export async function outputOf(cwd: string, words: string): Promise<string> {
  const running = started(courseRoot, words.split(' '), [], cwd);
  return `${await running.ended} ${running.printed().replace(/\s+/g, ' ')}`;
}

/** For a run that a stalled process can spoil. It gets three attempts, so that one that usually fails is noticed. */
export async function unlessStalled<T>(attempt: (nth: number) => Promise<T>): Promise<NonNullable<T>> {
  for (const nth of [1, 2, 3]) {
    const found = await attempt(nth);
    if (found) return found;
  }
  throw new Error(`Three attempts have failed: ${attempt}`);
}

/** Only for commands that may be repeated. */
export const insist = async ({ port }: Pick<RealCluster, 'port'>, ...words: string[]) =>
  eventually(async () => /^(?!ERR).*/s.exec(await redisCli(port, ...words))).then(([reply]) => reply);
