/** Grades submissions on this machine, several at a time. `queue.ts` does the same on other machines. */

import { UsageError } from '../../../grading/course/errors.ts';
import type { CachedResult, CachedResults, Judge } from '../../../grading/judge/api.ts';
import type { OfficialKey } from '../../../grading/judge/lab/official.ts';
import type { GradeReport } from '../../../grading/judge/report.ts';
import type { JudgeOptions } from '../../../grading/judge/workers/open-judge.ts';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import { withGiven } from '../../../grading/loader/read-program.ts';
import type { HandIn } from '../../../grading/work/versions.ts';
import { overLimit, type Slow, silenceLimitOf, stalledIn, watchCpu } from './cpu-limit.ts';
import { versionOf } from './version.ts';

/** The results of a submission's tests, by their keys. */
export type TestResults = readonly (readonly [key: string, result: CachedResult])[];

/** One submission to grade: JSON data that can be sent to other machines. */
export interface Task {
  /** The hash of `version`, `parts`, `handIn` and `official`. The same id means the same report. */
  readonly id: string;
  readonly lab: string;
  readonly parts?: readonly string[] | undefined;
  /** The result of `versionOf` for the lab. */
  readonly version: string;
  readonly handIn: HandIn;
  readonly official: OfficialKey;
  readonly testKeys: Readonly<Record<string, string>>;
  /** In seconds of CPU time. */
  readonly cpuLimit: number;
  /** Cached from the last time this student was graded. */
  readonly results: TestResults;
}

export type Outcome =
  | { readonly kind: 'graded'; readonly report: GradeReport; readonly results: TestResults }
  /** The student is not to blame. `why` is a sentence. */
  | { readonly kind: 'failed'; readonly why: string }
  | Slow
  | { readonly kind: 'interrupted' };

export interface Graders {
  /** How many tasks may be in progress at once. */
  readonly capacity: number;
  /** Rejects with a UsageError if later tasks could not be graded either. */
  grade(task: Task, signal: AbortSignal): Promise<Outcome>;
  close(): Promise<void>;
}

/** How many test results are cached for other students who have the same file and the same seeds for that test. */
const SHARED_MAX = 5000;

export function localGraders(openJudge: (options: JudgeOptions) => Promise<Judge>, capacity: number): Graders {
  const idle: { readonly judge: Judge; readonly silentSecondsMax: number }[] = [];
  const shared: CachedResults = new Map();
  return {
    capacity,
    async grade(task, signal) {
      const silentSecondsMax = silenceLimitOf(task.cpuLimit, loadManifest(task.lab));
      const last = idle.pop();
      const fits = last?.silentSecondsMax === silentSecondsMax;
      if (!fits) await last?.judge.close();
      // It is not warm, so no two students share a guest.
      const judge = fits ? last.judge : await openJudge({ workers: 1, silentSecondsMax });
      try {
        return await gradeWith(judge, task, shared, signal);
      } catch (error) {
        if (signal.aborted) return { kind: 'interrupted' };
        const { name, message, syscall } = error as NodeJS.ErrnoException; // only errors are thrown
        // A problem with the course or the machine would affect the next student too.
        if (name === 'UsageError' || name === 'CourseError' || syscall !== undefined) throw error;
        return { kind: 'failed', why: `The program could not be built or judged (${message}). Check its source.` };
      } finally {
        idle.push({ judge, silentSecondsMax });
      }
    },
    close: async () => void (await Promise.all(idle.splice(0).map(({ judge }) => judge.close()))),
  };
}

async function gradeWith(judge: Judge, task: Task, shared: CachedResults, signal: AbortSignal): Promise<Outcome> {
  const { lab, parts, handIn, official, testKeys } = task;
  // With this label, the commands in a report work in the student's own copy of the course.
  const own = { label: 'handed in', files: new Map(handIn.files), problems: handIn.problems };
  const before: CachedResults = new Map(task.results);
  const now: CachedResults = new Map();
  const cached = {
    get: (key: string) => before.get(key) ?? shared.get(key),
    set: (key: string, result: CachedResult) => now.set(key, result),
    delete: (key: string) => now.delete(key),
  };
  const program = withGiven(own, loadManifest(lab));
  const { onGuest, ...cpu } = watchCpu(task.cpuLimit);
  const request = { lab, parts, program, official, testKeys, cached, showsMore: true };
  let test: string | undefined;
  const onProgress = (progress: { test: string }) => {
    test = progress.test;
  };
  const outcome = await judge
    .grade({ ...request, onGuest, onProgress, signal: AbortSignal.any([signal, cpu.signal]) })
    .finally(cpu.end);
  // Ctrl-C reaches the guests too, and that looks like an error in the program.
  if (signal.aborted) return { kind: 'interrupted' };
  if (versionOf(loadManifest(lab)) !== task.version)
    throw new UsageError(`Lab ${lab} or the grader changed during grading. Run the command again.`);
  if (cpu.signal.aborted) return overLimit(task.cpuLimit, test);
  if (outcome.kind === 'interrupted')
    return { kind: 'failed', why: 'The judge exited early, perhaps because it ran out of memory.' };
  if (outcome.kind === 'course-bug') return { kind: 'failed', why: `The tests have a bug: ${outcome.text}` };
  for (const [key, result] of now) {
    if (result.failures.some(({ shown }) => shown)) continue; // counterexamples are large
    // A map keeps the order of insertion, so the oldest results are evicted first.
    shared.delete(key);
    shared.set(key, result);
  }
  for (const key of shared.keys()) if (shared.size > SHARED_MAX) shared.delete(key);
  return stalledIn(outcome.report, task.cpuLimit) ?? { kind: 'graded', report: outcome.report, results: [...now] };
}
