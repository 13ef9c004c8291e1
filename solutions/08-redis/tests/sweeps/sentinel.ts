/** Part B's sweeps, in which the student's sentinel s1 is among played servers and sentinels. Times are in ms. */
import { type NodeId, unscored } from '#course';
import * as redis from '#lab/08-redis';
import type { Message, SentinelOptions } from '../../../../labs/08-redis/messages.ts';
import { oneSentinel } from '../storms/index.ts';
import { type Asked, talkingTo } from './common.ts';
import { calm, FIRST_EPOCH, type Meanwhile, stalledAnswer, upsetsOf } from './stalled-answer.ts';

const { PERIOD } = redis;
const { properties } = oneSentinel;
const { says, answers } = talkingTo('s1');

const servers = ['a', 'b', 'c'];
const nodesWith = (count: number, options: Partial<SentinelOptions>) => [
  ...redis.servers(servers),
  ...redis.sentinels(count, servers, options),
];

/** b has the most data, unless a step says otherwise. */
const pong = (server: NodeId, master: NodeId | null, offset = server === 'b' ? 2 : 1): Message => ({
  type: 'pong',
  master,
  offset,
  priority: 100,
});
const follows = (server: NodeId, master: NodeId | null, offset?: number) =>
  answers(server, 'ping', pong(server, master, offset));
const fallsSilent = (server: NodeId) => answers(server, 'ping');

const hello = (master: NodeId, configEpoch: number, currentEpoch = configEpoch) =>
  says('s2', { type: 'hello', master, configEpoch, currentEpoch });

const stands = (peer: NodeId, epoch: number, master = 'a') => says(peer, { type: 'askVote', epoch, master });
const opinion = (peer: NodeId, isDown: boolean, master = 'a') => says(peer, { type: 'downReply', master, isDown });

/** Earlier failovers have chosen b, c, and a again. Now a is silent. */
const CONFIG_EPOCH = 3;
const replicasAnswer = [follows('b', 'a'), follows('c', 'a')];
const opening = [hello('a', CONFIG_EPOCH, FIRST_EPOCH), ...replicasAnswer];

/** The replicas obey, and the `helpers` agree and vote, one after another. Every vote is duplicated. */
const answering =
  (helpers: readonly NodeId[]) =>
  (peer: NodeId, message: Message): Asked[] => {
    if (message.type === 'replicaOf') return peer === 'a' ? [] : [follows(peer, message.master)];
    if (!helpers.includes(peer)) return [];
    if (message.type === 'isDown' && message.master === 'a') return [opinion(peer, true)];
    if (message.type !== 'askVote') return [];
    const vote = says(peer, { type: 'vote', epoch: message.epoch });
    return [0, 0.5].map((periods) => ({ ...vote, after: (periods + 0.2 * helpers.indexOf(peer)) * PERIOD }));
  };

const stages = [
  { name: "waiting for s2's opinion", peer: 's2', type: 'isDown' },
  { name: "waiting for s2's vote", peer: 's2', type: 'askVote' },
  { name: 'waiting for b to become a master', peer: 'b', type: 'replicaOf' },
] as const;

const BRIEF = 0.3 * PERIOD;

/** Only as many sentinels answer as the quorum needs, so s1 cannot do without s2. */
const limits = [
  {
    name: 'the shortest timeouts, and a quorum of 2 of 3',
    quorum: 2,
    downAfter: 2 * PERIOD,
    failoverTimeout: 5 * PERIOD,
  },
  {
    name: 'the longest timeouts, and a quorum of 3 of 4',
    quorum: 3,
    downAfter: 5 * PERIOD,
    failoverTimeout: 8 * PERIOD,
  },
] as const;

const losesData: Meanwhile = { name: 'b restarts without its data', news: () => [follows('b', 'a', 0)] };

const ofServers: Meanwhile[] = [
  { name: 'a returns', news: () => [follows('a', null)] },
  { name: 'a answers once', news: () => [says('a', pong('a', null))] },
  { name: 'b falls silent', news: () => [fallsSilent('b')] },
  { name: 'c overtakes b', news: () => [follows('c', 'a', 3)] },
  losesData,
  { name: 'c becomes a master', news: () => [follows('c', null)] },
];

/** s3 cannot do this if it votes for s1, as it does for a quorum of 3. */
const rivalries: Meanwhile[] = [
  { name: 's3 stands in the same epoch', news: (epoch) => [stands('s3', epoch)] },
  { name: 's1 restarts, and s3 stands in the same epoch', fault: 'crash', news: (epoch) => [stands('s3', epoch)] },
];

const laterEpoch: Meanwhile = {
  name: 'a hello has a later currentEpoch',
  news: (epoch) => [hello('a', CONFIG_EPOCH, epoch + 2)],
};

