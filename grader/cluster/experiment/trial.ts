/** One trial of the experiment: clients write to a fresh store while its master fails, then read everything back. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import { type ClientOptions, redisClient } from '../redis/call.ts';
import type { Trial, TrialWrite } from './report.ts';

/** A running store. Its methods, and the function that starts it, throw a `NotWorking`. */
export interface Subject {
  /** How to connect. Everything else is the library's default. */
  readonly client: ClientOptions;
  /** Whether writes are tried with WAIT too. */
  readonly hasWait: boolean;
  /** Both act on the first master. Clients can still reach it while it is cut off from all other servers. */
  kill(): Promise<void>;
  cutOff(): Promise<void>;
  heal(): Promise<void>;
  /** Whether the running servers agree on one master again, so that no more writes can be lost. */
  isSettled(): Promise<boolean>;
  stop(): Promise<void>;
}

/** The message is a sentence for the user. */
export class NotWorking extends Error {}

/** In ms since the start of the trial. */
const FAULT_AT = 1000;
const HEAL_AT = 5000;
const END_MIN = 6000;
/** A real sentinel takes over 10 s to demote an old master. */
const END_MAX = 30_000;
/** The time between the starts of two writes. */
const PACE_MS = 20;
/** The timeout of each WAIT. */
const WAIT_MS = 200;
/** How long the clients keep writing after the store has settled. */
const TAIL_MS = 1000;
/** How long the first pings, and the final reads, may take. */
const READ_MS = 20_000;
export const POLL_MS = 100;

/** The arguments of WAIT: the number of replicas, and the timeout. */
export const WAIT = [1, WAIT_MS] as const;

type Write = Omit<TrialWrite, 'outcome'> & { readonly key: string; readonly isAcknowledged: boolean };

/** Throws a `NotWorking`. If `signal` is aborted, it ends early, and the outcome is meaningless. */
export async function runTrial(subject: Subject, fault: Trial['fault'], signal: AbortSignal): Promise<Trial> {
  const modes = subject.hasWait ? [false, true] : [false];
  const writers = await Promise.all(modes.map(async (waits) => new Writer(await redisClient(subject.client), waits)));
  const reader = await redisClient({ ...subject.client, lazyConnect: true });
  try {
    await within(READ_MS, Promise.all(writers.map(({ client }) => client.ping())), 'It does not answer its clients.');
    const start = performance.now();
    const elapsed = () => performance.now() - start;
    const until = (ms: number) => sleep(Math.max(0, ms - elapsed()), undefined, { signal }).catch(() => {});
    for (const writer of writers) void writer.run(elapsed);

    await until(FAULT_AT);
    const faultAt = elapsed();
    await (fault === 'kill' ? subject.kill() : subject.cutOff());
    await until(HEAL_AT);
    const healedAt = elapsed();
    if (fault === 'partition') await subject.heal();
    let hasSettled = false;
    let settledAt = Number.POSITIVE_INFINITY;
    while (!hasSettled && elapsed() < END_MAX && !signal.aborted) {
      settledAt = (await subject.isSettled()) ? Math.min(settledAt, elapsed()) : Number.POSITIVE_INFINITY;
      hasSettled = writers.every((writer) => writer.hasSucceededSince(settledAt));
      await until(elapsed() + POLL_MS);
    }
    await until(Math.max(END_MIN, elapsed() + TAIL_MS));
    const ms = elapsed();
    const written = writers.map((writer) => writer.stop());

    const reading = Promise.all(written.map((writes) => Promise.all(writes.map((it) => judge(reader, it)))));
    const failure = hasSettled
      ? 'It did not answer the final reads.'
      : `No master was serving clients ${END_MAX / 1000} s into the ${fault} trial.`;
    const judged = await within(signal.aborted ? 0 : READ_MS, reading, failure);
    const clients = judged.map((writes, place) => ({ waits: modes[place] === true, writes }));
    return { fault, faultAt, healedAt: fault === 'partition' ? healedAt : undefined, ms, hasSettled, clients };
  } finally {
    for (const writer of writers) writer.stop();
    reader.disconnect();
  }
}

async function judge(reader: Redis, { key, isAcknowledged, ...times }: Write): Promise<TrialWrite> {
  if (!isAcknowledged) return { ...times, outcome: 'unacknowledged' };
  return { ...times, outcome: (await reader.get(key)) === key ? 'kept' : 'lost' };
}

/** Throws a `NotWorking` with this sentence if the promise rejects, or takes longer. */
async function within<T>(ms: number, promise: Promise<T>, sentence: string): Promise<T> {
  const failure = new NotWorking(sentence);
  const timeout = sleep(ms, failure, { ref: false });
  const result = await Promise.race([promise.catch(() => failure), timeout]);
  if (result instanceof NotWorking) throw result;
  return result;
}

/** Each write has a key of its own, so it does not matter that the library may send it twice. */
class Writer {
  readonly client: Redis;
  private readonly waits: boolean;
  private readonly writes: Write[] = [];
  private isStopped = false;

  constructor(client: Redis, waits: boolean) {
    this.client = client;
    this.waits = waits;
  }

  async run(elapsed: () => number): Promise<void> {
    while (!this.isStopped) {
      const key = `${this.waits ? 'wait' : 'plain'}:${this.writes.length}`;
      const asked = elapsed();
      const isAcknowledged = await this.write(key).catch(() => false);
      this.writes.push({ key, asked, answered: elapsed(), isAcknowledged });
      await sleep(Math.max(0, asked + PACE_MS - elapsed()));
    }
  }

  hasSucceededSince(time: number): boolean {
    const last = this.writes.at(-1);
    return last?.isAcknowledged === true && last.asked >= time;
  }

  /** Returns the writes that have ended. */
  stop(): Write[] {
    this.isStopped = true;
    this.client.disconnect();
    return [...this.writes];
  }

  private async write(key: string): Promise<boolean> {
    const { client } = this;
    await client.set(key, key);
    if (!this.waits) return true;
    // WAIT counts the writes of its own connection. On a new one, it would confirm at once that there are none.
    const { stream } = client;
    return (await client.wait(...WAIT)) >= WAIT[0] && client.stream === stream;
  }
}
