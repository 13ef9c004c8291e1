/**
 * The base of a monitor that judges one boot of one node by what it knew. It keeps track of ages and deadlines, and
 * makes allowances for pauses. The node is expected to act once in every `options.period`. Times are in ms.
 */
import type { NodeId } from '#contract';
import { type Millis, millis, type OrPlain, toMillis } from '../base/time.ts';
import type { Absence } from '../trace/awaited.ts';
import { eventOf, type Ref, refOf } from '../trace/events.ts';
import type { Facts, ProtocolTypes } from '../trace/facts.ts';
import { listOf } from '../trace/text.ts';
import { type Evidence, Overdue, type Subject, Violation } from '../trace/violation.ts';
import type { Description } from '../trace/violation-data.ts';
import type { Findings, Monitor, MonitoredHandler } from './monitor.ts';
import type { PropertyContext } from './property.ts';

/** The margin for comparing times, because timers and clocks round to microseconds. */
export const ROUNDING = 0.01;
const NEVER = Number.NEGATIVE_INFINITY;

export interface Moment {
  readonly at: Millis;
  readonly ref: Ref;
  /** Those of its handler. */
  readonly lazyWrites?: readonly Ref[];
}

/** What is wrong with the current handler, or missing from it. */
export type HandlerEvidence = Pick<Evidence, 'nodes' | 'effects'> &
  ({ readonly subject: Subject } | { readonly absent: Absence });

/** What a node has not done in time. See `Awaited` for `must` and `absent`. */
export interface Missed {
  readonly must: string;
  readonly absent: Absence;
  readonly description: Description;
}

/** For `silence` ms, `node` has sent `to` no message of these types. */
export interface Gap {
  readonly node: NodeId;
  readonly to: NodeId;
  readonly types: readonly string[];
  readonly silence: Millis;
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
  /** By the key of each deadline that is running: when it began. */
  private readonly dueSince = new Map<string, Moment>();
  /** When it last sent its periodic message to each node. */
  protected readonly told = new Map<NodeId, Moment>();

  constructor(self: NodeId, options: T['options'], shared: Shared, findings: Findings<RuleId>) {
    this.self = self;
    this.options = options;
    this.shared = shared;
    this.findings = findings;
  }

  protected abstract judge(handler: MonitoredHandler<T>): void;
  /** Notes what a handler may have promised before a crash interrupted it. */
  protected interrupted(_handler: MonitoredHandler<T>): void {}

  handled({ at, ref, before, after }: Facts<T>['handled'], handler: MonitoredHandler<T>): void {
    this.now = { at: toMillis(at), ref, lazyWrites: handler.lazyWrites };
    if (before === null) this.boot = this.now;
    this.before = before ?? after;
    this.after = after;
    this.judge(handler);
  }

  crashed({ at, ref }: Facts['crash'], handler: MonitoredHandler<T>): void {
    // What it sent is a fact of the handler. During a slow write, other events come between that and the crash.
    const [sent] = handler.sends;
    const cited = sent === undefined ? ref : refOf(eventOf(sent.ref), 0);
    this.now = { at: toMillis(at), ref: cited, lazyWrites: handler.lazyWrites };
    this.interrupted(handler);
  }

  resumed({ at }: Facts['resume']): void {
    if (!this.isWaking) this.pausedAt = this.now.at;
    this.resumedAt = toMillis(at);
    this.dueSince.clear();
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

  /** The writes of one of its own handlers that a crash may have undone since. */
  protected undoneWrites(moment: Moment | undefined): readonly Ref[] {
    return moment !== undefined && moment.ref < this.boot.ref ? (moment.lazyWrites ?? []) : [];
  }

  /** The current handler violates the rule. `since`: the event that it contradicts. */
  protected fail(rule: RuleId, evidence: HandlerEvidence, description: Description, since = this.now): void {
    this.findings.violated(rule, new Violation({ facts: [since.ref, this.now.ref], ...evidence }, description));
  }

  /** Like `fail`, for something that the node could have done in any handler `since` then. */
  protected overdue(rule: RuleId, { must, absent, description }: Missed, since: Moment): void {
    this.findings.violated(rule, new Overdue({ nodes: [this.self], must, absent, since: since.ref }, description));
  }

  protected exercised(rule: RuleId): void {
    this.findings.exercised(rule);
  }

  /**
   * Fails if `isDue` stays true for longer than `limit`. `key` tells this deadline from the monitor's others. `missed`
   * is called only then, with the time that the node has had.
   */
  protected deadline(
    rule: RuleId,
    key: string,
    isDue: boolean,
    limit: OrPlain<Millis>,
    missed: (waited: Millis) => Missed,
  ): void {
    if (!isDue && this.dueSince.size === 0) return;
    const since = this.dueSince.get(key);
    if (!isDue) this.dueSince.delete(key);
    else if (since === undefined) this.dueSince.set(key, this.now);
    else if (this.age(since) > limit) this.overdue(rule, missed(this.age(since)), since);
  }

  /**
   * Fails if a recipient gets no message of these types for 1.5 periods. Call it before adding the handler's messages
   * to `told`.
   */
  protected periodic(
    rule: RuleId,
    types: readonly string[],
    recipients: readonly NodeId[],
    describe: (gap: Gap) => Description,
  ): void {
    for (const to of recipients) {
      const last = this.told.get(to) ?? this.boot;
      if (to === this.self || this.now.at - Math.max(last.at, this.resumedAt) <= this.periods(1.5)) continue;
      const must = `send its next ${listOf(types, 'or')} to ${to}`;
      const description = describe({ node: this.self, to, types, silence: this.age(last) });
      this.overdue(rule, { must, absent: { kind: 'send', types, to: [to] }, description }, last);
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

  handled(fact: Facts<T>['handled'], handler: MonitoredHandler<T>): void {
    if (fact.after !== fact.before) {
      this.statuses.set(fact.node, fact.after);
      this.changes.set(fact.node, fact.ref);
    }
    for (const it of this.monitorsOf(fact.node)) it.handled(fact, handler);
  }

  crashed(fact: Facts['crash'], handler: MonitoredHandler<T>): void {
    for (const it of this.monitorsOf(fact.node)) it.crashed(fact, handler);
    this.running.delete(fact.node);
    this.statuses.delete(fact.node);
    this.changes.set(fact.node, fact.ref);
  }

  resumed(fact: Facts['resume']): void {
    for (const it of this.monitorsOf(fact.node)) it.resumed(fact);
  }
}
