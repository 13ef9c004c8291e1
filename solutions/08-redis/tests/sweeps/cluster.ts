/** Part C's sweeps in which one cluster node is the student's, and the others are played. Times are in ms. */
import { endsOf, type NodeId, type SweepStep, sequencesOf } from '#course';
import * as redis from '#lab/08-redis';
import type { Claim, Message } from '../../../../labs/08-redis/messages.ts';
import { oneNode } from '../storms/index.ts';
import {
  type Asked,
  asks,
  heartbeat,
  inOrder,
  nothing,
  playedSteps,
  restarts,
  talkingTo,
  timePasses,
} from './common.ts';
import { calm, FIRST_EPOCH, type Meanwhile, stalledAnswer, upsetsOf } from './stalled-answer.ts';

const { promises, PERIOD } = redis;
const { properties } = oneNode;

const shards = redis.shardsOf([3, 2, 2]);

/** Shard a has two slots, and the others have one each. Shards b and c start with the same epoch. */
const slots = redis.slotTable(shards, 4, (shard) => (shard === 0 ? 1 : 2));

const shardOf = (node: NodeId) => shards.find((nodes) => nodes.includes(node)) ?? [];

const claimBy = (owner: NodeId, epoch: number): Claim => ({
  owner,
  epoch,
  slots: slots.flatMap((row, slot) => (shardOf(owner).includes(row.owner) ? [slot] : [])),
});

/** What the played nodes can tell the subject. */
function newsFor(subject: NodeId) {
  const { says, repeats } = talkingTo(subject);
  const replicaOf = (owner: NodeId) => shardOf(owner).find((it) => it !== owner && it !== subject) ?? owner;
  const snapshot: Message = {
    type: 'fullResync',
    asked: { replId: null, offset: 0 },
    replId: 'a1',
    offset: 0,
    data: [],
    marks: [],
  };
  return {
    says,
    repeats,
    /** A replica may stand only after this. */
    synchronises: subject === 'a2' ? [says('a1', snapshot)] : [],
    fail: (node: NodeId) => says('b2', { type: 'fail', node }),
    update: (owner: NodeId, epoch: number) => says('b2', { type: 'update', claim: claimBy(owner, epoch) }),
    /** From one of the owner's replicas, which has more data than the subject. */
    heartbeat: (owner: NodeId, epoch: number) =>
      says(replicaOf(owner), heartbeat(claimBy(owner, epoch), { offset: 1 })),
    stands: (replica: NodeId, epoch: number, claim: Claim) => says(replica, { type: 'askFailover', epoch, claim }),
    takeover: { node: subject, request: { type: 'takeover' } },
  };
}

/** The epochs of a1 and c1 after `history`, and the `currentEpoch` then. */
const EPOCHS = { a1: 8, c1: 7, current: 12 };

/** b1 collides with c1. Then a3 and c2 take over, and a1 and c1 take their shards back. */
function history(subject: NodeId): SweepStep {
  const news = newsFor(subject);
  const collision = news.says('c1', heartbeat(claimBy('c1', 2)));
  const latest = heartbeat(claimBy('a1', EPOCHS.a1), { currentEpoch: EPOCHS.current });
  const claims = [news.update('c1', EPOCHS.c1), news.says('a1', latest)];
  return asks('history', ...inOrder([...news.synchronises, collision, ...claims]));
}

const worldOf = (subject: NodeId, steps: readonly SweepStep[], tail: number) =>
  playedSteps(redis.cluster(shards, { slots }), subject, steps, { gap: 0.1 * PERIOD, tail });

/** A step that is told who the subject is. */
interface News {
  readonly name: string;
  readonly to: (subject: NodeId) => SweepStep;
}

const told = (name: string, what: (news: ReturnType<typeof newsFor>, subject: NodeId) => Asked[]): News => ({
  name,
  to: (subject) => asks(name, ...inOrder(what(newsFor(subject), subject))),
});

const flagged = (node: NodeId) => told(`${node} is flagged`, ({ fail }) => [fail(node)]);
const restart: News = { name: 'it restarts', to: restarts };
const takeover = told('it is ordered to take over', (news) => [news.takeover]);
const noNews: News = { name: 'nothing', to: () => nothing };

/** `u` chooses one of the handler's writes. */
const interruptedTakeovers = [0, 0.25, 0.5, 0.75].map(
  (u): News => ({
    name: `it crashes after about ${100 * u} % of the writes of a takeover`,
    to: (node) => ({
      name: 'interrupted takeover',
      at: (at) => ({
        ...takeover.to(node).at(at + 1),
        faults: [{ kind: 'crash', node, at, beforeWriteAfter: 'write', u, waitMs: 5, restartAfter: 1 }],
      }),
    }),
  }),
);

