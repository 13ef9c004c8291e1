/** A second fault in the middle of a resynchronisation, a failover, an election or a move. */
import { type NodeId, steps } from '#course';
import * as redis from '#lab/08-redis';

const { ask, crash, delivered, hold, pause, releaseAll, restart, resume, sends, sent, wait } = steps;
const { claimBy, clusterOf, copiesTo, heal, keyOf, names, recovery, replaced, replicaOf, startMove } = redis;
const { startServing, synchronise, upTo, withSentinels, write, PERIOD } = redis;

const three = ['a', 'b', 'c'];
const four = [...three, 'd'];
const operated = [...redis.servers(three, { backlog: 1 }), redis.scripted('op')];

/** c has missed more than the backlog, and the answer to its `psync` is held. */
const resyncBegins = [
  synchronise,
  hold(copiesTo('c')),
  ...write('a', 1, 'x'),
  ...write('a', 2, 'y'),
  steps.discard({}),
  upTo(sent(copiesTo('c'))),
];

const replication = [
  recovery('A', {
    id: 'master-dies-in-resync',
    title: 'a snapshot arrives after its sender has died and been replaced',
    nodes: operated,
    script: [
      ...resyncBegins,
      crash('a'),
      ask('op', replicaOf('b', null)),
      ask('op', replicaOf('c', 'b')),
      wait(PERIOD / 4),
      ...write('b', 3, 'x'),
      releaseAll,
    ],
  }),
  recovery('A', {
    id: 'replica-restarts-in-resync',
    title: 'a replica restarts while its snapshot is on the way',
    nodes: operated,
    script: [...resyncBegins, crash('c'), ...heal, ...write('a', 3, 'x'), restart('c')],
  }),
  recovery('A', {
    id: 'promoted-in-resync',
    title: 'a replica is promoted while its snapshot is on the way, and is later demoted again',
    nodes: operated,
    script: [
      ...resyncBegins,
      ask('op', replicaOf('c', null)),
      wait(PERIOD / 4),
      ...write('c', 3, 'z'),
      releaseAll,
      ask('op', replicaOf('b', 'c')),
      synchronise,
      ask('op', replicaOf('c', 'a')),
      ask('op', replicaOf('b', 'a')),
    ],
  }),
];

const masterDies = [synchronise, ...write('a', 1, 'x'), crash('a')];
const promotes = (server: NodeId) => sends('s1', server, { type: 'replicaOf', master: null });
const onlyS1Stands = hold({ to: ['s2', 's3'], type: 'downReply' });

