/** Adds up the runs of one test, in the order of their seeds: nothing here depends on how fast they arrived. */
import { type AnyProperty, ruleClasses } from '../../../engine/checkers/property.ts';
import { eventOf, type NodeError } from '../../../engine/trace/events.ts';
import type { Run, WorldTest } from '../../course/make-world.ts';
import type { Rule } from '../../course/suite.ts';
import {
  byClarity,
  EVENTS_AIM,
  EVENTS_SHRINKABLE,
  nodeErrorFailure,
  ruleFailure,
  severityOf,
  type TestFailure,
  withStepsBefore,
} from '../kinds/test-failure.ts';
import {
  judgeRule,
  neverHappened,
  notEstablished,
  onlyAsConsequence,
  otherRuleViolated,
  type RuleVerdict,
} from '../verdict.ts';
import type { RuleViolation } from './judge-run.ts';
import type { RunSummary } from './run-summary.ts';

/** How many runs to keep for each failure. The second and third are shrunk only if the first is still long. */
const RUNS_MAX = 3;

/** What the lab's manifest says about the rules of a test, by their ids. */
export interface Scoring {
  readonly isOfOtherPart: (rule: string) => boolean;
  readonly isRemark: (rule: string) => boolean;
}

export class Tally {
  tried = 0;
  failed = 0;
  /** Runs whose history the checker could not decide within its steps. They count neither for nor against its rule. */
  skipped = 0;
  /** Runs that finished, so that liveness was judged. */
  ended = 0;
  /** By `keyOf`, the clearest runs first. Ties go to the earlier run. */
  private readonly failing = new Map<string, TestFailure[]>();
  /** For each id, how many runs have that failure. */
  private readonly counts = new Map<string, number>();
  readonly events: number[] = [];
  readonly deliveries: number[] = [];
  readonly faults: number[] = [];
  mostMessages = 0;
  /** In any run. */
  hasOurPeers = false;
  nodeError: NodeError | undefined;
  /** Set by a run that was cut off. Like one with an exception, it establishes nothing, but the others still count. */
  endless: RuleVerdict | undefined;
  /** Set by a script that did not finish, which leaves every rule unestablished. */
  private open: RuleVerdict | undefined;
  private readonly test: WorldTest;
  private readonly scoring: Scoring;
  /** In all of these, null stands for the test's own rule. */
  private readonly violations = new Map<AnyProperty | null, string>();
  /** Violated after a rule of another part that is at least as serious, so perhaps only because of that. */
  private readonly consequences = new Set<AnyProperty | null>();
  private readonly undecided = new Map<AnyProperty, string>();
  /** Some run put them to the test, and they held. */
  private readonly held = new Set<AnyProperty>();

  constructor(test: WorldTest, scoring: Scoring = { isOfOtherPart: () => false, isRemark: () => false }) {
    this.test = test;
    this.scoring = scoring;
  }

  /** Returns the failures of this run. */
  add(run: Run, summary: RunSummary): readonly TestFailure[] {
    const { outcome } = summary;
    this.tried++;
    this.events.push(summary.events);
    this.deliveries.push(summary.deliveries);
    this.faults.push(summary.faults);
    this.mostMessages = Math.max(this.mostMessages, summary.messages);
    this.hasOurPeers ||= summary.hasOurPeers;
    for (const property of summary.held) this.held.add(property);
    this.noteViolations(summary.violations);
    if (summary.undecided.size > 0) this.skipped++;
    for (const [property, because] of summary.undecided)
      if (!this.undecided.has(property)) this.undecided.set(property, because);
    if (outcome?.kind === 'finished') this.ended++;
    if (outcome?.kind === 'unmet-assumption') this.open ??= notEstablished('script-unfinished', outcome.because);
    if (summary.ending.kind === 'node-error') this.nodeError ??= summary.ending.nodeError;
    const failures = this.failuresOf(summary);
    if (failures.length > 0) this.failed++;
    for (const id of new Set(failures.map((it) => it.id))) this.counts.set(id, (this.counts.get(id) ?? 0) + 1);
    for (const failure of failures) {
      const key = keyOf(failure);
      const runs = [...(this.failing.get(key) ?? []), { ...failure, run }];
      this.failing.set(key, runs.sort(byClarity).slice(0, RUNS_MAX));
    }
    return failures;
  }

  get failures(): readonly TestFailure[] {
    return [...this.failing.values()].flat().map((it) => ({ ...it, runs: this.counts.get(it.id) }));
  }

