/** Part C's hidden scenarios: an outdated report, elections in empty shards, and interrupted elections. */
import { type NodeId, script, unscored } from '#course';
import * as redis from '#lab/08-redis';
import type { Claim } from '../../../../labs/08-redis/messages.ts';

const { ask, crash, heal, hold, isolate, may, reboot, restart, sendsMatching, wait } = script;
const { claimBy, clusterOf, copiesTo, judging, keyOf, recovery } = redis;
const { replaced, startServing, synchronise, write, LONG_ENOUGH, PERIOD } = redis;

/** With a long timeout, a report stays valid for long after b1 must have noticed the same silence. */
const withVoter = redis
  .cluster(redis.shardsOf([2, 1, 1]), { nodeTimeout: 4 * PERIOD })
  .map((it) => (it.id === 'b1' ? it : redis.scripted(it.id)));
const firstMaster = { owner: 'a1', epoch: 1, slots: [0] };
const successor = { owner: 'a2', epoch: 4, slots: [0] };
/** From now on, this is the heartbeat that the played node sends to b1. */
const keepsSaying = (from: string, claim: Claim, suspects: string[] = []) => {
  const message = { type: 'heartbeat', claim, currentEpoch: Math.max(3, claim.epoch), offset: 0, suspects };
  return [ask(from, { type: 'repeat', to: 'b1', message }), wait(PERIOD / 4)];
};

export const reporterDeposed = redis.partC.scenario({
  id: 'reporter-deposed',
  title: 'a played master reports a silent node, and becomes a replica before that silence has lasted nodeTimeout',
  ownRule: unscored(redis.rules['majority-flags']),
  properties: judging('C'),
  world: redis.calm(withVoter, 12),
  script: [
    keepsSaying('a1', firstMaster),
    keepsSaying('a2', firstMaster),
    keepsSaying('c1', { owner: 'c1', epoch: 3, slots: [2] }),
    wait(2 * PERIOD),
    ask('c1', { type: 'repeat', to: 'b1' }),
    wait(2 * PERIOD),
    keepsSaying('a1', firstMaster, ['c1']),
    keepsSaying('a2', successor),
    keepsSaying('a1', successor, ['c1']),
  ],
});

/** Operations that have nothing to do, or just one item, followed by a restart or a failover and by more work. */
export const withLittleToDo = [
  recovery({
    part: 'C',
    id: 'empty-shard-fails-over',
    title: 'a shard without keys loses its master three times',
    nodes: clusterOf([2, 1, 1]),
    script: [
      synchronise,
      crash('a1'),
      replaced('a1', 'a2'),
      restart('a1'),
      wait(5 * PERIOD),
      isolate('a2'),
      replaced('a2', 'a1'),
      heal(),
      wait(5 * PERIOD),
      crash('a1'),
      replaced('a1', 'a2'),
      write('a2', 1, keyOf(0)),
    ],
  }),
  recovery({
    part: 'C',
    id: 'empty-replica-takes-over',
    title: 'a replica that has copied nothing is told to take over, and then the whole cluster restarts',
    nodes: clusterOf([2, 1, 1]),
    script: [
      crash('a1'),
      wait(9 * PERIOD),
      ask('a2', { type: 'takeover' }),
      wait(1),
      reboot('a1', 'a2', 'b1', 'c1'),
      startServing,
      write('a2', 1, keyOf(0)),
    ],
  }),
];

export const stands = (replica: NodeId) => sendsMatching({ from: replica, type: 'askFailover' });
/** a3 misses a write, so a2 has the better rank. */
const a2IsAhead = [startServing, hold(copiesTo('a3')), write('a1', 1, keyOf(0)), crash('a1'), heal()];

/** A second fault in the middle of an election. */
export const secondFaults = [
  recovery({
    part: 'C',
    id: 'candidate-dies',
    title: 'a master dies, and its best replica dies just after asking for votes, or later if it does not ask',
    nodes: clusterOf([3, 1, 1]),
    script: [a2IsAhead, may(stands('a2'), LONG_ENOUGH), crash('a2'), replaced('a1', 'a3')],
  }),
  recovery({
    part: 'C',
    id: 'elected-replica-dies',
    title: 'a master dies, and so does its best replica, when at most one master can have heard of its claim',
    nodes: clusterOf([3, 1, 1]),
    script: [
      a2IsAhead,
      may(stands('a2'), LONG_ENOUGH),
      hold({ from: 'a2', to: ['a3', 'c1'] }),
      may(claimBy(['a2', 'a3']), LONG_ENOUGH),
      crash('a2'),
      heal(),
      replaced('a2', 'a3'),
    ],
  }),
  recovery({
    part: 'C',
    id: 'voters-restart',
    title: 'a master dies, and the others restart just after being asked for votes, or later if nobody asks',
    nodes: clusterOf([2, 1, 1]),
    script: [
      synchronise,
      crash('a1'),
      may(stands('a2'), LONG_ENOUGH),
      ['b1', 'c1'].map(crash),
      wait(PERIOD),
      ['b1', 'c1'].map(restart),
      replaced('a1', 'a2'),
    ],
  }),
  recovery({
    part: 'C',
    id: 'master-fails-twice',
    title: 'a master crashes and returns while all votes are lost, and then dies',
    nodes: clusterOf([2, 1, 1]),
    script: [
      synchronise,
      hold({ type: 'vote' }),
      crash('a1'),
      may(stands('a2'), LONG_ENOUGH),
      restart('a1'),
      wait(4 * PERIOD),
      crash('a1'),
      heal(),
      replaced('a1', 'a2'),
    ],
  }),
  recovery({
    part: 'C',
    id: 'elections-keep-failing',
    title: "one master's votes are lost for 50 periods",
    nodes: clusterOf([2, 1, 1]),
    script: [
      synchronise,
      hold({ from: 'c1', type: 'vote' }),
      crash('a1'),
      wait(50 * PERIOD),
      heal(),
      replaced('a1', 'a2'),
    ],
  }),
  recovery({
    part: 'C',
    id: 'elected-replica-restarts',
    title:
      'a cut-off master gets a WAIT, and returns as its replica crashes, before any claim of that replica is heard',
    nodes: clusterOf([2, 1, 1]),
    script: [
      startServing,
      isolate('a1'),
      write('a1', 1, keyOf(0)),
      ask('a1', redis.waitCommand(2, 1, 60 * PERIOD)),
      hold({ from: 'a2', where: (it) => Object(it).claim?.owner === 'a2' }),
      may(claimBy(['a2']), LONG_ENOUGH),
      crash('a2'),
      heal(),
      wait(PERIOD),
      restart('a2'),
    ],
  }),
];
