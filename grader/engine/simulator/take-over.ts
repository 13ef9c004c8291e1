/** How a person (`manual-world.ts`) or an adversary (`walk-director.ts`) takes over a world from its test. */
import { toMicros } from '../base/time.ts';
import { release } from './apply-effect.ts';
import type { NodeState } from './node-state.ts';
import type { Entry } from './queue.ts';
import type { WorldState } from './world-state.ts';

/** A plan's `until` for a run that lasts until somebody stops it: about eleven days. */
export const FOREVER_MS = 1e9;

/**
 * Cancels the rest of the test's schedule: its end, its filters, its director, the crashes that are waiting, and these
 * entries of the queue. The messages that the director has held back are on their way again.
 */
export function cancelSchedule(world: WorldState, isCancelled: (entry: Entry) => boolean): void {
  const held = world.setup.director?.held() ?? [];
  const { endsWhen: _, healAt: __, ...plan } = world.setup.plan;
  world.setup = { ...world.setup, plan: { ...plan, until: FOREVER_MS }, director: undefined };
  world.end = toMicros(FOREVER_MS);
  for (const entry of world.queue.all.filter(isCancelled)) world.queue.remove(entry);
  world.network.calm();
  world.triggers.clear();
  for (const { sent, ref } of held) release(world, sent, ref);
  for (const node of world.states) node.armed = undefined;
}

/** Cuts or heals the link between two nodes, as one event. */
export function setLink(
  world: WorldState,
  from: NodeState,
  to: NodeState,
  { isCut, oneWay }: { readonly isCut: boolean; readonly oneWay: boolean },
): void {
  const set = (sender: NodeState, receiver: NodeState) => {
    // A test's partitions may overlap, so one link may be cut several times.
    while (world.network.isCut(sender.index, receiver.index) !== isCut)
      world.network.cut(sender.index, receiver.index, isCut ? 1 : -1);
  };
  set(from, to);
  if (!oneWay) set(to, from);
  world.nextEvent();
  world.record({ kind: isCut ? 'partition' : 'heal', sides: [[from.id], [to.id]], oneWay });
}
