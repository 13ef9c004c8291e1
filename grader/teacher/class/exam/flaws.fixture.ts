/** Flaws that need no model checker. Each is won by one list of moves. */
import type { ProvenFlaw } from '../../check/flaws.ts';

export function flawsWith(timer: string, parts = 'AAAA'): ProvenFlaw[] {
  return [...parts].map((part, place) => {
    const variant = `${part}-${place}`;
    const answer = [`fire s1 ${timer}`, `deliver s1 s2 ${variant}`];
    const position = (moves: string[]) => {
      const wrong = answer.findIndex((move, nth) => move !== moves[nth]);
      return wrong < 0 ? { moves: answer, violation: 'Broken.', log: [] } : { moves: moves.slice(0, wrong), log: [] };
    };
    const texts = { variant, part, flaw: 'A flaw.', situation: '', guarantee: 'A guarantee.', cause: 'The cause.' };
    const game = { position: (moves: string[]) => ({ ...position(moves), limits: '', history: [] }) };
    const flaw = { ...texts, answer, nodes: ['s1', 's2'], graph: { fewestMoves: 2, timer }, game };
    return flaw as unknown as ProvenFlaw; // nothing else is used
  });
}
