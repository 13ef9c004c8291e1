/**
 * Lab 10's real cluster loses two servers of one group under load, and gets them back. The leader survives, because
 * that is the hard case: it goes on accepting work that it cannot finish. A trial takes about a minute, on loopback.
 */
import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import { redisClient } from '../../cluster/redis/call.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { eventually, type RealCluster, startCluster } from '../support/real-cluster.ts';
import { type Benchmark, fixed, mean, type Say, sum } from './timing.ts';

const CONNECTIONS = [50, 200];

// The phases of a trial, in seconds.
const WARM_UP = 15;
const HEALTHY = 5;
const OUTAGE = 30;
const RECOVERY = 5;
const RECOVERED = 5;

/** The share of the healthy rate that counts as a recovery. */
const AIM = 0.7;

/** The one connection that does not need the dead servers pauses for this long after each write, in ms. */
const BYSTANDER_PAUSE_MS = 50;
/** A connection appends this many numbers to one key, so that values stay short. */
const PER_LEDGER = 16;

type Outcome = 'succeeded' | 'refused' | 'unknown';

interface Writer {
  readonly name: string;
  readonly redis: Redis;
  /** Of each of its writes, in order. */
  readonly outcomes: Outcome[];
  /** From `performance.now()`. */
  readonly succeededAt: number[];
}

/** Makes a connection's nth write. Rejects unless it has succeeded. */
type Write = (writer: Writer, nth: number) => Promise<unknown>;

const ledgerOf = (name: string, nth: number) => `${name}-ledger-${Math.floor(nth / PER_LEDGER)}`;

/** Counts the writes that were lost, were doubled, or took effect although they were refused. */
async function countWrongInLedgers({ name, redis, outcomes }: Writer): Promise<number> {
  const allowedCopies = { succeeded: [1], refused: [0], unknown: [0, 1] };
  let wrong = 0;
  let ledger: string[] = [];
  for (const [nth, outcome] of outcomes.entries()) {
    if (nth % PER_LEDGER === 0) {
      const read = async () => ((await redis.get(ledgerOf(name, nth))) ?? '').split(';');
      ledger = await eventually(
        () => read().catch(() => undefined),
        () => 'a read to succeed',
      );
    }
    const copies = ledger.filter((it) => it === `${nth}`).length;
    if (!allowedCopies[outcome].includes(copies)) wrong++;
  }
  return wrong;
}

/** An MSET of the connection's own keys. Doing that twice would not show, so the transaction also appends. */
export function setInShards(...shards: string[]): Write {
  return ({ name, redis }, nth) => {
    const pairs = shards.flatMap((shard) => [`${shard}/${name}`, `${nth}`]);
    return redis.multi().mset(pairs).append(ledgerOf(name, nth), `${nth};`).exec();
  };
}

/** Connections that each make one write after another, and never back off. */
export class Load {
  readonly writers: Writer[] = [];
  private readonly loops: Promise<void>[] = [];
  private isOver = false;

  async add(port: number, name: string, write: Write, pauseMs = 0): Promise<Writer> {
    const redis = await redisClient({ host: '127.0.0.1', port, retryStrategy: () => null, commandTimeout: 10_000 });
    const writer: Writer = { name, redis, outcomes: [], succeededAt: [] };
    this.writers.push(writer);
    this.loops.push(this.keepWriting(writer, write, pauseMs));
    return writer;
  }

  async stop(): Promise<void> {
    this.isOver = true;
    await Promise.all(this.loops);
  }

  private async keepWriting(writer: Writer, write: Write, pauseMs: number): Promise<void> {
    while (!this.isOver && writer.redis.status !== 'end') {
      try {
        await write(writer, writer.outcomes.length);
        writer.outcomes.push('succeeded');
        writer.succeededAt.push(performance.now());
      } catch (error) {
        writer.outcomes.push(String(error).includes('not executed') ? 'refused' : 'unknown');
      }
      if (pauseMs > 0) await sleep(pauseMs);
    }
  }
}

/** How many writes succeeded in each of the seconds after `from`. */
function perSecond(writers: readonly Writer[], from: number, seconds: number): number[] {
  const all = writers.flatMap(({ succeededAt }) => succeededAt.map((at) => Math.floor((at - from) / 1000)));
  return Array.from({ length: seconds }, (_, second) => all.filter((it) => it === second).length);
}

