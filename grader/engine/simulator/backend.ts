/**
 * A node backend supplies the nodes' behaviour, from the student's program or from a record of what it did. The world
 * cannot tell the two apart.
 */
import type { Json, NodeId } from '#contract';
import type { Bounds, CallKind, ProtocolCodecs } from './effects.ts';
import type { NodeState } from './node-state.ts';

/** What a backend may know about the world. */
export interface WorldView {
  readonly nodes: readonly NodeId[];
  readonly placeOf: ReadonlyMap<NodeId, number>;
  /** The role of each of `nodes`. */
  readonly roles: readonly string[];
  readonly protocol: ProtocolCodecs;
  readonly bounds: Bounds;
  /** Virtual time, µs. */
  readonly now: number;
}

export interface NodeBackend {
  /** Called once, before anything else, with the world that will call the rest. */
  begin(world: WorldView): void;
  /**
   * Runs one handler and fills `node.run`. `subject`: nothing for START, the request, the message, or the timer's name;
   * `from`: the sender's index in `nodes`, for MESSAGE. START creates a new boot.
   */
  handle(node: NodeState, kind: CallKind, subject: Json, from: number): void;
  /**
   * The node's status after that handler; undefined when it still equals `node.status`. A failure sets
   * `node.run.nodeError`.
   */
  status(node: NodeState): Json | undefined;
}
