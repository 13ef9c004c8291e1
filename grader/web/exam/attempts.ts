/** All the moves that a student has tried. Each move is stored once, however often they undo and go on. */

/** Oldest first. A string makes that move, and a number goes back to the position after that many moves. */
export type History = readonly (string | number)[];

/** What to add to a history that ends with the moves `before`, so that it ends with `after`. */
export function stepsBetween(before: readonly string[], after: readonly string[]): History {
  const firstOther = before.findIndex((move, nth) => move !== after[nth]);
  return firstOther < 0 ? after.slice(before.length) : [firstOther, ...after.slice(firstOther)];
}

/** A real attempt is far shorter, but a forged history must not fill the examiner's memory. */
export const ATTEMPT_MOVES_MAX = 200;

/**
 * Each run as it was just before the student went back, and the final one. Oldest first, and none is empty. `latest`:
 * how many to return at most.
 */
export function attemptsIn(history: History, latest = Number.POSITIVE_INFINITY): string[][] {
  const isEnd = (step: History[number], nth: number) =>
    typeof step === 'string' && typeof history[nth + 1] !== 'string';
  let left = history.filter(isEnd).length;
  const attempts: string[][] = [];
  const moves: string[] = [];
  for (const [nth, step] of history.entries()) {
    if (typeof step === 'number') moves.splice(step);
    else moves.push(step);
    if (isEnd(step, nth) && left-- <= latest) attempts.push(moves.slice(0, ATTEMPT_MOVES_MAX));
  }
  return attempts;
}
