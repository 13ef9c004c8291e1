/** What a figure shows of its nodes: the fields of its `state`, and its lab's picture of state. */
import { type DrawPicture, type NodePlan, RunState, type TraceEvent } from '#engine';
import type { ShownRun } from '#views';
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

/** The picture after each of the `wanted` events. */
export function picturesAfter(
  wanted: ReadonlySet<number>,
  draw: DrawPicture | undefined,
  plans: readonly NodePlan[],
  events: readonly TraceEvent[],
): NonNullable<ShownRun['pictures']> {
  const state = new RunState(plans);
  return events.flatMap((event) => {
    state.add(event);
    return wanted.has(event.n) ? { event: event.n, picture: state.picture(draw) } : [];
  });
}
