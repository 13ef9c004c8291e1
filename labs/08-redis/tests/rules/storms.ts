/** The storm of each part. The hidden tests run it again under another id, and so with other seeds. */
import { unscored } from '#course';
import { idsOf, judging, rules } from './monitor.ts';
import { movingWorld } from './moving-world.ts';
import { partA, partB, partC, partD } from './protocol.ts';
import { clusterWorld, replicationWorld, sentinelWorld } from './worlds.ts';

const storms = {
  A: [partA, replicationWorld, 'an operator fails over at random, under all kinds of faults'],
  B: [partB, sentinelWorld, 'sentinels and servers lose their master, under all kinds of faults'],
  C: [partC, clusterWorld, 'a cluster loses a master, under all kinds of faults'],
  D: [partD, movingWorld, 'slots move while clients work, replicas lag and masters die'],
} as const;

export function stormOf(part: keyof typeof storms, id: string, seeds: number) {
  const [{ storm }, world, title] = storms[part];
  // A short storm may never reach a rare situation, such as a won election. That must not cost points.
  const scored = idsOf(part).filter((it) => seeds >= 40 || rules[it].kind === 'eventually');
  const inherited = part === 'A' ? [] : [unscored(rules['replicas-converge'])];
  return storm({ id, title, seeds, world, properties: [...judging(part, ...scored), ...inherited] });
}
