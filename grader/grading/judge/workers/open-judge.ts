/**
 * The main thread's side of grading. It builds the program, maintains a pool of workers for the lab, and lets them
 * share the tests.
 */

import { availableParallelism, totalmem } from 'node:os';
import { type BuildCache, buildProgram } from '../../compiler/build-program.ts';
import type { BuiltProgram } from '../../compiler/program.ts';
import { CourseError } from '../../course/errors.ts';
import { stepTodosIn } from '../../course/lesson-steps.ts';
import { bundlesKeyOf } from '../../loader/cache-key.ts';
import { sourceHash, suiteHash } from '../../loader/hash.ts';
import { loadManifest } from '../../loader/load-manifest.ts';
import { loadSuite, suiteSource } from '../../loader/load-suite.ts';
import type { Program } from '../../loader/program.ts';
import { courseRoot } from '../../loader/root.ts';
import { editedFiles } from '../../loader/skeletons.ts';
import { withParts } from '../../loader/student-copy.ts';
import { bundleEntry, specifierOf } from '../../sandbox/process/bundle.ts';
import { tuneEngine } from '../../sandbox/process/tune-engine.ts';
import type { GradeOutcome, GradeRequest, Judge } from '../api.ts';
import { cacheResults, findResults, type Keys, keysOf } from '../lab/cached-results.ts';
import type { TestProgress } from '../lab/judge-tests.ts';
import { type LabJob, usablePart } from '../lab/lab-job.ts';
import type { JudgedTest } from '../lab/score.ts';
import { type Ended, type JudgeWorker, openWorker } from './judge-worker.ts';
import { type Validation, validationOf } from './validation.ts';
import type { Answer, ToWorker } from './worker-messages.ts';

/** Stays open between jobs for the same lab. */
interface WorkerPool {
  readonly lab: string;
  readonly workers: readonly [JudgeWorker, ...JudgeWorker[]];
  /** See `WorkerData`. */
  readonly cancelled: Int32Array;
  /** The cache key of the code that these workers and their guests run. */
  readonly key: string;
  readonly validation: Validation;
  /** The number of jobs so far. */
  jobs: number;
}

export interface JudgeOptions {
  /** How many tests are judged at a time; no report depends on it. Default 1. */
  readonly workers?: number;
  /**
   * Reuse each guest, with its compiled code, for the next job, and keep a spare in case it has to be killed. Use this
   * only for programs by a single author, because they share a process.
   */
  readonly warm?: boolean;
  /** Stop a program that does not answer for this long. Default 10. */
  readonly silentSecondsMax?: number;
  /** A module whose `serveJudge` calls that of `worker-main.ts` with a `TaskHandler`. `withWorker` needs one. */
  readonly workerEntry?: URL;
}

/**
 * One worker for two cores, because its judge and its guest run side by side, and each of them has to compile the
 * simulator anew. At most 4: only a few tests in a lab are slow, and each worker needs memory for model checking.
 */
export const defaultWorkers = (): number => Math.min(Math.ceil(availableParallelism() / 2), 4);

/** The bytes that a judge and its guest need for the largest model check. Node 24 lets its heaps grow further. */
const BYTES_PER_JUDGE = Number.parseInt(process.versions.node, 10) >= 24 ? 1_900_000_000 : 1_500_000_000;

/** How many judges to run at once: one per core, as far as memory allows. */
export function defaultJobs(): number {
  const bytes = Math.min(totalmem(), process.constrainedMemory() || Infinity);
  return Math.max(1, Math.min(availableParallelism(), Math.floor(bytes / BYTES_PER_JUDGE)));
}

