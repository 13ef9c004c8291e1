/** What a rule or a script waited for in vain. */
import type { Json, NodeId } from '#contract';
import type { Ref, TraceEvent } from './events.ts';

/** A report reads it as "Waiting for NODES to DUTY since SINCE". */
export interface Awaited {
  /** The nodes that are stuck. Empty if any node could end the wait. */
  readonly nodes: readonly NodeId[];
  /** Set if any one of `nodes` could end the wait. */
  readonly isAny?: boolean;
  /** "answer the read r1" */
  readonly duty: string;
  /** The fact with which the wait began. `last-fault` is for a state that must be reached once the faults stop. */
  readonly since: Ref | 'start' | 'last-fault';
  /** The fact that ended the wait too late, if there is one. */
  readonly until?: Ref;
  /** For a step of a script. A report then says what the nodes did instead. */
  readonly expected?: Expected;
}

/** What a script waited for, as far as its `Watch` says. */
export interface Expected {
  readonly kind: 'send' | 'output' | 'status';
  /** The last fact that the script had caused or accepted. */
  readonly after: Ref;
  /** The facts of this kind that the step has looked at, and that do not fit. */
  readonly unmatched: readonly Ref[];
  readonly fields?: Json | undefined;
  /** For a message: its possible types and receivers. Each is empty if any would do. */
  readonly types?: readonly string[];
  readonly to?: readonly NodeId[];
}

/** Whether a fault begins or ends with this event. A lost message does not count. */
export function isFault(event: TraceEvent): boolean {
  if (event.kind === 'handler') return event.cause.kind === 'start' && event.cause.boot > 1;
  return !['lost', 'lost-request', 'observe', 'healed'].includes(event.kind);
}
