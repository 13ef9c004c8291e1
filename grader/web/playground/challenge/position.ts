/** All that a page shows of a challenge after some moves. It is JSON data. */
import type { NodeId } from '#contract';
import type { Picture } from '../../../engine/trace/picture.ts';
import type { ChallengeWorld } from '../../../grading/course/playground.ts';
import type { Frame, Mark } from '../frame.ts';

export interface Position extends Pick<Frame, 'layout' | 'cuts'> {
  readonly picture: Picture;
  /** The moves that were made. They end at a win, or before the first move that is not allowed. */
  readonly moves: readonly string[];
  /** Why the next move was not made. */
  readonly refusal?: string | undefined;
  readonly fewestMoves: number;
  readonly limits: string;
  readonly network: ChallengeWorld['network'];
  /** Present if the challenge is won: how the run violates its invariant. */
  readonly violation?: string | undefined;
  /** See `Game.isProvenLost`. Never set in an exam. */
  readonly isLost?: boolean;
  readonly nodes: readonly {
    readonly id: NodeId;
    readonly isUp: boolean;
    readonly status: string;
    /** Undefined if the lab's picture describes the node. */
    readonly caption?: string | undefined;
    readonly outputs: readonly string[];
  }[];
  /** Oldest first. `move` counts from 1; the boots and the opening have 0. */
  readonly log: readonly { readonly move: number; readonly text: string }[];
  /** Absent until the player has moved. */
  readonly lastMove?: MoveSummary | undefined;
  /** The handlers that ran the challenge's flawed lines, oldest first. Empty if it has none. */
  readonly flawRuns: readonly FlawRun[];
  /** In the order of their buttons. Empty once the challenge is won. */
  readonly options: readonly MoveOption[];
}

export interface FlawRun {
  /** From 1; the boots and the opening have 0. */
  readonly move: number;
  readonly node: NodeId;
  /** The local variables that the lines could use, one on each line: "saved = { term: 1 }". May be empty. */
  readonly values: string;
}

export interface MoveOption {
  /** The move's name: see `engine/model-checker/paths/stepper.ts`. */
  readonly move: string;
  readonly kind: 'deliver' | 'fire' | 'request' | 'crash' | 'restart';
  /** The node that it happens to. */
  readonly node: NodeId;
  /** The message's type, the timer's name, or the whole request; otherwise the same as `kind`. */
  readonly label: string;
  /** Why the move is not allowed now. */
  readonly refusal?: string | undefined;
  readonly message?: {
    readonly from: NodeId;
    readonly text: string;
    readonly mark: Mark;
    /** How many equal messages are in flight. One move delivers one of them. */
    readonly copies: number;
    /** It has arrived since it was last sent, so the move delivers a duplicate. Only on a `set`. */
    readonly wasDelivered: boolean;
  };
}

/** What one move did. */
export interface MoveSummary {
  readonly node: NodeId;
  /** "s2 receives requestVote from s1" */
  readonly cause: string;
  /** In the node's status: "term: 0 → 1". */
  readonly changes: readonly string[];
  /** "sends vote to s1" */
  readonly effects: readonly string[];
}
