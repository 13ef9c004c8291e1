/** A FIFO queue of the states to expand, stored as fixed-size records in chunks. */

/** Records in a chunk. */
const CHUNK = 4096;

export class Frontier {
  private readonly stride: number;
  private chunks: Int32Array[] = [];
  private spare: Int32Array | undefined;
  /** Index of the next record, in the first chunk. */
  private head = 0;
  /** Index of the first free record, in the last chunk. */
  private tail = CHUNK;
  size = 0;

  constructor(stride: number) {
    this.stride = stride;
  }

  /** The chunk that contains the record just added. Valid until the next call of `add`. */
  data: Int32Array = new Int32Array(0);

  /** Adds an empty record, and returns its offset in `data`. */
  add(): number {
    if (this.tail === CHUNK) {
      this.chunks.push(this.spare ?? new Int32Array(CHUNK * this.stride));
      this.spare = undefined;
      this.tail = 0;
    }
    this.size++;
    this.data = this.chunks[this.chunks.length - 1] as Int32Array; // one was pushed
    return this.tail++ * this.stride;
  }

  /** Removes the next record and copies it into `target`. */
  take(target: Int32Array): void {
    this.peek(0, target);
    this.head++;
    if (this.head === CHUNK) {
      this.spare = this.chunks.shift();
      this.head = 0;
    }
    this.size--;
  }

  /** The number at `offset` in the next record. Infinite if there is none. */
  next(offset: number): number {
    if (this.size === 0) return Number.POSITIVE_INFINITY;
    return this.chunks[0]?.[this.head * this.stride + offset] as number; // size > 0
  }

  /** Copies the record that comes after `ahead` others into `target`. `ahead` < size. */
  peek(ahead: number, target: Int32Array): void {
    const { stride } = this;
    const place = this.head + ahead;
    const chunk = this.chunks[Math.floor(place / CHUNK)] as Int32Array; // ahead < size
    const from = (place % CHUNK) * stride;
    for (let i = 0; i < stride; i++) target[i] = chunk[from + i] as number; // i < stride
  }
}

/** All waiting states. Those that follow a violation are expanded last, when no others are left. */
export class Waiting {
  readonly later: Frontier;
  /** Whether the search has moved on to the states that follow a violation. */
  isLate = false;
  private readonly usual: Frontier;

  constructor(stride: number) {
    this.usual = new Frontier(stride);
    this.later = new Frontier(stride);
  }

  /** The queue that a new state goes into. */
  for(isAfterViolation: boolean): Frontier {
    return isAfterViolation && !this.isLate ? this.later : this.usual;
  }

  /**
   * Where the next state comes from. Late ones are taken in order of depth (at `offset`), so that paths stay
   * shortest.
   */
  next(offset: number): Frontier {
    const { usual, later } = this;
    return this.isLate && later.next(offset) <= usual.next(offset) ? later : usual;
  }
}
