/** The plainest recoveries of each part. `lab.json` caps a part that fails both scenarios of a duty. */
import { steps, times } from '#course';
import * as redis from './rules/index.ts';

const { ask, crash, hold, pause, restart, resume, sent, wait } = steps;
const { clusterOf, copiesTo, heal, keyOf, names, recovery, startServing, synchronise, upTo, write, PERIOD } = redis;

const pair = [...redis.servers(['a', 'b']), redis.scripted('op')];

const divergences = [
  { state: 'ahead', oldWrites: 2, newWrites: 1 },
  { state: 'behind', oldWrites: 1, newWrites: 2 },
];

const replication = [
  recovery('A', {
    id: 'write-missed',
    title: 'the last write does not reach a replica',
    nodes: pair,
    script: [synchronise, ...write('a', 1, 'x'), hold(copiesTo('b')), ...write('a', 2, 'y'), ...heal],
  }),
  recovery('A', {
    id: 'replica-returns',
    title: 'a replica is down during a write',
    nodes: pair,
    script: [synchronise, ...write('a', 1, 'x'), crash('b'), ...write('a', 2, 'y'), restart('b')],
  }),
  ...divergences.map(({ state, oldWrites, newWrites }) =>
    recovery('A', {
      id: `diverged-${state}`,
      title: `two masters accept writes, and the one that is ${state} is demoted`,
      nodes: pair,
      script: [
        synchronise,
        ask('op', redis.replicaOf('b', null)),
        wait(PERIOD),
        ...times(oldWrites, (i) => write('a', i, 'x')).flat(),
        ...times(newWrites, (i) => write('b', 10 + i, 'y')).flat(),
        ask('op', redis.replicaOf('a', 'b')),
      ],
    }),
  ),
];

/** Puts the sentinels' timers out of step, so that they need not break a tie. */
const stagger = [pause('s2'), pause('s3'), wait(1.3 * PERIOD), resume('s2'), wait(0.3 * PERIOD), resume('s3')];
const firstWrite = [synchronise, ...write('a', 1, 'x'), wait(PERIOD)];

const sentinel = [
  recovery('B', {
    id: 'master-dies',
    title: 'three sentinels lose their master for good',
    nodes: redis.withSentinels(3, ['a', 'b', 'c']),
    script: [...stagger, ...firstWrite, crash('a')],
  }),
  recovery('B', {
    id: 'master-and-sentinel-die',
    title: 'the master dies together with one of three sentinels',
    nodes: redis.withSentinels(3, ['a', 'b', 'c']),
    script: [...stagger, ...firstWrite, crash('a'), crash('s1')],
  }),
  recovery('B', {
    id: 'old-master-restarts',
    title: 'a master restarts after it has been replaced',
    nodes: redis.withSentinels(1, ['a', 'b']),
    script: [...firstWrite, crash('a'), upTo(names('s1', 'b')), wait(2 * PERIOD), restart('a')],
  }),
  recovery('B', {
    id: 'old-master-reconnects',
    title: 'a master is cut off until long after it has been replaced',
    nodes: redis.withSentinels(1, ['a', 'b']),
    script: [...firstWrite, ...redis.cutOff('a'), upTo(names('s1', 'b')), wait(12 * PERIOD), ...heal],
  }),
];

const elections = [
  { count: 'three', sizes: [2, 1, 1], master: 'a1', replica: 'a2', slot: 0 },
  { count: 'five', sizes: [1, 1, 1, 1, 2], master: 'e1', replica: 'e2', slot: 4 },
].map(({ count, sizes, master, replica, slot }) =>
  recovery('C', {
    id: `one-of-${count}-dies`,
    title: `one of ${count} masters dies for good`,
    nodes: clusterOf(sizes),
    script: [startServing, ...write(master, 1, keyOf(slot)), crash(master), redis.replaced(master, replica)],
  }),
);

const moves = [
  { side: 'source', sizes: [2, 1, 1], dying: 'a1' },
  { side: 'target', sizes: [1, 2, 1], dying: 'b1' },
].map(({ side, sizes, dying }) =>
  recovery('D', {
    id: `${side}-dies`,
    title: `the ${side} dies when the only key of a slot has been copied, but not deleted`,
    nodes: clusterOf(sizes),
    script: [
      startServing,
      ...write('a1', 1, keyOf(0)),
      hold({ type: 'restored' }),
      ...redis.startMove(0, 'a1', 'b1'),
      upTo(sent({ type: 'restored' })),
      crash(dying),
      ...heal,
    ],
  }),
);

export const duties = { A: replication, B: sentinel, C: elections, D: moves };
