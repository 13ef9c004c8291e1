/** What the model checker has found out about a player's fix. It is JSON data. */
import { type Static, Type } from '@sinclair/typebox';
import { object, optional } from '../frame.ts';

const Moves = Type.Array(Type.String());
const kindOf = <Kind extends string>(kind: Kind) => ({ kind: Type.Literal(kind) });

/** The player's attack on the changed program, if it no longer wins. */
const Replay = object({
  /** Its moves, as far as they can still be made. */
  moves: Moves,
  /** Why the next one cannot. */
  refusal: optional(Type.String()),
  /** The first move, from 1, in which a node acts differently. Absent if there is none among `moves`. */
  differsAt: optional(Type.Integer()),
});
export type Replay = Static<typeof Replay>;

export const Verdict = Type.Union([
  /** The player's own attack still wins, with these of its moves. */
  object({ ...kindOf('same-attack'), moves: Moves }),
  /** A shortest attack on the changed program. */
  object({ ...kindOf('other-attack'), replay: Replay, moves: Moves }),
  /**
   * A handler fails in the last of `moves`, or before the first move if there are none. `line` counts from the first of
   * the player's lines, and is absent for a failure elsewhere. `replay` is absent if the failure is in the attack.
   */
  object({
    ...kindOf('error'),
    replay: optional(Replay),
    moves: Moves,
    text: Type.String(),
    line: optional(Type.Integer()),
  }),
  /** The moves that lead to the challenge's starting position can no longer be made. */
  object(kindOf('no-opening')),
  /** No attack exists, but no run reaches the milestones in `missed`. */
  object({ ...kindOf('stalls'), replay: Replay, missed: Type.Array(Type.String()) }),
  /** A search has ended without an answer. */
  object({ ...kindOf('unfinished'), replay: optional(Replay), because: Type.String() }),
  /** None of the `states` violates the goal, and every milestone is `reached`. */
  object({ ...kindOf('fixed'), replay: Replay, states: Type.Integer(), reached: Type.Array(Type.String()) }),
]);
export type Verdict = Static<typeof Verdict>;
