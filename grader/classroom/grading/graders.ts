/** Grades submissions on this machine, several at a time. `queue.ts` does the same on others. */
import { availableParallelism, totalmem } from 'node:os';
import { loadManifest, UsageError } from '../../course/catalogue.ts';
import { withGiven } from '../../course/read-program.ts';
import type { Judge, KeptResult, KeptResults } from '../../judge/api.ts';
import type { OfficialKey } from '../../judge/lab/official.ts';
import type { GradeReport } from '../../judge/report.ts';
import type { HandIn } from '../submissions/hand-in.ts';
import { versionOf } from './version.ts';

/** The results of a submission's tests, by their keys. */
export type TestResults = readonly (readonly [key: string, result: KeptResult])[];

/** One submission to grade: plain data, which goes to other machines. */
export interface Task {
  /** The hash of `version`, `handIn` and `official`. The same id means the same report. */
  readonly id: string;
  readonly lab: string;
  /** What `versionOf` said of the lab. */
  readonly version: string;
  readonly handIn: HandIn;
  readonly official: OfficialKey;
  readonly testHashes: Readonly<Record<string, string>>;
  /** From the last grading of this student. */
  readonly results: TestResults;
}

export type Outcome =
  | { readonly kind: 'graded'; readonly report: GradeReport; readonly results: TestResults }
  /** The fault is not the student's. `why`: a sentence. */
  | { readonly kind: 'failed'; readonly why: string }
  | { readonly kind: 'interrupted' };

export interface Graders {
  /** How many tasks may be under way at a time. */
  readonly capacity: number;
  /** Rejects with a UsageError if no further task can be graded either. */
  grade(task: Task, signal: AbortSignal): Promise<Outcome>;
  close(): Promise<void>;
}

/** In bytes: a judge and its guest, in the largest exploration. */
const MEMORY = 1_500_000_000;

/** One for each core, as far as the memory goes. */
export const defaultJobs = (): number =>
  Math.max(
    1,
    Math.min(
      availableParallelism(),
      Math.floor(Math.min(totalmem(), process.constrainedMemory() || Infinity) / MEMORY),
    ),
  );

/** How many results are kept for other students who have the same file, and for that test the same seeds. */
const SHARED_MAX = 5000;

/** `openJudge`: with one worker, and not warm: no two students share a guest. */
export function localGraders(openJudge: () => Promise<Judge>, capacity: number): Graders {
  const idle: Judge[] = [];
  const shared: KeptResults = new Map();
  return {
    capacity,
    async grade(task, signal) {
      const judge = idle.pop() ?? (await openJudge());
      try {
        return await gradeWith(judge, task, shared, signal);
      } catch (error) {
        if (signal.aborted) return { kind: 'interrupted' };
        const { name, message, syscall } = error as NodeJS.ErrnoException; // only errors are thrown
        // What is wrong with the course or the machine is wrong for the next student too.
        if (name === 'UsageError' || name === 'CourseError' || syscall !== undefined) throw error;
        return { kind: 'failed', why: `The program could not be built or judged (${message}). Look at its source.` };
      } finally {
        idle.push(judge);
      }
    },
    close: async () => void (await Promise.all(idle.splice(0).map((judge) => judge.close()))),
  };
}

async function gradeWith(judge: Judge, task: Task, shared: KeptResults, signal: AbortSignal): Promise<Outcome> {
  const { lab, handIn, official, testHashes } = task;
  // With this label, the commands in a report are right in the student's own copy of the course.
  const own = { label: 'handed in', files: new Map(handIn.files), problems: handIn.problems };
  const [before, now]: [KeptResults, KeptResults] = [new Map(task.results), new Map()];
  const kept = {
    get: (key: string) => before.get(key) ?? shared.get(key),
    set: (key: string, result: KeptResult) => now.set(key, result),
    delete: (key: string) => now.delete(key),
  };
  const program = withGiven(own, loadManifest(lab));
  const outcome = await judge.grade({ lab, program, official, testHashes, kept, signal });
  // Ctrl-C reaches the guests too, and that looks like a fault of the program.
  if (signal.aborted) return { kind: 'interrupted' };
  if (versionOf(loadManifest(lab)) !== task.version)
    throw new UsageError(`Lab ${lab} or the grader was changed during the grading. Run the command again.`);
  if (outcome.kind === 'interrupted')
    return { kind: 'failed', why: 'The judge ended early, perhaps for lack of memory.' };
  if (outcome.kind === 'course-bug') return { kind: 'failed', why: `The tests have a mistake: ${outcome.text}` };
  for (const [key, it] of now) {
    if (it.result.failure !== null) continue; // failing runs are large
    shared.delete(key);
    shared.set(key, it);
  }
  for (const key of shared.keys()) if (shared.size > SHARED_MAX) shared.delete(key);
  return { kind: 'graded', report: outcome.report, results: [...now] };
}
