/**
 * A store in the style of Percolator, where the client drives the commit:
 *
 * 1. `prepare`: each shard runs its ops, locks their keys, and sets the writes aside.
 * 2. `decide`: one shard, the primary, records the outcome. This is the commit point.
 * 3. `resolve`: each shard applies or drops the writes, and unlocks.
 *
 * A client that meets a lock performs steps 2 and 3 for its holder, so a dead client blocks nobody for long.
 */
import type { NodeId } from '#contract';
import type { Op } from '../../../messages.ts';

export type Outcome = 'committed' | 'aborted';

/** All that a stranger needs to know to finish a transaction. */
export type Transaction = { id: string; primary: string };

export type Vote = { ok: true; results: string[][] } | { ok: false; blockers: Transaction[] };

export type Lists = { [key: string]: string[] };

/** A prepared transaction. `lists` has every key that it uses, as a commit would leave it. These keys are locked. */
export type Intent = { transaction: Transaction; lists: Lists };

/** All of this moves together, so a move never has to wait for a transaction. */
export type Shard = {
  /** Rises with every move. */
  epoch: number;
  lists: Lists;
  intents: Intent[];
  /** The outcomes for which this shard is the primary. They stay for good: a lock may be left on any other shard. */
  records: { [id: string]: Outcome };
  /** The reply to each client's latest request. */
  replies: { [client: NodeId]: NumberedReply };
};

/** These must run at most once, so each client numbers them. `execute` commits on a single shard in one step. */
export type NumberedRequest =
  | { type: 'execute'; shard: string; sequence: number; ops: Op[] }
  | { type: 'prepare'; shard: string; sequence: number; ops: Op[]; transaction: Transaction }
  | { type: 'move'; shard: string; sequence: number; to: NodeId };

export type NumberedReply =
  { type: 'voted'; shard: string; sequence: number; vote: Vote } | { type: 'moving'; shard: string; sequence: number };

/** A request is addressed to a shard, and only the current owner acts on it. */
export type ShardRequest =
  | NumberedRequest
  | { type: 'decide'; shard: string; id: string; proposal: Outcome }
  | { type: 'resolve'; shard: string; id: string; outcome: Outcome };

export type Transfer = { type: 'transfer'; shard: string; contents: Shard };

export type StoreMessage =
  | ShardRequest
  | NumberedReply
  | { type: 'decided'; shard: string; id: string; outcome: Outcome }
  | Transfer
  | { type: 'received'; shard: string; epoch: number };

export const shardOf = (key: string): string => key.charAt(0);
