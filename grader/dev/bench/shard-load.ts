/** What a commit costs lab 10's real cluster while it is healthy, under the load of `outage-10`. Linux only. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startCluster } from '../support/real-cluster.ts';
import { Load, setInShards } from './outage.ts';
import { sum } from './timing.ts';

const CONNECTIONS = 50;
/** A count, not a time, because commits get cheaper as V8 optimises the code. */
const COMMITS = 4000;
/** Only to end a run in which nothing commits. */
const SECONDS_MAX = 300;

/** Of this process and its children. /proc counts in hundredths of a second. */
function cpuMsOf(pid: number): number {
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? [];
  const ticksOf = (it: number | string) => {
    const fields = readFileSync(`/proc/${it}/stat`, 'utf8').split(') ').at(-1)?.split(' ') ?? [];
    return Number(fields[11]) + Number(fields[12]); // utime and stime
  };
  return 10 * sum([pid, ...children].map(ticksOf));
}

/** The entries in the logs of one server from each group. */
function entriesIn(data: string): number {
  const logs = readdirSync(data).filter((name) => name.endsWith('a.wal'));
  return sum(logs.map((name) => readFileSync(join(data, name), 'latin1').match(/"type":"client"/g)?.length ?? 0));
}

/** `root`: a clone of the kit. `failed` is a total, and the others are per commit. */
export async function costPerCommit(root: string): Promise<{ cpuMs: number; entries: number; failed: number }> {
  mkdirSync(join(root, '.lockstep'), { recursive: true });
  const folder = mkdtempSync(join(root, '.lockstep/bench-'));
  const cluster = await startCluster(folder, 'cluster 10 --solution --data data', [], root);
  const load = new Load();
  const commits = () => sum(load.writers.map(({ succeededAt }) => succeededAt.length));
  try {
    const cpuBefore = cpuMsOf(cluster.pid);
    const write = setInShards('a', 'b', 'c', 'd');
    await Promise.all(Array.from({ length: CONNECTIONS }, (_, place) => load.add(cluster.port, `c/w${place}`, write)));
    const deadline = performance.now() + 1000 * SECONDS_MAX;
    while (commits() < COMMITS) {
      if (performance.now() > deadline) throw new Error(`Only ${commits()} commits in ${SECONDS_MAX} s.`);
      await sleep(100);
    }
    await load.stop();
    return {
      cpuMs: (cpuMsOf(cluster.pid) - cpuBefore) / commits(),
      entries: entriesIn(join(folder, 'data')) / commits(),
      failed: sum(load.writers.map(({ outcomes }) => outcomes.length)) - commits(),
    };
  } finally {
    await load.stop();
    for (const { redis } of load.writers) redis.disconnect();
    await cluster.kill('SIGINT');
    rmSync(folder, { recursive: true });
  }
}
