/** A second fault in the middle of a resynchronisation, a failover, an election or a move. */
import { type NodeId, script } from '#course';
import * as redis from '#lab/08-redis';

const { ask, crash, delivered, hold, pause, releaseAll, restart, resume, sends, sendsMatching, wait } = script;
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
  script.discard({}),
  upTo(sendsMatching(copiesTo('c'))),
];

const replication = [
  recovery('A', {
    id: 'master-dies-in-resync',
    title: 'what a master sends to a lagging replica is held up until that master has died and been replaced',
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
    title: 'a replica misses more than the backlog, and restarts before it can catch up',
    nodes: operated,
    script: [...resyncBegins, crash('c'), ...heal, ...write('a', 3, 'x'), restart('c')],
  }),
  recovery('A', {
    id: 'promoted-in-resync',
    title: 'a lagging replica is promoted while any answer from its master is held up, and is later demoted again',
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
    title: 'the master dies, and so does its best replica, before any order to take over can reach it',
    nodes: withSentinels(1, four),
    script: [...masterDies, upTo(promotes('b')), crash('b')],
  }),
  recovery('B', {
    id: 'new-master-dies',
    title: 'the master dies, and later its best replica, while all orders to the other replicas are lost',
    nodes: withSentinels(1, four),
    script: [hold({ to: ['c', 'd'], type: 'replicaOf' }), ...masterDies, upTo(names('s1', 'b')), crash('b'), ...heal],
  }),
  recovery('B', {
    id: 'replica-misses-failovers',
    title: 'the master dies, and later its best replica dies while a replica with priority 0 is down',
    nodes: withSentinels(1, four, { d: 0 }),
    script: [
      ...masterDies,
      upTo(sendsMatching({ to: 'd', type: 'replicaOf' })),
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
    title: 'the master dies, and a sentinel dies just after promoting the best replica, or later if it does not',
    nodes: withSentinels(3, three),
    script: [onlyS1Stands, ...masterDies, upTo(promotes('b')), crash('s1'), ...heal],
  }),
  recovery('B', {
    id: 'winner-restarts',
    title: 'the master dies, a sentinel restarts once it has had time to promote the best replica, which dies',
    nodes: withSentinels(1, four),
    script: [...masterDies, upTo(promotes('b')), crash('s1'), wait(PERIOD), crash('b'), restart('s1')],
  }),
  recovery('B', {
    id: 'winner-pauses',
    title: 'a sentinel pauses just after promoting b, or later if it does not; the others cannot hear b',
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
    title: 'the master returns as soon as its replica is told to take over, and nobody can hear that replica',
    nodes: withSentinels(1, ['a', 'b']),
    script: [...masterDies, upTo(promotes('b')), hold({ from: 'b' }), restart('a'), wait(12 * PERIOD), ...heal],
  }),
  recovery('B', {
    id: 'new-master-demoted',
    title: 'the master dies, and after time for a failover, its best replica is told to follow it again',
    nodes: [...withSentinels(1, three), redis.scripted('op')],
    script: [...masterDies, upTo(names('s1', 'b')), synchronise, ask('op', replicaOf('b', 'a'))],
  }),
  recovery('B', {
    id: 'demotion-interrupted',
    title: 'a master returns after time for a failover, and crashes again before any order to step down arrives',
    nodes: withSentinels(1, ['a', 'b']),
    script: [
      ...masterDies,
      upTo(names('s1', 'b')),
      wait(8 * PERIOD),
      restart('a'),
      upTo(sendsMatching({ to: 'a', type: 'replicaOf' })),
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

const stands = (replica: NodeId) => sendsMatching({ from: replica, type: 'askFailover' });
/** a3 misses a write, so a2 has the better rank. */
const a2IsAhead = [startServing, hold(copiesTo('a3')), ...write('a1', 1, keyOf(0)), crash('a1'), ...heal];

const cluster = [
  recovery('C', {
    id: 'candidate-dies',
    title: 'a master dies, and its best replica dies just after asking for votes, or later if it does not ask',
    nodes: clusterOf([3, 1, 1]),
    script: [...a2IsAhead, upTo(stands('a2')), crash('a2'), replaced('a1', 'a3')],
  }),
  recovery('C', {
    id: 'elected-replica-dies',
    title: 'a master dies, and so does its best replica, when at most one master can have heard of its claim',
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
    title: 'a master dies, and the others restart just after being asked for votes, or later if nobody asks',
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
    title: 'a master crashes and returns while all votes are lost, and then dies',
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
    title:
      'a cut-off master gets a WAIT, and returns as its replica crashes, before any claim of that replica is heard',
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
  upTo(sendsMatching({ type: 'handOver' })),
];

const moves = [
  recovery('D', {
    id: 'both-die-at-hand-over',
    title: 'the target dies before any hand-over can reach it, and then the source dies too',
    nodes: clusterOf([2, 2, 1]),
    script: [...keyMoves, crash('b1'), replaced('b1', 'b2'), crash('a1'), ...heal],
  }),
  recovery('D', {
    id: 'slot-won-back',
    title: 'the source dies, and any hand-over from it is held up until its replica has had time to stand',
    nodes: clusterOf([2, 1, 1, 1, 1]),
    // The two claim the slot before either hears from the other.
    filters: [{ from: ['a2', 'b1'], to: ['a2', 'b1'], then: { kind: 'deliver', delay: 4 } }],
    script: [...keyMoves, crash('a1'), upTo(stands('a2')), releaseAll, replaced('a1', 'a2')],
  }),
  recovery('D', {
    id: 'replicas-die-in-move',
    title: 'the target and then the source of a move lose their only replica',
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
    title: 'the target dies, and its successor gets a write, and later the first messages of the move again',
    nodes: clusterOf([1, 2, 1]),
    filters: [
      { type: ['restore', 'handOver'], to: 'b2', nth: 1, then: { kind: 'duplicate', copies: 1, spread: 10 * PERIOD } },
    ],
    script: [
      startServing,
      ...write('a1', 1, keyOf(0)),
      hold({ type: 'restored' }),
      ...startMove(0, 'a1', 'b1'),
      upTo(sendsMatching({ type: 'restored' })),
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
    title: 'one of two replicas of the target falls behind during a move, and the target dies',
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
  ...Object.entries({ source: 'a2', target: 'b2' }).map(([end, replica]) =>
    recovery('D', {
      id: `${end}-replica-silent`,
      title: `during a move, the ${end}'s replica cannot replicate or report for 20 periods, but its heartbeats arrive`,
      nodes: clusterOf([2, 2, 1]),
      script: [
        startServing,
        ...write('a1', 1, keyOf(0)),
        hold({ type: 'restore' }),
        ...startMove(0, 'a1', 'b1'),
        releaseAll,
        hold(copiesTo(replica)),
        hold({ from: replica, type: ['ack', 'psync'] }),
        wait(20 * PERIOD),
        ...heal,
      ],
    }),
  ),
  recovery('D', {
    id: 'new-owner-dies',
    title: 'the target dies as it claims the slot',
    nodes: clusterOf([2, 2, 1]),
    script: [...keyMoves, releaseAll, redis.handedOver(0, 'b1'), crash('b1')],
  }),
];

export const secondFaults = [...replication, ...sentinel, ...cluster, ...moves];