/** This epoch may also be that of the subject's own election or takeover. */
const newClaims = (['heartbeat', 'update'] as const).flatMap((type) =>
  ['a1', 'a3', 'c1', 'c2'].map((owner) =>
    told(`${type} with a new claim by ${owner}`, (news) => [news[type](owner, EPOCHS.current + 1)]),
  ),
);

const oldClaims = told('every outdated, repeated or tied claim', ({ says, update }) => {
  const older = Object.entries({ a1: 1, a3: 5, b1: 2, c1: 2, c2: 6 });
  const tied = Object.entries({ a1: EPOCHS.a1, a3: EPOCHS.a1, c1: EPOCHS.c1, c2: EPOCHS.c1 });
  // A heartbeat from a1 would clear its flag.
  return [...older, ...tied].flatMap(([owner, epoch]) => [
    update(owner, epoch),
    says(shardOf(owner).at(-1) ?? owner, heartbeat(claimBy(owner, epoch))),
  ]);
});

const falseAlarms = told('fail messages about itself and about c2, which is up', ({ fail, says }, subject) => {
  const fromC2 = (suspects: NodeId[]) => says('c2', heartbeat(claimBy('c1', EPOCHS.c1), { suspects }));
  return [fail(subject), fail('c2'), fail('c2'), fromC2([]), fail('c2'), fromC2(['a1'])];
});

const flagsInShard = [flagged('a1'), flagged('a3')];
const afterNews = [noNews, ...flagsInShard, flagged('c1'), flagged('c2'), restart, takeover];

/** Old claims are combined with every follow-up, and other news only with the `followUps` that matter there. */
const situations = [
  { name: 'the master b1', subject: 'b1', before: [], followUps: [] },
  { name: 'the replica a2', subject: 'a2', before: [], followUps: [noNews, ...flagsInShard, takeover] },
  { name: 'a2, which has just flagged a1', subject: 'a2', before: [flagged('a1').to('a2')], followUps: flagsInShard },
  {
    name: 'a2, which flagged a1 1.5 periods ago',
    subject: 'a2',
    before: [flagged('a1').to('a2'), timePasses(1.5 * PERIOD)],
    followUps: afterNews,
  },
];

const claims = redis.partC.sweep({
  id: 'claims-in-each-role',
  title: 'a master, a replica or a candidate hears of old or new claims, and one more thing happens',
  properties,
  dimensions: {
    node: situations,
    news: [...newClaims, oldClaims, falseAlarms],
    then: [...afterNews, ...interruptedTakeovers],
  },
  skips: ({ node: situation, news, then }) => news !== oldClaims && !situation.followUps.some((it) => it === then),
  world: ({ node: { subject, before }, news, then }) =>
    worldOf(subject, [history(subject), ...before, news.to(subject), then.to(subject)], PERIOD),
});

/** `oldClaims` would not do here: a replica that has known a later claim never stands with one of these. */
const firstClaims = told('the first claims arrive again', ({ says, update }) => [
  update('a1', 1),
  says('a3', heartbeat(claimBy('a1', 1))),
  update('c1', 2),
  says('c2', heartbeat(claimBy('c1', 2))),
]);

const requestsForVotes = redis.partC.sweep({
  id: 'requests-for-votes',
  title: 'two replicas ask for votes in an old, the current and a new epoch, and only one master is flagged',
  properties,
  dimensions: {
    voter: ['b1', 'a2'],
    claims: [
      { name: 'outdated', a1: 1, c1: 2 },
      { name: 'current', ...EPOCHS },
      { name: 'newer than its table', a1: 9, c1: 10 },
    ],
    'flagged master': ['a1', 'c1'],
    'in between': [noNews, restart, takeover, firstClaims],
  },
  world({ voter, claims: epochs, 'flagged master': master, 'in between': between }) {
    const { stands } = newsFor(voter);
    const requests = (epoch: number, rivalEpoch = epoch) => [
      stands('a3', epoch, claimBy('a1', epochs.a1)),
      stands('c2', rivalEpoch, claimBy('c1', epochs.c1)),
    ];
    const { current } = EPOCHS;
    const all = [...requests(current - 1), ...requests(current), ...requests(current + 1, current + 2)];
    const round = [flagged(master).to(voter), asks('requests', ...inOrder(all))];
    // The second time, the requests are duplicates, and arrive in the opposite order.
    const again = [flagged(master).to(voter), asks('duplicates', ...inOrder(all.toReversed()))];
    return worldOf(voter, [history(voter), ...round, between.to(voter), ...again], 0);
  },
});

