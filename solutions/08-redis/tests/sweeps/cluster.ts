/** Part C's sweeps, in which one cluster node is the student's, and the others are played. Times are in ms. */
import { endsOf, type NodeId, sequencesOf } from '#course';
import * as redis from '#lab/08-redis';
import type { Claim, Message } from '../../../../labs/08-redis/messages.ts';
import { promises } from '../../../../labs/08-redis/tests/worlds/domain.ts';
import { oneNode } from '../storms/index.ts';
import { type Asked, asks, playedSteps, restarts, type Step, talkingTo, timePasses } from './common.ts';
import { FIRST_EPOCH, type Meanwhile, stalledAnswer, upsetsOf } from './stalled-answer.ts';

const { PERIOD } = redis;
const { properties } = oneNode;

const shards = redis.shardsOf([3, 1, 2]);

/** The first shard has two slots, and the others have one each. */
const SLOTS = 4;

function claimBy(owner: NodeId, epoch: number): Claim {
  const shard = shards.findIndex((nodes) => nodes.includes(owner));
  return { owner, epoch, slots: shard === 0 ? [0, 3] : [shard] };
}

const heartbeat = (claim: Claim, { currentEpoch = claim.epoch, offset = 0, suspects = [] as NodeId[] } = {}) =>
  ({ type: 'heartbeat', claim, currentEpoch, offset, suspects }) satisfies Message;

const snapshotOf = (master: NodeId): Message => ({
  type: 'fullResync',
  asked: { replId: null, offset: 0 },
  replId: master,
  offset: 0,
  data: [],
  marks: [],
});

/** The subject is the replica a2 or the master b1, which shares its epoch with c1. */
function gossipSweep(subject: NodeId, id: string, role: string) {
  const { says } = talkingTo(subject);
  const first = { a: claimBy('a1', 1), c: claimBy('c1', 2) };
  const nodes = redis.cluster(shards, { slots: redis.slotTable(shards, SLOTS, (shard) => (shard === 0 ? 1 : 2)) });
  const fail = (node: NodeId) => says('c2', { type: 'fail', node });
  const stands = (replica: NodeId, epoch: number, claim: Claim) =>
    asks(`${replica} stands in epoch ${epoch}`, says(replica, { type: 'askFailover', epoch, claim }));

  const flagged = asks('a1 and c1 are flagged', fail('a1'), fail('c1'));
  const steps: Step[] = [
    stands('a3', 4, first.a),
    stands('a3', 6, first.a),
    stands('c2', 4, first.c),
    asks('a3 claims its shard in epoch 5', says('a3', heartbeat(claimBy('a3', 5)))),
    asks('an update gives a1 epoch 7', says('c2', { type: 'update', claim: claimBy('a1', 7) })),
    asks('a1 sends its first claim', says('a1', heartbeat(first.a, { currentEpoch: 2 }))),
    asks('c1 suspects a1', says('c1', heartbeat(first.c, { suspects: ['a1'] }))),
    asks('a3 is flagged', fail('a3')),
    asks('the operator orders a takeover', { node: subject, request: { type: 'takeover' } }),
    restarts(subject),
    timePasses(5.5 * PERIOD),
  ];
  // Every design must believe a fail message after so long a silence.
  const boot = [asks('a1 synchronises a2', says('a1', snapshotOf('a1'))), timePasses(4 * PERIOD)];

  return redis.partC.sweep({
    id,
    title: `${role} gets a few claims, reports or requests for its vote, or restarts in between`,
    properties,
    dimensions: {
      first: [[], [flagged], [flagged, stands('a3', 4, first.a)]],
      then: sequencesOf(steps, 2, 2),
    },
    world: ({ first, then }) =>
      playedSteps(nodes, subject, [...boot, ...first, ...then], { gap: 0.1 * PERIOD, tail: 2 * PERIOD }),
  });
}

const { says, repeats } = talkingTo('a2');

const beats = (node: NodeId, claim: Claim, suspects: NodeId[] = []) =>
  repeats(node, heartbeat(claim, { currentEpoch: Math.max(FIRST_EPOCH, claim.epoch), suspects }));
const update = (owner: NodeId, epoch: number) => says('c1', { type: 'update', claim: claimBy(owner, epoch) });
const fail = (node: NodeId) => says('c1', { type: 'fail', node });

const duringElection: Meanwhile[] = [
  ...upsetsOf('a2'),
  { name: 'a1 returns', news: () => [beats('a1', claimBy('a1', 1))] },
  { name: 'a1 is heard once', news: () => [says('a1', heartbeat(claimBy('a1', 1), { currentEpoch: 3 })), fail('a1')] },
  { name: 'a3 has won an earlier election', news: () => [update('a3', FIRST_EPOCH)] },
  { name: 'a3 has won an earlier election, and fails', news: () => [update('a3', FIRST_EPOCH), fail('a3')] },
  { name: 'a3 wins a later election', news: (epoch) => [update('a3', epoch + 1)] },
  { name: 'a3 and then a1 take over', news: (epoch) => [update('a3', epoch + 1), update('a1', epoch + 2)] },
  { name: 'c2 replaces c1', news: (epoch) => [update('c2', epoch + 1)] },
  {
    name: 'a3 stands',
    news: (epoch) => [says('a3', { type: 'askFailover', epoch: epoch + 1, claim: claimBy('a1', 1) })],
  },
  { name: 'the operator orders a takeover', news: () => [{ node: 'a2', request: { type: 'takeover' } }] },
];

function voteOf(peer: NodeId, message: Message): Asked[] {
  const votes = message.type === 'askFailover' && (peer === 'b1' || peer === 'c1');
  return votes ? [says(peer, { type: 'vote', epoch: message.epoch })] : [];
}

const stalledElections = redis.partC.sweep({
  id: 'stalled-elections',
  title: 'a replica waits for its last vote, and something changes meanwhile',
  properties,
  dimensions: {
    ms: [0.3 * PERIOD, 3 * PERIOD, 11 * PERIOD],
    meanwhile: duringElection,
    'nodeTimeout in periods': endsOf(promises.nodeTimeout),
  },
  world: ({ ms, meanwhile, 'nodeTimeout in periods': periods }) =>
    stalledAnswer({
      nodes: redis.cluster(shards, { slots: redis.slotTable(shards, SLOTS), nodeTimeout: periods * PERIOD }),
      subject: 'a2',
      opening: [
        says('a1', snapshotOf('a1')),
        beats('b1', claimBy('b1', 2), ['a1']),
        beats('c1', claimBy('c1', 3), ['a1']),
      ],
      answer: voteOf,
      stalls: { peer: 'b1', type: 'askFailover' },
      duration: ms,
      meanwhile,
    }),
});

export const clusterSweeps = [
  gossipSweep('b1', 'news-for-a-master', 'a master'),
  gossipSweep('a2', 'news-for-a-replica', 'a replica'),
  stalledElections,
];