const sentinel = [
  recovery('B', {
    id: 'chosen-replica-dies',
    title: 'the chosen replica dies before it gets the order',
    nodes: withSentinels(1, four),
    script: [...masterDies, upTo(promotes('b')), crash('b')],
  }),
  recovery('B', {
    id: 'new-master-dies',
    title: 'the new master dies before the other replicas have heard of it',
    nodes: withSentinels(1, four),
    script: [hold({ to: ['c', 'd'], type: 'replicaOf' }), ...masterDies, upTo(names('s1', 'b')), crash('b'), ...heal],
  }),
  recovery('B', {
    id: 'replica-misses-failovers',
    title: 'a replica with priority 0 crashes as it is told of a new master, and returns after the next failover',
    nodes: withSentinels(1, four, { d: 0 }),
    script: [
      ...masterDies,
      upTo(sent({ to: 'd', type: 'replicaOf' })),
      crash('d'),
      synchronise,
      crash('b'),
      upTo(names('s1', 'c')),
      synchronise,
      restart('d'),
    ],
  }),
  recovery('B', {
    id: 'winner-dies',
    title: 'a sentinel promotes a replica, and dies before it can announce that',
    nodes: withSentinels(3, three),
    script: [onlyS1Stands, ...masterDies, upTo(promotes('b')), crash('s1'), ...heal],
  }),
  recovery('B', {
    id: 'winner-restarts',
    title: 'a sentinel restarts just after its order, and the replica that it has promoted dies',
    nodes: withSentinels(1, four),
    script: [...masterDies, upTo(promotes('b')), crash('s1'), wait(PERIOD), crash('b'), restart('s1')],
  }),
  recovery('B', {
    id: 'winner-pauses',
    title: 'a sentinel pauses just after its order, and the others cannot hear the replica that it chose',
    nodes: withSentinels(3, three),
    script: [
      onlyS1Stands,
      ...masterDies,
      upTo(promotes('b')),
      pause('s1'),
      ...heal,
      hold({ from: 'b', to: ['s2', 's3'] }),
      upTo(names('s2', 'c')),
      ...heal,
      resume('s1'),
    ],
  }),
  recovery('B', {
    id: 'master-returns-in-failover',
    title: "the master returns during a failover, and the chosen replica's confirmation is lost",
    nodes: withSentinels(1, ['a', 'b']),
    script: [...masterDies, upTo(promotes('b')), hold({ from: 'b' }), restart('a'), wait(12 * PERIOD), ...heal],
  }),
  recovery('B', {
    id: 'new-master-demoted',
    title: 'a late order makes the new master follow the dead one',
    nodes: [...withSentinels(1, three), redis.scripted('op')],
    script: [...masterDies, upTo(names('s1', 'b')), synchronise, ask('op', replicaOf('b', 'a'))],
  }),
  recovery('B', {
    id: 'demotion-interrupted',
    title: 'a replaced master crashes again before the order to step down arrives',
    nodes: withSentinels(1, ['a', 'b']),
    script: [
      ...masterDies,
      upTo(names('s1', 'b')),
      wait(8 * PERIOD),
      restart('a'),
      upTo(sent({ to: 'a', type: 'replicaOf' })),
      crash('a'),
      wait(PERIOD / 4),
      restart('a'),
    ],
  }),
  recovery('B', {
    id: 'attempts-keep-failing',
    title: 'all votes are lost for 60 periods',
    nodes: withSentinels(2, three),
    script: [hold({ type: 'vote' }), ...masterDies, wait(60 * PERIOD), ...heal],
  }),
];

const stands = (replica: NodeId) => sent({ from: replica, type: 'askFailover' });
/** a3 misses a write, so a2 has the better rank. */
const a2IsAhead = [startServing, hold(copiesTo('a3')), ...write('a1', 1, keyOf(0)), crash('a1'), ...heal];

const cluster = [
  recovery('C', {
    id: 'candidate-dies',
    title: 'the best replica dies as the masters vote for it',
    nodes: clusterOf([3, 1, 1]),
    script: [...a2IsAhead, upTo(stands('a2')), crash('a2'), replaced('a1', 'a3')],
  }),
  recovery('C', {
    id: 'elected-replica-dies',
    title: 'the winner of an election dies when only one master has heard of its claim',
    nodes: clusterOf([3, 1, 1]),
    script: [
      ...a2IsAhead,
      upTo(stands('a2')),
      hold({ from: 'a2', to: ['a3', 'c1'] }),
      upTo(claimBy(['a2', 'a3'])),
      crash('a2'),
      ...heal,
      replaced('a2', 'a3'),
    ],
  }),
  recovery('C', {
    id: 'voters-restart',
    title: 'the other masters restart during an election, and never hear from the failed one again',
    nodes: clusterOf([2, 1, 1]),
    script: [
      synchronise,
      crash('a1'),
      upTo(stands('a2')),
      ...['b1', 'c1'].map(crash),
      wait(PERIOD),
      ...['b1', 'c1'].map(restart),
      replaced('a1', 'a2'),
    ],
  }),
  recovery('C', {
    id: 'master-fails-twice',
    title: 'a master returns during an election whose votes are lost, and then dies',
    nodes: clusterOf([2, 1, 1]),
    script: [
      synchronise,
      hold({ type: 'vote' }),
      crash('a1'),
      upTo(stands('a2')),
      restart('a1'),
      wait(4 * PERIOD),
      crash('a1'),
      ...heal,
      replaced('a1', 'a2'),
    ],
  }),
  recovery('C', {
    id: 'elections-keep-failing',
    title: "one master's votes are lost for 50 periods",
    nodes: clusterOf([2, 1, 1]),
    script: [
      synchronise,
      hold({ from: 'c1', type: 'vote' }),
      crash('a1'),
      wait(50 * PERIOD),
      ...heal,
      replaced('a1', 'a2'),
    ],
  }),
  recovery('C', {
    id: 'elected-replica-restarts',
    title: 'the winner restarts before anybody has heard of its claim, and the cut-off master returns with a WAIT',
    nodes: clusterOf([2, 1, 1]),
    script: [
      startServing,
      ...redis.cutOff('a1'),
      ...write('a1', 1, keyOf(0)),
      ask('a1', redis.wait(2, 1, 60 * PERIOD)),
      hold({ from: 'a2', where: (it) => Object(it).claim?.owner === 'a2' }),
      upTo(claimBy(['a2'])),
      crash('a2'),
      ...heal,
      wait(PERIOD),
      restart('a2'),
    ],
  }),
];

