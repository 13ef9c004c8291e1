/** The main thread's side of a grading: builds the program, keeps a pool of workers for its lab, and lets them share the tests. */
import { loadManifest, projectRoot, sourceHash, suiteHash } from '../../course/catalogue.ts';
import { type BuildCache, type BuiltProgram, buildProgram } from '../../sandbox/index.ts';
import { bundleEntry } from '../../sandbox/process/bundle.ts';
import { tuneEngine } from '../../sandbox/process/tune-engine.ts';
import type { GradeOutcome, GradeRequest, Judge } from '../api.ts';
import type { TestProgress } from '../lab/judge-tests.ts';
import { type LabJob, usablePart } from '../lab/lab-job.ts';
import { type Ended, type JudgeWorker, openWorker } from './judge-worker.ts';
import type { Answer } from './worker-messages.ts';

/** Stays open between the gradings of one lab. */
interface WorkerPool {
  readonly lab: string;
  readonly workers: readonly [JudgeWorker, ...JudgeWorker[]];
  /** See `WorkerData`. */
  readonly calledOff: Int32Array;
  /** Gradings so far. */
  jobs: number;
}

export interface JudgeOptions {
  /** How many tests are judged at a time; no report depends on it. Default 1. */
  readonly workers?: number;
  /** Start the next guests before they are needed: for `watch`. */
  readonly warm?: boolean;
  /** Stop a program that does not answer for this long. Default 10. */
  readonly silentSecondsMax?: number;
}

export function openJudge(options: JudgeOptions = {}): Judge {
  const cache: BuildCache = new Map();
  let pool: WorkerPool | undefined;

  const close = async () => {
    const old = pool;
    pool = undefined;
    await Promise.all(old?.workers.map((worker) => worker.close()) ?? []);
  };

  /** One test needs one worker, and so does a debugger. */
  const poolFor = async ({ lab, inspect = false, test }: GradeRequest): Promise<WorkerPool> => {
    const wanted = inspect || test !== undefined ? 1 : (options.workers ?? 1);
    // With `inspect` always a new one: a guest that is already running has no debugger.
    if (!inspect && pool?.lab === lab && pool.workers.length >= wanted) return pool;
    await close();
    pool = await openPool(lab, wanted, options, !inspect);
    return pool;
  };

  return {
    async grade(request) {
      const manifest = loadManifest(request.lab);
      const { program, inspect = false } = request;
      const chosen = await poolFor(request);
      const [{ entries }] = chosen.workers;
      const sourceRoot = inspect ? program.folder : undefined;
      const { files, problems, given } = program;
      const { program: built, ...rejected } = usablePart(
        await buildProgram({ files, problems, given, entries, cache, sourceRoot }),
      );
      const { part, test, tests, seed, choices, seeds, states, runs, first, verdictsOnly, official } = request;
      const hashes = { sourceHash: sourceHash(program), suiteHash: suiteHash(request.lab) };
      const wanted = { part, test, tests, seed, choices, seeds, states, runs, first, verdictsOnly, official };
      const job: LabJob = { manifest, program: program.label, ...hashes, ...wanted, ...rejected };
      const warmUp = (worker: JudgeWorker) => {
        if (options.warm && pool === chosen) worker.warmUp();
      };
      const { outcome, broken } = await judgeTogether(chosen, job, built, request, warmUp);
      for (const worker of chosen.workers) worker.dismiss();
      if (broken) await close();
      else chosen.workers.forEach(warmUp);
      return outcome;
    },
    close,
  };
}

type EngineNote = Extract<GradeOutcome, { kind: 'graded' }>['engineNotes'][number];

interface Judged {
  readonly outcome: GradeOutcome;
  /** A thread ended without an answer: the pool cannot be used again. */
  readonly broken: boolean;
}

