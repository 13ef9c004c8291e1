/** The fingerprints of the states that a search has seen (`states/hashes.ts` says how they are made). */
import { LANES } from '../states/hashes.ts';

/**
 * An upper bound on the probability that two of n states share a 96-bit fingerprint: n²/2⁹⁷. Even for the largest
 * search that a model may ask for (2·10⁹ states), it is below 10⁻¹⁰.
 */
export function collisionBound(states: number): number {
  let bound = (states * states) / 2;
  for (let lane = 0; lane < LANES; lane++) bound /= 0x1_0000_0000;
  return bound;
}

/** The table grows at this load factor. Above it, probing gets slow. */
const LOAD_FACTOR_MAX = 0.72;

/** A set of fingerprints: open addressing in one flat array, which never grows much beyond what `statesMax` needs. */
export class Visited {
  size = 0;
  /**
   * Array elements per state: its lanes and, optionally, its number. They are adjacent, so reading the number costs
   * nothing extra.
   */
  private readonly stride: number;
  private readonly capacityMax: number;
  private capacity: number;
  private growAt: number;
  private data: Int32Array;
  /** Only if `numbered`: the number of the state that `add` was last called with. */
  last = 0;

  /**
   * `statesMax`: the number of states that a search may see; only a few more are ever added. `numbered`: also store the
   * number of each state.
   */
  constructor(statesMax: number, numbered = false) {
    this.stride = LANES + (numbered ? 1 : 0);
    this.capacityMax = Math.ceil(statesMax / LOAD_FACTOR_MAX) + 16;
    this.capacity = Math.min(this.capacityMax, 1 << 16);
    this.growAt = Math.floor(this.capacity * LOAD_FACTOR_MAX);
    this.data = new Int32Array(this.capacity * this.stride);
  }

  /** Returns true if the state is new, in which case it is given `number`. */
  add(a: number, b: number, c: number, number: number): boolean {
    if (this.size >= this.growAt) this.grow();
    if (!this.put(a, b, c, number)) return false;
    this.size++;
    return true;
  }

  private put(a: number, b: number, c: number, number: number): boolean {
    const { data, stride, capacity } = this;
    // All zeros marks an empty slot.
    const first = a === 0 ? 1 : a;
    let at = Math.floor((first >>> 0) * (capacity / 0x1_0000_0000));
    for (;;) {
      const base = at * stride;
      const found = data[base] as number; // at < capacity
      if (found === 0) {
        data[base] = first;
        data[base + 1] = b;
        data[base + 2] = c;
        if (stride > LANES) {
          data[base + LANES] = number;
          this.last = number;
        }
        return true;
      }
      if (found === first && data[base + 1] === b && data[base + 2] === c) {
        if (stride > LANES) this.last = data[base + LANES] as number; // at < capacity
        return false;
      }
      at = at + 1 === capacity ? 0 : at + 1;
    }
  }

  private grow(): void {
    const { data, stride } = this;
    // The steps of one state may exceed the bound: there must be room for them too.
    const most = this.capacity < this.capacityMax ? this.capacityMax : 2 * this.capacity;
    this.capacity = Math.min(most, 2 * this.capacity);
    this.growAt = Math.floor(this.capacity * LOAD_FACTOR_MAX);
    this.data = new Int32Array(this.capacity * stride);
    for (let at = 0; at < data.length; at += stride) {
      // At < length.
      if (data[at] !== 0) this.put(data[at] as number, data[at + 1] ?? 0, data[at + 2] ?? 0, data[at + LANES] ?? 0);
    }
  }
}