async function measure(cluster: RealCluster, load: Load, connections: number, say: Say) {
  const write = setInShards('a', 'b', 'c', 'd');
  // The first letter of a name puts its ledgers in the group that fails, or in one that does not.
  const writers = await Promise.all(
    Array.from({ length: connections }, (_, place) => load.add(cluster.port, `c/writer${place}`, write)),
  );
  const bystander = await load.add(cluster.port, 'b/bystander', setInShards('a', 'b'), BYSTANDER_PAUSE_MS);
  await sleep(1000 * (WARM_UP + HEALTHY));
  const healthy = mean(perSecond(writers, performance.now() - 1000 * HEALTHY, HEALTHY));
  const failed = writers.flatMap(({ outcomes }) => outcomes).filter((outcome) => outcome !== 'succeeded').length;
  say(`healthy: ${fixed(healthy, 0)} writes/s; ${failed} have failed since the start`);
  if (healthy === 0) return say('There is nothing to compare with. Try again when this machine is less busy.');

  const victims = await eventually(async () => {
    const rows = (await cluster.table()).filter((row) => /^g3.*follower/.test(row.join(' ')));
    return rows.length === 2 ? rows.map(([id]) => id).join(' ') : undefined;
  });
  await cluster.ask(`kill ${victims}`, /Killed/);
  const killedAt = performance.now();
  await sleep(1000 * OUTAGE);
  const served = perSecond([bystander], killedAt, OUTAGE).filter((writes) => writes > 0).length;
  say(`without ${victims}: a connection that does not need them was served in ${served} of ${OUTAGE} seconds`);

  // The time that the servers need to start counts towards the recovery.
  const repairedAt = performance.now();
  cluster.type(`restart ${victims}`);
  await sleep(1000 * (RECOVERY + RECOVERED));
  await load.stop();
  const rates = perSecond(writers, repairedAt, RECOVERY + RECOVERED);
  const recovered = mean(rates.slice(RECOVERY));
  say(`in each second after the restart: ${rates.join(', ')}`);
  const first = rates.findIndex((rate) => rate >= AIM * healthy);
  say(`the first second with ${AIM}× the healthy rate: ${first === -1 ? 'none' : first + 1} (aim: ≤ ${RECOVERY})`);
  const period = `from ${RECOVERY} to ${RECOVERY + RECOVERED} s`;
  say(`mean ${period}: ${fixed(recovered, 0)} writes/s, or ${fixed(recovered / healthy)}× (aim: ≥ ${AIM})`);

  const outcomes = writers.flatMap((writer) => writer.outcomes);
  const counts = ['succeeded', 'refused', 'unknown'].map(
    (it) => `${outcomes.filter((one) => one === it).length} ${it}`,
  );
  const wrong = await Promise.all(load.writers.map(countWrongInLedgers)).then(
    sum,
    (error) => `cannot tell (${error.message})`,
  );
  say(`${counts.join(', ')}; lost or doubled: ${wrong}`);
}

async function trial(connections: number, say: Say): Promise<void> {
  // The temporary folder may be in memory, where fsync is free.
  mkdirSync(join(courseRoot, '.lockstep'), { recursive: true });
  const folder = mkdtempSync(join(courseRoot, '.lockstep/bench-'));
  const load = new Load();
  let cluster: RealCluster | undefined;
  try {
    cluster = await startCluster(folder, 'cluster 10 --solution --data data');
    await measure(cluster, load, connections, say);
    const sizes = readdirSync(join(folder, 'data')).map((name) => statSync(join(folder, 'data', name)).size);
    say(`data: ${fixed(sum(sizes) / 2 ** 20, 0)} MB`);
    const terms = (await cluster.table()).flatMap(
      (row) => /(?:leader|follower|candidate),(\d+)/.exec(row.join())?.[1] ?? [],
    );
    if (terms.length > 0) say(`the servers' terms: ${terms.join(', ')}`);
  } finally {
    await load.stop();
    for (const { redis } of load.writers) redis.disconnect();
    await cluster?.kill('SIGINT');
    rmSync(folder, { recursive: true });
  }
}

export const outage: Benchmark = {
  what: `lab 10's cluster under load, before and after it loses two servers for ${OUTAGE} s`,
  async run(say) {
    for (const connections of CONNECTIONS) {
      say(`${connections} connections`);
      await trial(connections, (line) => say(`  ${line}`));
    }
  },
};
