/** Operations that have nothing to do, or just one item, followed by a restart or a failover and by more work. */
import { type Instruction, type NodeId, script, times } from '#course';
import * as redis from '#lab/08-redis';

const { ask, crash, hold, restart, wait } = script;
const { clusterOf, copiesTo, get, handedOver, heal, keyOf, names, recovery, replaced, setSlot, startMove } = redis;
const { startServing, synchronise, upTo, withSentinels, write, PERIOD } = redis;

const three = ['a', 'b', 'c'];
const operated = [...redis.servers(three, { backlog: 1 }), redis.scripted('op')];
const reboot = (...nodes: NodeId[]) => [...nodes.map(crash), ...nodes.map(restart)];
const switchTo = (master: NodeId) => [
  ...three.map((id) => ask('op', redis.replicaOf(id, id === master ? null : master))),
  synchronise,
];

const replication = [
  recovery('A', {
    id: 'failovers-without-writes',
    title: 'an operator fails over before any write, and twice after a single one',
    nodes: operated,
    script: [
      synchronise,
      ...switchTo('b'),
      ask('b', redis.wait(1, 2, PERIOD)),
      ...reboot('c'),
      synchronise,
      ...write('b', 2, 'x'),
      ...switchTo('c'),
      ...switchTo('a'),
    ],
  }),
  recovery('A', {
    id: 'master-without-replicas',
    title: 'a replica is alone for long before and after its promotion, and then another needs one entry',
    nodes: operated,
    script: [
      synchronise,
      hold(copiesTo('c')),
      ...write('a', 1, 'x'),
      synchronise,
      crash('a'),
      ...heal,
      wait(30 * PERIOD),
      ask('op', redis.replicaOf('b', null)),
      wait(30 * PERIOD),
      ask('op', redis.replicaOf('c', 'b')),
      synchronise,
      restart('a'),
      ...switchTo('b'),
    ],
  }),
  recovery('A', {
    id: 'empty-snapshot',
    title: 'a replica that has missed the only write is promoted, and then the others restart or are promoted',
    nodes: operated,
    script: [
      synchronise,
      hold(copiesTo('b')),
      ...write('a', 1, 'x'),
      ask('op', redis.replicaOf('b', null)),
      ...heal,
      ...switchTo('b'),
      ...reboot('c'),
      ...switchTo('a'),
      ...write('a', 2, 'y'),
      ...reboot('b', 'c'),
    ],
  }),
];

const sentinel = [
  recovery('B', {
    id: 'nobody-to-promote',
    title: 'a sentinel has never heard from any server, and only the empty replicas come up',
    nodes: withSentinels(1, three),
    script: [...three.map(crash), wait(12 * PERIOD), restart('b'), restart('c')],
  }),
  recovery('B', {
    id: 'back-to-first-master',
    title: 'a master without data crashes and returns, and then the only other server dies as all sentinels restart',
    nodes: withSentinels(2, ['a', 'b']),
    script: [
      synchronise,
      crash('a'),
      upTo(names('s1', 'b')),
      upTo(names('s2', 'b')),
      restart('a'),
      upTo(script.sends('a', 's1', { type: 'pong', master: 'b' })),
      ...write('b', 1, 'x'),
      crash('b'),
      ...reboot('s1', 's2'),
      script.expect(
        script.sends('s1', 's2', { type: 'hello', master: 'a' }),
        redis.IN_THE_END,
        'b is down and a is running, but s1 sent s2 no hello that names a as the master.',
      ),
      restart('b'),
    ],
  }),
];

const cluster = [
  recovery('C', {
    id: 'empty-shard-fails-over',
    title: 'a shard without keys loses its master three times',
    nodes: clusterOf([2, 1, 1]),
    script: [
      synchronise,
      crash('a1'),
      replaced('a1', 'a2'),
      restart('a1'),
      wait(5 * PERIOD),
      ...redis.cutOff('a2'),
      replaced('a2', 'a1'),
      ...heal,
      wait(5 * PERIOD),
      crash('a1'),
      replaced('a1', 'a2'),
      ...write('a2', 1, keyOf(0)),
    ],
  }),
  recovery('C', {
    id: 'empty-replica-takes-over',
    title: 'a replica that has copied nothing is told to take over, and then the whole cluster restarts',
    nodes: clusterOf([2, 1, 1]),
    script: [
      crash('a1'),
      wait(9 * PERIOD),
      ask('a2', { type: 'takeover' }),
      wait(1),
      ...reboot('a1', 'a2', 'b1', 'c1'),
      startServing,
      ...write('a2', 1, keyOf(0)),
    ],
  }),
];

