/** Adds up the runs of one test, in the order of their seeds: nothing here depends on how fast they arrived. */
import type { AnyProperty } from '#engine';
import { eventOf, type NodeError } from '#engine';
import type { Run, WorldTest } from '../../course/make-world.ts';
import {
  judgeRule,
  neverHappened,
  notEstablished,
  otherRuleViolated,
  type RuleVerdict,
  tooFewEnded,
  tooManySpoilt,
} from '../verdict.ts';
import type { Ending, Judged } from './judge-run.ts';

/** A failing run that may be shown. */
export interface FailingRun {
  readonly run: Run;
  readonly ending: Extract<Ending, { kind: 'violated' | 'node-error' }>;
  readonly length: number;
  readonly answers: Uint8Array;
  readonly shrunk?: { readonly fromEvents: number; readonly replays: number };
}

/** How many failing runs to keep. The second and third are shrunk only if the first is still long after shrinking. */
const WORST_MAX = 3;

export class Tally {
  tried = 0;
  failed = 0;
  /** Runs that finished, so that liveness was judged. */
  ended = 0;
  /** The failing runs worth showing: exceptions first, then the shortest. Ties go to the earlier run. */
  readonly failing: FailingRun[] = [];
  readonly events: number[] = [];
  readonly deliveries: number[] = [];
  readonly faults: number[] = [];
  nodeError: NodeError | undefined;
  /** Set by a run that leaves every rule unestablished. */
  open: RuleVerdict | undefined;
  private readonly test: WorldTest;
  private readonly violations = new Map<AnyProperty | null, string>();
  private readonly undecided = new Map<AnyProperty, string>();
  private readonly reached = new Set<AnyProperty>();
  /** Runs that violated a rule of another part. The consequences say nothing about this part's rules. */
  private spoilt = 0;
  private readonly isOfOtherPart: (property: AnyProperty) => boolean;

  constructor(test: WorldTest, isOfOtherPart: Tally['isOfOtherPart'] = () => false) {
    this.test = test;
    this.isOfOtherPart = isOfOtherPart;
  }

  add(run: Run, judged: Judged, answers: () => Uint8Array): void {
    const { ending, world, folds } = judged;
    this.tried++;
    this.events.push(judged.events);
    this.deliveries.push(world.deliveries);
    this.faults.push(world.faults);
    if (this.test.kind !== 'statistical-test') {
      for (const property of this.test.properties) if (folds.reached(property)) this.reached.add(property);
    }
    let isSpoilt = false;
    for (const { property, because } of judged.violations) {
      const isOther = property !== null && this.isOfOtherPart(property);
      if (!this.violations.has(property) && (isOther || !isSpoilt)) this.violations.set(property, because);
      isSpoilt ||= isOther;
    }
    if (isSpoilt) this.spoilt++;
    for (const [property, because] of judged.undecided)
      if (!this.undecided.has(property)) this.undecided.set(property, because);
    if (world.outcome?.kind === 'finished') this.ended++;
    if (world.outcome?.kind === 'not-given') this.open ??= notEstablished('script-unfinished', world.outcome.because);
    if (ending.kind === 'node-error') this.nodeError ??= ending.nodeError;
    if (ending.kind !== 'violated' && ending.kind !== 'node-error') return;
    this.failed++;
    const length = ending.kind === 'violated' ? eventOf(ending.violation.found) + 1 : judged.events;
    const place = this.failing.findIndex((than) => better(ending, length, than));
    if (place < 0 && this.failing.length >= WORST_MAX) return;
    const worst = { run, ending, length, answers: answers().slice() };
    this.failing.splice(place < 0 ? this.failing.length : place, 0, worst);
    this.failing.splice(WORST_MAX);
  }

  /** Whether all verdicts are final, as they are after an exception or once every rule is violated. */
  get decided(): boolean {
    if (this.nodeError !== undefined) return true;
    return (
      this.test.kind !== 'statistical-test' && this.test.properties.every((property) => this.violations.has(property))
    );
  }

  /** The verdict on the scenario's or statistical test's own rule. */
  onOwnRule(): RuleVerdict {
    return this.judge(null, this.ended === this.tried, otherRuleViolated);
  }

  property(property: AnyProperty): RuleVerdict {
    const { ended, tried } = this;
    if (property.kind === 'eventually')
      return this.judge(property, ended * 2 >= tried, () => tooFewEnded(ended, tried));
    const early = ended === 0 ? 'which ended early' : `of which ${tried - ended} ended early`;
    const among = `${tried === 1 ? 'the only run' : `${tried} runs`}${ended < tried ? `, ${early},` : ''}`;
    return this.judge(property, this.reached.has(property), () =>
      this.violations.has(null) ? otherRuleViolated() : neverHappened(among, property),
    );
  }

  private judge(rule: AnyProperty | null, tested: boolean, untested: () => RuleVerdict): RuleVerdict {
    const undecided = rule === null ? undefined : this.undecided.get(rule);
    const open = this.open ?? (undecided === undefined ? undefined : notEstablished('undecided', undecided));
    const { nodeError, spoilt, tried } = this;
    const evidence = { nodeError, violation: this.violations.get(rule), open };
    if (spoilt * 2 > tried && (rule === null || !this.isOfOtherPart(rule)))
      return judgeRule({ ...evidence, tested: false, untested: () => tooManySpoilt(spoilt, tried) });
    return judgeRule({ ...evidence, tested, untested });
  }
}

/** Node errors first (they hide everything else), then the shorter run. */
function better(ending: FailingRun['ending'], length: number, than: FailingRun): boolean {
  if (ending.kind !== than.ending.kind) return ending.kind === 'node-error';
  return length < than.length;
}

export const median = (numbers: readonly number[]): number =>
  [...numbers].sort((a, b) => a - b)[Math.floor(numbers.length / 2)] ?? 0;
