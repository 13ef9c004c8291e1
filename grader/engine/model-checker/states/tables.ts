/**
 * Tables that are small and fast enough for millions of states: numbers for strings, lists of numbers, numbers by
 * pairs.
 */

/** String → number, from 0, in the order in which the strings first appear. */
export class Interner {
  private readonly numbers = new Map<string, number>();

  get size(): number {
    return this.numbers.size;
  }

  /** The number of the string. Calls `onNew` if the string is new. */
  of(text: string, onNew: () => void = () => {}): number {
    let number = this.numbers.get(text);
    if (number === undefined) {
      number = this.numbers.size;
      this.numbers.set(text, number);
      onNew();
    }
    return number;
  }
}

/** A list of Int32 numbers that grows by doubling. */
export class IntList {
  data: Int32Array;
  length = 0;

  constructor(capacity = 1024) {
    this.data = new Int32Array(capacity);
  }

  push(value: number): void {
    if (this.length === this.data.length) this.reserve(1);
    this.data[this.length++] = value;
  }

  /** Makes room for `more` numbers. */
  reserve(more: number): void {
    if (this.length + more <= this.data.length) return;
    const bigger = new Int32Array(Math.max(this.length + more, 2 * this.data.length));
    bigger.set(this.data);
    this.data = bigger;
  }
}

/** List of numbers → number, from 0, in the order in which the lists first appear. All lists have the same length. */
export class TupleInterner {
  private readonly length: number;
  private readonly items = new IntList();
  /** Indexed by hash, then by position among the lists with that hash. */
  private readonly numbers = new PairMap();

  constructor(length: number) {
    this.length = length;
  }

  item(tuple: number, index: number): number {
    return this.items.data[tuple * this.length + index] as number; // a result of `of`
  }

  of(items: readonly number[]): number {
    const hash = items.reduce(hashPair, 1) >>> 1;
    for (let nth = 0; ; nth++) {
      const known = this.numbers.get(hash, nth);
      if (known === ABSENT) return this.add(items, hash, nth);
      if (items.every((item, index) => item === this.item(known, index))) return known;
    }
  }

  private add(items: readonly number[], hash: number, nth: number): number {
    const tuple = this.items.length / this.length;
    for (const item of items) this.items.push(item);
    this.numbers.set(hash, nth, tuple);
    return tuple;
  }
}

/** What `PairMap.get` returns for an unknown pair. */
export const ABSENT = -0x80000000;

/** Pair of numbers ≥ 0 → number, in an open-addressed table that grows by doubling. */
export class PairMap {
  private mask = 1023;
  private count = 0;
  private data = new Int32Array(3 * 1024).fill(-1);

  get(a: number, b: number): number {
    const { data, mask } = this;
    for (let at = hashPair(a, b) & mask; ; at = (at + 1) & mask) {
      const found = data[3 * at] as number; // at ≤ mask
      if (found === a && data[3 * at + 1] === b) return data[3 * at + 2] as number;
      if (found === -1) return ABSENT;
    }
  }

  /** The pair must be absent. */
  set(a: number, b: number, value: number): void {
    if (++this.count * 5 > this.mask * 3) this.grow();
    this.put(a, b, value);
  }

  private put(a: number, b: number, value: number): void {
    const { data, mask } = this;
    let at = hashPair(a, b) & mask;
    while (data[3 * at] !== -1) at = (at + 1) & mask;
    data[3 * at] = a;
    data[3 * at + 1] = b;
    data[3 * at + 2] = value;
  }

  private grow(): void {
    const old = this.data;
    this.mask = 2 * this.mask + 1;
    this.data = new Int32Array(3 * (this.mask + 1)).fill(-1);
    for (let at = 0; at < old.length; at += 3) {
      if (old[at] !== -1) this.put(old[at] as number, old[at + 1] as number, old[at + 2] as number); // at < length
    }
  }
}

function hashPair(a: number, b: number): number {
  let h = Math.imul(a, 0x9e3779b1) ^ Math.imul(b, 0x85ebca77);
  h = Math.imul(h ^ (h >>> 15), 0x2c1b3c6d);
  return h ^ (h >>> 13);
}
