/** How `lockstep cluster` runs this lab as real processes. */
import { type Deployment, type Json, numbered } from '#course';
import { partA, partB, partC, partD } from './rules/protocols.ts';

function deployment(tests: typeof partA, options: Json): Deployment {
  const nodes = (count: number) => numbered('s', count).map((id) => ({ id, role: 'site', options }));
  return { parts: tests.part, protocol: tests.protocol, nodes, example: 's1 update key=k value=hello' };
}

/** Cycles are slow enough to watch. */
const cycles = { exchange: 'push-pull', cycles: 'timer', period: 1000 };

export const deployments = [
  deployment(partB, cycles),
  deployment(partA, {}),
  deployment(partC, { ...cycles, exchange: 'push', lose: { feedback: true, by: 'counter', k: 2 }, antiEntropy: null }),
  deployment(partD, { ...cycles, tau1: 30_000, tau2: 60_000, retention: 1 }),
];
