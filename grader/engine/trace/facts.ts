/** The facts of a run that properties fold over. A kind that no property wants is never built. */
import type { Json, NodeId } from '#contract';
import type { Micros } from '../base/time.ts';
import type { Copy, PutFate, Ref, WriteOp } from './events.ts';

interface At {
  /** Identifies this fact in the run. */
  readonly ref: Ref;
  readonly at: Micros;
  readonly node: NodeId;
}

/** What the nodes of a protocol exchange. A lab infers these types from its schemas (`grading/course/typed.ts`). */
export interface ProtocolTypes {
  readonly message: unknown;
  readonly request: unknown;
  readonly output: unknown;
  readonly status: unknown;
  readonly options: unknown;
}

/** The engine's view of any protocol. */
export type JsonTypes = { readonly [K in keyof ProtocolTypes]: Json };

export interface Facts<T extends ProtocolTypes = JsonTypes> {
  /** A request from the application reached a node that is up. */
  readonly request: At & { readonly request: T['request'] };
  readonly send: At & { readonly to: NodeId; readonly message: T['message'] };
  /** `sent` is the `ref` of the `send` fact. */
  readonly deliver: At & { readonly from: NodeId; readonly message: T['message']; readonly sent: Ref };
  /** A timer fires; emitted before the effects of `onTimer`. */
  readonly timer: At;
  readonly output: At & { readonly value: T['output'] };
  readonly write: At & { readonly op: WriteOp; readonly lazy: boolean };
  readonly put: At & { readonly copy: Copy; readonly page: number; readonly data: Json; readonly fate: PutFate };
  /**
   * One copy of a page spontaneously becomes bad or good. A torn page revives with `data`, any other with its previous
   * contents.
   */
  readonly disk: At & {
    readonly copy: Copy;
    readonly page: number;
    readonly change: 'decays' | 'revives' | 'torn';
    readonly data?: Json;
  };
  /** The node's status changed in this handler; `before` is null in the first handler of a boot. */
  readonly status: At & { readonly before: T['status'] | null; readonly after: T['status'] };
  /**
   * A handler has run to completion. Used by rules that say what a node must do immediately. `before` and `after` are
   * the node's status (`before` is null at a boot); `from` and `message` are null unless a message arrived. Not
   * available in model checks.
   */
  readonly handled: At & {
    /**
     * The node's index in `nodes`. Every handler emits this fact, and looking a node up by name takes longer than most
     * rules do.
     */
    readonly nodeIndex: number;
    /** Earlier than `at` if the handler waited for a write. */
    readonly began: Micros;
    readonly from: NodeId | null;
    readonly message: T['message'] | null;
    readonly sends: readonly { readonly to: NodeId; readonly message: T['message'] }[];
    readonly before: T['status'] | null;
    readonly after: T['status'];
  };
  readonly observe: At & { readonly status: T['status'] };
  readonly crash: At;
  /** A pause ends; whatever became due during the pause comes next. */
  readonly resume: At;
  /** The node boots (the first time too); emitted before the effects of `onStart`. */
  readonly boot: At & { readonly boot: number };
  /** The healed phase starts; `node` is ''. */
  readonly healed: At;
}
export type FactKind = keyof Facts;
