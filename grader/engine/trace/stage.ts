/**
 * What the stage shows of a node and of a message. A lab exports a `StageDescription` as `stage` from its
 * `tests/stage.ts`; `describe-stage.ts` turns it into JSON data, which `web/stage/` draws. No verdict depends on it.
 */
import type { NodeId } from '#contract';
import type { ProtocolTypes } from './facts.ts';
import type { NodeView } from './picture.ts';

/**
 * The words for a lab's roles, fields and messages. The layout and the moves come from the run.
 *
 * Every function is optional and pure, and is called for every protocol of its lab and for any program, however wrong.
 * If it returns undefined or throws, the stage shows the data as it is: fields by their names, and messages by type.
 * A node's storage is its `durable` storage here. `stage-words.ts` has the parts that most descriptions need.
 */
// biome-ignore lint/suspicious/noExplicitAny: only the lab knows the types of its protocols
export interface StageDescription<T extends ProtocolTypes = any> {
  /** For a node that is up. Default: the `role` in its status, or else its role in the protocol. */
  readonly role?: (node: NodeView<T>, nodes: readonly NodeView<T>[]) => string | StageRole | undefined;
  /**
   * The most important first; about three fit. Return the same labels throughout a run, so that nothing jumps. It is
   * also called for a node that is down, whose `memory` is then left out. `nodes`: all of them.
   */
  readonly fields?: (node: NodeView<T>, nodes: readonly NodeView<T>[]) => readonly StageField[] | undefined;
  /** What an envelope says, in at most about 16 letters: "Vote for me?" */
  readonly message?: (message: T['message']) => string | Phrase | undefined;
  /** The button that sends this request: "Write 7". */
  readonly request?: (request: T['request']) => string | undefined;
  /** The button that fires this timer: "Heartbeat". */
  readonly timer?: (name: string) => string | undefined;
  /** What the node has told its user: "ticket 1". Return '' to leave this output out. */
  readonly output?: (output: T['output']) => string | undefined;
}

export interface StageRole {
  /** "leader" */
  readonly word: string;
  /** Whether it has authority, as a leader or the holder of a lock does, or is asking for it. */
  readonly authority?: 'holds' | 'bids' | undefined;
}

/** If it has both values and they differ, the stage marks that. So write equal values in the same way. */
export interface StageField {
  /** "voted for" */
  readonly label: string;
  readonly memory?: StageValue | undefined;
  readonly disk?: StageValue | undefined;
}

/** A word or two, or one of the shapes that all labs share. */
export type StageValue = string | Term | Seats | Tiles;

/** A term, a ballot, a version or a timestamp. Equal numbers get equal colours. */
export interface Term {
  readonly kind: 'term';
  readonly number: number;
  /** Default: the number. */
  readonly text?: string | undefined;
}

/** The replies that a node has collected, and an empty seat for each that it still needs. */
export interface Seats {
  readonly kind: 'seats';
  readonly filled: readonly NodeId[];
  /** How many it needs in all. */
  readonly needed: number;
}

/** A log, a queue or a set. The stage shows only the last tiles of a long one. */
export interface Tiles {
  readonly kind: 'tiles';
  readonly tiles: readonly Tile[];
  /** How many come before these. */
  readonly omitted?: number | undefined;
}

export interface Tile {
  /** It is shown, and gives the tile its colour. */
  readonly term?: number | undefined;
  /** "x=4" */
  readonly text?: string | undefined;
  /** A bar underlines it. */
  readonly isCommitted?: boolean | undefined;
}

export interface Phrase {
  readonly words: string;
  /** The message's term, ballot or timestamp. */
  readonly seal?: number | undefined;
}

/** One node at one moment. It is JSON data, of a bounded size and with harmless strings. */
export interface NodeState {
  readonly id: NodeId;
  readonly isUp: boolean;
  /** Its role in the protocol while it is down. */
  readonly role: StageRole;
  readonly fields: readonly StageField[];
  /** Its last few outputs, oldest first. */
  readonly outputs: readonly string[];
}
