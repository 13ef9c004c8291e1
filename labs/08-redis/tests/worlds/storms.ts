/** The storm of each part. The hidden tests run it again under another id, and so with other seeds. */
import { unscored } from '#course';
import { partA, partB, partC, partD } from '../protocol.ts';
import { idsOf, judging, rules } from '../rules/monitor.ts';
import { clusterWorld, replicationWorld, sentinelWorld } from './generators.ts';
import { movingWorld } from './migration.ts';

const storms = {
  A: { tests: partA, world: replicationWorld, title: 'an operator fails over at random, under all kinds of faults' },
  B: {
    tests: partB,
    world: sentinelWorld,
    title: 'sentinels and servers lose their master, under all kinds of faults',
  },
  C: { tests: partC, world: clusterWorld, title: 'a cluster loses a master, under all kinds of faults' },
  D: { tests: partD, world: movingWorld, title: 'slots move while clients work, replicas lag and masters die' },
} as const;

export function stormOf({ part, id, seeds }: { part: keyof typeof storms; id: string; seeds: number }) {
  const { tests, world, title } = storms[part];
  // A short storm may never reach a rare situation, such as a won election. That must not cost points.
  const scored = idsOf(part).filter((it) => seeds >= 40 || rules[it].kind === 'eventually');
  const inherited = part === 'A' ? [] : [unscored(rules['replicas-converge'])];
  return tests.storm({ id, title, seeds, world, properties: [...judging(part, ...scored), ...inherited] });
}
