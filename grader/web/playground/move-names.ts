/** Names moves, so that the page can tell which of its buttons a frame's restrictions apply to. */
import type { Move } from '../../engine/simulator/actions.ts';
import type { Restriction } from './frame.ts';

/** A press of a request button. Only the worker knows which request it sends. */
export interface Press {
  readonly kind: 'press';
  readonly node: string;
  readonly label: string;
}

/** From the general to the particular: ['fire', 's1', 'election']. */
export function nameOf(move: Move | Press): string[] {
  if ('type' in move) return [move.kind, move.from, move.to, move.type, String(move.nth ?? 1)];
  if ('from' in move) return [move.kind, ...[move.from, move.to].sort()];
  if ('timer' in move) return [move.kind, move.node, move.timer];
  if ('label' in move) return [move.kind, move.node, move.label];
  return 'node' in move ? [move.kind, move.node] : [move.kind];
}

export function restrictionOn(move: Move | Press, restrictions: readonly Restriction[]): Restriction | undefined {
  const name = nameOf(move);
  return restrictions.find(({ moves }) => moves.every((word, i) => word === name[i]));
}