  private noteViolations(violations: readonly RuleViolation[]): void {
    /** The most serious class among the violated rules of other parts, as an index into `ruleClasses`. */
    let cause = Number.POSITIVE_INFINITY;
    for (const violation of violations) {
      const { property, because } = violation;
      const rule = this.ruleOf(violation);
      const rank = ruleClasses.indexOf(rule?.class ?? 'convention');
      const isOther = rule !== undefined && this.scoring.isOfOtherPart(rule.id);
      if (!isOther && cause <= rank) this.consequences.add(property);
      else if (!this.violations.has(property)) this.violations.set(property, because);
      // A safe design may violate a step that caps only with harm in every run, which must not hide its real bugs.
      if (isOther && !this.scoring.isRemark(rule.id) && !rule.capsOnlyWithHarm) cause = Math.min(cause, rank);
    }
  }

  private ruleOf({ property }: RuleViolation): Rule | undefined {
    return property ?? (this.test.kind === 'scenario' ? this.test.ownRule : undefined);
  }

  /** How the run fails. Remarks do not count. */
  private failuresOf({ ending, violations, events, hasOurPeers }: RunSummary): TestFailure[] {
    const found = violations.flatMap((violation): TestFailure | [] => {
      const rule = this.ruleOf(violation);
      if (rule === undefined || this.scoring.isRemark(rule.id)) return [];
      const since = this.test.kind === 'scenario' ? violation.awaited?.since : undefined;
      const isStuckEarly = typeof since === 'number' && eventOf(since) <= EVENTS_AIM;
      return { ...ruleFailure(rule, violation.because), length: eventOf(violation.found) + 1, isStuckEarly };
    });
    if (ending.kind === 'node-error') found.push({ ...nodeErrorFailure(ending.nodeError), length: events });
    return found.map((plain) => {
      const failure = { ...withStepsBefore(plain, found), ...(hasOurPeers && { hasOurPeers }) };
      // After a safety violation, even an exception may be only a symptom.
      const least = Math.max(failure.severity, severityOf('safety'));
      const isConsequence = found.some(({ length, severity }) => length < failure.length && severity <= least);
      if (isConsequence) return { ...failure, isConsequence, severity: least };
      const follows = found.filter((it) => mayExplain(it, failure)).map(({ id }) => id);
      return follows.length === 0 ? failure : { ...failure, follows };
    });
  }

  /** Whether more runs would tell the student little: after an exception, or once every rule is violated. */
  get decided(): boolean {
    if (this.nodeError !== undefined) return true;
    const isSettled = (it: AnyProperty) => this.violations.has(it) || this.scoring.isRemark(it.id);
    return this.test.kind !== 'statistical-test' && this.test.properties.every(isSettled);
  }

  /** The verdict on the scenario's or statistical test's own rule. */
  onOwnRule(): RuleVerdict {
    return this.judge(null, this.ended === this.tried, otherRuleViolated);
  }

  property(property: AnyProperty): RuleVerdict {
    const { ended, tried } = this;
    const early = ended === 0 ? 'which ended early' : `of which ${tried - ended} ended early`;
    const among = `${tried === 1 ? 'the only run' : `${tried} runs`}${ended < tried ? `, ${early},` : ''}`;
    return this.judge(property, this.held.has(property), () =>
      property.kind === 'eventually' || this.violations.has(null) || this.consequences.has(null)
        ? otherRuleViolated()
        : neverHappened(among, property),
    );
  }

  private judge(rule: AnyProperty | null, tested: boolean, untested: () => RuleVerdict): RuleVerdict {
    const undecided = rule === null || tested ? undefined : this.undecided.get(rule);
    return judgeRule({
      nodeError: this.nodeError,
      violation: this.violations.get(rule),
      open: this.open ?? (undecided === undefined ? undefined : notEstablished('undecided', undecided)),
      tested,
      untested: () => this.endless ?? (this.consequences.has(rule) ? onlyAsConsequence() : untested()),
    });
  }
}

/** Failures with one id may still differ in what they mean for a cap, so none of these kinds may displace another. */
const keyOf = ({ id, isGuarantee, capsOnlyWithHarm, hasOurPeers, afterSteps }: TestFailure): string =>
  [id, ...[isGuarantee, capsOnlyWithHarm, hasOurPeers, afterSteps].map(Boolean)].join();

/** For `TestFailure.follows`. A handler's effects are applied before it throws. */
function mayExplain(cause: TestFailure, failure: TestFailure): boolean {
  if (failure.verdict === 'threw') return cause.severity === severityOf('safety');
  const isEarlyConvention = cause.severity === severityOf('convention') && cause.length <= EVENTS_SHRINKABLE;
  return failure.severity === severityOf('liveness') && isEarlyConvention;
}

export const median = (numbers: readonly number[]): number =>
  [...numbers].sort((a, b) => a - b)[Math.floor(numbers.length / 2)] ?? 0;
