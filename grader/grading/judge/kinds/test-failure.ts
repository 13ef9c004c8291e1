/** A failure as one test finds it. `lab/importance.ts` merges those of all tests into the report's failures. */

import { ruleClasses } from '../../../engine/checkers/property.ts';
import { isWalk } from '../../../engine/simulator/walk-moves.ts';
import type { NodeError } from '../../../engine/trace/events.ts';
import type { Run } from '../../course/make-world.ts';
import type { Rule } from '../../course/suite.ts';
import type { Counterexample, Failure } from '../report.ts';

/** As many events as a person can follow. */
export const EVENTS_AIM = 40;
/** A storm's run with up to this many events usually shrinks to `EVENTS_AIM`. */
export const EVENTS_SHRINKABLE = 2 * EVENTS_AIM;

/** A counterexample, and Node's own message if it ends in an exception. */
export interface Shown {
  readonly counterexample: Counterexample;
  readonly engineNote?: string | undefined;
}

/** It contains only data, because it is cached and sent between threads. */
export interface TestFailure extends Pick<Failure, 'id' | 'verdict' | 'because' | 'where'> {
  /** An index into `severities`. */
  readonly severity: number;
  /** These two are those of the violated `Rule`. */
  readonly isGuarantee?: boolean | undefined;
  readonly capsOnlyWithHarm?: boolean | undefined;
  /** The test or the solution plays some peer in its run. Otherwise it happens among the program's own nodes. */
  readonly hasOurPeers?: boolean;
  /** For a guarantee: the ids of the steps that its run has violated by then. */
  readonly afterSteps?: readonly string[];
  /** It is probably a symptom of something that went wrong earlier in the same run. */
  readonly isConsequence?: boolean | undefined;
  /**
   * The ids of the failures in the same run that may be its cause: the safety violations in the handler that throws, or
   * the conventions that are broken early in a long wait. Unlike `severity`, this affects no points.
   */
  readonly follows?: readonly string[] | undefined;
  /** The number of events up to the failure. */
  readonly length: number;
  /** How many runs of the test have this failure. Default 1. */
  readonly runs?: number | undefined;
  /** A scenario got stuck within `EVENTS_AIM` events. The rest of its run is only the wait. */
  readonly isStuckEarly?: boolean;
  /** The run to shrink, if the failure is shown and `shown` is not known yet. */
  readonly run?: Run | undefined;
  readonly shown?: Shown | undefined;
  /** If it counts as a convention's only because it needs a liberty: how its run really fails, and the explanation. */
  readonly excused?: Pick<Failure, 'id' | 'verdict'> & {
    readonly diagnosis: string;
    /** It may be unsafe anyway: without the liberty, its test never reached the situation. */
    readonly isInDoubt?: boolean;
  };
}

/** Most serious first. An error, such as an exception or an endless run, hides whatever would have followed it. */
const severities = ['error', ruleClasses[0], 'todo', ...ruleClasses.slice(1)] as const;
export const severityOf = (kind: (typeof severities)[number]): number => severities.indexOf(kind);

/** Which failure it is, without the run that shows it. */
export type FailureKind = Omit<TestFailure, 'length'>;

export const ruleFailure = (
  { id, class: kind, isGuarantee, capsOnlyWithHarm }: Rule,
  because: string,
): FailureKind => ({
  id,
  verdict: 'violated',
  because,
  where: null,
  severity: severityOf(kind),
  isGuarantee,
  capsOnlyWithHarm,
});

/** Whether it violates a safety rule that is not a guarantee. */
export const isStep = ({ severity, isGuarantee, verdict }: FailureKind): boolean =>
  verdict === 'violated' && severity === severityOf('safety') && !isGuarantee;

/** Sets `afterSteps` from all the failures of the same run. */
export function withStepsBefore(failure: TestFailure, all: readonly TestFailure[]): TestFailure {
  const steps = failure.isGuarantee ? all.filter((it) => isStep(it) && it.length <= failure.length) : [];
  return steps.length === 0 ? failure : { ...failure, afterSteps: steps.map(({ id }) => id) };
}

/** Whether the program's own nodes violate a guarantee, which is this safety rule or follows its violation. */
export const showsHarmOf = (rule: string, { id, isGuarantee, hasOurPeers, afterSteps = [] }: FailureKind): boolean =>
  isGuarantee === true && !hasOurPeers && (id === rule || afterSteps.includes(rule));

/** Exceptions count as one if they come from the same line. */
export function nodeErrorFailure({ kind, text, at }: NodeError): FailureKind {
  const isTodo = kind === 'todo';
  const idWithoutLine = isTodo ? 'todo' : 'exception';
  return {
    id: at === undefined ? idWithoutLine : `${at.file}:${at.line}`,
    verdict: isTodo ? 'todo' : 'threw',
    because: text,
    where: at ?? null,
    severity: severityOf(isTodo ? 'todo' : 'error'),
  };
}

export const limitFailure = (id: 'endless' | 'flood' | 'stopped', because: string): FailureKind => ({
  id,
  verdict: id === 'stopped' ? id : 'not-established',
  because,
  where: null,
  // A flood may turn out to cost nothing, so a safety violation comes first.
  severity: severityOf(id === 'flood' ? 'todo' : 'error'),
});

/** A report folds the retries of a long wait, so such a run reads better than a storm that does not shrink well. */
export const readingLength = (length: number, { isStuckEarly }: Pick<TestFailure, 'isStuckEarly'>): number =>
  isStuckEarly ? Math.min(length, EVENTS_SHRINKABLE) : length;

/** Of the failures that need a liberty, a violated rule says more than the exception that comes of it. */
const isSymptom = ({ isConsequence = false, excused }: TestFailure): boolean =>
  isConsequence || excused?.verdict === 'threw';

/** Causes before their consequences, and then the shorter run. */
export const byClarity = (a: TestFailure, b: TestFailure): number =>
  Number(isSymptom(a)) - Number(isSymptom(b)) ||
  readingLength(a.length, a) - readingLength(b.length, b) ||
  a.length - b.length;

/** The seed that reproduces the failure, together with its test. A walk takes more than that. */
export const seedOf = ({ run }: TestFailure): number | undefined =>
  run && !isWalk(run.choices) ? run.seed : undefined;

/** The seed of the most serious failure, if it has one. Ties go to the first. */
export function failingSeedOf(failures: readonly TestFailure[]): number | null {
  const [worst] = failures.toSorted((a, b) => a.severity - b.severity);
  return (worst && seedOf(worst)) ?? null;
}
