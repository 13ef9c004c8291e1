/** A world for storms in which a follower needs repair, and a second fault strikes in the middle of it. */
import { type Draw, drawFaults, type Fault, type FaultProfile, type Json, type PlannedWorld, typed } from '#course';
import type { ElectionOptions } from '#lab/shared/raft';
import type { ReplicationTypes } from '../protocol.ts';
import { stormy } from './clusters.ts';

const { whereMessage } = typed<ReplicationTypes>();

/** When the follower returns, and when the network heals, in multiples of the maximum election timeout. */
const RETURNS = 3;
const HEALS = 6;

const isRefusal = whereMessage(({ type, success }) => type === 'appendReply' && !success);
const hasEntries = whereMessage(({ entries }) => (entries?.length ?? 0) > 0);
const isOfSnapshot = whereMessage(({ type }) => type === 'installSnapshot' || type === 'snapshotReply');
const isOfRepair = (message: Json): boolean => isRefusal(message) || hasEntries(message) || isOfSnapshot(message);

/** No message is lost or late, so that the repair begins as soon as the follower returns. */
export function interruptedRepair(draw: Draw): PlannedWorld {
  const { plan, workload } = stormy(draw, {
    timeouts: [HEALS, 30],
    crashes: true,
    sizes: [3, 4, 5, 5],
    compactAfter: draw.pick([1, 2, 3, 30], 'compact'),
    clients: 3,
    operations: 6,
    replies: true,
  }) as Required<PlannedWorld>; // it always has a workload
  const ids = plan.nodes.map(({ id }) => id);
  const timeout = Math.max(...plan.nodes.map(({ options }) => (options as ElectionOptions).electionTimeoutMax));
  const laggard = draw.pick(ids, 'laggard');
  const at = draw.between(0, 1.5, 'leaves') * timeout;
  const outage: Fault = { kind: 'crash', node: laggard, at, restartAfter: RETURNS * timeout - at };
  const profile: FaultProfile = {
    timeUnit: timeout,
    secondFaults: {
      shareOfRuns: 1,
      count: 4,
      triggers: [(message, from, to) => (from === laggard || to === laggard) && isOfRepair(message)],
      after: RETURNS,
      nthMax: 4,
      delay: { oneOf: [0, 0, 0.05] },
      duration: { oneOf: [0.01, 0.3, 1.5] },
    },
  };
  const { faults } = drawFaults(draw, profile, { nodes: ids, before: HEALS * timeout });
  return { plan: { ...plan, network: { delay: plan.network.delay }, faults: [outage, ...faults] }, workload };
}
