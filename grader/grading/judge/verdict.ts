/**
 * What a test says about a rule: a verdict, a reason if the rule is not established, and a sentence for the student.
 * `judgeRule` derives it from runs and model checks; a property test fails on its first wrong case. Code that needs the
 * reason must read `why`, never the sentence.
 */
import type { AnyProperty } from '../../engine/checkers/property.ts';
import type { NodeError } from '../../engine/trace/events.ts';
import type { Problem } from '../loader/program.ts';

/**
 * Worst first: a rule gets the worst verdict of its tests. `rejected`: a file that the test needs cannot run. `stopped`
 * is the one verdict that depends on the machine. `remark`: a rule without points is violated.
 */
export const verdicts = [
  'rejected',
  'stopped',
  'threw',
  'todo',
  'violated',
  'not-established',
  'remark',
  'passed',
] as const;
export type Verdict = (typeof verdicts)[number];

/** Why a rule is not established: no violation was seen, but nothing shows that the program obeys it. */
const openReasons = [
  /** The test was not run. */
  'not-run',
  /** The request allowed fewer states or runs than the test needs. This says nothing about the program. */
  'cut-short',
  /** A quick run skipped the test, or ran only its beginning and saw no violation. Other tests decide the points. */
  'quick',
  /** A quick run skipped the test because there is already something more important to fix. */
  'skipped',
  /** In a student copy, the test needs a node from another part, and that node does not work yet. */
  'waiting',
  /** The situation that the rule is about never arose. */
  'never-happened',
  /** Another rule was violated, so runs stopped there or no longer say anything about this rule. */
  'other-rule-violated',
  /**
   * The run ended before its script (or the path of a model check) was finished: an `assume` never happened, or time
   * ran out.
   */
  'script-unfinished',
  /** A run exceeded the event limit. */
  'endless',
  /** A run was stopped at its message budget (`kinds/message-budget.ts`). */
  'flood',
  /** A model check reached a bound (states, depth, memory) before it had explored everything. */
  'bound',
  /**
   * The history checker could not decide whether some order explains the answers, or a model check could not judge the
   * rule on a schedule that does not come to rest.
   */
  'undecided',
  /** The model checker cannot see or cannot serialise all of a node's state. */
  'hidden-state',
  /** Some runs of a statistical test did not produce a metric. */
  'no-metric',
] as const;
export type OpenReason = (typeof openReasons)[number];

/** Why the grader stopped the program, each with its sentence. */
const stopSentences = {
  'senseless-answers': 'it sent invalid responses',
  stalled:
    'it stopped responding. Look for a regular expression or a built-in call that takes forever. If there is none, ' +
    'the machine was too busy, so try again',
  'out-of-memory': 'it used too much memory. Look for data that grows without bound',
  'process-ended': 'its process ended',
} as const;
export type StopReason = keyof typeof stopSentences;

export const reasons = [...openReasons, ...(Object.keys(stopSentences) as StopReason[])] as const; // its own keys
export type Reason = OpenReason | StopReason;

/** Whether a reason, or the id of a failure, says that a run had too many events or messages. */
export const isCutOff = (why: string | null): boolean => why === 'endless' || why === 'flood';

export type RuleVerdict =
  | { readonly verdict: 'passed'; readonly why: null; readonly because: null }
  | {
      readonly verdict: 'rejected' | 'violated' | 'threw' | 'todo' | 'remark';
      readonly why: null;
      readonly because: string;
    }
  | { readonly verdict: 'not-established'; readonly why: OpenReason; readonly because: string }
  /** `not-run`: the program had already been stopped too many times. */
  | { readonly verdict: 'stopped'; readonly why: StopReason | 'not-run'; readonly because: string };

export const passed: RuleVerdict = { verdict: 'passed', why: null, because: null };

export const violated = (because: string): RuleVerdict => ({ verdict: 'violated', why: null, because });

export const remark = (because: string): RuleVerdict => ({ verdict: 'remark', why: null, because });

export const rejected = ({ file, line, text }: Problem): RuleVerdict => ({
  verdict: 'rejected',
  why: null,
  because: `${file}${line === 0 ? '' : `:${line}`}: ${text}.`,
});

/** An exception, a refused value or a Todo: the program could not continue. */
export const withError = ({ kind, text }: Pick<NodeError, 'kind' | 'text'>): RuleVerdict => ({
  verdict: kind === 'todo' ? 'todo' : 'threw',
  why: null,
  because: text,
});

export const notEstablished = (why: OpenReason, because: string): RuleVerdict => ({
  verdict: 'not-established',
  why,
  because,
});

/** `detail`: what exactly was invalid. */
export const stopped = (why: StopReason, detail?: string): RuleVerdict => ({
  verdict: 'stopped',
  why,
  because: `The grader had to stop your program: ${stopSentences[why]}${detail === undefined ? '' : ` (${detail})`}.`,
});

