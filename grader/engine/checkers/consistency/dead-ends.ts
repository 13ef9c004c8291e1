/** The dead ends of a search, to be shown in a report. */

export interface DeadEnd {
  readonly order: readonly number[];
  readonly state: unknown;
  /** The answered operations that could have come next, but whose answers do not fit; the earliest answer first. */
  readonly blocked: readonly number[];
}

const deadEndsMax = 3;

/** Keeps the dead ends that left the fewest answers unplaced: for each state, the first one found. */
export class Furthest {
  deadEnds: DeadEnd[] = [];
  private left = Number.POSITIVE_INFINITY;

  add(order: readonly number[], state: unknown, blocked: readonly number[], left: number): void {
    if (left > this.left) return;
    if (left < this.left) this.deadEnds = [];
    this.left = left;
    if (this.deadEnds.length < deadEndsMax && !this.deadEnds.some((it) => it.state === state))
      this.deadEnds.push({ order: [...order], state, blocked: [...blocked] });
  }
}
