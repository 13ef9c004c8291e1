/** The storm of each part. The hidden tests run it again under another id, and so with other seeds. */
import { unscored } from '#course';
import { partA, partB, partC, partD } from '../protocol.ts';
import { idsOf, judging, rules } from '../rules/monitor.ts';
import { clusterWorld, replicationWorld, sentinelWorld } from './generators.ts';
import { movingWorld } from './migration.ts';

/** The features (`domain.ts`) that the options and the faults of most storms have. */
export const usualFeatures = ['the shortest timeout', 'the longest timeout', 'a long outage'];
export const quorums = ['a quorum of 1', 'a unanimous quorum'];

const storms = {
  A: {
    tests: partA,
    world: replicationWorld,
    title: 'an operator fails over at random, under all kinds of faults',
    features: ['minReplicas'],
  },
  B: {
    tests: partB,
    world: sentinelWorld,
    title: 'sentinels and servers lose their master, under all kinds of faults',
    features: quorums,
  },
  C: {
    tests: partC,
    world: clusterWorld,
    title: 'a cluster loses a master, under all kinds of faults',
    features: ['minReplicas'],
  },
  D: {
    tests: partD,
    world: movingWorld,
    title: 'slots move while clients work, replicas lag and masters die',
    features: [],
  },
} as const;

interface Selection {
  readonly part: keyof typeof storms;
  readonly id: string;
  readonly seeds: number;
  /** The features of the part's worlds that so few seeds happen not to draw. */
  readonly lacks?: readonly string[];
}

export function stormOf({ part, id, seeds, lacks = [] }: Selection) {
  const { tests, world, title, features: own } = storms[part];
  // A short storm may never reach a rare situation, such as a won election. That must not cost points.
  const scored = idsOf(part).filter((it) => seeds >= 40 || rules[it].kind === 'eventually');
  const inherited = part === 'A' ? [] : [unscored(rules['replicas-converge'])];
  const features = [...usualFeatures, 'a backlog of 1', ...own].filter((it) => !lacks.includes(it));
  return tests.storm({ id, title, seeds, world, features, properties: [...judging(part, ...scored), ...inherited] });
}
