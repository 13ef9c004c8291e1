/**
 * The messages, requests, outputs, statuses and options of lab 08. Each schema is both a type and a run-time check.
 * Every object is closed: an extra field is rejected, just like a missing one. Times are in ms.
 */
import { record, type Static, Type, tagged } from '#schemas';

const Id = Type.String({ minLength: 1 });
const IdOrNull = Type.Union([Id, Type.Null()]);
const Count = Type.Integer({ minimum: 0 });
const Key = Type.String();
const Value = Type.String();
const ValueOrNull = Type.Union([Value, Type.Null()]);

// ── A. Replication ──────────────────────────────────────────────────────────────────────────────────────────────────

/** A place in a master's history, after `offset` entries. A replica that has copied nothing yet is at `null`, 0. */
const position = { replId: IdOrNull, offset: Count };
const Position = record(position);
export type Position = Static<typeof Position>;

/** Keys and their values, in any order: `[...map]`. */
const Data = Type.Array(Type.Tuple([Key, Value]));

/** Part D: the slot is moving to (`migrating`) or from (`importing`) the shard `options.shards[shard]`. */
const mark = { slot: Count, state: Type.Union([Type.Literal('migrating'), Type.Literal('importing')]), shard: Count };
const Mark = tagged('mark', mark);
export type Mark = Static<typeof Mark>;

/** One step of a history. Only part D needs `delete` and `mark`. */
const Entry = Type.Union([tagged('set', { key: Key, value: Value }), tagged('delete', { key: Key }), Mark]);
export type Entry = Static<typeof Entry>;

const replicationMessages = [
  /** Replica → master: this is my position; send me what I am missing. */
  tagged('psync', position),
  /** Replica → master: this is my position. */
  tagged('ack', position),
  /** Master → replica: the entries that come after `offset`. */
  tagged('stream', { replId: Id, offset: Count, entries: Type.Array(Entry) }),
  /** Master → replica: the entries that come after the position `asked`, and the ID that the history has now. */
  tagged('partialResync', { asked: Position, replId: Id, entries: Type.Array(Entry) }),
  /** Master → replica: a snapshot, for a replica at the position `asked`. `marks` is empty until part D. */
  tagged('fullResync', { asked: Position, replId: Id, offset: Count, data: Data, marks: Type.Array(Mark) }),
  /** Operator or sentinel → server: follow this master, or become a master (`null`). */
  tagged('replicaOf', { master: IdOrNull }),
  /** Operator or sentinel → server. It stands for both PING and INFO. */
  tagged('ping', {}),
  tagged('pong', { master: IdOrNull, offset: Count, priority: Count }),
];

export interface ServerOptions {
  /** The server to follow at the first boot, or `null` for a master. */
  readonly master: string | null;
  /** The interval of all periodic messages. On a healthy network a message takes at most a twentieth of it. */
  readonly period: number;
  /** How many of the latest entries to keep for partial resynchronisations. */
  readonly backlog: number;
  /** `min-replicas-to-write`; 0 turns the check off. */
  readonly minReplicas: number;
  /** `min-replicas-max-lag` */
  readonly maxLag: number;
  /** `replica-priority`: sentinels prefer a lower number, but never promote a server with 0. */
  readonly priority: number;
}

/** `master` is the server that it follows, or `null` if it is a master itself. */
const serverStatus = { master: IdOrNull, ...position, data: Data };
export const ServerStatus = record(serverStatus);
export type ServerStatus = Static<typeof ServerStatus>;

// ── B. Sentinel ─────────────────────────────────────────────────────────────────────────────────────────────────────

const configuration = { master: Id, configEpoch: Count, currentEpoch: Count };

/** All of these go from one sentinel to another. */
const sentinelMessages = [
  tagged('hello', configuration),
  tagged('isDown', { master: Id }),
  tagged('downReply', { master: Id, isDown: Type.Boolean() }),
  /** Let me replace this master. */
  tagged('askVote', { epoch: Count, master: Id }),
  /** A vote for the recipient, also in part C. To refuse, send nothing. */
  tagged('vote', { epoch: Count }),
];

export interface SentinelOptions {
  /** The master of configuration epoch 0. */
  readonly master: string;
  readonly period: number;
  readonly servers: readonly string[];
  /** All sentinels, including this one. */
  readonly sentinels: readonly string[];
  readonly quorum: number;
  readonly downAfter: number;
  readonly failoverTimeout: number;
}

export const SentinelStatus = record({
  ...configuration,
  /** Its opinion of the master. Only pictures, measurements and the checks of steps B1 and B2 use it. */
  sees: Type.Union([Type.Literal('up'), Type.Literal('sdown'), Type.Literal('odown')]),
});
export type SentinelStatus = Static<typeof SentinelStatus>;

