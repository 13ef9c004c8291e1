/** Where the lines of a challenge's timeline run. */
import type { MoveSummary } from './position.ts';

/** A column and a node's row. Either may be a fraction. */
export interface Spot {
  readonly move: number;
  readonly lane: number;
}

/** The radius of an event's circle, in lanes. */
const EVENT_RADIUS = 0.5;
/** How far from the centre of an event an arrow may bend, in lanes. */
const DETOURS = [0.7, -0.7];

/**
 * An arrow that ran through another event would seem to start there. This returns the one bend that avoids most events,
 * or undefined if a straight arrow is as good.
 */
export function bendBetween(from: Spot, to: Spot, events: readonly Spot[]): Spot | undefined {
  const between = events.filter(({ move }) => from.move < move && move < to.move);
  const hitBy = (start: Spot, end: Spot) =>
    between.filter(({ move, lane }) => {
      const share = (move - start.move) / (end.move - start.move);
      return share > 0 && share < 1 && Math.abs(start.lane + share * (end.lane - start.lane) - lane) < EVENT_RADIUS;
    });
  const obstacles = hitBy(from, to);
  let best: { bend?: Spot; hits: number } = { hits: obstacles.length };
  for (const { move, lane } of obstacles) {
    for (const detour of DETOURS) {
      const bend = { move, lane: lane + detour };
      const hits = hitBy(from, bend).length + hitBy(bend, to).length;
      if (hits < best.hits) best = { bend, hits };
    }
  }
  return best.bend;
}

/** Splits a node's lifeline at its crashes and restarts. `from` and `to` are columns. */
export function stretchesOf(history: readonly Pick<MoveSummary, 'kind' | 'node'>[], node: string, isUpAtEnd: boolean) {
  const turns = history.flatMap((it, i) => (it.node === node && ['crash', 'restart'].includes(it.kind) ? i + 1 : []));
  return [0.5, ...turns].map((from, i) => ({
    from,
    to: turns[i] ?? history.length + 0.5,
    isUp: (turns.length - i) % 2 === 0 ? isUpAtEnd : !isUpAtEnd,
  }));
}
