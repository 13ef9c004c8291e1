/** A world for storms in which faults strike in the middle of a change or a transfer. */
import { type Draw, drawFaults, type FaultProfile, type PlannedWorld, typed } from '#course';
import type * as raft from '#lab/06-raft-replication';
import type { MembershipTypes } from '../protocol.ts';
import { carriesChange, stormy } from './clusters.ts';

const { whereMessage } = typed<MembershipTypes>();

/** When the network heals, in multiples of the maximum election timeout. */
const HEALS = 7;

const isOfTransfer = whereMessage(({ type, transfer }) => type === 'timeoutNow' || transfer === true);

/** Nothing else goes wrong, so that the operator's requests get under way. */
export function interruptedChanges(draw: Draw): PlannedWorld {
  const { plan, workload } = stormy(draw, {
    kinds: ['addLearner', 'promote', 'remove', 'transfer'],
    checkQuorum: true,
    heals: true,
    lasts: HEALS,
  }) as Required<PlannedWorld>; // it always has a workload
  const timeout = Math.max(...plan.nodes.map(({ options }) => (options as raft.ElectionOptions).electionTimeoutMax));
  const profile: FaultProfile = {
    timeUnit: timeout,
    secondFaults: {
      shareOfRuns: 1,
      count: 5,
      triggers: [carriesChange, isOfTransfer],
      after: [0, HEALS / 2],
      delay: { oneOf: [0, 0, 0.05] },
      duration: { oneOf: [0.01, 0.3, 1.5] },
    },
  };
  const { faults } = drawFaults(draw, profile, { nodes: plan.nodes.map(({ id }) => id), before: HEALS * timeout });
  return { plan: { ...plan, network: { delay: plan.network.delay }, faults }, workload };
}
