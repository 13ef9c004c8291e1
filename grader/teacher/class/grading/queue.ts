/**
 * Grades on other machines: tasks go through a BullMQ queue in Redis or Valkey. A worker holds a lock on its task. If
 * the worker dies, the lock expires and another worker takes over. A job's id is that of its task, with its limit, so
 * each task is queued once and counted once.
 */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { gunzipSync, gzipSync } from 'node:zlib';
import { Queue, Worker } from 'bullmq';
import { Redis } from 'ioredis';
import { UsageError } from '../../../grading/course/errors.ts';
import { listLabs } from '../../../grading/loader/labs.ts';
import type { Graders, Outcome, Task } from './graders.ts';
import { versionOf } from './version.ts';

/** Each version of the course has its own queue, so every worker grades with the same tests as the teacher. */
const queueName = (): string => `lockstep-${versionOf(...listLabs()).slice(0, 12)}`;

/**
 * Tasks in the queue at a time: enough to keep that many workers busy, while memory use does not grow with the class.
 */
const WINDOW = 128;
const POLL_MS = 500;
const LOCK_MS = 10_000;
/** A task that kills this many workers is abandoned. */
const DEATHS_MAX = 20;
/** In seconds. Results that are never fetched are removed after this time. */
const EXPIRES_AFTER = 7 * 24 * 3600;

const packed = (value: Task | Outcome): string => gzipSync(JSON.stringify(value)).toString('base64');
const unpacked = <T>(text: string): T => JSON.parse(gunzipSync(Buffer.from(text, 'base64')).toString());

/** Called with a sentence that says what is blocking progress, and with undefined when work resumes. */
export type OnWaiting = (why: string | undefined) => void;

/** After the first successful connection it reconnects indefinitely, and commands wait until it has. */
async function connect(url: string, onWaiting: OnWaiting): Promise<Redis> {
  const address = URL.canParse(url) ? new URL(url) : undefined;
  if (address === undefined || !/^rediss?:$/.test(address.protocol))
    throw new UsageError('A queue URL looks like redis://host:6379, or rediss://:password@host:6380 with TLS.');
  const redis = new Redis(url, { maxRetriesPerRequest: null });
  try {
    await once(redis, 'ready');
  } catch (error) {
    redis.disconnect();
    const { code, message } = error as NodeJS.ErrnoException; // the client's or the server's
    throw new UsageError(
      `The queue at ${address.host} cannot be used (${code ?? message}). ` +
        'Is Redis or Valkey running there, and is the password right?',
    );
  }
  redis.on('error', () => {});
  redis.on('reconnecting', () => onWaiting(`Lost the connection to ${address.host}. Retrying …`));
  redis.on('ready', () => onWaiting(undefined));
  return redis;
}

/** Tasks stay in the queue when this process exits, so the next process finds their results. */
export async function queueGraders(url: string, onWaiting: OnWaiting): Promise<Graders> {
  const redis = await connect(url, onWaiting);
  const queue = new Queue<string, string>(queueName(), { connection: redis });
  queue.on('error', () => {});
  const lookForWorkers = async () =>
    onWaiting(
      (await queue.getWorkersCount()) > 0
        ? undefined
        : `No worker is listening on the queue ${queue.name}. ` +
            'Start one from a copy of this exact version of the course: ' +
            'npx lockstep worker --queue URL',
    );
  const looking = setInterval(() => redis.status === 'ready' && lookForWorkers().catch(() => {}), 4 * POLL_MS);
  const outcomeOf = async (task: Task, signal: AbortSignal): Promise<Outcome> => {
    const jobId = `${task.id}-${task.cpuLimit}`;
    for (; ; await sleep(POLL_MS, undefined, { signal })) {
      const state = await queue.getJobState(jobId);
      const removal = { removeOnComplete: { age: EXPIRES_AFTER }, removeOnFail: { age: EXPIRES_AFTER } };
      // This also happens after a server without persistence restarts.
      if (state === 'unknown') await queue.add(task.lab, packed(task), { jobId, ...removal });
      const job = state === 'completed' || state === 'failed' ? await queue.getJob(jobId) : undefined;
      if (job === undefined) continue;
      await job.remove().catch(() => {}); // it expires anyway
      if (state === 'completed') return unpacked(job.returnvalue);
      return { kind: 'failed', why: `No worker could finish it (${job.failedReason}).` };
    }
  };
  return {
    capacity: WINDOW,
    grade: (task, signal) =>
      new Promise((resolve, reject) => {
        const interrupt = () => resolve({ kind: 'interrupted' }); // a command may wait for a server that is gone
        signal.addEventListener('abort', interrupt);
        outcomeOf(task, signal)
          .then(resolve, (error: Error) => reject(new UsageError(`The queue failed: ${error.message}`)))
          .finally(() => signal.removeEventListener('abort', interrupt));
      }),
    async close() {
      clearInterval(looking);
      redis.removeAllListeners('reconnecting').disconnect();
      await queue.close();
    },
  };
}

export interface WorkOptions {
  readonly graders: Graders;
  readonly signal: AbortSignal;
  readonly onReady: (queue: string) => void;
  readonly onOutcome: (task: Task, outcome: Outcome) => void;
  readonly onWaiting: OnWaiting;
}

/**
 * Takes tasks until the signal is aborted. Rejects if this machine cannot grade. Either way, its tasks go to other
 * workers.
 */
export async function work(url: string, options: WorkOptions): Promise<void> {
  const { graders, onReady, onOutcome, onWaiting } = options;
  const redis = await connect(url, onWaiting);
  const failed = new AbortController();
  const signal = AbortSignal.any([options.signal, failed.signal]);
  const inProgress = new Set<Promise<unknown>>();
  const take = async ({ data }: { data: string }): Promise<string> => {
    const task = unpacked<Task>(data);
    const grading = graders.grade(task, signal).catch((error) => failed.abort(error));
    inProgress.add(grading);
    const outcome = await grading;
    inProgress.delete(grading);
    if (!outcome || signal.aborted) return new Promise(() => {}); // no answer: the lock expires
    onOutcome(task, outcome);
    return packed(outcome);
  };
  const worker = new Worker(queueName(), take, {
    connection: redis,
    concurrency: graders.capacity,
    lockDuration: LOCK_MS,
    stalledInterval: LOCK_MS / 4,
    maxStalledCount: DEATHS_MAX,
  });
  // A lost connection is reported above; a lost lock means that another worker has the task.
  worker.on('error', () => {});
  onReady(worker.name);
  if (!signal.aborted) await once(signal, 'abort');
  await Promise.all(inProgress);
  await Promise.race([worker.close(true), sleep(POLL_MS)]);
  redis.removeAllListeners('reconnecting').disconnect();
  if (failed.signal.aborted) throw failed.signal.reason;
}
