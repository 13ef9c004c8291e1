/** Grades all submissions that have no valid report yet. Only the reports in progress are held in memory. */
import { setMaxListeners } from 'node:events';
import { GAVE_UP } from '../../../grading/compiler/source-file.ts';
import { readCached, writeCached } from '../../../grading/judge/cache.ts';
import { officialKeyOf } from '../../../grading/judge/lab/official.ts';
import type { GradeReport } from '../../../grading/judge/report.ts';
import { testKeysOf } from '../../../grading/loader/cache-key.ts';
import { Unwritten } from '../../../student/hand-in/files.ts';
import { type Assignment, testedParts } from '../../course/assignments.ts';
import { type NoGrade, type Policy, type Result, resultOf, type Tested, testedOf } from '../results/result.ts';
import type { Submission } from '../submissions/submission.ts';
import { defaultCpuLimit, type Slow } from './cpu-limit.ts';
import type { Graders, Task, TestResults } from './graders.ts';
import { type Seeds, seedIdOf } from './seeds.ts';
import { hashOf, versionOf } from './version.ts';

export interface ClassProgress {
  /** The number of programs with a result, and the total. */
  readonly done: number;
  readonly all: number;
  /** How many of `done` had to be graded, and how many were cached. */
  readonly graded: number;
  readonly reused: number;
  /** The names of the students whose programs are being graded, starting with the one that has taken longest. */
  readonly waitingFor: readonly string[];
}

export interface ClassRequest {
  readonly assignment: Assignment;
  readonly submissions: readonly Submission[];
  readonly policy: Policy;
  readonly key: string;
  readonly seeds: Seeds;
  /** For each submission, in seconds of CPU time. The default depends on the lab. */
  readonly cpuLimit?: number | undefined;
  /** The folder of results. */
  readonly out: string;
  readonly graders: Graders;
  readonly signal: AbortSignal;
  /** Also called every few seconds while nothing changes. */
  readonly onProgress: (progress: ClassProgress) => void;
  /** Grading continues. Anything that could not be cached is graded again next time. */
  readonly onUnwritten: (error: Unwritten) => void;
}

/** `id`: the task's. */
type Cached = { readonly id: string; readonly results: TestResults } & ({ readonly report: GradeReport } | Slow);

/**
 * Undefined if the task has to be graded. Whether a program or its compiler has to be stopped depends on the machine,
 * so each run tries again. A slow program would hold up every run, so it waits for a higher limit.
 */
function reusable(cached: Cached | undefined, id: string, cpuLimit: number): GradeReport | Slow | undefined {
  if (cached?.id !== id) return undefined;
  if ('why' in cached) return cached.cpuLimit >= cpuLimit ? cached : undefined;
  const { tests, problems } = cached.report;
  const wasStopped =
    tests.some(({ verdict }) => verdict === 'stopped') || problems.some(({ text }) => text === GAVE_UP);
  return wasStopped ? undefined : cached.report;
}

const PROGRESS_MS = 5000;

/** The name of a student's file in the cache. */
const cacheNameOf = ({ id }: Pick<Submission, 'id'>): string => hashOf(id).slice(0, 32);

/**
 * The report that `gradeClass` last cached for the student in the folder of results `out`, if any. With `task`, only if
 * it is that task's: a run that was refused or interrupted may have cached a report that does not count.
 */
export function cachedReport(out: string, student: Pick<Submission, 'id'>, task?: string): GradeReport | undefined {
  const cached = readCached<Cached>(out, cacheNameOf(student));
  return cached !== undefined && 'report' in cached && cached.id === (task ?? cached.id) ? cached.report : undefined;
}

/** What decides a team's report. `version`: the result of `versionOf` for the lab. */
export function taskOf(
  { assignment, key, seeds }: Pick<ClassRequest, 'assignment' | 'key' | 'seeds'>,
  version: string,
  team: string,
  handIn: Task['handIn'],
): Omit<Task, 'testKeys' | 'results' | 'cpuLimit'> {
  const parts = testedParts(assignment);
  const official = officialKeyOf(key, seedIdOf(seeds, team));
  return { id: hashOf([version, parts, handIn, official]), lab: assignment.lab.id, parts, version, handIn, official };
}

