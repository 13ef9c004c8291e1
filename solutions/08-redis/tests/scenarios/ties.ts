/** Symmetric worlds, in which only the program can break a tie. */
import { type NodeId, script } from '#course';
import * as redis from '#lab/08-redis';

const { ask, crash, heal, hold, may, pause, resume, sends, status, wait } = script;
const { clusterOf, recovery, replaced, synchronise, withSentinels, LONG_ENOUGH, PERIOD } = redis;

/** Their timers expire meanwhile and fire together, which undoes any random wait that they have begun. */
const pauseTogether = (nodes: NodeId[]) => [nodes.map(pause), wait(1.5 * PERIOD), nodes.map(resume)];

const sentinels = ['s1', 's2', 's3'];
const flags = (node: NodeId, master: NodeId) => status(node, (it) => Object(it).failed.includes(master));
const threeMasters = redis.shardsOf([1, 1, 1]);

export const ties = [
  recovery({
    part: 'B',
    id: 'sentinels-in-step',
    title: 'three sentinels boot together, and lose their master at the same moment',
    nodes: withSentinels(3, ['a', 'b', 'c']),
    tieOrder: sentinels,
    script: [synchronise, crash('a')],
  }),
  recovery({
    part: 'B',
    id: 'sentinels-split-vote',
    title: 'two sentinels lose their master, and later pause and wake together',
    nodes: withSentinels(2, ['a', 'b', 'c']),
    tieOrder: ['s1', 's2'],
    script: [
      synchronise,
      hold({ type: 'downReply' }),
      crash('a'),
      may(sends('s1', 's2', { type: 'downReply', isDown: true }), LONG_ENOUGH),
      may(sends('s2', 's1', { type: 'downReply', isDown: true }), LONG_ENOUGH),
      heal('late'),
      wait(2.1),
      pauseTogether(['s1', 's2']),
    ],
  }),
  recovery({
    part: 'C',
    id: 'replicas-split-vote',
    title: 'two equal replicas of a dead master pause and wake together',
    nodes: clusterOf([3, 1, 1]),
    tieOrder: ['a2', 'b1', 'a3', 'c1'],
    script: [
      synchronise,
      crash('a1'),
      may(flags('a2', 'a1'), LONG_ENOUGH),
      may(flags('a3', 'a1'), LONG_ENOUGH),
      pauseTogether(['a2', 'a3']),
      replaced('a1', 'a2', 'a3'),
    ],
  }),
  recovery({
    part: 'C',
    id: 'shards-split-vote',
    title: 'two of five masters die together, and their replicas wake from a pause at the same moment',
    nodes: clusterOf([2, 2, 1, 1, 1]),
    tieOrder: ['a2', 'c1', 'b2', 'd1'],
    script: [
      synchronise,
      crash('a1'),
      crash('b1'),
      may(flags('a2', 'a1'), LONG_ENOUGH),
      may(flags('b2', 'b1'), LONG_ENOUGH),
      pauseTogether(['a2', 'b2']),
      replaced('a1', 'a2'),
      replaced('b1', 'b2'),
    ],
  }),
  recovery({
    part: 'C',
    id: 'three-epochs-collide',
    title: 'three masters start with the same epoch, and pause and wake together',
    nodes: redis.cluster(threeMasters, { slots: redis.slotTable(threeMasters, 3, () => 0) }),
    scored: ['epochs-distinct'],
    tieOrder: [],
    script: pauseTogether(threeMasters.flat()),
  }),
  recovery({
    part: 'C',
    id: 'takeovers-collide',
    title: 'two replicas of one master are told to take over at the same moment',
    nodes: clusterOf([3, 1, 1]),
    scored: ['epochs-distinct'],
    tieOrder: ['a2', 'b1', 'a3', 'c1'],
    script: [
      synchronise,
      crash('a1'),
      pauseTogether(['a2', 'a3']),
      ask('a2', { type: 'takeover' }),
      ask('a3', { type: 'takeover' }),
    ],
  }),
];
