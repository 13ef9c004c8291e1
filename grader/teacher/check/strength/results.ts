/** The result of grading one program, reduced to what the statistics need. */
import type { GradeOutcome } from '../../../grading/judge/api.ts';
import type { Verdict } from '../../../grading/judge/report.ts';

export type Result =
  | {
      readonly kind: 'graded';
      /** Test id → verdict. A test that did not run is absent. */
      readonly verdicts: { readonly [test: string]: Verdict };
      /** Test id → its runs. */
      readonly runs: { readonly [test: string]: { readonly tried: number; readonly failed: number } };
      /** Rule id → the points that it lost in these tests. */
      readonly lost: { readonly [rule: string]: number };
    }
  /** The build rejected the program. */
  | { readonly kind: 'rejected'; readonly because: string }
  /** The suite threw while judging this program. */
  | { readonly kind: 'course-bug'; readonly because: string };

/**
 * Whether the program keeps all its points. An inconclusive test, such as a model check that is too large, does not
 * always cost points.
 */
export const survives = (result: Result): boolean => result.kind === 'graded' && Object.keys(result.lost).length === 0;

export interface Judged {
  /** "variant no-retry" */
  readonly label: string;
  /** Test id → verdict. A test that did not run is absent. */
  readonly verdicts: { readonly [test: string]: Verdict };
  /** Rule id → the points that it lost. */
  readonly lost: { readonly [rule: string]: number };
}

/**
 * The tests that kill a program that loses points: those that find an error or, if none does, those that are
 * inconclusive.
 */
export function killersOf({ verdicts, lost }: Judged): string[] {
  if (Object.keys(lost).length === 0) return [];
  const failed = Object.keys(verdicts).filter((test) => verdicts[test] !== 'passed');
  const decided = failed.filter((test) => verdicts[test] !== 'not-established');
  return decided.length > 0 ? decided : failed;
}

/** `resultKey` → the program's name and its result. */
export type Results = Map<string, { readonly label: string; readonly result: Result }>;

/**
 * The seeds per storm, where undefined means each storm's default. A mutant's first pass is `quick`: it also has lower
 * limits, so it cannot stand in for a full pass with as few seeds.
 */
export type Pass = number | undefined | 'quick';

/** `only` is the test's id if just one test ran. */
export const resultKey = (sourceHash: string, pass: Pass, only?: string): string =>
  `${sourceHash} ${pass ?? 'own'}${only === undefined ? '' : ` ${only}`}`;

/**
 * A test that was cut short counts as not run. With `fewRuns`, so does a storm that established nothing, and a goal
 * that was never reached loses no points, because even the solution may need more runs.
 */
export function resultOf(outcome: Exclude<GradeOutcome, { kind: 'interrupted' }>, fewRuns = false): Result {
  switch (outcome.kind) {
    case 'course-bug':
      return { kind: 'course-bug', because: outcome.text };
    case 'graded': {
      const [first] = outcome.report.problems;
      if (first !== undefined) return { kind: 'rejected', because: `${first.file}:${first.line} ${first.text}` };
      const run = outcome.report.tests.filter(
        ({ kind, why }) =>
          why !== 'not-run' && why !== 'cut-short' && !(fewRuns && kind === 'storm' && why === 'never-happened'),
      );
      const rules = outcome.report.parts.flatMap(({ properties, charges }) => [...properties, ...charges]);
      const failed = rules.filter(
        ({ points, of, why }) =>
          points < of && why !== 'not-run' && why !== 'cut-short' && !(fewRuns && why === 'never-happened'),
      );
      // A cap is no rule's loss, but a program that throws or gives up must count as caught.
      const caps = outcome.report.parts.flatMap(({ cap }) => (cap === null ? [] : [[cap.cause, 0]]));
      return {
        kind: 'graded',
        verdicts: Object.fromEntries(run.map(({ id, verdict }) => [id, verdict])),
        runs: Object.fromEntries(run.map(({ id, runs }) => [id, runs])),
        lost: Object.fromEntries([...failed.map(({ id, of }) => [id, of]), ...caps]),
      };
    }
    default:
      return outcome satisfies never;
  }
}
