/** All that a page shows of a challenge after some moves. It comes from the worker, so the page checks its shape. */
import { type Static, Type } from '@sinclair/typebox';
import * as checked from '../../../grading/judge/checked.ts';
import { Count, Cuts, Layout, list, Mark, object, optional } from '../frame.ts';

const MoveOption = object({
  /** The move's name: see `engine/model-checker/paths/stepper.ts`. */
  move: Type.String(),
  kind: Type.Union([
    Type.Literal('deliver'),
    Type.Literal('fire'),
    Type.Literal('request'),
    Type.Literal('crash'),
    Type.Literal('restart'),
  ]),
  /** The node that it happens to. */
  node: Type.String(),
  /** The message's type, the timer's name, or the whole request; otherwise the same as `kind`. */
  label: Type.String(),
  /** Why the move is not allowed now. */
  refusal: optional(Type.String()),
  message: optional(
    object({
      from: Type.String(),
      text: Type.String(),
      mark: Mark,
      /** How many equal messages are in flight. One move delivers one of them. */
      copies: Count,
      /** It has arrived since it was last sent, so the move delivers a duplicate. Only on a `set`. */
      wasDelivered: Type.Boolean(),
    }),
  ),
});
export type MoveOption = Static<typeof MoveOption>;

export const Position = object({
  /** The moves that were made. They end at a win, or before the first move that is not allowed. */
  moves: list(Type.String()),
  /** Why the next move was not made. */
  refusal: optional(Type.String()),
  fewestMoves: Count,
  limits: Type.String(),
  network: Type.Union([Type.Literal('set'), Type.Literal('multiset'), Type.Literal('fifo')]),
  layout: Layout,
  cuts: Cuts,
  picture: checked.Picture,
  /** Present if the challenge is won: how the run violates its invariant. */
  violation: optional(Type.String()),
  nodes: list(object({ id: Type.String(), isUp: Type.Boolean(), status: Type.String(), outputs: list(Type.String()) })),
  /** Oldest first. `move` counts from 1; the boots and the opening have 0. */
  log: list(object({ move: Count, text: Type.String() })),
  /** Empty once the challenge is won. */
  options: list(MoveOption),
});
export type Position = Static<typeof Position>;
