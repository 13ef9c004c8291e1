/** All that a page shows of a challenge after some moves. It is JSON data. */
import type { NodeId } from '#contract';
import type { NodeState, Phrase } from '../../../engine/trace/stage.ts';
import type { ChallengeWorld, Layout } from '../../../grading/course/playground.ts';
import type { FormerState } from '../../stage/scene.ts';

/** Moves are numbered from 1. Whatever happened before the first, the boots and the opening, counts as move 0. */
export interface Position {
  /** The moves that were made. They end at a win, or before the first move that is not allowed. */
  readonly moves: readonly string[];
  /** Why the next move was not made. */
  readonly refusal?: string | undefined;
  readonly fewestMoves: number;
  readonly limits: string;
  readonly network: ChallengeWorld['network'];
  readonly layout: Layout;
  /** The links that are cut, in each direction. */
  readonly cuts: readonly (readonly [from: NodeId, to: NodeId])[];
  /** The invariant that the player is to violate: "election-safety", and what it says. */
  readonly rule: { readonly name: string; readonly text: string };
  /** Present if the challenge is won: how the run violates that invariant. */
  readonly violation?: string | undefined;
  /** What that violation cites. */
  readonly blame?: PositionBlame | undefined;
  /** See `Game.isProvenLost`. Never set in an exam. */
  readonly isLost?: boolean;
  /** The handlers that ran the challenge's flawed lines, oldest first. Empty if it has none. */
  readonly flawRuns: readonly FlawRun[];
  readonly nodes: readonly NodeState[];
  /** The messages that have not arrived yet, oldest first. Each copy of a message is an item. */
  readonly waiting: readonly Envelope[];
  /** On a `set`: the messages that can be delivered again, and of which no copy is waiting. */
  readonly received: readonly Envelope[];
  /** Empty once the challenge is won. */
  readonly options: readonly MoveOption[];
  /** One for each of `moves`. */
  readonly history: readonly MoveSummary[];
  /** Every event in full, oldest first. */
  readonly log: readonly { readonly move: number; readonly text: string }[];
}

export interface FlawRun {
  /** From 1; the boots and the opening have 0. */
  readonly move: number;
  readonly node: NodeId;
  /** The local variables that the lines could use, one on each line: "saved = { term: 1 }". May be empty. */
  readonly values: string;
}

export interface PositionBlame {
  readonly nodes: readonly NodeId[];
  readonly former: readonly FormerState[];
  readonly messages: readonly Envelope[];
  readonly moves: readonly number[];
}

/** One copy of a message. */
export interface Envelope {
  /** It stays the same from move to move. */
  readonly key: string;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly phrase: Phrase;
  /** Its type and fields. */
  readonly raw: string;
  /** The number of the move that sent it. */
  readonly sentIn: number;
  /** The name of the move that delivers it, or the oldest equal one. Only if that is one of the `options`. */
  readonly move?: string | undefined;
}

export type MoveKind = 'deliver' | 'fire' | 'request' | 'crash' | 'restart';

export interface MoveOption {
  /** The move's name: see `engine/model-checker/paths/stepper.ts`. */
  readonly move: string;
  readonly kind: MoveKind;
  /** The node that it happens to. */
  readonly node: NodeId;
  /** What its button or envelope says. */
  readonly label: string;
  /** Why the move is not allowed now. */
  readonly refusal?: string | undefined;
}

/** What one move did. */
export interface MoveSummary {
  readonly kind: MoveKind;
  readonly node: NodeId;
  /** "s2 receives “Vote for me?” from s1" */
  readonly cause: string;
  /** Whole sentences: "It replies “Vote granted”." */
  readonly effects: string;
  /** A word or two for the timeline: "restarts". */
  readonly label: string;
  /** The message that it delivered. */
  readonly message?: Envelope | undefined;
  /** The node has become a leader, say, or the holder of a lock. */
  readonly gainsAuthority: boolean;
  /** The node's memory has come to differ from its disk. */
  readonly divergesFromDisk: boolean;
}