const ofSentinels: Meanwhile[] = [
  ...['s2', 's3'].map(
    (peer): Meanwhile => ({ name: `${peer} stands in a later epoch`, news: (epoch) => [stands(peer, epoch + 1)] }),
  ),
  { name: 's3 hears from a again', news: () => [opinion('s3', true), opinion('s3', false)] },
  laterEpoch,
  { name: 'an earlier failover has chosen c', news: () => [hello('c', FIRST_EPOCH)] },
  { name: 'an earlier failover has chosen a', news: () => [hello('a', FIRST_EPOCH)] },
  { name: 'a later failover chooses c', news: (epoch) => [hello('c', epoch + 1)] },
  { name: 'a later failover chooses a', news: (epoch) => [hello('a', epoch + 1)] },
  { name: 'later failovers choose c, and a again', news: (epoch) => [hello('c', epoch + 1), hello('a', epoch + 2)] },
];

const stalledFailovers = redis.partB.sweep({
  id: 'stalled-failovers',
  title: 'a sentinel waits for one answer during its failover, and something changes meanwhile',
  properties,
  dimensions: {
    stage: stages,
    'stall in ms': [BRIEF, 3.5 * PERIOD, 12 * PERIOD],
    meanwhile: [...upsetsOf('s1'), ...ofServers, ...rivalries, ...ofSentinels],
    options: limits,
  },
  skips({ 'stall in ms': ms, meanwhile, options }) {
    // Long waits cost the most, so they are combined with less.
    if (options.quorum === 3) return ms > BRIEF || !ofSentinels.includes(meanwhile);
    if (ofSentinels.includes(meanwhile)) return ms > BRIEF;
    return ms > 3.5 * PERIOD && meanwhile.news !== undefined;
  },
  world: ({ stage: stalls, 'stall in ms': ms, meanwhile, options: { name: _, ...options } }) =>
    stalledAnswer({
      // One more than the quorum, or the others could not have completed a failover without s1.
      nodes: nodesWith(options.quorum + 1, options),
      subject: 's1',
      opening,
      answer: answering(['s2', 's3'].slice(0, options.quorum - 1)),
      stalls,
      duration: ms,
      meanwhile,
    }),
});

/** One such case for quick runs, which leave sweeps out. In the storms, a falling offset rarely decides the choice. */
export const bestReplicaRestarts = redis.partB.scenario({
  id: 'best-replica-restarts',
  title: 'the best replica restarts without its data while a sentinel waits for an opinion',
  properties: redis.judging('B'),
  ownRule: unscored(redis.rules['best-replica']),
  world: stalledAnswer({
    nodes: nodesWith(3, {}),
    subject: 's1',
    opening,
    answer: answering(['s2']),
    stalls: stages[0],
    duration: 1.5 * PERIOD,
    meanwhile: losesData,
  }),
  script: [],
});

/** Some were sent under the earlier configurations. The rest are from s3, which still takes c for the master. */
const outdated = (epoch: number): Asked[] => [
  says('a', pong('a', 'c')),
  says('c', pong('c', 'b')),
  says('c', pong('c', null)),
  says('b', pong('b', 'c')),
  hello('a', 0),
  hello('c', CONFIG_EPOCH - 1),
  stands('s2', 1),
  says('s3', { type: 'isDown', master: 'c' }),
  opinion('s3', true, 'c'),
  opinion('s3', false, 'c'),
  ...[CONFIG_EPOCH + 1, epoch, epoch + 100].map((it) => stands('s3', it, 'c')),
];

const outdatedMessages = redis.partB.sweep({
  id: 'outdated-messages',
  title: 'messages about earlier masters reach a sentinel at each stage of its failover',
  properties,
  dimensions: { stage: stages, meanwhile: [calm, ...ofServers, laterEpoch] },
  world: ({ stage: stalls, meanwhile }) =>
    stalledAnswer({
      nodes: nodesWith(3, {}),
      subject: 's1',
      opening,
      answer: answering(['s2']),
      stalls,
      duration: BRIEF,
      meanwhile: { ...meanwhile, news: (epoch) => [...outdated(epoch), ...(meanwhile.news?.(epoch) ?? [])] },
    }),
});

const quorums = redis.partB.sweep({
  id: 'quorums',
  title: 'a master is silent, and so are some of the other sentinels',
  properties,
  dimensions: { sentinels: [2, 3, 4, 5], quorum: [1, 2, 3, 4, 5], 'silent sentinels': [0, 1, 2, 3] },
  // s2 always answers. If several sentinels are missing for the quorum, the case is like that with only one missing.
  skips: ({ sentinels, quorum, 'silent sentinels': silent }) =>
    sentinels - silent < 2 || quorum > sentinels || quorum > sentinels - silent + 1,
  world: ({ sentinels, quorum, 'silent sentinels': silent }) =>
    stalledAnswer({
      nodes: nodesWith(sentinels, { quorum }),
      subject: 's1',
      // An earlier failover might have needed s1's vote.
      opening: replicasAnswer,
      answer: answering(['s2', 's3', 's4', 's5'].slice(0, sentinels - silent - 1)),
      stalls: stages[2],
      duration: BRIEF,
      meanwhile: calm,
      until: 7 * PERIOD,
    }),
});

export const sentinelSweeps = [stalledFailovers, outdatedMessages, quorums];