export function openJudge(options: JudgeOptions = {}): Judge {
  const cache: BuildCache = new Map();
  let pool: WorkerPool | undefined;

  const close = async () => {
    const old = pool;
    pool = undefined;
    await Promise.all(old?.workers.map((worker) => worker.close()) ?? []);
  };

  const poolFor = async (lab: string, wanted: number): Promise<WorkerPool> => {
    if (pool?.lab === lab && pool.workers.length >= wanted) return pool;
    await close();
    pool = await openPool(lab, wanted, options).catch(async (error: unknown) => {
      await loadSuite(lab); // if the tests are at fault, this says where
      throw error;
    });
    return pool;
  };

  const buildFor = async ({ entries }: JudgeWorker, { files, problems, given }: Program, measuresCoverage: boolean) =>
    usablePart(await buildProgram({ files, problems, given, entries, cache, measuresCoverage })).program;

  /** For a job that one worker does alone. Undefined if it is aborted or its thread has ended. */
  const askOne = async (worker: JudgeWorker, message: ToWorker, request: Pick<GradeRequest, 'onGuest' | 'signal'>) => {
    if (request.signal?.aborted) return undefined;
    const answer = await worker.ask(message, request, () => {});
    if (answer.kind !== 'ended' && answer.kind !== 'course-bug') return answer;
    await close();
    const outcome = outcomeOf([answer]);
    if (outcome.kind === 'course-bug' && !request.signal?.aborted) throw new CourseError(outcome.text);
    return undefined;
  };

  return {
    async grade(request) {
      const manifest = loadManifest(request.lab);
      const { lab, program, cached: results, testKeys, onGuest, onProgress, signal, ...asked } = request;
      // One test needs one worker.
      const chosen = await poolFor(lab, asked.test !== undefined ? 1 : (options.workers ?? 1));
      const [{ entries, tests }] = chosen.workers;
      const { files, problems, given } = program;
      const { program: built, ...rejected } = usablePart(
        await buildProgram({ files, problems, given, entries, cache, measuresCoverage: true }),
      );
      const hashes = { sourceHash: sourceHash(program), suiteHash: suiteHash(lab) };
      const job: LabJob = {
        manifest,
        program: program.label,
        edited: editedFiles(manifest, program),
        todos: stepTodosIn(program.files),
        standIns: program.standIns,
        ...hashes,
        ...asked,
        parts: withParts(manifest, asked.parts).parts.map(({ id }) => id),
        ...rejected,
      };
      const codeOf = (test: string) => testKeys?.[test] ?? chosen.key;
      const keys = results ? keysOf(job, tests, program, built, codeOf, cache) : new Map<string, Keys>();
      const cached = results && findResults(results, keys);
      const { outcome, isPoolDead, judged } = await judgeTogether(chosen, { ...job, cached }, built, request);
      if (results && outcome.kind === 'graded') cacheResults(results, keys, judged);
      // A guest that was interrupted may still send answers.
      const keepsGuests = options.warm && outcome.kind === 'graded';
      for (const worker of chosen.workers) if (!keepsGuests || !worker.hasGuest()) worker.dismiss();
      if (isPoolDead) await close();
      else if (options.warm && pool === chosen) for (const worker of chosen.workers) worker.warmUp();
      return outcome;
    },
    async withWorker(request, work) {
      const [worker] = (await poolFor(request.lab, 1)).workers;
      const { signal } = request;
      signal?.addEventListener('abort', worker.dismiss);
      try {
        const result = await work({
          build: (program, measuresCoverage) => buildFor(worker, program, measuresCoverage),
          async run(job) {
            const answer = await askOne(worker, { kind: 'task', job, hasGuest: worker.hasGuest() }, request);
            return answer?.kind === 'done' ? answer.result : undefined;
          },
        });
        return signal?.aborted || pool === undefined ? undefined : result;
      } finally {
        signal?.removeEventListener('abort', worker.dismiss);
        worker.dismiss();
      }
    },
    tests: async (lab) => (await poolFor(lab, 1)).workers[0].tests,
    close,
  };
}

interface PoolResult {
  readonly outcome: GradeOutcome;
  /** A thread ended without an answer: the pool cannot be used again. */
  readonly isPoolDead: boolean;
  /** To be cached. A later entry replaces an earlier one for the same test. */
  readonly judged: readonly JudgedTest[];
}

