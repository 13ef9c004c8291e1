/**
 * How a lab's program runs as real processes (`lockstep cluster`). A lab exports a list of these as `deployments` from
 * its `tests/cluster.ts`. No verdict depends on them.
 */
import type { Json, NodeId } from '#contract';
import type { RegisterInput } from '../../engine/checkers/consistency/models.ts';
import type { Rule } from '../../engine/checkers/property.ts';
import type { NodePlan } from '../../engine/simulator/plan.ts';
import type { OptionRanges } from './option-ranges.ts';
import type { RedisNodes } from './redis-service.ts';
import type { Protocol } from './suite.ts';

// biome-ignore lint/suspicious/noExplicitAny: statuses and outputs fit the protocol's schemas; only the lab reads them
export interface Deployment<Status = any, Output = any> {
  /** The parts that run this way, such as "AB". Without `--part`, the lab's first deployment runs. */
  readonly parts: string;
  readonly protocol: Protocol;
  /** The nodes for `--servers count`. Only their `id`, `role`, `options` and `disk` are used. */
  readonly nodes: (count: number) => readonly NodePlan[];
  /** The values of `--servers` that make sense. Default: any. */
  readonly servers?: { readonly from: number; readonly to: number };
  /** How many of the last nodes a cluster can do without, so that they need no address. Default: 0. */
  readonly spares?: number;
  /** The options that `--option` may change. All others are fixed. */
  readonly options?: OptionRanges;
  /** A command to try first, such as "p1 send to=p2". */
  readonly example?: string;
  /** Heading → cell, for the table of nodes. Default: the fields of the status. */
  readonly columns?: (status: Status) => { readonly [heading: string]: Json };
  /** The term in which this node claims to lead, if it does. */
  readonly leads?: (status: Status) => number | undefined;
  /** With this, a server that has lost its log can be replaced. */
  readonly replacement?: Replacement<Status>;
  /** With this, each node serves Redis clients on a port of its own. */
  readonly redis?: RedisNodes<Status, Output>;
  /** With a store, the cluster has a Redis gateway and a nemesis. */
  readonly store?: KeyValueStore<Output>;
  /** The same for a store with transactions, whose nodes form several groups. Each group has its own leader. */
  readonly sharded?: ShardedStore<Status>;
  readonly operator?: Operator<Status, Output>;
  /**
   * With a batch job, the cluster takes no commands. It runs the job once while workers fail, and checks the result.
   */
  readonly batch?: BatchJob<Output>;
}

/** A computation over text files whose result is a list of keys and values. `texts`: the contents of the files. */
// biome-ignore lint/suspicious/noExplicitAny: as above
export interface BatchJob<Output = any> {
  /** What the keys are: "words". */
  readonly what: string;
  /** The default for `--input`: files in the lab's folder. */
  readonly input: readonly string[];
  /** The task that a node starts with this output, if any. */
  readonly taskOf: (output: Output) => { readonly phase: string; readonly index: number } | undefined;
  /** Does that task, in the node's own process, and returns the request with its result. `execution` is unique. */
  readonly work: (texts: readonly string[], output: Output, execution: number) => Json;
  /** From the outputs of all nodes. Undefined while the job is running. */
  readonly resultOf: (outputs: readonly Output[]) => readonly (readonly [string, string])[] | undefined;
  /** The same result, computed without the student's program. */
  readonly sequential: (texts: readonly string[]) => readonly (readonly [string, string])[];
}

/** Maps a key-value store onto a lab's requests and outputs. Values are strings, and every key starts as ''. */
// biome-ignore lint/suspicious/noExplicitAny: as above
export interface KeyValueStore<Output = any> {
  /** A retry has the same `client` and `seq`. */
  readonly request: (client: string, seq: number, input: RegisterInput & { readonly key: string }) => Json;
  /** What an output tells a client: the result, or where to retry (null: anywhere). Undefined for other outputs. */
  readonly reply: (
    output: Output,
  ) => ({ client: string; seq: number } & ({ result: string } | { retryAt: NodeId | null })) | undefined;
  /** The result of a `cas` that swapped. */
  readonly swapped: string;
  /** The types of the outputs that never leave their node, because no client needs them. */
  readonly unsent: readonly string[];
  /** The rule that a history must satisfy. Its `lecture` is a path in lectures/. */
  readonly rule: Rule;
  /** Options that replace the usual ones while the nemesis runs. */
  readonly stress: { readonly [option: string]: Json };
}

/**
 * A store of lists whose client is part of the program, and has the requests and answers of lab 10. Clients come and
 * go, so they are not among the nodes: they run inside the gateway and the launcher, and address groups. A server
 * receives a client's message as the request `{ client, json }`, and sends one as an output of the same form. The
 * message travels as JSON text, because requests and outputs do not keep the order of their keys.
 */
// biome-ignore lint/suspicious/noExplicitAny: as above
export interface ShardedStore<Status = any> {
  /** The client's role in the protocol, and its options. */
  readonly client: { readonly role: string; readonly options: Json };
  readonly shards: readonly string[];
  readonly groupOf: (server: NodeId) => string;
  /** The shards of a server's group. */
  readonly shardsIn: (status: Status) => readonly string[];
  /** The shard for a key that a user has chosen, which may be any string. */
  readonly shardFor: (name: string) => string;
  /** The store's key for this name in this shard. */
  readonly keyIn: (shard: string, name: string) => string;
  /** In ms: how long a correct store may take to commit or move something, once the faults have stopped. */
  readonly recoveryMs: number;
  /**
   * In ms: once a server has stored a message from a client or another group, it drops the sender's copies for this
   * long, because the answer is most likely on the way. A necessary retry may be delayed by up to this long.
   */
  readonly duplicateWindowMs: number;
  /** As for a `KeyValueStore`. */
  readonly rule: Rule;
}

/** For protocols like Raft, in which a copy of the leader's storage is a valid state of a follower. */
// biome-ignore lint/suspicious/noExplicitAny: as above
export interface Replacement<Status = any> {
  readonly termOf: (status: Status) => number;
  /** From the leader's status. `nodes`: all nodes of the cluster. */
  readonly votersOf: (status: Status, nodes: readonly NodeId[]) => readonly NodeId[];
}

/** The node that claims to lead in the highest term. */
export interface Leader<Status = Json> {
  readonly id: NodeId;
  readonly status: Status;
}

/** Commands that change the cluster itself. Each takes one node as its argument. */
// biome-ignore lint/suspicious/noExplicitAny: as above
export interface Operator<Status = any, Output = any> {
  readonly commands: { readonly [name: string]: { readonly about: string; readonly steps: Steps<Status> } };
  /** What an output says about the request with this id. Undefined for other outputs. */
  readonly reply: (output: Output) => { readonly id: number; readonly refusal: string | undefined } | undefined;
  /** The refusal that no retry can overcome. */
  readonly invalid: string;
  /** A command that is safe to run now, for the nemesis. `pick` chooses at random. */
  readonly choose: (
    leader: Leader<Status>,
    nodes: readonly NodeId[],
    pick: <T>(choices: readonly T[]) => T,
  ) => readonly [command: string, node: NodeId];
}

/** Each request is sent to the leader, with a new `id` for each attempt, until it succeeds or its goal holds. */
type Steps<Status> = (node: NodeId) => readonly {
  readonly request: { readonly [field: string]: Json };
  readonly goal: (leader: Leader<Status>) => boolean;
}[];

/** `numbered('s', 3)`: s1, s2 and s3. */
export const numbered = (prefix: string, count: number): NodeId[] =>
  Array.from({ length: count }, (_, place) => `${prefix}${place + 1}`);
