/**
 * The operations that may come next in an order under construction: those that no unplaced operation must precede. An
 * operation must precede another of its group when it was answered before the other was invoked. A single group gives
 * real-time order (linearizability), a group for each client gives program order (sequential consistency).
 *
 * As in Wing and Gong, Lowe, and Porcupine, each group is a linked list of the requests and answers of its unplaced
 * operations, in time order: anything invoked before the first answer may come next.
 *
 * The arrays have an element for every operation or list node, so the casts below only remove `undefined`.
 */
import { answeredAt, type Operation } from './history.ts';

export class Frontier {
  /** Answered operations not yet placed. */
  left = 0;
  /** A bit for each operation without an answer: whether it is placed. */
  readonly openPlaced: Int32Array;
  private readonly operations: readonly Operation<unknown>[];
  /**
   * The neighbours in the lists. The request of operation i has the number i, its answer n + i; then come the heads.
   */
  private readonly next: Int32Array;
  private readonly previous: Int32Array;
  private readonly heads: readonly number[];
  private readonly placed: Uint8Array;
  /** The rank of each answer among all answers, or -1 if there is none. */
  private readonly ranks: Int32Array;
  /** For an operation without an answer: the index of its bit in `openPlaced`. */
  private readonly bits: Int32Array;
  /** For an operation without an answer: the latest one before it with the same input, or -1 if there is none. */
  private readonly twins: Int32Array;

  constructor(operations: readonly Operation<unknown>[], groupOf: (operation: Operation<unknown>) => string) {
    const n = operations.length;
    this.operations = operations;
    const asked = Float64Array.from(operations, (it) => it.asked);
    const ends = Float64Array.from(operations, answeredAt);
    const byTime = (times: Float64Array) => (a: number, b: number) =>
      (times[a] as number) - (times[b] as number) || a - b;
    const ids = operations.map((_, i) => i);
    const requests = [...ids].sort(byTime(asked));
    const answers = ids.filter((i) => ends[i] !== Number.POSITIVE_INFINITY).sort(byTime(ends));
    this.left = answers.length;
    this.placed = new Uint8Array(n);
    this.ranks = new Int32Array(n).fill(-1);
    for (const [rank, i] of answers.entries()) this.ranks[i] = rank;
    this.bits = new Int32Array(n);
    this.twins = new Int32Array(n).fill(-1);
    this.openPlaced = new Int32Array((n - answers.length + 31) >> 5);
    const lasts = new Map<string, number>();
    const heads: number[] = [];
    this.next = new Int32Array(3 * n + 1).fill(-1);
    this.previous = new Int32Array(3 * n + 1).fill(-1);
    const append = (node: number, group: string) => {
      let last = lasts.get(group);
      if (last === undefined) {
        last = 2 * n + heads.length;
        heads.push(last);
      }
      this.next[last] = node;
      this.previous[node] = last;
      lasts.set(group, node);
    };
    const latest = new Map<string, number>();
    let answered = 0;
    let open = 0;
    for (const i of requests) {
      // Equal times are concurrent: requests come before answers.
      while (answered < answers.length && (ends[answers[answered] as number] as number) < (asked[i] as number)) {
        const before = answers[answered++] as number; // answered < length
        append(n + before, groupOf(operations[before] as Operation<unknown>));
      }
      const operation = operations[i] as Operation<unknown>;
      const group = groupOf(operation);
      append(i, group);
      if (this.ranks[i] !== -1) continue;
      this.bits[i] = open++;
      const same = `${group} ${JSON.stringify(operation.input)}`;
      this.twins[i] = latest.get(same) ?? -1;
      latest.set(same, i);
    }
    for (const i of answers.slice(answered)) append(n + i, groupOf(operations[i] as Operation<unknown>));
    this.heads = heads;
  }

  /**
   * Fills in the answered operations that may come next, the earliest answer first; then those without an answer. Of
   * several unanswered ones with the same input, only the first is listed, since it can do whatever the others can.
   */
  available(answered: number[], open: number[]): void {
    const { next, ranks, twins, placed } = this;
    const n = this.operations.length;
    for (const head of this.heads) {
      for (let i = next[head] as number; i >= 0 && i < n; i = next[i] as number) {
        const rank = ranks[i] as number;
        if (rank === -1) {
          const twin = twins[i] as number;
          if (twin === -1 || placed[twin] === 1) open.push(i);
          continue;
        }
        let at = answered.length;
        for (; at > 0 && (ranks[answered[at - 1] as number] as number) > rank; at--)
          answered[at] = answered[at - 1] as number;
        answered[at] = i;
      }
    }
  }

  rank(i: number): number {
    return this.ranks[i] ?? -1;
  }

  isPlaced(i: number): boolean {
    return this.placed[i] === 1;
  }

  place(i: number): void {
    this.placed[i] = 1;
    this.unlink(i);
    if (this.ranks[i] === -1) this.flip(i);
    else {
      this.unlink(this.operations.length + i);
      this.left--;
    }
  }

  /** Only the most recently placed operation can be undone. */
  takeBack(i: number): void {
    this.placed[i] = 0;
    if (this.ranks[i] === -1) this.flip(i);
    else {
      this.link(this.operations.length + i);
      this.left++;
    }
    this.link(i);
  }

  private flip(i: number): void {
    const bit = this.bits[i] as number;
    (this.openPlaced[bit >> 5] as number) ^= 1 << (bit & 31);
  }

  private unlink(node: number): void {
    const before = this.previous[node] as number;
    const after = this.next[node] as number;
    this.next[before] = after;
    if (after !== -1) this.previous[after] = before;
  }

  private link(node: number): void {
    const before = this.previous[node] as number;
    const after = this.next[node] as number;
    this.next[before] = node;
    if (after !== -1) this.previous[after] = node;
  }
}