const marksMissed = (id: string, title: string, atBoot: readonly Instruction[]) =>
  recovery('D', {
    id,
    title,
    nodes: clusterOf([1, 2, 1], { backlog: 1 }),
    script: [
      ...atBoot,
      startServing,
      ...write('a1', 1, keyOf(0)),
      hold(copiesTo('b2')),
      ask('a1', setSlot(2, 1, 'importing', 'b1')),
      upTo(script.output('a1', { type: 'ok', id: 2 })),
      ask('b1', setSlot(3, 1, 'migrating', 'a1')),
      ask('b1', setSlot(4, 0, 'importing', 'a1')),
      wait(2 * PERIOD), // a master may add the marks on its next tick
      ...heal,
      hold({ type: ['restore', 'handOver'] }),
      synchronise,
      ...startMove(0, 'a1', 'b1'),
      crash('b1'),
      ...heal,
    ],
  });

const moves = [
  recovery('D', {
    id: 'empty-slot-moves',
    title: 'a slot without keys moves between masters without replicas, which then restart',
    nodes: clusterOf([1, 1, 1]),
    script: [
      startServing,
      ...startMove(0, 'a1', 'b1'),
      handedOver(0, 'b1'),
      synchronise,
      ...reboot('a1', 'b1'),
      startServing,
      ...write('a1', 1, keyOf(0)),
      ...write('b1', 2, keyOf(0)),
      ask('b1', get(3, keyOf(0))),
    ],
  }),
  recovery('D', {
    id: 'only-key-in-use',
    title: "clients use a slot's only key while its move is held up, and again while the source's replica lags",
    nodes: clusterOf([2, 1, 1]),
    script: [
      startServing,
      ...write('a1', 1, keyOf(0)),
      hold({ type: 'restored' }),
      ...startMove(0, 'a1', 'b1'),
      upTo(script.sendsMatching({ type: 'restored' })),
      ...write('a1', 2, keyOf(0)),
      ...write('b1', 3, keyOf(0)),
      script.releaseAll,
      hold(copiesTo('a2')),
      wait(PERIOD / 4),
      ask('a1', get(4, keyOf(0))),
      wait(1),
      ...heal,
    ],
  }),
  recovery('D', {
    id: 'slots-move-in-turn',
    title: 'a slot with one empty value moves, the source fails over, and its next slot moves to another shard',
    nodes: clusterOf([2, 1, 1]),
    script: [
      startServing,
      ask('a1', { ...redis.set(1, keyOf(0)), value: '' }),
      ...write('a1', 2, keyOf(3)),
      ...write('a1', 3, keyOf(6)),
      ...startMove(0, 'a1', 'b1'),
      handedOver(0, 'b1'),
      crash('a1'),
      replaced('a1', 'a2'),
      ...startMove(3, 'a2', 'c1'),
      handedOver(3, 'c1'),
      synchronise,
      ask('a2', get(4, keyOf(0))),
      ask('b1', get(5, keyOf(0))),
      ask('c1', get(6, keyOf(3))),
      ask('a2', get(7, keyOf(6))),
    ],
  }),
  marksMissed(
    'snapshot-of-marks',
    'a replica without keys misses the start of two moves, has time to catch up, and then loses its master',
    [],
  ),
  // A master that keeps a longer backlog sends no snapshot in the scenario above.
  marksMissed(
    'marks-in-first-snapshot',
    'a replica copies nothing until two moves have started, has time to catch up, and then loses its master',
    [hold(copiesTo('b2'))],
  ),
  recovery('D', {
    id: 'slots-move-together',
    title: 'a full and an empty slot leave one shard at once, and the first target imports a slot with one key too',
    nodes: clusterOf([2, 1, 1]),
    script: [
      startServing,
      ...times(12, (i) => ask('a1', redis.set(10 + i, keyOf(0, i)))),
      ...write('c1', 1, keyOf(2)),
      hold({ type: ['restore', 'handOver'] }),
      ...startMove(0, 'a1', 'b1'),
      ...startMove(3, 'a1', 'c1'),
      ...startMove(2, 'c1', 'b1'),
      // Slot 6 stays where it is, so the marks must not affect it.
      ask('b1', { ...get(2, keyOf(6)), asking: true }),
      ...write('a1', 3, keyOf(6)),
      ask('a1', redis.wait(4, 1, PERIOD)),
      ask('a1', get(5, keyOf(0, 99))),
      ask('a1', get(6, keyOf(3))),
      wait(1),
      script.releaseAll,
    ],
  }),
];

export const specialCases = [...replication, ...sentinel, ...cluster, ...moves];
