/**
 * One node without a simulated world. The caller supplies its events and the time, and carries out its effects. The
 * program gets the same port as in a simulation, with the same checks and the same error messages.
 */
import type { Json, NodeId } from '#contract';
import { inOriginalOrder } from '../base/key-order.ts';
import type { Copy, NodeError, WriteOp } from '../trace/events.ts';
import { type Bounds, type CallKind, type Effect, type ProtocolCodecs, type RoleCodecs, START } from './effects.ts';
import { LiveBackend, type LiveProgram } from './live-backend.ts';
import { NodeState, namesIn } from './node-state.ts';
import type { NodePlan } from './plan.ts';

/** A write to `storage` or to `disk`, as JSON data. */
export type StoredWrite =
  WriteOp | { readonly kind: 'put'; readonly copy: Copy; readonly page: number; readonly data: Json };

/** The write with the program's own key order, which would otherwise be lost when it is serialised. */
export function asWritten(write: StoredWrite): StoredWrite {
  if (write.kind === 'put') return { ...write, data: inOriginalOrder(write.data) };
  return 'value' in write ? { ...write, value: inOriginalOrder(write.value) } : write;
}

interface Setup {
  readonly nodes: readonly NodePlan[];
  /** One of `nodes`. */
  readonly self: NodeId;
  readonly protocol: ProtocolCodecs;
  readonly bounds: Bounds;
  readonly program: LiveProgram;
  /** Determines `random()`. */
  readonly seed: number;
}

export class Standalone {
  private readonly backend: LiveBackend;
  private readonly program: LiveProgram;
  private readonly node: NodeState;
  private readonly clock: { now: number };

  constructor({ nodes: plans, self, protocol, bounds, program, seed }: Setup) {
    const nodes = namesIn(plans);
    const index = nodes.indexOf(self);
    const plan = plans[index] as NodePlan; // see `Setup`
    this.node = new NodeState(index, plan, nodes, protocol.roles[plan.role] as RoleCodecs, seed);
    const roles = plans.map(({ role }) => role);
    const world = { nodes, roles, placeOf: new Map(nodes.map((id, place) => [id, place])), protocol, bounds, now: 0 };
    this.clock = world;
    this.program = program;
    this.backend = new LiveBackend(program);
    this.backend.begin(world);
  }

  /**
   * Runs the program's `status` getter, which is possible once the node has booted. The status is the same object for
   * as long as it does not change.
   */
  readStatus(): { readonly status: Json } | NodeError {
    const { node } = this;
    node.status = this.backend.status(node) ?? node.status;
    return node.run.nodeError ?? { status: node.status };
  }

  /** The line that the program is running. */
  get where(): NodeError['at'] {
    return this.program.where(this.backend.boot(this.node).program?.position() ?? -1);
  }

  /** Repeats a write from an earlier boot. Call it before the first handler. */
  restore(write: StoredWrite): void {
    const { store, disk } = this.node;
    if (write.kind === 'put') {
      disk?.put(write.copy, write.page, write.data, 0);
      disk?.settle();
    } else {
      store.write(write);
      store.settle(false);
    }
  }

  /** The fewest writes that restore everything that is stored now. */
  checkpoint(): StoredWrite[] {
    const { store, disk } = this.node;
    const { keys, logs } = store.content();
    const writes = keys.map(([key, value]): StoredWrite => ({ kind: 'set', key, value }));
    for (const [log, first, values] of logs) {
      writes.push({ kind: 'discard', log, before: first });
      for (const [place, value] of values.entries()) writes.push({ kind: 'append', log, index: first + place, value });
    }
    for (let page = 0; page < (disk?.pairs ?? 0); page++) {
      for (const copy of [0, 1] as const) {
        const read = disk?.get(copy, page);
        if (read?.looksBad === false) writes.push({ kind: 'put', copy, page, data: read.data });
      }
    }
    return writes.map(asWritten);
  }

  /**
   * Runs one handler and returns its effects in program order. `subject` and `from` are as for `NodeBackend.handle`,
   * and must fit the protocol. `now`: the node's clock, in µs. After a `NodeError`, the node must not be used again.
   */
  handle(kind: CallKind, subject: Json, from: number, now: number): Effect[] | NodeError {
    const { node, backend } = this;
    this.clock.now = now;
    if (kind === START) node.beginBoot();
    node.beginHandler();
    backend.handle(node, kind, subject, from);
    if (node.run.nodeError !== undefined) return node.run.nodeError;
    for (const effect of node.run.effects) {
      if (effect.kind === 'write') node.store.settle(false);
      if (effect.kind === 'put') node.disk?.settle();
    }
    return node.run.effects;
  }
}