async function judgeTogether(
  pool: WorkerPool,
  job: LabJob,
  program: BuiltProgram,
  request: GradeRequest,
): Promise<PoolResult> {
  const { workers, cancelled, validation } = pool;
  const isValid = validation.hasPassed();
  const number = ++pool.jobs;
  const states = new Uint8Array(new SharedArrayBuffer(workers[0].tests.length));
  const cancel = () => {
    Atomics.store(cancelled, 0, number);
    for (const worker of workers) worker.dismiss();
  };
  const progress = progressOf(request);
  request.signal?.addEventListener('abort', cancel);
  if (request.signal?.aborted) cancel();
  try {
    const answers = await Promise.all(
      workers.map(async (worker, nth) => {
        const sharing = workers.length > 1 ? { worker: nth, states } : undefined;
        const hasGuest = worker.hasGuest();
        const message = { kind: 'grade', number, job, program, sharing, hasGuest, isValid } as const;
        const answer = await worker.ask(message, request, (it) => progress(worker, it));
        if (answer.kind === 'judged') validation.pass();
        else cancel(); // the other workers' answers are no longer needed
        return answer;
      }),
    );
    const judged = answers.flatMap((answer) => (answer.kind === 'judged' ? answer.judged : []));
    const failed = answers.filter((answer) => answer.kind !== 'judged');
    const deciding =
      failed.length > 0
        ? failed
        : [await workers[0].ask({ kind: 'report', job, judged }, request, (it) => progress(workers[0], it))];
    const isPoolDead = deciding.some(({ kind }) => kind === 'ended');
    const added = deciding.flatMap((answer) => (answer.kind === 'graded' ? answer.added : []));
    return { outcome: outcomeOf(deciding), isPoolDead, judged: [...judged, ...added] };
  } finally {
    request.signal?.removeEventListener('abort', cancel);
  }
}

/**
 * Uses the first decisive answer. A bug in the course cancels the other workers, so their answers are less informative.
 */
function outcomeOf(answers: readonly (Answer | Ended)[]): GradeOutcome {
  for (const answer of answers) {
    if (answer.kind === 'course-bug') return answer;
    if (answer.kind === 'ended' && answer.error !== undefined)
      return { kind: 'course-bug', text: answer.error.message };
    if (answer.kind === 'graded') return { kind: 'graded', report: answer.report, engineNotes: answer.engineNotes };
  }
  return { kind: 'interrupted' };
}

/** Reports each test that ends, and how far the first of the running tests has got. */
function progressOf({ onProgress }: GradeRequest): (worker: JudgeWorker, progress: TestProgress) => void {
  const underWay = new Map<JudgeWorker, number>();
  let testsDone = 0;
  return (worker, { place, ...progress }) => {
    if (progress.ended !== undefined) {
      testsDone++;
      underWay.delete(worker);
    } else {
      underWay.set(worker, place);
      if (place !== Math.min(...underWay.values())) return;
    }
    onProgress?.({ testsDone, ...progress });
  };
}

async function openPool(
  lab: string,
  size: number,
  { silentSecondsMax, workerEntry }: JudgeOptions,
): Promise<WorkerPool> {
  const manifest = loadManifest(lab);
  const bundles = [bundleFor(lab, 'guest', guestEntry), bundleFor(lab, 'judge', workerEntry ?? judgeEntry)] as const;
  // Wait for both even if one fails, because esbuild prints a stack trace if we exit in the middle of a build.
  await Promise.allSettled(bundles);
  const [guest, judge] = await Promise.all(bundles);
  const key = bundlesKeyOf([guest.hash, judge.hash], manifest);
  const cancelled = new SharedArrayBuffer(4);
  const patience = silentSecondsMax === undefined ? {} : { silentSecondsMax };
  const open = () => openWorker({ guestFile: guest.file, workerFile: judge.file, patience, cancelled });
  const opening = await Promise.allSettled(Array.from({ length: size }, open));
  const opened = opening.flatMap((it) => (it.status === 'fulfilled' ? [it.value] : []));
  const [first, ...others] = opened;
  if (first === undefined || opened.length < size) {
    await Promise.all(opened.map((worker) => worker.close()));
    throw opening.find((it) => it.status === 'rejected')?.reason;
  }
  tuneEngine();
  const validation = validationOf(judge, key);
  return { lab, workers: [first, ...others], key, validation, cancelled: new Int32Array(cancelled), jobs: 0 };
}

const guestEntry = new URL('../../sandbox/guest/serve.ts', import.meta.url);
const judgeEntry = new URL('./worker-main.ts', import.meta.url);

function bundleFor(lab: string, side: 'guest' | 'judge', file: URL) {
  const name = side === 'guest' ? 'serveGuest' : 'serveJudge';
  const entry = `import { ${name} } from ${specifierOf(file)};
${suiteSource(lab, { canDraw: side === 'judge' })}
${name}(suite);
`;
  return bundleEntry({ entry, resolveDir: courseRoot, outFile: `${side}.cjs` });
}
