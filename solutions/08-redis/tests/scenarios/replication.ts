/** Part A's hidden scenarios: large offsets, failovers with little data, and interrupted resynchronisations. */
import { type NodeId, script } from '#course';
import * as redis from '#lab/08-redis';

const { ask, crash, discard, heal, hold, may, reboot, restart, sendsMatching, wait } = script;
const { copiesTo, judging, recovery, replicaOf, synchronise, write, LONG_ENOUGH, PERIOD } = redis;

const three = ['a', 'b', 'c'];
const operated = [...redis.servers(three, { backlog: 1 }), redis.operator()];

const longHistory = { replId: 'long', offset: 2 ** 32 - 2, data: [], marks: [] };
/** A played master has no history that these rules could compare with. */
const aboutHistories = ['replica-prefix', 'writes-kept'];

export const largeOffsets = redis.partA.scenario({
  id: 'large-offsets',
  title: 'a replica is promoted just below offset 2³², and its own replica misses a write',
  ownRule: redis.rules['replicas-converge'],
  properties: judging('A', 'replicas-converge').filter(({ id }) => !aboutHistories.includes(id)),
  world: redis.calm(
    redis.servers(['a1', 'a2', 'a3']).map((it) => (it.id === 'a1' ? redis.scripted(it.id) : it)),
    19,
  ),
  script: [
    ask('a1', {
      type: 'reply',
      on: 'psync',
      message: { type: 'fullResync', asked: { replId: null, offset: 0 }, ...longHistory },
    }),
    synchronise,
    ask('a1', replicaOf('a2', null)),
    ask('a1', replicaOf('a3', 'a2')),
    synchronise,
    write('a2', 1, 'x'),
    hold(copiesTo('a3')),
    write('a2', 2, 'y'),
    ask('a2', redis.waitCommand(3, 1, 5 * PERIOD)),
    synchronise,
    heal(),
  ],
});

const switchTo = (master: NodeId) => [
  three.map((id) => ask('op', replicaOf(id, id === master ? null : master))),
  synchronise,
];

/** Operations that have nothing to do, or just one item, followed by a restart or a failover and by more work. */
export const withLittleToDo = [
  recovery({
    part: 'A',
    id: 'failovers-without-writes',
    title: 'an operator fails over before any write, and twice after a single one',
    nodes: operated,
    script: [
      synchronise,
      switchTo('b'),
      ask('b', redis.waitCommand(1, 2, PERIOD)),
      reboot('c'),
      synchronise,
      write('b', 2, 'x'),
      switchTo('c'),
      switchTo('a'),
    ],
  }),
  recovery({
    part: 'A',
    id: 'master-without-replicas',
    title: 'a replica is alone for long before and after its promotion, and then another needs one entry',
    nodes: operated,
    script: [
      synchronise,
      hold(copiesTo('c')),
      write('a', 1, 'x'),
      synchronise,
      crash('a'),
      heal(),
      wait(30 * PERIOD),
      ask('op', replicaOf('b', null)),
      wait(30 * PERIOD),
      ask('op', replicaOf('c', 'b')),
      synchronise,
      restart('a'),
      switchTo('b'),
    ],
  }),
  recovery({
    part: 'A',
    id: 'empty-snapshot',
    title: 'a replica that has missed the only write is promoted, and then the others restart or are promoted',
    nodes: operated,
    script: [
      synchronise,
      hold(copiesTo('b')),
      write('a', 1, 'x'),
      ask('op', replicaOf('b', null)),
      heal(),
      switchTo('b'),
      reboot('c'),
      switchTo('a'),
      write('a', 2, 'y'),
      reboot('b', 'c'),
    ],
  }),
];

/** c has missed more than the backlog, and the answer to its `psync` is held. */
const resyncBegins = [
  synchronise,
  hold(copiesTo('c')),
  write('a', 1, 'x'),
  write('a', 2, 'y'),
  discard({}),
  may(sendsMatching(copiesTo('c')), LONG_ENOUGH),
];

/** A second fault in the middle of a resynchronisation. */
export const secondFaults = [
  recovery({
    part: 'A',
    id: 'master-dies-in-resync',
    title: 'what a master sends to a lagging replica is held up until that master has died and been replaced',
    nodes: operated,
    script: [
      resyncBegins,
      crash('a'),
      ask('op', replicaOf('b', null)),
      ask('op', replicaOf('c', 'b')),
      wait(PERIOD / 4),
      write('b', 3, 'x'),
      heal('late'),
    ],
  }),
  recovery({
    part: 'A',
    id: 'replica-restarts-in-resync',
    title: 'a replica misses more than the backlog, and restarts before it can catch up',
    nodes: operated,
    script: [resyncBegins, crash('c'), heal(), write('a', 3, 'x'), restart('c')],
  }),
  recovery({
    part: 'A',
    id: 'promoted-in-resync',
    title: 'a lagging replica is promoted while any answer from its master is held up, and is later demoted again',
    nodes: operated,
    script: [
      resyncBegins,
      ask('op', replicaOf('c', null)),
      wait(PERIOD / 4),
      write('c', 3, 'z'),
      heal('late'),
      ask('op', replicaOf('b', 'c')),
      synchronise,
      ask('op', replicaOf('c', 'a')),
      ask('op', replicaOf('b', 'a')),
    ],
  }),
];
