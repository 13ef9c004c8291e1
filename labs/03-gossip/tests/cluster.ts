/** How `lockstep cluster` runs this lab as real processes. */
import { allow, type Deployment, type Json, numbered, type OptionRanges } from '#course';
import { partA, partB, partC, partD } from './protocol.ts';
import { promises } from './worlds/domain.ts';

const k = allow.between(promises.k);

/** Times may be longer than in the tests. */
const ranges: OptionRanges = {
  exchange: allow.oneOf('push', 'pull', 'push-pull'),
  cycles: allow.oneOf('timer', 'world'),
  period: allow.between({ ...promises.period, to: 60_000 }),
  lose: {
    allowed: `like {"feedback":true,"by":"counter","k":2}, with "counter" or "coin", and ${k.allowed} as k`,
    accepts(value, options) {
      const { feedback, by, k: count, ...others } = Object(value);
      const isKnown = typeof feedback === 'boolean' && (by === 'counter' || by === 'coin');
      return isKnown && k.accepts(count, options) && Object.keys(others).length === 0;
    },
  },
  antiEntropy: allow.orNull(allow.between(promises.antiEntropy)),
  tau1: allow.between({ ...promises.tau1, to: 3_600_000 }),
  tau2: allow.between({ ...promises.tau2, to: 3_600_000 }),
  retention: allow.between(promises.retention),
};

function deployment(tests: typeof partA, options: Json): Deployment {
  const nodes = (count: number) => numbered('s', count).map((id) => ({ id, role: 'site', options }));
  return {
    parts: tests.part,
    protocol: tests.protocol,
    nodes,
    options: ranges,
    example: 's1 update key=k value=hello',
  };
}

/** Cycles are slow enough to watch. */
const cycles = { exchange: 'push-pull', cycles: 'timer', period: 1000 };

export const deployments = [
  deployment(partB, cycles),
  deployment(partA, {}),
  deployment(partC, { ...cycles, exchange: 'push', lose: { feedback: true, by: 'counter', k: 2 }, antiEntropy: null }),
  deployment(partD, { ...cycles, tau1: 30_000, tau2: 60_000, retention: 1 }),
];