/** How many versions of one submission are tested. */
const VERSIONS_MAX = 5;

/** A program to grade. Its report is cached under `id`. */
type Job = Pick<Submission, 'id' | 'name' | 'team' | 'found'>;

/** The first version is usually the submission itself. */
const jobsForVersions = (submission: Submission): Job[] =>
  (submission.versions ?? [])
    .slice(0, VERSIONS_MAX)
    .map(({ found }, nth) =>
      nth === 0 && submission.found.kind === 'found'
        ? submission
        : { ...submission, id: `${submission.id}\0${nth}`, found },
    );

/** The results in the order of the submissions; undefined if it was interrupted. Writes only to the cache. */
export async function gradeClass(request: ClassRequest): Promise<readonly Result[] | undefined> {
  const { assignment, submissions, out, graders, onProgress } = request;
  const { lab } = assignment;
  const failed = new AbortController();
  const signal = AbortSignal.any([request.signal, failed.signal]);
  setMaxListeners(0, signal);
  const version = versionOf(lab);
  const versions = submissions.map(jobsForVersions);
  const jobs = new Set<Job>([...submissions, ...versions.flat()]);
  const results = new Map<Job, Tested>();
  const cpuLimit = request.cpuLimit ?? defaultCpuLimit(lab);
  const running = new Set<Job>();
  let graded = 0;
  let reused = 0;
  const showProgress = () =>
    onProgress({ done: results.size, all: jobs.size, graded, reused, waitingFor: [...running].map((it) => it.name) });
  const cache = (job: Job, cached: Cached) => {
    const saved = writeCached(out, cacheNameOf(job), cached);
    if (saved.kind === 'refused') request.onUnwritten(new Unwritten(out, saved.why));
  };
  const conclude = (job: Job, found: GradeReport | NoGrade) => {
    results.set(job, 'why' in found ? found : testedOf(found, assignment.parts));
    running.delete(job);
    showProgress();
  };
  // The same program with the same seeds is one task.
  const waiting = new Map<string, { task: ReturnType<typeof taskOf>; owners: Job[] }>();
  for (const job of jobs) {
    const { found, team } = job;
    if (found.kind !== 'found') {
      conclude(job, found);
      continue;
    }
    const task = taskOf(request, version, team, found.handIn);
    const { id } = task;
    const cached = reusable(readCached<Cached>(out, cacheNameOf(job)), id, cpuLimit);
    if (cached !== undefined) {
      reused++;
      conclude(job, cached);
    } else {
      const owners = [...(waiting.get(id)?.owners ?? []), job];
      waiting.set(id, { task, owners });
    }
  }
  showProgress();
  const testKeys = waiting.size === 0 ? {} : await testKeysOf(lab);
  // The concurrent loops share this iterator, so each task goes to exactly one of them.
  const next = waiting.values();
  const gradeUntilDone = async () => {
    for (const { task, owners } of next) {
      if (signal.aborted) return;
      const before = readCached<Cached>(out, cacheNameOf(owners[0] as Job))?.results ?? []; // every task has an owner
      for (const owner of owners) running.add(owner);
      showProgress();
      const outcome = await graders.grade({ ...task, cpuLimit, testKeys, results: before }, signal);
      if (outcome.kind === 'interrupted') return;
      for (const owner of owners) {
        graded++;
        if (outcome.kind !== 'failed') cache(owner, { results: before, ...outcome, id: task.id });
        conclude(owner, outcome.kind === 'graded' ? outcome.report : outcome);
      }
    }
  };
  const timer = setInterval(showProgress, PROGRESS_MS);
  await Promise.all(
    Array.from({ length: graders.capacity }, () => gradeUntilDone().catch((error) => failed.abort(error))),
  );
  clearInterval(timer);
  if (failed.signal.aborted && !request.signal.aborted) throw failed.signal.reason;
  if (signal.aborted) return undefined;
  const testedFor = (job: Job) => results.get(job) as Tested; // every job has concluded
  return submissions.map((it, nth) => resultOf(it, testedFor(it), request.policy, versions[nth]?.map(testedFor)));
}
