/** The configurations that a search has visited, so that it never visits one twice (Lowe 2017). */

/**
 * The steps that all searches of one verdict may still take: an operation that could come next, or a configuration that
 * is compared with a known one.
 */
export interface Budget {
  left: number;
}

/**
 * A configuration is a state plus the set of placed operations. The answered operations that may come next determine
 * which answered operations are placed: all the others that were invoked before the first outstanding answer. They can
 * therefore represent that set, and the key does not need a bit per operation.
 */
export class VisitedConfigurations {
  /** Hash → where its latest entry starts. */
  private readonly latest = new Map<number, number>();
  /**
   * Packed entries. Each has the offset of the previous entry with this hash, the state, the number of operations that
   * may come next, those operations, and `openPlaced`.
   */
  private readonly entries: number[] = [];

  /**
   * Whether the search has been here before, perhaps with fewer unanswered operations placed. If so, it could do
   * whatever it can do now.
   */
  has(state: number, answered: readonly number[], openPlaced: Int32Array, budget: Budget): boolean {
    const { entries } = this;
    for (let at = this.latest.get(hashOf(state, answered)) ?? -1; at !== -1; at = entries[at] as number) {
      budget.left--;
      if (entries[at + 1] !== state || entries[at + 2] !== answered.length) continue;
      let from = at + 3;
      let known = true;
      for (let i = 0; known && i < answered.length; i++) known = entries[from++] === answered[i];
      for (let i = 0; known && i < openPlaced.length; i++)
        known = ((entries[from++] as number) & ~(openPlaced[i] as number)) === 0; // as many as open words
      if (known) return true;
    }
    return false;
  }

  add(state: number, answered: readonly number[], openPlaced: Int32Array): void {
    const { entries } = this;
    const hash = hashOf(state, answered);
    const at = entries.length;
    entries.push(this.latest.get(hash) ?? -1, state, answered.length);
    for (const it of answered) entries.push(it);
    for (const it of openPlaced) entries.push(it);
    this.latest.set(hash, at);
  }
}

function hashOf(state: number, answered: readonly number[]): number {
  let hash = state;
  for (const it of answered) hash = (Math.imul(hash, 0x01000193) ^ it) & 0x3fffffff;
  return hash;
}
