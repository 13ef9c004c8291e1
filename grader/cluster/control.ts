/** The messages between the launcher and the process of one of its nodes. */
import type { NodeId } from '#contract';
import type { NodePlan } from '../engine/simulator/plan.ts';
import type { NodeError } from '../engine/trace/events.ts';
import type { BuiltProgram } from '../grading/compiler/program.ts';
import type { Protocol } from '../grading/course/suite.ts';
import type { DeploymentFile } from './deployment-file.ts';
import type { DuplicateFilter } from './node/duplicates.ts';
import type { Address, Credentials } from './wire.ts';

/** The first message. */
export interface NodeSetup extends Credentials {
  readonly self: NodeId;
  readonly nodes: readonly NodePlan[];
  readonly protocol: Protocol;
  readonly program: BuiltProgram;
  readonly listen: Address;
  /** The path of its write-ahead log. */
  readonly wal: string;
  /** See `Identity`. */
  readonly owner: string;
  /** What the user can do about a log that is unusable, as a sentence. */
  readonly remedy: string;
  /** The types of the outputs that never leave the node. */
  readonly unsent: readonly string[];
  /** Whether the other outputs are all replies, which only those who send requests need. */
  readonly repliesOnly: boolean;
  /** Only a sharded store has one. */
  readonly duplicates: DuplicateFilter | undefined;
  readonly deployment: DeploymentFile;
  /** The input of a batch job. */
  readonly texts: readonly string[] | undefined;
  /** If each node serves Redis clients: the ports on which they do, on loopback. */
  readonly redisPorts: { readonly [node: NodeId]: number } | undefined;
}

/** When a node first receives this, it greets its peers and then boots. */
export interface Network {
  readonly kind: 'network';
  readonly addresses: { readonly [node: NodeId]: Address };
  /** The peers on the other side of a partition. */
  readonly blocked: readonly NodeId[];
  /** The peers whose greeting is not worth waiting for. */
  readonly paused: readonly NodeId[];
}

/** `pause` freezes the process until a byte arrives on its standard input. Windows has no SIGSTOP. */
export type NodeCommand = Network | { readonly kind: 'pause' };

export type NodeEvent =
  | { readonly kind: 'listening'; readonly port: number }
  /** Sent every second, even during a backlog, so that the launcher notices a node that hangs. */
  | { readonly kind: 'alive' }
  | { readonly kind: 'notice'; readonly text: string }
  /** Its last message. A string describes a problem with its environment, and a `NodeError` one with the program. */
  | { readonly kind: 'failed'; readonly problem: string | NodeError; readonly engineNote: string | undefined };

/**
 * How many items, fields and characters a value may contain. Exceeding it stops the node, so it is well above the limit
 * on frames, which only drops the message.
 */
export const SIZE_MAX = 256 << 20;

/** Far above a simulation's, because real stores are larger. An infinite loop still stops within seconds. */
export const bounds = { stepsMax: 200_000_000, effectsMax: 5_000_000 };
