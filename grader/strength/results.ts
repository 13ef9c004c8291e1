/**
 * The result of one grading, reduced to what strength needs, and the text format in which results are kept between
 * runs.
 */
import { type Static, Type } from '@sinclair/typebox';
import { Value } from '@sinclair/typebox/value';
import type { GradeOutcome } from '../judge/api.ts';
import { Verdict } from '../judge/report.ts';

const Result = Type.Union([
  Type.Object({
    kind: Type.Literal('graded'),
    /** Test id → verdict. A test that did not run is absent. */
    verdicts: Type.Record(Type.String(), Verdict),
    /** Test id → its runs. */
    runs: Type.Record(Type.String(), Type.Object({ tried: Type.Integer(), failed: Type.Integer() })),
    /** Rule id → the points that it lost in these tests. */
    lost: Type.Record(Type.String(), Type.Integer()),
  }),
  /** The build refused it. */
  Type.Object({ kind: Type.Literal('rejected'), because: Type.String() }),
  /** The suite threw while it judged this program. */
  Type.Object({ kind: Type.Literal('course-bug'), because: Type.String() }),
]);
export type Result = Static<typeof Result>;

/** Whether the program keeps all its points. A test that stays open, such as too large an exploration, may cost none. */
export const survives = (result: Result): boolean => result.kind === 'graded' && Object.keys(result.lost).length === 0;

export interface Judged {
  /** "variant no-retry" */
  readonly label: string;
  /** Test id → verdict. A test that did not run is absent. */
  readonly verdicts: { readonly [test: string]: Verdict };
  /** Rule id → the points that it lost. */
  readonly lost: { readonly [rule: string]: number };
}

/** The tests that kill a program, if it loses points: those that find a fault. If none does, those that stay open. */
export function killersOf({ verdicts, lost }: Judged): string[] {
  if (Object.keys(lost).length === 0) return [];
  const failed = Object.keys(verdicts).filter((test) => verdicts[test] !== 'passed');
  const decided = failed.filter((test) => verdicts[test] !== 'not-established');
  return decided.length > 0 ? decided : failed;
}

/** Whether a few seeds settle that the program is caught, and not by luck: more than half of some test's runs fail. */
export const failsOften = (result: Result): boolean =>
  result.kind !== 'graded' || Object.values(result.runs).some(({ tried, failed }) => 2 * failed > tried);

const Kept = Type.Object({ label: Type.String(), key: Type.String(), result: Result });

/** `keyOf` → the program's name and its result. */
export type Results = Map<string, { readonly label: string; readonly result: Result }>;

/** `seeds`: per storm. Undefined: each storm's own number. */
export const keyOf = (sourceHash: string, seeds: number | undefined): string => `${sourceHash} ${seeds ?? 'own'}`;

/**
 * A test that was cut short counts as not run. With `fewSeeds` so does a storm that established nothing, and what
 * never happened costs no points: the solution, too, may need more runs.
 */
export function resultOf(outcome: Exclude<GradeOutcome, { kind: 'interrupted' }>, fewSeeds = false): Result {
  switch (outcome.kind) {
    case 'course-bug':
      return { kind: 'course-bug', because: outcome.text };
    case 'graded': {
      const [first] = outcome.report.problems;
      if (first !== undefined) return { kind: 'rejected', because: `${first.file}:${first.line} ${first.text}` };
      const run = outcome.report.tests.filter(
        ({ kind, why }) =>
          why !== 'not-run' && why !== 'cut-short' && !(fewSeeds && kind === 'storm' && why === 'never-happened'),
      );
      const rules = outcome.report.parts.flatMap(({ properties }) => properties);
      const broken = rules.filter(
        ({ verdict, why }) =>
          verdict !== 'passed' && why !== 'not-run' && why !== 'cut-short' && !(fewSeeds && why === 'never-happened'),
      );
      return {
        kind: 'graded',
        verdicts: Object.fromEntries(run.map(({ id, verdict }) => [id, verdict])),
        runs: Object.fromEntries(run.map(({ id, runs }) => [id, runs])),
        lost: Object.fromEntries(broken.map(({ id, of }) => [id, of])),
      };
    }
    default:
      return outcome satisfies never;
  }
}

/** What every result of a file depends on. Other tests, or another grader, may give other verdicts. */
interface Header {
  readonly lab: string;
  readonly suiteHash: string;
  readonly graderHash: string;
}

const headLine = ({ lab, suiteHash, graderHash }: Header): string =>
  JSON.stringify({ format: 2, lab, suiteHash, graderHash });

/** The header, then one line of JSON for each result. */
export const encodeResults = (header: Header, results: Results): string =>
  `${[headLine(header), ...[...results].map(([key, { label, result }]) => JSON.stringify({ label, key, result }))].join('\n')}\n`;

/** Empty when the text has another header. Lines that cannot be read are skipped. */
export function decodeResults(text: string, header: Header): Results {
  const [head, ...lines] = text.split('\n');
  const results: Results = new Map();
  if (head !== headLine(header)) return results;
  for (const line of lines) {
    const value = parse(line);
    if (Value.Check(Kept, value)) results.set(value.key, { label: value.label, result: value.result });
  }
  return results;
}

function parse(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}
