/** Worlds in which only the program can break a tie, with `random()` or by comparing ids. */
import type { NodeId } from '#contract';
import type { WorldPlan } from '../../engine/simulator/plan.ts';
import type { JsonTypes, ProtocolTypes } from '../../engine/trace/facts.ts';
import { CourseError } from './errors.ts';

/**
 * The plan with identical clocks, instant writes, the same `delay` (ms) for every message, and a fixed order for
 * simultaneous events (`WorldPlan.tieOrder`). In `tieOrder`, follow each rival with the voters that should hear it
 * first; nodes that you omit come last. Faults, filters, requests, options and storage are kept, so they must treat the
 * rivals alike. Throws a CourseError if `delay` is not positive or `tieOrder` names an unknown node.
 */
export function symmetric<T extends ProtocolTypes = JsonTypes>(
  plan: WorldPlan<T>,
  { delay, tieOrder = [] }: { readonly delay: number; readonly tieOrder?: readonly NodeId[] },
): WorldPlan<T> {
  if (!(delay > 0)) throw new CourseError('A symmetric world needs a delay above 0, or the first node to act wins.');
  const ids = plan.nodes.map(({ id }) => id);
  const unknown = tieOrder.find((id) => !ids.includes(id));
  if (unknown !== undefined) throw new CourseError(`tieOrder names ${unknown}, which is not in the world's plan.`);
  return {
    ...plan,
    nodes: plan.nodes.map(({ clock: _, writeLatency: __, ...node }) => node),
    network: { ...plan.network, delay },
    tieOrder: [...new Set([...tieOrder, ...ids])],
  };
}