async function judgeTogether(
  pool: WorkerPool,
  job: LabJob,
  program: BuiltProgram,
  request: GradeRequest,
  warmUp: (worker: JudgeWorker) => void,
): Promise<Judged> {
  const { workers, calledOff } = pool;
  const number = ++pool.jobs;
  const states = new Uint8Array(new SharedArrayBuffer(workers[0].tests));
  const callOff = () => {
    Atomics.store(calledOff, 0, number);
    for (const worker of workers) worker.dismiss();
  };
  const engineNotes: EngineNote[] = [];
  const progress = progressOf(request);
  request.signal?.addEventListener('abort', callOff);
  if (request.signal?.aborted) callOff();
  try {
    const answers = await Promise.all(
      workers.map(async (worker, nth) => {
        const sharing = workers.length > 1 ? { worker: nth, states } : undefined;
        const answer = await worker.ask({ kind: 'grade', number, job, program, sharing }, request, (aside) => {
          if (aside.kind === 'engine-note') return void engineNotes.push({ test: aside.test, text: aside.text });
          if (aside.progress.ended !== undefined) warmUp(worker); // after the first result, before the next save
          progress(worker, aside.progress);
        });
        if (answer.kind !== 'judged') callOff(); // the answers of the others are not needed any more
        return answer;
      }),
    );
    const judged = answers.flatMap((answer) => (answer.kind === 'judged' ? answer.judged : []));
    const failed = answers.filter((answer) => answer.kind !== 'judged');
    const deciding =
      failed.length > 0 ? failed : [await workers[0].ask({ kind: 'report', job, judged }, request, () => {})];
    return { outcome: outcomeOf(deciding, engineNotes), broken: deciding.some(({ kind }) => kind === 'ended') };
  } finally {
    request.signal?.removeEventListener('abort', callOff);
  }
}

/** The first answer that decides. A fault of the course makes the other workers stop, so their answers say less. */
function outcomeOf(answers: readonly (Answer | Ended)[], engineNotes: readonly EngineNote[]): GradeOutcome {
  for (const answer of answers) {
    if (answer.kind === 'course-bug') return answer;
    if (answer.kind === 'ended' && answer.error !== undefined)
      return { kind: 'course-bug', text: answer.error.message };
    if (answer.kind !== 'graded') continue;
    const { report } = answer;
    // In the order of the report, without tests that do not count there.
    const inOrder = report.tests
      .filter(({ why }) => why !== 'not-run')
      .flatMap(({ id }) => engineNotes.filter(({ test }) => test === id));
    return { kind: 'graded', report, engineNotes: inOrder };
  }
  return { kind: 'interrupted' };
}

/** Reports each test that ends, and how far the first of the tests under way has got. */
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
  { silentSecondsMax }: JudgeOptions,
  warm: boolean,
): Promise<WorkerPool> {
  const [guestFile, workerFile] = await Promise.all([bundleFor(lab, 'guest'), bundleFor(lab, 'judge')]);
  const calledOff = new SharedArrayBuffer(4);
  const patience = silentSecondsMax === undefined ? {} : { silentSecondsMax };
  const open = () => openWorker({ guestFile, workerFile, patience, calledOff }, warm);
  const opening = await Promise.allSettled(Array.from({ length: size }, open));
  const opened = opening.flatMap((it) => (it.status === 'fulfilled' ? [it.value] : []));
  const [first, ...others] = opened;
  if (first === undefined || opened.length < size) {
    await Promise.all(opened.map((worker) => worker.close()));
    throw opening.find((it) => it.status === 'rejected')?.reason;
  }
  tuneEngine();
  return { lab, workers: [first, ...others], calledOff: new Int32Array(calledOff), jobs: 0 };
}

async function bundleFor(lab: string, side: 'guest' | 'judge'): Promise<string> {
  const [name, file] =
    side === 'guest' ? ['serveGuest', 'sandbox/guest/serve.ts'] : ['serveJudge', 'judge/workers/worker-main.ts'];
  const entry = `import { ${name} } from './grader/${file}';
import { publicTests } from './labs/${lab}/public.suite.ts';
import { hiddenTests } from './grader/suites/${lab}/index.ts';
${name}({ lab: '${lab}', public: publicTests, hidden: hiddenTests });
`;
  return (await bundleEntry({ entry, resolveDir: projectRoot, outFile: `${side}.cjs` })).file;
}
