/** Part B's sweeps, in which the student's sentinel s1 is among played servers and sentinels. Times are in ms. */
import { type NodeId, sequencesOf } from '#course';
import * as redis from '#lab/08-redis';
import type { Message, SentinelOptions } from '../../../../labs/08-redis/messages.ts';
import { oneSentinel } from '../storms/index.ts';
import { type Asked, asks, playedSteps, restarts, talkingTo } from './common.ts';
import { FIRST_EPOCH, type Meanwhile, stalledAnswer, upsetsOf } from './stalled-answer.ts';

const { PERIOD } = redis;
const { properties } = oneSentinel;
const { says, answers } = talkingTo('s1');

const servers = ['a', 'b', 'c'];
const nodesWith = (options: Partial<SentinelOptions>) => [
  ...redis.servers(servers),
  ...redis.sentinels(3, servers, options),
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
  says('s3', { type: 'hello', master, configEpoch, currentEpoch });

const announces = (master: NodeId, configEpoch: number, currentEpoch = configEpoch) =>
  asks(
    `a hello names ${master} (configEpoch ${configEpoch}, currentEpoch ${currentEpoch})`,
    hello(master, configEpoch, currentEpoch),
  );

const stands = (peer: NodeId, epoch: number, master: NodeId) =>
  asks(`${peer} asks to replace ${master} in epoch ${epoch}`, says(peer, { type: 'askVote', epoch, master }));

const votesAndHellos = redis.partB.sweep({
  id: 'votes-and-hellos',
  title: 'a sentinel gets three requests for its vote or hellos, or restarts in between',
  properties,
  dimensions: {
    steps: sequencesOf(
      [
        stands('s2', 1, 'a'),
        stands('s3', 1, 'a'),
        stands('s3', 2, 'b'),
        announces('a', 0, 2),
        announces('b', 1),
        announces('a', 2),
        restarts('s1'),
      ],
      3,
      3,
    ),
  },
  world: ({ steps }) => playedSteps(nodesWith({}), 's1', steps, { gap: 0.1 * PERIOD, tail: PERIOD }),
});

const disagreeingServer = redis.partB.sweep({
  id: 'disagreeing-server',
  title: 'a second server calls itself a master, and two more things change while the sentinel waits to correct it',
  properties,
  dimensions: {
    changes: sequencesOf(
      [
        asks('b follows a', follows('b', 'a')),
        asks('b follows c', follows('b', 'c')),
        asks('b is a master', follows('b', null)),
        asks('a falls silent', fallsSilent('a')),
        asks('c replaces a', follows('c', null), hello('c', 1)),
        restarts('s1'),
      ],
      2,
      2,
    ),
    'ms between changes': [1.2 * PERIOD, 3.5 * PERIOD],
  },
  world({ changes, 'ms between changes': gap }) {
    const opening = asks('b is a master too', follows('a', null), follows('b', null), follows('c', 'a'));
    return playedSteps(nodesWith({}), 's1', [opening, ...changes], { gap, tail: 3 * PERIOD });
  },
});

/** All three options are at the same end of their ranges. A quorum of 1 would not wait for an opinion. */
const limits = [
  { name: 'the shortest timeouts, and a quorum of 2', quorum: 2, downAfter: 2 * PERIOD, failoverTimeout: 5 * PERIOD },
  { name: 'the longest timeouts, and a quorum of 3', quorum: 3, downAfter: 5 * PERIOD, failoverTimeout: 8 * PERIOD },
];

const duringFailover: Meanwhile[] = [
  ...upsetsOf('s1'),
  { name: 'a returns', news: () => [follows('a', null)] },
  { name: 'a answers once', news: () => [says('a', pong('a', null))] },
  { name: 'b falls silent', news: () => [fallsSilent('b')] },
  { name: 'c overtakes b', news: () => [follows('c', 'a', 3)] },
  { name: 'c becomes a master', news: () => [follows('c', null)] },
  { name: 's3 stands', news: (epoch) => [says('s3', { type: 'askVote', epoch: epoch + 1, master: 'a' })] },
  { name: 'a hello has a later currentEpoch', news: (epoch) => [hello('a', 0, epoch + 2)] },
  { name: 'an earlier failover has chosen c', news: () => [hello('c', FIRST_EPOCH)] },
  { name: 'an earlier failover has chosen a', news: () => [hello('a', FIRST_EPOCH)] },
  { name: 'a later failover chooses c', news: (epoch) => [hello('c', epoch + 1)] },
  { name: 'later failovers choose c, and a again', news: (epoch) => [hello('c', epoch + 1), hello('a', epoch + 2)] },
];

/** The servers obey. Only as many sentinels answer as the quorum needs, so s1 cannot do without s2. */
function answerOf(peer: NodeId, message: Message, quorum: number): Asked[] {
  if (message.type === 'replicaOf') return peer === 'a' ? [] : [follows(peer, message.master)];
  if (peer === 's3' && quorum < 3) return [];
  if (message.type === 'askVote') return [says(peer, { type: 'vote', epoch: message.epoch })];
  if (message.type !== 'isDown' || message.master !== 'a') return [];
  return [says(peer, { type: 'downReply', master: 'a', isDown: true })];
}

const stalledFailovers = redis.partB.sweep({
  id: 'stalled-failovers',
  title: 'a sentinel waits for one answer during its failover, and something changes meanwhile',
  properties,
  dimensions: {
    'it waits for': [
      { name: "s2's opinion", peer: 's2', type: 'isDown' },
      { name: "s2's vote", peer: 's2', type: 'askVote' },
      { name: 'b to become a master', peer: 'b', type: 'replicaOf' },
    ] as const,
    ms: [0.3 * PERIOD, 3.5 * PERIOD, 12 * PERIOD],
    meanwhile: duringFailover,
    options: limits,
  },
  // The longer timeouts would add little to the longest wait, and it costs the most.
  skips: ({ ms, options }) => ms > 3.5 * PERIOD && options.quorum === 3,
  world: ({ 'it waits for': stalls, ms, meanwhile, options: { name: _, ...options } }) =>
    stalledAnswer({
      nodes: nodesWith(options),
      subject: 's1',
      opening: [hello('a', 0, FIRST_EPOCH), follows('b', 'a'), follows('c', 'a')],
      answer: (peer, message) => answerOf(peer, message, options.quorum),
      stalls,
      duration: ms,
      meanwhile,
    }),
});

export const sentinelSweeps = [votesAndHellos, disagreeingServer, stalledFailovers];
