/** Part B's hidden scenarios: failovers with little to choose from, and interrupted ones. */
import { type NodeId, script } from '#course';
import * as redis from '#lab/08-redis';

const { ask, crash, expect, heal, hold, may, pause, reboot, restart, resume, sends, sendsMatching, wait } = script;
const { names, recovery, replicaOf, synchronise, withSentinels, write, IN_THE_END, LONG_ENOUGH, PERIOD } = redis;

const three = ['a', 'b', 'c'];
const four = [...three, 'd'];

/** Operations that have nothing to do, or just one item, followed by a restart or a failover and by more work. */
export const withLittleToDo = [
  recovery({
    part: 'B',
    id: 'nobody-to-promote',
    title: 'a sentinel has never heard from any server, and only the empty replicas come up',
    nodes: withSentinels(1, three),
    script: [three.map(crash), wait(12 * PERIOD), restart('b'), restart('c')],
  }),
  recovery({
    part: 'B',
    id: 'back-to-first-master',
    title: 'a master without data crashes and returns, and then the only other server dies as all sentinels restart',
    nodes: withSentinels(2, ['a', 'b']),
    script: [
      synchronise,
      crash('a'),
      may(names('s1', 'b'), LONG_ENOUGH),
      may(names('s2', 'b'), LONG_ENOUGH),
      restart('a'),
      may(sends('a', 's1', { type: 'pong', master: 'b' }), LONG_ENOUGH),
      write('b', 1, 'x'),
      crash('b'),
      reboot('s1', 's2'),
      expect(
        sends('s1', 's2', { type: 'hello', master: 'a' }),
        IN_THE_END,
        'b is down and a is running, but s1 sent s2 no hello that names a as the master.',
      ),
      restart('b'),
    ],
  }),
];

const masterDies = [synchronise, write('a', 1, 'x'), crash('a')];
const promotes = (server: NodeId) => sends('s1', server, { type: 'replicaOf', master: null });
const onlyS1Stands = hold({ to: ['s2', 's3'], type: 'downReply' });

/** A second fault in the middle of a failover. */
export const secondFaults = [
  recovery({
    part: 'B',
    id: 'chosen-replica-dies',
    title: 'the master dies, and so does its best replica, before any order to take over can reach it',
    nodes: withSentinels(1, four),
    script: [masterDies, may(promotes('b'), LONG_ENOUGH), crash('b')],
  }),
  recovery({
    part: 'B',
    id: 'new-master-dies',
    title: 'the master dies, and later its best replica, while all orders to the other replicas are lost',
    nodes: withSentinels(1, four),
    script: [
      hold({ to: ['c', 'd'], type: 'replicaOf' }),
      masterDies,
      may(names('s1', 'b'), LONG_ENOUGH),
      crash('b'),
      heal(),
    ],
  }),
  recovery({
    part: 'B',
    id: 'replica-misses-failovers',
    title: 'the master dies, and later its best replica dies while a replica with priority 0 is down',
    nodes: withSentinels(1, four, { d: 0 }),
    script: [
      masterDies,
      may(sendsMatching({ to: 'd', type: 'replicaOf' }), LONG_ENOUGH),
      crash('d'),
      synchronise,
      crash('b'),
      may(names('s1', 'c'), LONG_ENOUGH),
      synchronise,
      restart('d'),
    ],
  }),
  recovery({
    part: 'B',
    id: 'winner-dies',
    title: 'the master dies, and a sentinel dies just after promoting the best replica, or later if it does not',
    nodes: withSentinels(3, three),
    script: [onlyS1Stands, masterDies, may(promotes('b'), LONG_ENOUGH), crash('s1'), heal()],
  }),
  recovery({
    part: 'B',
    id: 'winner-restarts',
    title: 'the master dies, a sentinel restarts once it has had time to promote the best replica, which dies',
    nodes: withSentinels(1, four),
    script: [masterDies, may(promotes('b'), LONG_ENOUGH), crash('s1'), wait(PERIOD), crash('b'), restart('s1')],
  }),
  recovery({
    part: 'B',
    id: 'winner-pauses',
    title: 'a sentinel pauses just after promoting b, or later if it does not; the others cannot hear b',
    nodes: withSentinels(3, three),
    script: [
      onlyS1Stands,
      masterDies,
      may(promotes('b'), LONG_ENOUGH),
      pause('s1'),
      heal(),
      hold({ from: 'b', to: ['s2', 's3'] }),
      may(names('s2', 'c'), LONG_ENOUGH),
      heal(),
      resume('s1'),
    ],
  }),
  recovery({
    part: 'B',
    id: 'master-returns-in-failover',
    title: 'the master returns as soon as its replica is told to take over, and nobody can hear that replica',
    nodes: withSentinels(1, ['a', 'b']),
    script: [masterDies, may(promotes('b'), LONG_ENOUGH), hold({ from: 'b' }), restart('a'), wait(12 * PERIOD), heal()],
  }),
  recovery({
    part: 'B',
    id: 'new-master-demoted',
    title: 'the master dies, and after time for a failover, its best replica is told to follow it again',
    nodes: [...withSentinels(1, three), redis.operator()],
    script: [masterDies, may(names('s1', 'b'), LONG_ENOUGH), synchronise, ask('op', replicaOf('b', 'a'))],
  }),
  recovery({
    part: 'B',
    id: 'demotion-interrupted',
    title: 'a master returns after time for a failover, and crashes again before any order to step down arrives',
    nodes: withSentinels(1, ['a', 'b']),
    script: [
      masterDies,
      may(names('s1', 'b'), LONG_ENOUGH),
      wait(8 * PERIOD),
      restart('a'),
      may(sendsMatching({ to: 'a', type: 'replicaOf' }), LONG_ENOUGH),
      crash('a'),
      wait(PERIOD / 4),
      restart('a'),
    ],
  }),
  recovery({
    part: 'B',
    id: 'attempts-keep-failing',
    title: 'all votes are lost for 60 periods',
    nodes: withSentinels(2, three),
    script: [hold({ type: 'vote' }), masterDies, wait(60 * PERIOD), heal()],
  }),
];
