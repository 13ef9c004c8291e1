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
import { Makers, type Provenance } from './provenance.ts';

/** An operation whose answer is correct in only one state. */
interface Seer {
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
  private readonly makers: Makers;
  /** Sorted by key, so that keys with the same prefix are neighbours. */
  private readonly seers: readonly Seer[];
  private readonly isSeer = new Set<number>();
  /** For each operation, the seers that need it. */
  private readonly neededBy = new Map<number, Seer[]>();
  /** Set if some answer only rules a state out, in which case nothing may be placed early. */
  private readonly negative: boolean;
  /** The provenance of every seer's state is known. */
  private readonly clear: boolean;
  /**
   * An answer whose required state was not produced in time, which makes searching unnecessary. The earliest, if
   * there are several.
   */
  readonly unexplained: number | undefined;

  constructor(operations: readonly Operation<unknown>[], model: AnyModel, frontier: Frontier) {
    this.frontier = frontier;
    this.makers = new Makers(operations, model);
    const known = new Map<string, Seer['from']>();
    const seers: Seer[] = [];
    let negative = false;
    for (const [i, { input, answer }] of operations.entries()) {
      const key = model.sees?.(input, answer?.output);
      const reads = answer !== undefined && model.reads?.(input, answer.output) === true;
      if (key === undefined) negative ||= reads;
      else {
        if (!known.has(key)) known.set(key, this.makers.of(key));
        seers.push({ operation: i, key, open: answer === undefined, reads, from: known.get(key) });
      }
    }
    this.negative = negative;
    this.clear = [...known.values()].every((it) => it !== undefined);
    this.seers = seers.sort((a, b) => (a.key < b.key ? -1 : a.key > b.key ? 1 : a.operation - b.operation));
    for (const seer of seers) this.note(seer);
    const ends = (it: Seer) => answeredAt(operations[it.operation] as Operation<unknown>); // a seer is one of them
    const unexplained = seers.filter(
      (it) => !it.open && !this.makers.inTime(it, (maker) => (operations[maker]?.asked ?? 0) <= ends(it)),
    );
    this.unexplained = unexplained.sort((a, b) => ends(a) - ends(b) || a.operation - b.operation)[0]?.operation;
  }

  private note(seer: Seer): void {
    this.isSeer.add(seer.operation);
    if (seer.from === undefined || seer.from === 'impossible') return;
    for (const maker of seer.from.makers) {
      addTo(this.neededBy, maker, seer);
    }
  }

  /** An answer that becomes impossible when `move` is placed, which changes the state `from` into `to`. */
  loses(move: number, from: string, to: string): number | undefined {
    for (const seer of this.neededBy.get(move) ?? []) if (this.isLost(seer, move, to)) return seer.operation;
    // The seers that could still have been satisfied by appending to the state: their keys start with `from`, but not
    // with `to`.
    const grows = to.startsWith(from);
    for (let i = this.firstOf(from); i < this.seers.length; i++) {
      const seer = this.seers[i] as Seer; // an index into the list
      if (!seer.key.startsWith(from)) break;
      if (grows && seer.key.startsWith(to)) i = this.afterLastOf(to, i) - 1;
      else if (this.isLost(seer, move, to)) return seer.operation;
    }
    return undefined;
  }

  private isLost(seer: Seer, move: number, to: string): boolean {
    return (
      !seer.open &&
      seer.operation !== move &&
      !this.frontier.isPlaced(seer.operation) &&
      !seer.key.startsWith(to) &&
      !this.canBeMade(seer, move)
    );
  }

  /**
   * Whether `move` can safely be placed now: no unplaced answer needs the state `from`, and all answers that need
   * what `move` makes are available. The reason: take an order in which `move` comes later, and put `move` first. The
   * operation that was first overwrites the state (or is overwritten unseen), and still does so after `move`. Where
   * `move` used to be, the operation after it now overwrites the state that `move` would have overwritten.
   */
  harmless(move: number, from: string, answered: readonly number[]): boolean {
    if (this.negative || this.isSeer.has(move) || this.unplaced(from, () => true)) return false;
    const key = this.makers.bringers.textOf.get(move);
    if (key === undefined) return this.makers.adds(move) && this.clear && !this.neededBy.has(move);
    return !this.unplaced(key, (seer) => seer.key !== key || !seer.reads || !answered.includes(seer.operation));
  }

  /** Whether an earlier state can be rebuilt from scratch using only unplaced operations. */
  private canBeMade({ key, from }: Seer, move: number): boolean {
    if (from === 'impossible') return false;
    if (from !== undefined) return !from.initial && this.free(from.makers, move) === from.makers.length;
    return this.makers.bringers.at(key, 0).some(({ by }) => this.free(by, move) > 0);
  }

  /** How many of `makers` are unplaced when `move` is placed. */
  private free(makers: readonly number[], move: number): number {
    let free = 0;
    for (const it of makers) if (it !== move && !this.frontier.isPlaced(it)) free++;
    return free;
  }

  /** Whether `test` holds for an unplaced seer whose key starts with `key`. */
  private unplaced(key: string, test: (seer: Seer) => boolean): boolean {
    for (let i = this.firstOf(key); i < this.seers.length; i++) {
      const seer = this.seers[i] as Seer; // an index into the list
      if (!seer.key.startsWith(key)) return false;
      if (!this.frontier.isPlaced(seer.operation) && test(seer)) return true;
    }
    return false;
  }

  /** The first index in `seers` whose key is `key` or comes after it. */
  private firstOf(key: string): number {
    let from = 0;
    let to = this.seers.length;
    while (from < to) {
      const middle = (from + to) >> 1;
      if ((this.seers[middle] as Seer).key >= key)
        to = middle; // as above
      else from = middle + 1;
    }
    return from;
  }

  /**
   * The first index in `seers` after `from` whose key does not start with `key`. The key at `from` must start with it.
   */
  private afterLastOf(key: string, from: number): number {
    let low = from;
    let high = this.seers.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.seers[middle] as Seer).key.startsWith(key))
        low = middle + 1; // as above
      else high = middle;
    }
    return low;
  }
}
