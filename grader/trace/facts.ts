/** The facts of a run that properties fold over. A kind that no property wants is never built. */
import type { Json, NodeId } from '#contract';
import type { Copy, Micros, PutFate, Ref, WriteOp } from './events.ts';

interface At {
  /** Names this fact in the run. */
  readonly ref: Ref;
  readonly at: Micros;
  readonly node: NodeId;
}

export interface Facts {
  /** A request of the application reached a node that is up. */
  readonly request: At & { readonly request: Json };
  readonly send: At & { readonly to: NodeId; readonly message: Json };
  /** `sent` is the `ref` of the `send` fact. */
  readonly deliver: At & { readonly from: NodeId; readonly message: Json; readonly sent: Ref };
  readonly output: At & { readonly value: Json };
  readonly write: At & { readonly op: WriteOp; readonly lazy: boolean };
  readonly put: At & { readonly copy: Copy; readonly page: number; readonly data: Json; readonly fate: PutFate };
  /** One copy of a page becomes bad or good by itself. A torn page revives with `data`, any other with what it had. */
  readonly disk: At & {
    readonly copy: Copy;
    readonly page: number;
    readonly change: 'decays' | 'revives' | 'torn';
    readonly data?: Json;
  };
  /** The node's status changed in this handler; `before` is null in the first of a boot. */
  readonly status: At & { readonly before: Json; readonly after: Json };
  /**
   * A handler has run to its end: for rules that say what a node must do at once. `before` and `after` are the node's status
   * (`before` is null at a boot); `from` and `message` are null unless a message arrived. Not in explorations.
   */
  readonly handled: At & {
    /** The node's index in `nodes`: every handler makes this fact, and finding a node by name costs more than most rules. */
    readonly place: number;
    /** Earlier than `at` if the handler waited for a write. */
    readonly began: Micros;
    readonly from: NodeId | null;
    readonly message: Json;
    readonly sends: readonly { readonly to: NodeId; readonly message: Json }[];
    readonly before: Json;
    readonly after: Json;
  };
  readonly observe: At & { readonly status: Json };
  readonly crash: At;
  /** A pause ends; what came due in it follows. */
  readonly resume: At;
  /** The node boots (the first time too); emitted before the effects of `onStart`. */
  readonly boot: At & { readonly boot: number };
  /** The healed phase begins; `node` is ''. */
  readonly healed: At;
}
export type FactKind = keyof Facts;
