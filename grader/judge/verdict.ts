/**
 * What a test says about a rule: a verdict, the reason where the rule stays open, and a sentence for the student.
 * `judgeRule` decides it from runs and from explorations; a law is broken by its first wrong case. Code that needs the
 * reason reads `why`, never the sentence.
 */
import type { AnyProperty } from '../checkers/property.ts';
import type { Problem } from '../course/program.ts';
import type { Trouble } from '../trace/events.ts';

/**
 * Worst first: a rule gets the worst verdict of its tests. `rejected`: a file that the test needs cannot run. `stopped` is
 * the one verdict that depends on the machine.
 */
export const verdicts = ['rejected', 'stopped', 'threw', 'todo', 'violated', 'not-established', 'passed'] as const;
export type Verdict = (typeof verdicts)[number];

/** Why a rule is not established: nothing broke it, and nothing shows that the program keeps it. */
const openReasons = [
  /** The test was not run. */
  'not-run',
  /** The grading asked for fewer states or runs than the test needs. This says nothing about the program. */
  'cut-short',
  /** A quick grading left the test out, or saw only its beginning, where nothing broke. Other tests decide the points. */
  'quick',
  /** What must happen before the rule can be judged never happened. */
  'never-happened',
  /** Another rule was broken: runs ended there, or say nothing of this rule any more. */
  'other-rule-broken',
  /** The run ended before its script (or the path of an exploration) was finished: a `given` step never happened, or time ran out. */
  'script-unfinished',
  /** A run had more events than a run may have. */
  'endless',
  /** An exploration reached a bound (states, depth, memory) before it had seen everything. */
  'bound',
  /** The checker of histories could not decide whether some order explains the answers. */
  'undecided',
  /** An exploration cannot see, or cannot write down, all state of a node. */
  'hidden-state',
  /** Some runs of a measure had no figure. */
  'no-figure',
] as const;
export type OpenReason = (typeof openReasons)[number];

/** Why the grader stopped the program, each with its sentence. */
const stopSentences = {
  'senseless-answers': 'its answers made no sense',
  stalled: 'it stopped answering. Look for a regular expression or a built-in call that takes for ever',
  'out-of-memory': 'it used too much memory. Look for data that grows without end',
  'process-ended': 'its process ended',
} as const;
export type StopReason = keyof typeof stopSentences;

export const reasons = [...openReasons, ...(Object.keys(stopSentences) as StopReason[])] as const; // its own keys
export type Reason = OpenReason | StopReason;

export type RuleVerdict =
  | { readonly verdict: 'passed'; readonly why: null; readonly because: null }
  | { readonly verdict: 'rejected' | 'violated' | 'threw' | 'todo'; readonly why: null; readonly because: string }
  | { readonly verdict: 'not-established'; readonly why: OpenReason; readonly because: string }
  /** `not-run`: the program had been stopped too often before. */
  | { readonly verdict: 'stopped'; readonly why: StopReason | 'not-run'; readonly because: string };

export const passed: RuleVerdict = { verdict: 'passed', why: null, because: null };

export const violated = (because: string): RuleVerdict => ({ verdict: 'violated', why: null, because });

export const rejected = ({ file, line, text }: Problem): RuleVerdict => ({
  verdict: 'rejected',
  why: null,
  because: `${file}${line === 0 ? '' : `:${line}`}: ${text}.`,
});

/** An exception, a refused value or a Todo: the program could not go on. */
export const troubled = ({ kind, text }: Pick<Trouble, 'kind' | 'text'>): RuleVerdict => ({
  verdict: kind === 'todo' ? 'todo' : 'threw',
  why: null,
  because: text,
});

export const notEstablished = (why: OpenReason, because: string): RuleVerdict => ({
  verdict: 'not-established',
  why,
  because,
});

/** `detail`: what exactly made no sense. */
export const stopped = (why: StopReason, detail?: string): RuleVerdict => ({
  verdict: 'stopped',
  why,
  because: `The grader had to stop your program: ${stopSentences[why]}${detail === undefined ? '' : ` (${detail})`}.`,
});