// ── C and D. Cluster ────────────────────────────────────────────────────────────────────────────────────────────────

/** One row of the slot table: the slot's master, and the configuration epoch with which it claimed the slot. */
const Owner = record({ owner: Id, epoch: Count });
export type Owner = Static<typeof Owner>;

/** `owner` serves these slots, with the configuration epoch `epoch`. */
const Claim = record({ owner: Id, epoch: Count, slots: Type.Array(Count) });
export type Claim = Static<typeof Claim>;

const clusterMessages = [
  /** To all nodes. A master sends its own claim, and a replica sends its master's. */
  tagged('heartbeat', { claim: Claim, currentEpoch: Count, offset: Count, suspects: Type.Array(Id) }),
  /** The answer to an outdated claim: the claim that has replaced it. */
  tagged('update', { claim: Claim }),
  /** To all nodes: a majority of the masters suspects this node. */
  tagged('fail', { node: Id }),
  /** Replica → masters: let me take over this claim, which is my master's. The answer is a `vote`. */
  tagged('askFailover', { epoch: Count, claim: Claim }),
  /** Part D, source → target: a copy of one key. */
  tagged('restore', { key: Key, value: Value }),
  /** Part D, target → source: you may delete this key. */
  tagged('restored', { key: Key }),
  /** Part D, source → target: I have no keys left in this slot, so claim it. */
  tagged('handOver', { slot: Count }),
];

export interface ClusterOptions extends ServerOptions {
  /** The nodes of each shard. At any time, one is the master and the others are its replicas. */
  readonly shards: readonly (readonly string[])[];
  /** The slot table at the first boot. A key belongs to slot `keySlot(key) % slots.length`. */
  readonly slots: readonly Owner[];
  readonly nodeTimeout: number;
}

/** `failed`: the nodes that it has flagged FAIL. */
export const ClusterStatus = record({
  ...serverStatus,
  currentEpoch: Count,
  slots: Type.Array(Owner),
  failed: Type.Array(Id),
});
export type ClusterStatus = Static<typeof ClusterStatus>;

// ── All parts ───────────────────────────────────────────────────────────────────────────────────────────────────────

export const Message = Type.Union([...replicationMessages, ...sentinelMessages, ...clusterMessages]);
export type Message = Static<typeof Message>;
/** `MessageOf<'pong'>` */
export type MessageOf<T extends Message['type']> = Extract<Message, { type: T }>;

/** Part D: the client is following an `ask`. */
const asking = Type.Optional(Type.Boolean());

/** `id` is unique in a run, and the reply repeats it. `client` names a connection. */
export const Command = Type.Union([
  tagged('set', { id: Count, client: Id, key: Key, value: Value, asking }),
  tagged('get', { id: Count, client: Id, key: Key, asking }),
  tagged('wait', { id: Count, client: Id, replicas: Count, timeout: Type.Number({ exclusiveMinimum: 0 }) }),
  /** Part C: CLUSTER FAILOVER TAKEOVER. It gets no reply. */
  tagged('takeover', {}),
  /** Part D: CLUSTER SETSLOT. */
  tagged('setSlot', { id: Count, ...mark }),
]);
export type Command = Static<typeof Command>;
/** `CommandOf<'wait'>` */
export type CommandOf<T extends Command['type']> = Extract<Command, { type: T }>;

const codes = ['READONLY', 'NOREPLICAS', 'UNBLOCKED', 'CLUSTERDOWN', 'TRYAGAIN'] as const;

export const Reply = Type.Union([
  tagged('ok', { id: Count }),
  /** `null`: there is no such key. */
  tagged('value', { id: Count, value: ValueOrNull }),
  tagged('waited', { id: Count, replicas: Count }),
  tagged('error', { id: Count, code: Type.Union(codes.map((code) => Type.Literal(code))) }),
  /** Part C: that node owns the slot. */
  tagged('moved', { id: Count, slot: Count, node: Id }),
  /** Part D: send this one command to that node, with `asking`. */
  tagged('ask', { id: Count, slot: Count, node: Id }),
]);
export type Reply = Static<typeof Reply>;

// ── Scripted by tests ───────────────────────────────────────────────────────────────────────────────────────────────

/** A test's request to one of its scripted nodes (`tests/scripted.ts`). Without a message, the node stops. */
export const ScriptedRequest = Type.Union([
  tagged('send', { to: Id, message: Message }),
  /** Send this message once in every period. */
  tagged('repeat', { to: Id, message: Type.Optional(Message) }),
  /** Send this message in reply to every message of the type `on`. */
  tagged('reply', { on: Id, message: Type.Optional(Message) }),
]);
export type ScriptedRequest = Static<typeof ScriptedRequest>;

/** A scripted node tells the test what it has received. */
export const Received = tagged('received', { from: Id, message: Message });
export type Received = Static<typeof Received>;
