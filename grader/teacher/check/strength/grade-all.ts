/** Grades every program, several at a time. */

import type { Test } from '../../../grading/course/suite.ts';
import type { Judge, Limits } from '../../../grading/judge/api.ts';
import { affectedTests } from '../../../grading/judge/lab/affected.ts';
import { runsOf } from '../../../grading/judge/lab/judge-tests.ts';
import { sourceHash } from '../../../grading/loader/hash.ts';
import type { Program } from '../../../grading/loader/program.ts';
import type { Programs } from './programs.ts';
import { type Result, type Results, resultKey, resultOf, survives } from './results.ts';
import { failsReliably } from './variant-statistics.ts';

export interface Progress {
  readonly done: number;
  readonly all: number;
  /** The program that was graded last. */
  readonly label: string;
}

export interface GradeAllRequest {
  readonly programs: Programs;
  /** Seeds per storm for the solution and the alternatives. No other program gets more. */
  readonly seeds: number;
  /** How many programs are graded at the same time. */
  readonly jobs: number;
  readonly openJudge: () => Promise<Pick<Judge, 'grade' | 'close'>>;
  readonly onProgress: (progress: Progress) => void;
  readonly signal: AbortSignal;
}

/**
 * Seeds per storm in a mutant's first pass: enough to kill most. Survivors get as many seeds as a student's program.
 */
const QUICK_SEEDS = 6;
/**
 * Limits for a mutant's first pass. A statistical test needs all its runs to reach a verdict, so its single run only
 * looks for exceptions.
 */
export const QUICK = { states: 20_000, runs: 1 } as const satisfies Limits;

export interface Seeds {
  /** For the first pass over a mutant. */
  readonly quick: number;
  /** For variants, and when the first pass is inconclusive. Undefined means each storm's default. */
  readonly full: number | undefined;
  /** For the solution and the alternatives. */
  readonly passing: number;
}

export function seedsOf(tests: readonly Test[], seeds: number): Seeds {
  const most = Math.max(0, ...tests.filter((test) => test.kind === 'storm').map(runsOf));
  return { quick: Math.min(QUICK_SEEDS, seeds), full: seeds < most ? seeds : undefined, passing: seeds };
}

interface Task {
  readonly program: Program;
  /** The files that differ from the solution. Only the tests that use them run. If undefined, every test runs. */
  readonly changed?: readonly string[] | undefined;
  /** The id of the only test to run. */
  readonly only?: string;
  readonly seeds: number | undefined;
  readonly limits?: Limits;
  /** The task that follows from the result, if any. */
  readonly next?: (result: Result) => Task | undefined;
}

/** Undefined if grading was interrupted. */
export async function gradeAll(request: GradeAllRequest): Promise<Results | undefined> {
  const { programs, jobs, signal, onProgress } = request;
  const queue = tasksOf(programs, seedsOf(programs.tests, request.seeds));
  const results: Results = new Map();
  let all = queue.length;
  let done = 0;
  const work = async () => {
    const judge = await request.openJudge();
    try {
      for (let task = queue.shift(); task !== undefined && !signal.aborted; task = queue.shift()) {
        const key = resultKey(sourceHash(task.program), task.limits === QUICK ? 'quick' : task.seeds, task.only);
        // A mutant can be the same program as a variant.
        const result = results.get(key)?.result ?? (await gradeOne(judge, task, request));
        if (result === undefined) return;
        results.set(key, { label: task.program.label, result });
        const next = task.next?.(result);
        if (next !== undefined) {
          queue.push(next);
          all++;
        }
        done++;
        onProgress({ done, all, label: task.program.label });
      }
    } finally {
      await judge.close();
    }
  };
  await Promise.all(Array.from({ length: jobs }, work));
  return signal.aborted ? undefined : results;
}

function tasksOf({ solution, alternatives, variants, portedVariants, mutants, tests }: Programs, seeds: Seeds): Task[] {
  const judged = mutants.filter(({ ignored, typeError }) => ignored === null && typeError === null);
  const inFull = (program: Program, edits: readonly { readonly file: string }[]): Task => ({
    program,
    changed: edits.map(({ file }) => file),
    seeds: seeds.full,
  });
  return [
    { program: solution, seeds: seeds.passing },
    ...alternatives.map(({ program, alternative }) => ({
      program,
      changed: alternative.files,
      seeds: seeds.passing,
    })),
    ...variants.map(({ program, variant }) => inFull(program, variant.edits)),
    // The test that catches a variant usually catches it in other designs too, and then the other tests need not run.
    ...portedVariants.map(({ program, variant }) => ({
      program,
      only: variant.caughtBy,
      seeds: seeds.full,
      next: (result: Result) => (failsReliably(result, tests) ? undefined : inFull(program, variant.edits)),
    })),
    ...judged.map(({ program, file }) => ({
      program,
      changed: [file],
      seeds: seeds.quick,
      limits: QUICK,
      next: (result: Result) => (survives(result) ? inFull(program, [{ file }]) : undefined),
    })),
  ];
}

/** Undefined if grading was interrupted. */
async function gradeOne(
  judge: Pick<Judge, 'grade'>,
  task: Task,
  request: GradeAllRequest,
): Promise<Result | undefined> {
  const { program, changed, only, seeds, limits } = task;
  const { programs, signal } = request;
  const outcome = await judge.grade({
    lab: programs.lab,
    show: 'none',
    program,
    signal,
    ...(changed === undefined
      ? {}
      : { tests: affectedTests(programs.tests, program.files, changed).map(({ id }) => id) }),
    ...(only === undefined ? {} : { tests: [only] }),
    ...(seeds === undefined ? {} : { seeds }),
    ...limits,
  });
  if (outcome.kind === 'interrupted') {
    if (signal.aborted) return undefined;
    throw new Error(`The judge exited while grading the ${program.label}.`);
  }
  return resultOf(outcome, limits === QUICK || only !== undefined);
}