/** What the runs of a test, or the states of a model check, show about one rule. */
export interface Evidence {
  /** The program could not continue in some run. The other runs still count, unless it stopped at a Todo. */
  readonly nodeError: Pick<NodeError, 'kind' | 'text'> | undefined;
  /** How the rule was violated, as a sentence. */
  readonly violation: string | undefined;
  /** The verdict if something leaves all of the test's rules unestablished. */
  readonly open: RuleVerdict | undefined;
  /**
   * Whether the runs got far enough that they could have violated the rule. A program that does nothing violates no
   * rule, but must not earn points.
   */
  readonly tested: boolean;
  /** The verdict if they did not. */
  readonly untested: () => RuleVerdict;
}

/** Decides between passed, violated, exception, to do and not established. */
export function judgeRule({ nodeError, violation, open, tested, untested }: Evidence): RuleVerdict {
  if (nodeError?.kind === 'todo') return withError(nodeError);
  if (violation !== undefined) return violated(violation);
  if (tested && open === undefined) return passed;
  return nodeError === undefined ? (open ?? untested()) : withError(nodeError);
}

/** The worst verdict. Ties go to the first. */
export function worstOf(ruleVerdicts: Iterable<RuleVerdict>): RuleVerdict {
  let worst = passed;
  for (const ruleVerdict of ruleVerdicts)
    if (verdicts.indexOf(ruleVerdict.verdict) < verdicts.indexOf(worst.verdict)) worst = ruleVerdict;
  return worst;
}

/** Combines verdicts on one rule. An exception or a Todo must not hide a violation, or it would lift a safety cap. */
export const onOneRule = (found: readonly RuleVerdict[]): RuleVerdict =>
  found.find(({ verdict }) => verdict === 'violated' || verdict === 'remark') ?? worstOf(found);

/** Keyed by rule id. Several properties may judge one rule, and the worst verdict counts. */
export function byRule(
  properties: readonly AnyProperty[],
  verdictOn: (property: AnyProperty) => RuleVerdict,
): Map<string, RuleVerdict> {
  const found = new Map<string, RuleVerdict>();
  for (const property of properties)
    found.set(property.id, onOneRule([found.get(property.id) ?? passed, verdictOn(property)]));
  return found;
}

// The judge's own explanations for unestablished rules. The model checker, checkers and simulator supply theirs.

export const notRun = (test: string): RuleVerdict => notEstablished('not-run', `The test ${test} was not run.`);

export const notRunAfter = (stops: number): RuleVerdict => ({
  verdict: 'stopped',
  why: 'not-run',
  because: `Not run: the grader already had to stop your program ${stops} times.`,
});

export const leftOut = (): RuleVerdict => notEstablished('quick', 'Only a full run includes this test.');

export const skipped = (): RuleVerdict => notEstablished('skipped', 'Skipped until the failure is fixed.');

/** `state` completes "which …". */
export const waiting = (part: string, file: string, state: string): RuleVerdict =>
  notEstablished('waiting', `Waits for part ${part}, because it also runs your ${file}, which ${state}.`);

export const onlyBegun = (): RuleVerdict =>
  notEstablished('quick', 'No violation so far. A full run explores the remaining schedules.');

export const notJudgedYet = (): RuleVerdict =>
  notEstablished('cut-short', 'A quick run stops a test soon after the first violation.');

export const afterFlood = (): RuleVerdict => notEstablished('cut-short', 'A quick run stops at a flood of messages.');

export const floodsAgain = (messages: number): RuleVerdict =>
  notEstablished(
    'flood',
    `A run was stopped after ${messages} messages, because another test has already found one that never ends.`,
  );

/** For a statistical test, whose tolerance applies to the mean of all its runs. */
export const tooFewRuns = (tried: number, needed: number): RuleVerdict =>
  notEstablished(
    'cut-short',
    `Only ${tried} of ${needed} runs ${tried === 1 ? 'was' : 'were'} performed: too few to compare their mean.`,
  );

/** `among`: "5 runs", "300 states". */
export const neverHappened = (among: string, property: Exclude<AnyProperty, { kind: 'eventually' }>): RuleVerdict =>
  notEstablished('never-happened', lacks(among, property.kind === 'sometimes' ? property.rule : property.goal));

/** For a model check whose paths ended before reaching its goal. Other tests decide. */
export const neverReached = (states: number, what: string): RuleVerdict =>
  notEstablished('script-unfinished', lacks(`${states} states`, what));

const lacks = (among: string, what: string): string => `In ${among} this never happened: ${what}`;

/**
 * For a model check. Liveness can only be judged in a state where nothing more can happen, or on a fair schedule that
 * repeats forever.
 */
export const neverAtRest = (states: number): RuleVerdict =>
  notEstablished(
    'never-happened',
    `Something can still happen in each of the ${states} states, so liveness cannot be judged.`,
  );

export const otherRuleViolated = (): RuleVerdict =>
  notEstablished('other-rule-violated', 'The run stopped early: another rule was violated.');

export const onlyAsConsequence = (): RuleVerdict =>
  notEstablished(
    'other-rule-violated',
    'It was violated only after a rule from another part was, and the consequences do not count here.',
  );

export const noMetric = (missing: number, tried: number, unit: string): RuleVerdict =>
  notEstablished('no-metric', `${missing} of ${tried} runs produced no value for the metric (${unit}).`);
