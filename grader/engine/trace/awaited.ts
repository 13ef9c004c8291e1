/** What a rule or a script waited for in vain. */
import type { NodeId } from '#contract';
import type { Ref, TraceEvent } from './events.ts';
import type { EffectKind } from './violation-data.ts';

/** An effect that did not happen. */
export interface Absence {
  /** `status`: the node should have changed its status. */
  readonly kind: EffectKind;
  /** JSON data: what every effect that would have done has in common, such as `{ type: 'reply', seq: 4 }`. */
  readonly pattern?: unknown;
  /** For a message: its possible types, if `pattern` cannot say, and its possible receivers. Default: any. */
  readonly types?: readonly string[];
  readonly to?: readonly NodeId[];
}

/** For a rule that knows a likelier culprit than the node at which it is violated (`judge/runs/blame.ts`). */
export interface Blame {
  /** The nodes to blame first. Default: those that the violation is about. */
  readonly blames?: readonly NodeId[] | undefined;
}

/** A report reads it as "Waiting for NODES to MUST since SINCE". */
export interface Awaited extends Blame {
  /** The nodes that are stuck. Empty if any node could end the wait. */
  readonly nodes: readonly NodeId[];
  /** Set if any one of `nodes` could end the wait. */
  readonly isAny?: boolean;
  /** What they must do, in words: "answer the read r1". */
  readonly must: string;
  /** The same as data. */
  readonly absent: Absence;
  /** The fact with which the wait began. `last-fault` is for a state that must be reached once the faults stop. */
  readonly since: Ref | 'start' | 'last-fault';
  /** The fact that ended the wait too late, if there is one. */
  readonly until?: Ref;
  /** For a script's `expect`. A report then says what the nodes did instead. */
  readonly watched?: Watched;
}

/** What an `expect` has seen while it waited. */
export interface Watched {
  /** The last fact that the script had caused or accepted. */
  readonly after: Ref;
  /** The facts of the absent kind that it has looked at, and that do not fit. */
  readonly unmatched: readonly Ref[];
}

/** Whether a fault begins or ends with this event. A lost message does not count. */
export function isFault(event: TraceEvent): boolean {
  if (event.kind === 'handler') return event.cause.kind === 'start' && event.cause.boot > 1;
  return !['lost', 'lost-request', 'observe', 'healed'].includes(event.kind);
}
