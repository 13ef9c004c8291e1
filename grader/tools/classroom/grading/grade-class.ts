/** Grades all submissions that have no valid report yet. Only the reports in progress are held in memory. */
import { setMaxListeners } from 'node:events';
import type { GradeReport, Manifest } from '#grading';
import { GAVE_UP, officialKeyOf } from '#grading';
import { tryWriting, type Unwritten } from '../files.ts';
import { writeFeedback } from '../results/feedback.ts';
import { type NoGrade, type Result, resultOf } from '../results/result.ts';
import type { Submission } from '../submissions/collect.ts';
import type { Graders, Task, TestResults } from './graders.ts';
import { readCache, writeCache } from './store.ts';
import { hashOf, testHashesOf, versionOf } from './version.ts';

export interface ClassProgress {
  /** The number of submissions with a result, and the total. */
  readonly done: number;
  readonly all: number;
  /** How many of `done` were not cached and had to be graded. */
  readonly graded: number;
}

export interface ClassRequest {
  readonly lab: Manifest;
  readonly submissions: readonly Submission[];
  readonly key: string;
  /** Every student gets the seeds of the id `everybody`. */
  readonly sameSeeds: boolean;
  /** The folder of results. */
  readonly out: string;
  readonly graders: Graders;
  readonly signal: AbortSignal;
  readonly onProgress: (progress: ClassProgress) => void;
  /** Grading continues. Anything that could not be cached is graded again next time. */
  readonly onUnwritten: (error: Unwritten) => void;
}

interface Cached {
  /** The task's id. */
  readonly id: string;
  readonly report: GradeReport;
  readonly results: TestResults;
}

/** Whether a program or its compiler has to be stopped depends on the machine, so each run tries again. */
const isValid = (cached: Cached | undefined, id: string): cached is Cached =>
  cached?.id === id &&
  !cached.report.tests.some(({ verdict }) => verdict === 'stopped') &&
  !cached.report.problems.some(({ text }) => text === GAVE_UP);

const nameOf = ({ id }: Submission): string => hashOf(id).slice(0, 32);

/** The results in the order of the submissions; undefined if it was interrupted. Writes each student's feedback. */
export async function gradeClass(request: ClassRequest): Promise<readonly Result[] | undefined> {
  const { lab, submissions, key, out, graders, onProgress } = request;
  const failed = new AbortController();
  const signal = AbortSignal.any([request.signal, failed.signal]);
  setMaxListeners(0, signal);
  const version = versionOf(lab);
  const results = new Map<Submission, Result>();
  let graded = 0;
  const writing = (write: () => unknown) => tryWriting(write, request.onUnwritten);
  const conclude = async (submission: Submission, found: GradeReport | NoGrade) => {
    const result = resultOf(submission, found);
    await writing(() => writeFeedback(out, lab, result, 'why' in found ? undefined : found));
    results.set(submission, result);
    onProgress({ done: results.size, all: submissions.length, graded });
  };
  // The same program with the same seeds is one task.
  const waiting = new Map<string, { task: Omit<Task, 'testHashes' | 'results'>; owners: Submission[] }>();
  for (const submission of submissions) {
    if (signal.aborted) return undefined;
    const { found, team } = submission;
    if (found.kind === 'refused') {
      await conclude(submission, found);
      continue;
    }
    const [{ handIn }, official] = [found, officialKeyOf(key, request.sameSeeds ? 'everybody' : team)];
    const id = hashOf([version, handIn, official]);
    const cached = readCache<Cached>(out, nameOf(submission));
    if (isValid(cached, id)) await conclude(submission, cached.report);
    else {
      const owners = [...(waiting.get(id)?.owners ?? []), submission];
      waiting.set(id, { task: { id, lab: lab.id, version, handIn, official }, owners });
    }
  }
  onProgress({ done: results.size, all: submissions.length, graded });
  const testHashes = waiting.size === 0 ? {} : await testHashesOf(lab);
  const next = waiting.values();
  const lane = async () => {
    for (const { task, owners } of next) {
      if (signal.aborted) return;
      const before = readCache<Cached>(out, nameOf(owners[0] as Submission))?.results ?? []; // every task has an owner
      const outcome = await graders.grade({ ...task, testHashes, results: before }, signal);
      if (outcome.kind === 'interrupted') return;
      for (const owner of owners) {
        graded++;
        if (outcome.kind === 'graded') await writing(() => writeCache(out, nameOf(owner), { ...outcome, id: task.id }));
        await conclude(owner, outcome.kind === 'graded' ? outcome.report : outcome);
      }
    }
  };
  await Promise.all(Array.from({ length: graders.capacity }, () => lane().catch((error) => failed.abort(error))));
  if (failed.signal.aborted && !request.signal.aborted) throw failed.signal.reason;
  return signal.aborted ? undefined : submissions.flatMap((it) => results.get(it) ?? []);
}
