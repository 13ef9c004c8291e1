/** Numbers for everything that can happen to a node. The search stores and compares only these. */
import type { Json } from '#contract';
import { inOriginalOrder } from '../../base/key-order.ts';
import { type CallKind, MESSAGE, REQUEST, START, TIMER } from '../../simulator/effects.ts';
import { Interner, IntList } from './tables.ts';

/** An event other than the four kinds that run a handler. */
export const CRASH = 4;
/** Wakes the workload; no node takes part. */
export const WAKE = 5;
export type EventKind = CallKind | typeof CRASH | typeof WAKE;

export interface ExploredEvent {
  readonly kind: EventKind;
  /** Index of the node; −1 for WAKE. */
  readonly node: number;
  /**
   * START: the number that identifies the storage contents. REQUEST, MESSAGE: JSON data. TIMER, WAKE: a name. CRASH:
   * null.
   */
  readonly subject: Json;
  /** Index of the sender, for MESSAGE; otherwise −1. */
  readonly from: number;
  /** What `random()` returns in the handler, call by call. */
  readonly outcomes: readonly number[];
}

const canonicalKeyOf = ({ node, from, subject }: Pick<ExploredEvent, 'node' | 'from' | 'subject'>): string =>
  JSON.stringify([node, from, subject]);

export class Events {
  private readonly numbers = new Interner();
  private readonly all: ExploredEvent[] = [];
  /** In how many key orders each message has been sent, by `canonicalKeyOf`. */
  private readonly orders = new Map<string, number>();
  /** Maps an event's number to the same event without outcomes. */
  readonly bare = new IntList();

  at(event: number): ExploredEvent {
    return this.all[event] as ExploredEvent; // numbers come from `of`
  }

  start = (node: number, left: number): number => this.of(START, node, left, -1);
  request = (node: number, request: Json): number => this.of(REQUEST, node, request, -1);
  message = (node: number, message: Json, from: number): number => this.of(MESSAGE, node, message, from);
  timer = (node: number, name: string): number => this.of(TIMER, node, name, -1);
  crash = (node: number): number => this.of(CRASH, node, null, -1);
  wake = (key: string): number => this.of(WAKE, -1, key, -1);

  /** The same event, where the next call of `random()` returns `outcome`. */
  withOutcome(event: number, outcome: number): number {
    const { kind, node, subject, from, outcomes } = this.at(event);
    return this.of(kind, node, subject, from, [...outcomes, outcome], this.bare.data[event]);
  }

  /** Whether this message has also been sent on the same link with its keys in another order. */
  hasOtherOrder(event: number): boolean {
    return (this.orders.get(canonicalKeyOf(this.at(event))) ?? 0) > 1;
  }

  /** Messages that differ only in the order of their keys are different events, because a program can see it. */
  private of(
    kind: EventKind,
    node: number,
    subject: Json,
    from: number,
    outcomes: readonly number[] = [],
    bare?: number,
  ): number {
    const text = JSON.stringify(inOriginalOrder(subject));
    return this.numbers.of(`${kind} ${node} ${from} ${outcomes.join()} ${text}`, () => {
      this.bare.push(bare ?? this.all.length);
      this.all.push({ kind, node, subject, from, outcomes });
      if (kind !== MESSAGE || bare !== undefined) return;
      const key = canonicalKeyOf({ node, from, subject });
      this.orders.set(key, (this.orders.get(key) ?? 0) + 1);
    });
  }
}
