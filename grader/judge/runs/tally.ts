/** Adds up the runs of one test, in the order of their seeds: nothing here depends on how fast they came. */
import type { AnyProperty } from '../../checkers/property.ts';
import type { Run, WorldTest } from '../../course/make-world.ts';
import { eventOf, type Trouble } from '../../trace/events.ts';
import {
  judgeRule,
  neverHappened,
  notEstablished,
  otherRuleBroken,
  type RuleVerdict,
  tooFewEnded,
  tooManySpoilt,
} from '../verdict.ts';
import type { Ending, Judged } from './judge-run.ts';

/** A failing run that may be shown. */
export interface FailingRun {
  readonly run: Run;
  readonly ending: Extract<Ending, { kind: 'broken' | 'trouble' }>;
  readonly length: number;
  readonly answers: Uint8Array;
  readonly shrunk?: { readonly fromEvents: number; readonly replays: number };
}

/** How many failing runs to keep. The second and third are shrunk only if the first is still long after shrinking. */
const WORST_MAX = 3;

export class Tally {
  tried = 0;
  failed = 0;
  /** Runs that came to their end, so that liveness was judged. */
  ended = 0;
  /** The failing runs worth showing: exceptions first, then the shortest; of equals the one that came first. */
  readonly failing: FailingRun[] = [];
  readonly events: number[] = [];
  readonly deliveries: number[] = [];
  readonly faults: number[] = [];
  trouble: Trouble | undefined;
  /** A run that leaves every rule open. */
  open: RuleVerdict | undefined;
  private readonly test: WorldTest;
  private readonly broken = new Map<AnyProperty | null, string>();
  private readonly undecided = new Map<AnyProperty, string>();
  private readonly reached = new Set<AnyProperty>();
  /** Runs in which a rule of another part broke: what follows from that says nothing about the rules of this part. */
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
    if (this.test.kind !== 'measure') {
      for (const property of this.test.properties) if (folds.reached(property)) this.reached.add(property);
    }
    let isSpoilt = false;
    for (const { property, because } of judged.breaches) {
      const isOther = property !== null && this.isOfOtherPart(property);
      if (!this.broken.has(property) && (isOther || !isSpoilt)) this.broken.set(property, because);
      isSpoilt ||= isOther;
    }
    if (isSpoilt) this.spoilt++;
    for (const [property, because] of judged.undecided)
      if (!this.undecided.has(property)) this.undecided.set(property, because);
    if (world.outcome?.kind === 'finished') this.ended++;
    if (world.outcome?.kind === 'not-given') this.open ??= notEstablished('script-unfinished', world.outcome.because);
    if (ending.kind === 'trouble') this.trouble ??= ending.trouble;
    if (ending.kind !== 'broken' && ending.kind !== 'trouble') return;
    this.failed++;
    const length = ending.kind === 'broken' ? eventOf(ending.breach.found) + 1 : judged.events;
    const place = this.failing.findIndex((than) => better(ending, length, than));
    if (place < 0 && this.failing.length >= WORST_MAX) return;
    const worst = { run, ending, length, answers: answers().slice() };
    this.failing.splice(place < 0 ? this.failing.length : place, 0, worst);
    this.failing.splice(WORST_MAX);
  }

  /** Whether more runs can change a verdict: not after an exception, nor when every rule is broken. */
  get decided(): boolean {
    if (this.trouble !== undefined) return true;
    return this.test.kind !== 'measure' && this.test.properties.every((property) => this.broken.has(property));
  }

  /** The verdict on the scenario's or measure's own rule. */
  onOwnRule(): RuleVerdict {
    return this.judge(null, this.ended === this.tried, otherRuleBroken);
  }

  property(property: AnyProperty): RuleVerdict {
    const { ended, tried } = this;
    if (property.kind === 'eventually')
      return this.judge(property, ended * 2 >= tried, () => tooFewEnded(ended, tried));
    const early = ended === 0 ? 'which ended early' : `of which ${tried - ended} ended early`;
    const among = `${tried === 1 ? 'the only run' : `${tried} runs`}${ended < tried ? `, ${early},` : ''}`;
    return this.judge(property, this.reached.has(property), () =>
      this.broken.has(null) ? otherRuleBroken() : neverHappened(among, property),
    );
  }

  private judge(rule: AnyProperty | null, tested: boolean, untested: () => RuleVerdict): RuleVerdict {
    const undecided = rule === null ? undefined : this.undecided.get(rule);
    const open = this.open ?? (undecided === undefined ? undefined : notEstablished('undecided', undecided));
    const { trouble, spoilt, tried } = this;
    const evidence = { trouble, violation: this.broken.get(rule), open };
    if (spoilt * 2 > tried && (rule === null || !this.isOfOtherPart(rule)))
      return judgeRule({ ...evidence, tested: false, untested: () => tooManySpoilt(spoilt, tried) });
    return judgeRule({ ...evidence, tested, untested });
  }
}

/** Troubles first (they hide everything else), then the shorter run. */
function better(ending: FailingRun['ending'], length: number, than: FailingRun): boolean {
  if (ending.kind !== than.ending.kind) return ending.kind === 'trouble';
  return length < than.length;
}

export const median = (numbers: readonly number[]): number =>
  [...numbers].sort((a, b) => a - b)[Math.floor(numbers.length / 2)] ?? 0;
