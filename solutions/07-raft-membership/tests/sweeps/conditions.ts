/** One request, while one condition lasts. */
import { type AnyProperty, type Condition, conditions, endsOf, type Test, testsOf } from '#course';
import * as raft from '#lab/07-raft-membership';
import { type Cluster, calmCluster, START, TIMEOUT } from './calm-cluster.ts';
import { clientsAt, type Order, orderAt, promote, reconfigure, remove, transfer } from './orders.ts';
import { withAnswers } from './rules.ts';

const { cut, down, idle, silent, slow } = conditions;

/** Longer than a leader may leave a request unanswered, in ms. */
const LONG = raft.PROMOTION + 1.5 * raft.INTERVAL;

/** When the conditions begin and end, and when the request arrives, in ms after `START`. */
const timings = [
  { name: 'for about a timeout', begins: 0, asks: 1, ends: TIMEOUT.min },
  { name: 'until long after the request', begins: 0, asks: 1, ends: LONG },
  { name: 'from the third hop of the request on', begins: 1 + 1.5 * raft.DELAY, asks: 1, ends: 3 * TIMEOUT.max },
  { name: 'from long before the request', begins: 0, asks: 2.5 * TIMEOUT.max, ends: 3.5 * TIMEOUT.max },
];
type Timing = (typeof timings)[number];

/** A round trip to a slow server takes this many of the longest timeouts. */
const slowBy = (node: string, timeouts: number) => slow(node, (timeouts * TIMEOUT.max) / 2);

type Lasting = Condition<raft.MembershipRequest>;

/** A command every so many ms, each with a client and a key of its own. */
const load = (every: number): Lasting =>
  conditions.steadyLoad(every, (nth) => {
    const name = `${every}-${nth}`;
    return { node: 's1', request: raft.put(`c${name}`, 1, 'c', `key${name}`) };
  });

function during(cluster: Cluster, request: Order, parts: readonly Lasting[], { begins, asks, ends }: Timing) {
  const happenings = [
    ...parts.map((it) => it.during(START + begins, START + ends)),
    // A few commands, so that a server can fall several batches behind.
    load(raft.INTERVAL / 4).during(START, START + raft.INTERVAL),
    { requests: [...orderAt(START + asks, request, 1), ...clientsAt(START + asks + raft.INTERVAL, 'later')] },
  ];
  return calmCluster(cluster, { orders: [request], happenings, healAt: START + ends });
}

const leaves = remove('s1');

const threeVoters = (checkQuorum: boolean): Cluster => ({
  machines: 's1 s2 s3',
  configuration: raft.configuration('s1 s2 s3'),
  setup: { checkQuorum },
});

const withLearner = (voters: string, setup: raft.Setup): Cluster => ({
  machines: 's1 s2 s3',
  configuration: raft.configuration(voters, 's3'),
  setup,
});

const promotions = (test: { id: string; title: string; properties: AnyProperty[] }, learner: readonly Lasting[]) =>
  testsOf('A', raft.protocol).sweep({
    ...test,
    dimensions: {
      voter: [idle, silent('s2')],
      learner,
      timing: timings,
      maxEntries: endsOf(raft.promises.maxEntries),
    },
    // With large batches the learner is never far behind, whatever is committed.
    skips: ({ voter, maxEntries }) => voter !== idle && maxEntries > 1,
    world: ({ voter, learner, timing, maxEntries }) =>
      during(withLearner('s1 s2', { maxEntries }), promote('s3'), [voter, learner], timing),
  });

export const conditionSweeps: readonly Test[] = [
  promotions(
    {
      id: 'slow-but-steady-learner',
      title: 'a slow learner is promoted, and the other voter may be cut off',
      // No answer is due: the learner does catch up, and the thesis gives it up to ten rounds (§4.2.1).
      properties: raft.stormRules.growing,
    },
    [slowBy('s3', 1.1), slowBy('s3', 2.5)],
  ),

  promotions(
    {
      id: 'lasting-promotion',
      title: 'a learner that hears nothing is promoted, and the other voter may be cut off',
      properties: withAnswers(raft.stormRules.growing),
    },
    [cut({ to: 's3' })],
  ),

  testsOf('B', raft.protocol).sweep({
    id: 'lasting-transfer',
    title: 'a leader is asked to hand over to a server that is slow, cut off or down',
    properties: withAnswers(raft.stormRules.B),
    dimensions: { successor: [slowBy('s2', 0.6), silent('s2', 'late'), down('s2')], timing: timings },
    world: ({ successor, timing }) => during(threeVoters(false), transfer('s2'), [successor], timing),
  }),

  testsOf('C', raft.protocol).sweep({
    id: 'lasting-disruption',
    title: 'a leader is asked to hand over or to leave, while a voter hears nothing or commands keep arriving',
    properties: withAnswers(raft.stormRules.C),
    dimensions: {
      request: [transfer('s2'), leaves],
      condition: [
        { name: 's3 hears nothing', parts: [cut({ to: 's3' })] },
        { name: 'commands arrive faster than replies', parts: [slowBy('s1', 0.5), load(0.8 * raft.INTERVAL)] },
      ],
      timing: timings,
    },
    world: ({ request, condition, timing }) => during(threeVoters(true), request, condition.parts, timing),
  }),

  testsOf('D', raft.protocol).sweep({
    id: 'lasting-joint-change',
    title: 'the voters are changed while a voter or a learner is cut off',
    properties: withAnswers(raft.stormRules.D),
    dimensions: {
      voters: ['s1', 's1 s2'],
      request: [reconfigure('s1 s3'), reconfigure('s3'), leaves],
      'cut-off server': ['s2', 's3'],
      timing: timings,
    },
    skips: ({ voters, request, 'cut-off server': node }) => voters === 's1' && (request === leaves || node === 's2'),
    world: ({ voters, request, 'cut-off server': node, timing }) =>
      during(withLearner(voters, { checkQuorum: true }), request, [silent(node, 'late')], timing),
  }),
];
