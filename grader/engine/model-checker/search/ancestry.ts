/** Where each state of a search came from: its parent, and the index of the step among the parent's steps. */

/** The maximum number of steps that one state can have: their indexes are 16 bits wide. */
export const STEPS_MAX = 0xffff;

/** A path to a state: the root where it begins, and each step's index in what `Machine.fill` lists. */
export interface Path {
  readonly root: number;
  readonly steps: readonly number[];
}

export class Ancestry {
  private readonly parents = new Chunks((size) => new Uint32Array(size));
  private readonly steps = new Chunks((size) => new Uint16Array(size));
  private roots = 0;

  /** Roots come before all other states. */
  addRoot(): void {
    this.roots++;
    this.add(0, 0);
  }

  /** Adds the next state. States are numbered from 0, in the order in which they are added. */
  add(parent: number, step: number): void {
    this.parents.push(parent);
    this.steps.push(step);
  }

  /** The path to that state, followed by the steps `more`. */
  pathTo(state: number, more: readonly number[]): Path {
    const steps = [...more].reverse();
    let at = state;
    while (at >= this.roots) {
      steps.push(this.steps.get(at));
      at = this.parents.get(at);
    }
    return { root: at, steps: steps.reverse() };
  }
}

type Chunk = Uint32Array | Uint16Array;
const CHUNK = 1 << 18;

/** A list of small numbers that grows without copying. */
class Chunks {
  private readonly make: (size: number) => Chunk;
  private readonly chunks: Chunk[] = [];
  private last: Chunk;
  private free = CHUNK;

  constructor(make: (size: number) => Chunk) {
    this.make = make;
    this.last = make(0);
  }

  push(value: number): void {
    if (this.free === CHUNK) {
      this.last = this.make(CHUNK);
      this.chunks.push(this.last);
      this.free = 0;
    }
    this.last[this.free++] = value;
  }

  get(place: number): number {
    return this.chunks[Math.floor(place / CHUNK)]?.[place % CHUNK] ?? 0;
  }
}