/** What the runs of a test, or the states of an exploration, show about one rule. */
export interface Evidence {
  /** The program could not go on: nothing can be said about any rule. */
  readonly trouble: Pick<Trouble, 'kind' | 'text'> | undefined;
  /** How the rule was broken, as a sentence. */
  readonly violation: string | undefined;
  /** What leaves all rules of the test open. */
  readonly open: RuleVerdict | undefined;
  /** The runs got far enough to break the rule: a program that does nothing keeps every rule, and earns nothing. */
  readonly tested: boolean;
  /** The verdict if they did not. */
  readonly untested: () => RuleVerdict;
}

/** Decides between passed, violated, exception, to do and not established. */
export function judgeRule({ trouble, violation, open, tested, untested }: Evidence): RuleVerdict {
  if (trouble !== undefined) return troubled(trouble);
  if (violation !== undefined) return violated(violation);
  if (open !== undefined) return open;
  return tested ? passed : untested();
}

/** The first of the worst. */
export function worstOf(ruleVerdicts: Iterable<RuleVerdict>): RuleVerdict {
  let worst = passed;
  for (const ruleVerdict of ruleVerdicts)
    if (verdicts.indexOf(ruleVerdict.verdict) < verdicts.indexOf(worst.verdict)) worst = ruleVerdict;
  return worst;
}

/** By the id of the rule: several properties may judge one rule, and the worst verdict counts. */
export function byRule(
  properties: readonly AnyProperty[],
  verdictOn: (property: AnyProperty) => RuleVerdict,
): Map<string, RuleVerdict> {
  const found = new Map<string, RuleVerdict>();
  for (const property of properties)
    found.set(property.id, worstOf([found.get(property.id) ?? passed, verdictOn(property)]));
  return found;
}

// What the judge itself says of rules that stay open. Explorer, checkers and simulator bring their own sentences.

export const notRun = (test: string): RuleVerdict => notEstablished('not-run', `The test ${test} was not run.`);

export const notRunAfter = (stops: number): RuleVerdict => ({
  verdict: 'stopped',
  why: 'not-run',
  because: `Not run: the grader had to stop your program ${stops} times before.`,
});

export const leftOut = (): RuleVerdict => notEstablished('quick', 'Only a full grading runs this test.');

export const onlyBegun = (): RuleVerdict =>
  notEstablished('quick', 'No rule is broken so far. A full grading goes through the other schedules.');

export const notJudgedYet = (): RuleVerdict =>
  notEstablished('cut-short', 'A quick grading ends a test soon after the first broken rule.');

/** For a measure: its tolerance applies to the mean of all its runs. */
export const tooFewRuns = (tried: number, needed: number): RuleVerdict =>
  notEstablished(
    'cut-short',
    `Only ${tried} of ${needed} runs ${tried === 1 ? 'was' : 'were'} made: too few to compare their mean.`,
  );

/** `among`: "5 runs", "300 states". */
export const neverHappened = (among: string, property: Exclude<AnyProperty, { kind: 'eventually' }>): RuleVerdict =>
  notEstablished('never-happened', lacks(among, property.kind === 'sometimes' ? property.rule : property.goal));

/** For an exploration: its paths ended before they got to what it is there for, so other tests decide. */
export const neverReached = (states: number, what: string): RuleVerdict =>
  notEstablished('script-unfinished', lacks(`${states} states`, what));

const lacks = (among: string, what: string): string => `In ${among} this never happened: ${what}`;

/** For an exploration: what is missing shows where nothing more can happen, or where a fair schedule goes on for ever. */
export const neverAtRest = (states: number): RuleVerdict =>
  notEstablished(
    'never-happened',
    `Something can still happen in each of the ${states} states, so nobody can say what is missing in the end.`,
  );

export const otherRuleBroken = (): RuleVerdict =>
  notEstablished('other-rule-broken', 'The run stopped early: another rule was broken.');

export const tooFewEnded = (ended: number, tried: number): RuleVerdict =>
  notEstablished(
    'other-rule-broken',
    `Only ${ended} of ${tried} ${tried === 1 ? 'run' : 'runs'} came to the end: the others stopped at a broken rule.`,
  );

export const tooManySpoilt = (spoilt: number, tried: number): RuleVerdict =>
  notEstablished(
    'other-rule-broken',
    `In ${spoilt} of ${tried} ${tried === 1 ? 'run' : 'runs'} a rule of another part was broken, and what follows from that does not count here.`,
  );

export const noFigure = (missing: number, tried: number, unit: string): RuleVerdict =>
  notEstablished('no-figure', `${missing} of ${tried} runs had no figure to measure (${unit}).`);