const keyMoves = [
  startServing,
  ...write('a1', 1, keyOf(0)),
  hold({ type: 'handOver' }),
  ...startMove(0, 'a1', 'b1'),
  upTo(sent({ type: 'handOver' })),
];

const moves = [
  recovery('D', {
    id: 'both-die-at-hand-over',
    title: 'the target dies before it gets the hand-over, and then the source dies too',
    nodes: clusterOf([2, 2, 1]),
    script: [...keyMoves, crash('b1'), replaced('b1', 'b2'), crash('a1'), ...heal],
  }),
  recovery('D', {
    id: 'slot-won-back',
    title: "a dead source's hand-over arrives just as its replica is elected",
    nodes: clusterOf([2, 1, 1, 1, 1]),
    // The two claim the slot before either hears from the other.
    filters: [{ from: ['a2', 'b1'], to: ['a2', 'b1'], then: { kind: 'deliver', delay: 4 } }],
    script: [...keyMoves, crash('a1'), upTo(stands('a2')), releaseAll, replaced('a1', 'a2')],
  }),
  recovery('D', {
    id: 'replicas-die-in-move',
    title: 'each master loses its only replica while it waits for that replica',
    nodes: clusterOf([2, 2, 1]),
    script: [
      startServing,
      ...write('a1', 1, keyOf(0)),
      ...startMove(0, 'a1', 'b1'),
      upTo(delivered({ type: 'restore' })),
      crash('b2'),
      upTo(delivered({ type: 'restored' })),
      crash('a2'),
    ],
  }),
  recovery('D', {
    id: 'late-copy-after-failover',
    title: "a key moves and is overwritten, and then a late copy reaches the target's successor",
    nodes: clusterOf([1, 2, 1]),
    filters: [
      { type: ['restore', 'handOver'], to: 'b2', nth: 1, then: { kind: 'duplicate', copies: 1, spread: 10 * PERIOD } },
    ],
    script: [
      startServing,
      ...write('a1', 1, keyOf(0)),
      hold({ type: 'restored' }),
      ...startMove(0, 'a1', 'b1'),
      upTo(sent({ type: 'restored' })),
      crash('b1'),
      ...heal,
      redis.handedOver(0, 'b2'),
      wait(5 * PERIOD),
      ask('b2', { ...redis.set(2, keyOf(0)), value: '' }),
      wait(5 * PERIOD),
      ask('b2', redis.get(3, keyOf(0))),
    ],
  }),
  recovery('D', {
    id: 'successor-waits',
    title: 'the target dies when only one of its two replicas has the key, and the other stays behind',
    nodes: clusterOf([1, 3, 1]),
    script: [
      startServing,
      ...write('a1', 1, keyOf(0)),
      hold({ type: 'restore' }),
      ...startMove(0, 'a1', 'b1'),
      releaseAll,
      hold(copiesTo('b3')),
      upTo(delivered({ type: 'restore' })),
      wait(PERIOD / 4),
      crash('b1'),
      replaced('b1', 'b2', 'b3'),
      wait(3 * PERIOD),
      ...heal,
    ],
  }),
  recovery('D', {
    id: 'new-owner-dies',
    title: 'the target dies as it claims the slot',
    nodes: clusterOf([2, 2, 1]),
    script: [...keyMoves, releaseAll, redis.handedOver(0, 'b1'), crash('b1')],
  }),
];

export const secondFaults = [...replication, ...sentinel, ...cluster, ...moves];
