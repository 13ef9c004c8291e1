/** Follows the fields of a figure's `state` through its run. */
import type { NodePlan } from '../../../engine/simulator/plan.ts';
import { RunState } from '../../../engine/simulator/run-state.ts';
import type { TraceEvent } from '../../../engine/trace/events.ts';
import type { ShownRun } from '../../../views/viewer/space-time.ts';
import type { Figure } from './figure.ts';

/** Event number → the fields of its node afterwards. */
export function fieldsAfter(
  fieldsOf: Figure['state'],
  plans: readonly NodePlan[],
  events: readonly TraceEvent[],
): ShownRun['stateAfter'] {
  if (fieldsOf === undefined) return undefined;
  const state = new RunState(plans);
  const fields = new Map<number, object>();
  for (const event of events) {
    state.add(event);
    const view = event.kind === 'handler' ? state.nodes.find(({ node }) => node === event.node) : undefined;
    // A node that crashed in its first handler has no status.
    if (view !== undefined && view.status !== null) fields.set(event.n, fieldsOf(view));
  }
  return fields;
}
