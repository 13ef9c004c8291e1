/**
 * The base of a monitor that judges one boot of one node by what it knew. It keeps track of ages and deadlines, and
 * makes allowances for pauses. The node is expected to act once in every `options.period`. Times are in ms.
 */
import type { NodeId } from '#contract';
import { type Millis, millis, type OrPlain, showMs, toMillis } from '../base/time.ts';
import { eventOf, type Ref, refOf } from '../trace/events.ts';
import type { Facts, ProtocolTypes } from '../trace/facts.ts';
import { Overdue, Violation } from '../trace/violation.ts';
import type { Findings, Handler, Monitor } from './monitor.ts';
import type { PropertyContext } from './property.ts';

/** The margin for comparing times, because timers and clocks round to microseconds. */
export const ROUNDING = 0.01;
const NEVER = Number.NEGATIVE_INFINITY;

export interface Moment {
  readonly at: Millis;
  readonly ref: Ref;
}

export abstract class NodeMonitor<
  T extends ProtocolTypes & { readonly options: { readonly period: number } },
  Shared,
  RuleId extends string,
> {
  protected readonly self: NodeId;
  protected readonly options: T['options'];
  /** What outlives a boot, or concerns several nodes. */
  protected readonly shared: Shared;
  private readonly findings: Findings<RuleId>;
  /** The current handler. */
  protected now: Moment = { at: millis(0), ref: 0 };
  protected boot = this.now;
  /** The status before and after it. At a boot they are the same. */
  protected before!: T['status'];
  protected after!: T['status'];
  private pausedAt = NEVER;
  protected resumedAt = NEVER;
  private readonly duties = new Map<string, Moment>();
  /** When it last sent its periodic message to each node. */
  protected readonly told = new Map<NodeId, Moment>();

  constructor(self: NodeId, options: T['options'], shared: Shared, findings: Findings<RuleId>) {
    this.self = self;
    this.options = options;
    this.shared = shared;
    this.findings = findings;
  }

  protected abstract judge(handler: Handler<T>): void;
  /** Notes what a handler may have promised before a crash interrupted it. */
  protected interrupted(_handler: Handler<T>): void {}

  handled({ at, ref, before, after }: Facts<T>['handled'], handler: Handler<T>): void {
    this.now = { at: toMillis(at), ref };
    if (before === null) this.boot = this.now;
    this.before = before ?? after;
    this.after = after;
    this.judge(handler);
  }

  crashed({ at, ref }: Facts['crash'], handler: Handler<T>): void {
    // What it sent is a fact of the handler. During a slow write, other events come between that and the crash.
    const [sent] = handler.sends;
    this.now = { at: toMillis(at), ref: sent === undefined ? ref : refOf(eventOf(sent.ref), 0) };
    this.interrupted(handler);
  }

  resumed({ at }: Facts['resume']): void {
    if (!this.isWaking) this.pausedAt = this.now.at;
    this.resumedAt = toMillis(at);
    this.duties.clear();
  }

  protected get isBooting(): boolean {
    return this.now === this.boot;
  }

  /** A node that checks the time once in a period may not have noticed its pause yet. */
  protected get isWaking(): boolean {
    return this.now.at - this.resumedAt <= this.periods(1);
  }

  protected periods(count: number): number {
    return count * this.options.period + ROUNDING;
  }

  protected age(moment: Moment | undefined): Millis {
    return millis(this.now.at - (moment?.at ?? NEVER));
  }

  /** Whether the node may still rely on what it learned at this moment. */
  protected isValid(moment: Moment | undefined, validity: OrPlain<Millis>): boolean {
    return (this.isWaking ? this.pausedAt : this.now.at) - (moment?.at ?? NEVER) <= validity;
  }

  /** `predicate` follows the node's name. `since`: the event that this handler contradicts. */
  protected fail(rule: RuleId, predicate: string, since = this.now): void {
    this.findings.violated(rule, new Violation({ facts: [since.ref, this.now.ref] }, `${this.self} ${predicate}.`));
  }

  /** Like `fail`, for something that the node has not done. See `Awaited` for `duty`. */
  protected overdue(rule: RuleId, predicate: string, duty: string, since: Moment): void {
    const awaited = { nodes: [this.self], must: duty, since: since.ref };
    this.findings.violated(rule, new Overdue(awaited, `${this.self} ${predicate}.`));
  }

  protected exercised(rule: RuleId): void {
    this.findings.exercised(rule);
  }

  /**
   * Fails if `isDue` stays true for longer than `limit`. `duty` follows "did not", and identifies the deadline. It may
   * give a reason after a comma.
   */
  protected deadline(rule: RuleId, isDue: boolean, limit: OrPlain<Millis>, duty: string): void {
    if (!isDue && this.duties.size === 0) return;
    const since = this.duties.get(duty);
    if (!isDue) this.duties.delete(duty);
    else if (since === undefined) this.duties.set(duty, this.now);
    else if (this.age(since) > limit)
      this.overdue(rule, `had ${showMs(this.age(since))}, but did not ${duty}`, duty.replace(/, .*/, ''), since);
  }

  /** Fails after a gap of 1.5 periods. Call it before adding the handler's messages to `told`. */
  protected periodic(rule: RuleId, what: string, recipients: readonly NodeId[]): void {
    for (const to of recipients) {
      const last = this.told.get(to) ?? this.boot;
      if (to !== this.self && this.now.at - Math.max(last.at, this.resumedAt) > this.periods(1.5))
        this.overdue(
          rule,
          `sent no ${what} to ${to} for ${showMs(this.age(last))}`,
          `send its next ${what} to ${to}`,
          last,
        );
    }
  }
}

/** Passes each handler to the monitors of its node. `create` makes new ones for each boot. */
export abstract class PerNode<T extends ProtocolTypes, RuleId extends string> implements Monitor<T> {
  /** The nodes that are up. */
  readonly statuses = new Map<NodeId, T['status']>();
  /** The event in which each node last changed its status or crashed. */
  readonly changes = new Map<NodeId, Ref>();
  private readonly running = new Map<NodeId, readonly Monitor<T>[]>();
  protected readonly context: PropertyContext<T>;
  protected readonly findings: Findings<RuleId>;

  constructor(context: PropertyContext<T>, findings: Findings<RuleId>) {
    this.context = context;
    this.findings = findings;
  }

  protected abstract create(node: NodeId): readonly Monitor<T>[];

  private monitorsOf(node: NodeId): readonly Monitor<T>[] {
    if (!this.running.has(node)) this.running.set(node, this.create(node));
    return this.running.get(node) ?? [];
  }

  handled(fact: Facts<T>['handled'], handler: Handler<T>): void {
    if (fact.after !== fact.before) {
      this.statuses.set(fact.node, fact.after);
      this.changes.set(fact.node, fact.ref);
    }
    for (const it of this.monitorsOf(fact.node)) it.handled(fact, handler);
  }

  crashed(fact: Facts['crash'], handler: Handler<T>): void {
    for (const it of this.monitorsOf(fact.node)) it.crashed(fact, handler);
    this.running.delete(fact.node);
    this.statuses.delete(fact.node);
    this.changes.set(fact.node, fact.ref);
  }

  resumed(fact: Facts['resume']): void {
    for (const it of this.monitorsOf(fact.node)) it.resumed(fact);
  }
}
