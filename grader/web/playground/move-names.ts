/** Names moves, so that the page can tell which of its buttons a frame's restrictions apply to. */
import type { Move } from '../../engine/simulator/actions.ts';
import type { Restriction } from './frame.ts';

/** A press of a request button. Only the worker knows which request it sends. */
export interface Press {
  readonly kind: 'press';
  readonly node: string;
  readonly label: string;
}

/** A restriction names a kind of move, and perhaps a node: ['crash', 's1']. */
export function restrictionOn(move: Move | Press, restrictions: readonly Restriction[]): Restriction | undefined {
  const name = 'node' in move ? [move.kind, move.node] : [move.kind];
  return restrictions.find(({ moves }) => moves.every((word, i) => word === name[i]));
}
