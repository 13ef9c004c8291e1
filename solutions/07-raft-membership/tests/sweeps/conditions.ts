/** One request, while one condition lasts. */
import { type Condition, conditions, endsOf, type Test, testsOf } from '#course';
import * as raft from '#lab/07-raft-membership';
import { type Cluster, calmCluster, START, TIMEOUT, withAnswers } from './calm-cluster.ts';
import { addLearner, clientsAt, type Order, orderAt, promote, reconfigure, remove, transfer } from './orders.ts';

const { cut, down, silent, slow } = conditions;

const cluster = { machines: 's1 s2 s3 s4', configuration: raft.configuration('s1 s2', 's3') };

/** Longer than any wait of a leader that the handout allows, in ms. */
const LONG = 3 * TIMEOUT.max + raft.INTERVAL;

/** When the request arrives and when the condition ends, in ms after it began. */
const timings = [
  { name: 'briefly, from just before the request', asks: 1, lasts: 0.8 * TIMEOUT.min },
  { name: 'long, from just before the request', asks: 1, lasts: LONG },
  { name: 'long, until just after the request', asks: LONG - raft.INTERVAL, lasts: LONG },
];

/** A round trip to the voter is a little shorter than any timeout, and one to the learner is a little longer. */
const troubles: readonly Condition[] = [
  slow('s2', 0.45 * TIMEOUT.min),
  slow('s3', 0.55 * TIMEOUT.max),
  ...['s2', 's3'].flatMap((node) => [silent(node, 'late'), cut({ to: node })]),
];

function during(cluster: Cluster, request: Order, condition: Condition, { asks, lasts }: (typeof timings)[number]) {
  const requests = [...clientsAt(START, 'early'), ...orderAt(START + asks, request, 1)];
  const happenings = [condition.during(START, START + lasts), { requests }];
  return calmCluster(cluster, { orders: [request], retried: request, happenings, healAt: START + lasts });
}

export const conditionSweeps: readonly Test[] = [
  testsOf('A', raft.protocol).sweep({
    id: 'lasting-promotion',
    title: 'a learner is promoted while a server is slow or cut off',
    properties: withAnswers(raft.stormRules.growing),
    dimensions: {
      condition: troubles,
      'it lasts': timings,
      maxEntries: endsOf(raft.promises.maxEntries),
    },
    world: ({ condition, 'it lasts': timing, maxEntries }) =>
      during({ ...cluster, setup: { maxEntries } }, promote('s3'), condition, timing),
  }),

  testsOf('D', raft.protocol).sweep({
    id: 'lasting-conditions',
    title: 'the voters or the leader are replaced while a server is slow or cut off',
    properties: withAnswers(raft.stormRules.D),
    dimensions: {
      request: [transfer('s2'), remove('s1'), reconfigure('s1 s3'), reconfigure('s3')],
      condition: troubles,
      'it lasts': timings,
    },
    world: ({ request, condition, 'it lasts': timing }) =>
      during({ ...cluster, setup: { checkQuorum: true } }, request, condition, timing),
  }),

  testsOf('E', raft.protocol).sweep({
    id: 'missed-changes',
    title: 'a server is down while the others make a change and compact their logs',
    properties: withAnswers(raft.stormRules.E, raft.earlierRules.liveness),
    dimensions: {
      request: [addLearner('s5'), promote('s4'), remove('s3'), reconfigure('s1 s2 s4')],
      condition: ['s1', 's3', 's4'].map(down),
      compactAfter: endsOf(raft.promises.compactAfter),
    },
    world({ request, condition, compactAfter }) {
      // The first snapshot is due at about the index of the change.
      const log = Array.from({ length: Math.max(0, compactAfter - 4) }, () => 1);
      const setup = { checkQuorum: true, compactAfter, log };
      const larger = { machines: 's1 s2 s3 s4 s5', configuration: raft.configuration('s1 s2 s3', 's4'), setup };
      const healAt = START + raft.INTERVAL;
      const happenings = [{ requests: orderAt(START, request, 1) }, condition.during(START + 1.5 * raft.DELAY, healAt)];
      return calmCluster(larger, { orders: [request], retried: request, happenings, healAt });
    },
  }),
];