const reportBy = (node: NodeId, [owner, epoch]: [NodeId, number], suspects: NodeId[]) => {
  const name = `${node} (${node === owner ? 'a master' : `a replica of ${owner}`}) suspects ${suspects[0] ?? 'nobody'}`;
  return asks(name, newsFor('b1').says(node, heartbeat(claimBy(owner, epoch), { currentEpoch: 3, suspects })));
};

const failureReports = redis.partC.sweep({
  id: 'failure-reports',
  title: 'a master gets reports, which may be withdrawn or lose their force before it suspects that node itself',
  properties,
  dimensions: {
    reports: sequencesOf(
      [
        reportBy('a1', ['a1', 1], ['c1']),
        reportBy('a1', ['a1', 1], []),
        reportBy('a1', ['a3', 3], []),
        reportBy('a2', ['a1', 1], ['c1']),
      ],
      1,
      2,
    ),
  },
  world: ({ reports }) => worldOf('b1', [timePasses(1.5 * PERIOD), ...reports], 3.5 * PERIOD),
});

const { fail, repeats, says, stands, synchronises, takeover: takesOver, update } = newsFor('a2');

const beats = (node: NodeId, epoch: number, suspects: NodeId[] = []) =>
  repeats(node, heartbeat(claimBy(node, epoch), { currentEpoch: Math.max(epoch, FIRST_EPOCH), suspects }));

const duringElection: Meanwhile[] = [
  ...upsetsOf('a2'),
  { name: 'a1 returns', news: () => [beats('a1', 1)] },
  { name: 'a1 is heard once', news: () => [says('a1', heartbeat(claimBy('a1', 1), { currentEpoch: 2 })), fail('a1')] },
  { name: 'a3 has won an earlier election', news: () => [update('a3', FIRST_EPOCH)] },
  { name: 'a3 has won an earlier election, and fails', news: () => [update('a3', FIRST_EPOCH), fail('a3')] },
  { name: 'a3 wins a later election', news: (epoch) => [update('a3', epoch + 1)] },
  { name: 'a3 wins a later election, and fails', news: (epoch) => [update('a3', epoch + 1), fail('a3')] },
  { name: 'a3 and then a1 take over', news: (epoch) => [update('a3', epoch + 1), update('a1', epoch + 2)] },
  { name: 'a1 claims its shard again', news: (epoch) => [update('a1', epoch + 1), beats('a1', epoch + 1)] },
  { name: 'c2 replaces c1', news: (epoch) => [update('c2', epoch + 1)] },
  { name: 'a3 stands', news: (epoch) => [stands('a3', epoch + 1, claimBy('a1', 1))] },
  { name: 'the operator orders a takeover', news: () => [takesOver] },
];

/** Every vote is duplicated. */
function voteOf(peer: NodeId, message: Message): Asked[] {
  if (message.type !== 'askFailover' || (peer !== 'b1' && peer !== 'c1')) return [];
  const vote = says(peer, { type: 'vote', epoch: message.epoch });
  return [vote, { ...vote, after: 0.1 * PERIOD }];
}

const BRIEF = 0.3 * PERIOD;

const stalledElections = redis.partC.sweep({
  id: 'stalled-elections',
  title: 'a replica waits for its last vote, and something changes meanwhile',
  properties,
  dimensions: {
    'stall in ms': [BRIEF, 11 * PERIOD],
    meanwhile: duringElection,
    'it has won before': [false, true],
    'nodeTimeout in periods': endsOf(promises.nodeTimeout),
  },
  // Longer runs cost the most, so they are combined with less.
  skips: ({ 'stall in ms': ms, meanwhile, 'it has won before': hasWon, 'nodeTimeout in periods': periods }) =>
    (ms > BRIEF || hasWon || periods > promises.nodeTimeout.from) && meanwhile !== calm,
  world: ({ 'stall in ms': ms, meanwhile, 'it has won before': hasWon, 'nodeTimeout in periods': periods }) =>
    stalledAnswer({
      nodes: redis.cluster(shards, { slots, nodeTimeout: periods * PERIOD }),
      subject: 'a2',
      opening: [...synchronises, beats('b1', 3, ['a1']), beats('c1', 2, ['a1'])],
      answer: voteOf,
      stalls: { peer: 'b1', type: 'askFailover' },
      duration: ms,
      meanwhile,
      undoing: hasWon ? (epoch) => [update('a3', epoch + 1), fail('a3')] : undefined,
    }),
});

export const clusterSweeps = [claims, requestsForVotes, failureReports, stalledElections];
