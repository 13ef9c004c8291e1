/**
 * A script: the schedule of a scenario, as a list of instructions. It names messages by link, type, predicate and nth,
 * and waits up to a bound in virtual time. `ScriptRunner` executes it.
 */

import type { Json, NodeId } from '#contract';
import type { Blame } from '../trace/awaited.ts';
import type { Description } from '../trace/violation-data.ts';
import type { MessageMatch } from './plan.ts';

/**
 * What an instruction waits for: a fact since the last action, or within the bound. Each fact satisfies at most one
 * instruction. `fields`: what every value that fits has in common, such as `{ type: 'reply', seq: 4 }`. It only tells
 * a report what was expected, and which request was waiting for it.
 */
export type Watch =
  | { readonly kind: 'sent' | 'delivered'; readonly match: MessageMatch; readonly fields?: Json }
  | {
      readonly kind: 'output';
      readonly node?: NodeId;
      readonly where?: (value: Json) => boolean;
      readonly fields?: Json;
    }
  | {
      readonly kind: 'status';
      readonly node: NodeId;
      readonly where: (status: Json) => boolean;
      readonly fields?: Json;
    };

export type ScriptAction =
  | { readonly kind: 'request'; readonly node: NodeId; readonly request: Json }
  | { readonly kind: 'crash' | 'restart' | 'pause' | 'resume'; readonly node: NodeId }
  /**
   * The node crashes inside its next handler, after the first `keep` effects. `torn`: what is left of a put cut off.
   */
  | { readonly kind: 'crash-inside'; readonly node: NodeId; readonly keep: number; readonly torn?: 'bad' | 'old' }
  /** One copy of a page becomes bad, even if the other is bad too, or good again. */
  | { readonly kind: 'decay' | 'revive'; readonly node: NodeId; readonly copy: 0 | 1; readonly page: number }
  /**
   * The outcomes of the node's next puts and gets, within the bounds of its disks; later ones are drawn at random.
   */
  | {
      readonly kind: 'disk-outcomes';
      readonly node: NodeId;
      readonly puts?: readonly ('good' | 'null' | 'bad')[];
      readonly softGets?: readonly boolean[];
    }
  /** From now on the network holds messages that match … */
  | { readonly kind: 'hold'; readonly match: MessageMatch }
  /**
   * … until a release, which forwards those that match, in the order in which they were sent; a discard drops them. The
   * hold stays for later messages.
   */
  | { readonly kind: 'release' | 'discard'; readonly match: MessageMatch }
  /** Ends every hold and releases all held messages. */
  | { readonly kind: 'release-all' }
  /** Ends the run now, instead of when its plan says. */
  | { readonly kind: 'end' }
  | { readonly kind: 'wait'; readonly ms: number };

/** Ways for an `expect` to accept a program that is faster or slower than the script assumes. */
export interface Leeway {
  /** An output or status also counts if it came before the wait, but after the script's last action on its node. */
  readonly mayBeEarly?: boolean;
  /**
   * Called when the wait begins. The result sees each message that is sent from then on, and says whether it shows
   * progress. The wait does not end until half of `within` has passed without any.
   */
  readonly progress?: (() => (from: NodeId, to: NodeId, message: Json) => boolean) | undefined;
}

/** By default, the node that is watched is blamed first. */
export interface ScriptBlame extends Omit<Blame, 'blames'> {
  /** The nodes to blame first, or a function that picks them by the last status of each node that is up. */
  readonly blames?: readonly NodeId[] | ((statuses: { readonly [node: NodeId]: Json }) => readonly NodeId[]);
}

/** Ways for an `expect` to say more when it fails. */
export interface Diagnosis extends ScriptBlame {
  /** A report follows the last request to this node, instead of the script's last action or match. */
  readonly sinceRequestTo?: NodeId;
  /** Gives a fuller description instead of the instruction's own, from the last status of each node that is up. */
  readonly explain?: (statuses: { readonly [node: NodeId]: Json }) => Description;
}

export type Instruction =
  | ScriptAction
  /** Must happen within `within` ms: otherwise the scenario's own rule is violated, as described. */
  | ({ readonly kind: 'expect'; readonly description: Description } & Waiting & Leeway & Diagnosis)
  /** Must not happen within `within` ms: otherwise that rule is violated, as described. */
  | ({ readonly kind: 'never'; readonly description: Description } & Waiting & ScriptBlame)
  /** May happen within `within` ms: an alternative design may leave it out. */
  | ({ readonly kind: 'may' } & Waiting)
  /** If it does not happen, the scenario is `not established`. The description says what never happened. */
  | ({ readonly kind: 'assume'; readonly description: Description } & Waiting);

interface Waiting {
  readonly what: Watch;
  /** In ms. */
  readonly within: number;
}

/** A script as its author writes it: any list of instructions can stand for one. */
export type Script = readonly (Instruction | Script)[];

/** The script as one flat list. Anything that is not a list is kept, so that a suite's validation can name it. */
export const instructionsOf = (script: Script | Instruction): Instruction[] =>
  Array.isArray(script) ? script.flatMap(instructionsOf) : [script as Instruction]; // it is not a list
