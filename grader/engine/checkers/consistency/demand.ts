/**
 * What the unplaced answers require of future states. A read that returned v needs the state v: an order that
 * leaves v while nothing can bring it back has failed, though the search would only notice much later. And a write that
 * no answer needs can be placed immediately, without trying every position. Only for models that say what an answer
 * `sees` and what an input `brings` and `adds`. If all written values differ, the search has nothing left to guess
 * (Gibbons and Korach 1997, for registers: all operations of one value are placed together).
 */
import { addTo } from '../../base/groups.ts';
import type { Frontier } from './frontier.ts';
import { answeredAt, type Operation } from './history.ts';
import type { AnyModel } from './model.ts';
import { Producers, type Provenance } from './provenance.ts';

/** An operation whose answer is correct in only one state. */
interface Consumer {
  readonly operation: number;
  /** The key of that state. */
  readonly key: string;
  /** It has no answer, so it may be left out. */
  readonly open: boolean;
  /** It leaves the state as it is. */
  readonly reads: boolean;
  readonly from: Provenance | 'impossible' | undefined;
}

export class Demand {
  private readonly frontier: Frontier;
  private readonly producers: Producers;
  /** Sorted by key, so that keys with the same prefix are neighbours. */
  private readonly consumers: readonly Consumer[];
  private readonly isConsumer = new Set<number>();
  /** For each operation, the consumers that need it. */
  private readonly neededBy = new Map<number, Consumer[]>();
  /** Set if some answer only rules a state out, in which case nothing may be placed early. */
  private readonly hasExclusions: boolean;
  /** The provenance of every consumer's state is known. */
  private readonly knowsAllProvenances: boolean;
  /**
   * An answer whose required state was not produced in time, which makes searching unnecessary. The earliest, if
   * there are several.
   */
  readonly unexplained: number | undefined;

  constructor(operations: readonly Operation<unknown>[], model: AnyModel, frontier: Frontier) {
    this.frontier = frontier;
    this.producers = new Producers(operations, model);
    const known = new Map<string, Consumer['from']>();
    const consumers: Consumer[] = [];
    let hasExclusions = false;
    for (const [i, { input, answer }] of operations.entries()) {
      const key = model.sees?.(input, answer?.output);
      const reads = answer !== undefined && model.reads?.(input, answer.output) === true;
      if (key === undefined) hasExclusions ||= reads;
      else {
        if (!known.has(key)) known.set(key, this.producers.of(key));
        consumers.push({ operation: i, key, open: answer === undefined, reads, from: known.get(key) });
      }
    }
    this.hasExclusions = hasExclusions;
    this.knowsAllProvenances = [...known.values()].every((it) => it !== undefined);
    this.consumers = consumers.sort((a, b) => {
      if (a.key === b.key) return a.operation - b.operation;
      return a.key < b.key ? -1 : 1;
    });
    for (const consumer of consumers) this.register(consumer);
    const ends = (it: Consumer) => answeredAt(operations[it.operation] as Operation<unknown>); // one of them
    const unexplained = consumers.filter(
      (it) => !it.open && !this.producers.inTime(it, (producer) => (operations[producer]?.asked ?? 0) <= ends(it)),
    );
    this.unexplained = unexplained.sort((a, b) => ends(a) - ends(b) || a.operation - b.operation)[0]?.operation;
  }

  private register(consumer: Consumer): void {
    this.isConsumer.add(consumer.operation);
    if (consumer.from === undefined || consumer.from === 'impossible') return;
    for (const producer of consumer.from.producers) {
      addTo(this.neededBy, producer, consumer);
    }
  }

  /** An answer that becomes impossible when `move` is placed, which changes the state `from` into `to`. */
  answerLostBy(move: number, from: string, to: string): number | undefined {
    for (const consumer of this.neededBy.get(move) ?? [])
      if (this.isLost(consumer, move, to)) return consumer.operation;
    // The consumers that could still have been satisfied by appending to the state: their keys start with `from`, but
    // not with `to`.
    const grows = to.startsWith(from);
    for (let i = this.lowerBound(from); i < this.consumers.length; i++) {
      const consumer = this.consumers[i] as Consumer; // an index into the list
      if (!consumer.key.startsWith(from)) break;
      if (grows && consumer.key.startsWith(to)) i = this.endOfPrefix(to, i) - 1;
      else if (this.isLost(consumer, move, to)) return consumer.operation;
    }
    return undefined;
  }

  private isLost(consumer: Consumer, move: number, to: string): boolean {
    return (
      !consumer.open &&
      consumer.operation !== move &&
      !this.frontier.isPlaced(consumer.operation) &&
      !consumer.key.startsWith(to) &&
      !this.canBeMade(consumer, move)
    );
  }

  /**
   * Whether `move` can safely be placed now: no unplaced answer needs the state `from`, and all answers that need
   * what `move` makes are available. The reason: take an order in which `move` comes later, and put `move` first. The
   * operation that was first overwrites the state (or is overwritten unseen), and still does so after `move`. Where
   * `move` used to be, the operation after it now overwrites the state that `move` would have overwritten.
   */
  canPlaceNow(move: number, from: string, answered: readonly number[]): boolean {
    if (this.hasExclusions || this.isConsumer.has(move) || this.someUnplaced(from, () => true)) return false;
    const key = this.producers.bringers.byOperation.get(move);
    if (key === undefined) return this.producers.adds(move) && this.knowsAllProvenances && !this.neededBy.has(move);
    return !this.someUnplaced(
      key,
      (consumer) => consumer.key !== key || !consumer.reads || !answered.includes(consumer.operation),
    );
  }

  /** Whether an earlier state can be rebuilt from scratch using only unplaced operations. */
  private canBeMade({ key, from }: Consumer, move: number): boolean {
    if (from === 'impossible') return false;
    if (from !== undefined) return !from.initial && this.countUnplaced(from.producers, move) === from.producers.length;
    return this.producers.bringers.at(key, 0).some(({ by }) => this.countUnplaced(by, move) > 0);
  }

  /** How many of `producers` are unplaced when `move` is placed. */
  private countUnplaced(producers: readonly number[], move: number): number {
    let free = 0;
    for (const it of producers) if (it !== move && !this.frontier.isPlaced(it)) free++;
    return free;
  }

  /** Whether `test` holds for an unplaced consumer whose key starts with `key`. */
  private someUnplaced(key: string, test: (consumer: Consumer) => boolean): boolean {
    for (let i = this.lowerBound(key); i < this.consumers.length; i++) {
      const consumer = this.consumers[i] as Consumer; // an index into the list
      if (!consumer.key.startsWith(key)) return false;
      if (!this.frontier.isPlaced(consumer.operation) && test(consumer)) return true;
    }
    return false;
  }

  /** The first index in `consumers` whose key is `key` or comes after it. */
  private lowerBound(key: string): number {
    let from = 0;
    let to = this.consumers.length;
    while (from < to) {
      const middle = (from + to) >> 1;
      const consumer = this.consumers[middle] as Consumer; // middle < length
      if (consumer.key >= key) to = middle;
      else from = middle + 1;
    }
    return from;
  }

  /**
   * The first index in `consumers` after `from` whose key does not start with `key`. The key at `from` must start with
   * it.
   */
  private endOfPrefix(key: string, from: number): number {
    let low = from;
    let high = this.consumers.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const consumer = this.consumers[middle] as Consumer; // middle < length
      if (consumer.key.startsWith(key)) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
