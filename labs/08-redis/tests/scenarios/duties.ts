/** The plainest cases of each part's jobs. `lab.json` caps a part that fails both scenarios of a duty. */
import { script, times } from '#course';
import * as redis from '../index.ts';

const { ask, assume, crash, expect, heal, hold, isolate } = script;
const { may, output, pause, restart, resume, sendsMatching, wait } = script;
const { claimBy, clusterOf, copiesTo, keyOf, names, recovery, replaced, replicaOf } = redis;
const {
  startMove,
  startServing,
  synchronise,
  withoutDeadlines,
  withSentinels,
  write,
  IN_THE_END,
  LONG_ENOUGH,
  PERIOD,
} = redis;

const pair = [...redis.servers(['a', 'b']), redis.operator()];

const divergences = [
  { state: 'ahead', oldWrites: 2, newWrites: 1 },
  { state: 'behind', oldWrites: 1, newWrites: 2 },
];

const replication = [
  recovery({
    part: 'A',
    id: 'write-missed',
    title: 'the last write does not reach a replica',
    nodes: pair,
    script: [synchronise, write('a', 1, 'x'), hold(copiesTo('b')), write('a', 2, 'y'), heal()],
  }),
  recovery({
    part: 'A',
    id: 'replica-returns',
    title: 'a replica is down during a write',
    nodes: pair,
    script: [synchronise, write('a', 1, 'x'), crash('b'), write('a', 2, 'y'), restart('b')],
  }),
  ...divergences.map(({ state, oldWrites, newWrites }) =>
    recovery({
      part: 'A',
      id: `diverged-${state}`,
      title: `two masters accept writes, and the one that is ${state} is demoted`,
      nodes: pair,
      script: [
        synchronise,
        ask('op', replicaOf('b', null)),
        wait(PERIOD),
        times(oldWrites, (i) => write('a', i, 'x')),
        times(newWrites, (i) => write('b', 10 + i, 'y')),
        ask('op', replicaOf('a', 'b')),
      ],
    }),
  ),
];

/** The write cannot have reached b when the WAIT begins. */
const waitBegins = [
  synchronise,
  hold(copiesTo('b')),
  write('a', 1, 'x'),
  ask('a', redis.waitCommand(2, 1, 20 * PERIOD)),
  wait(PERIOD / 4),
];
const waitConfirms = expect(
  output('a', { type: 'waited', id: 2, replicas: 1 }),
  40 * PERIOD,
  'a did not answer wait 2 with 1, although its messages could reach b again long before the timeout.',
);

const waits = [
  withoutDeadlines({
    part: 'A',
    id: 'wait-for-late-write',
    title: 'a write reaches the replica only after its client has begun to WAIT',
    ownRule: 'wait-answered',
    nodes: pair,
    script: [waitBegins, heal('late'), waitConfirms],
  }),
  withoutDeadlines({
    part: 'A',
    id: 'wait-for-lost-write',
    title: 'a client WAITs for a write that is lost on the way, while another client writes',
    ownRule: 'wait-answered',
    nodes: pair,
    script: [waitBegins, heal(), ask('a', redis.set(3, 'y', 'other')), waitConfirms],
  }),
];

const accepts = (master: string, key: string, although: string) => [
  ask(master, redis.set(9, key)),
  expect(output(master, { type: 'ok', id: 9 }), IN_THE_END, `${master} did not accept a write, although ${although}.`),
];
const needingOneReplica = redis.servers(['a', 'b', 'c'], { minReplicas: 1, maxLag: 5 * PERIOD });

const minReplicas = [
  withoutDeadlines({
    part: 'A',
    id: 'enough-replicas',
    title: 'a master needs one replica, and has two',
    ownRule: 'commands-answered',
    nodes: needingOneReplica,
    script: [synchronise, accepts('a', 'x', 'it needs one replica and has two')],
  }),
  withoutDeadlines({
    part: 'A',
    id: 'enough-replicas-again',
    title: 'a master needs one replica, and both of its replicas return from an outage',
    ownRule: 'commands-answered',
    nodes: needingOneReplica,
    script: [
      ['b', 'c'].map(crash),
      wait(8 * PERIOD),
      ['b', 'c'].map(restart),
      wait(10 * PERIOD),
      accepts('a', 'x', 'both of its replicas have been back for 10 periods'),
    ],
  }),
];

/** Puts the sentinels' timers out of phase, so that they need not break a tie. */
const stagger = [pause('s2'), pause('s3'), wait(1.3 * PERIOD), resume('s2'), wait(0.3 * PERIOD), resume('s3')];
const firstWrite = [synchronise, write('a', 1, 'x'), wait(PERIOD)];

const sentinel = [
  recovery({
    part: 'B',
    id: 'master-dies',
    title: 'three sentinels lose their master for good',
    nodes: withSentinels(3, ['a', 'b', 'c']),
    script: [stagger, firstWrite, crash('a')],
  }),
  recovery({
    part: 'B',
    id: 'master-and-sentinel-die',
    title: 'the master dies together with one of three sentinels',
    nodes: withSentinels(3, ['a', 'b', 'c']),
    script: [stagger, firstWrite, crash('a'), crash('s1')],
  }),
  recovery({
    part: 'B',
    id: 'old-master-restarts',
    title: 'a master restarts after its sentinel has had time to replace it',
    nodes: withSentinels(1, ['a', 'b']),
    script: [firstWrite, crash('a'), may(names('s1', 'b'), LONG_ENOUGH), wait(2 * PERIOD), restart('a')],
  }),
  recovery({
    part: 'B',
    id: 'old-master-reconnects',
    title: 'a master is cut off for much longer than a failover takes',
    nodes: withSentinels(1, ['a', 'b']),
    script: [firstWrite, isolate('a'), may(names('s1', 'b'), LONG_ENOUGH), wait(12 * PERIOD), heal()],
  }),
];

const elections = [
  { count: 'three', sizes: [2, 1, 1], master: 'a1', replica: 'a2', slot: 0 },
  { count: 'five', sizes: [1, 1, 1, 1, 2], master: 'e1', replica: 'e2', slot: 4 },
].map(({ count, sizes, master, replica, slot }) =>
  recovery({
    part: 'C',
    id: `one-of-${count}-dies`,
    title: `one of ${count} masters dies for good`,
    nodes: clusterOf(sizes),
    script: [startServing, write(master, 1, keyOf(slot)), crash(master), replaced(master, replica)],
  }),
);

const serving = [
  withoutDeadlines({
    part: 'C',
    id: 'healthy-cluster',
    title: 'a client writes to one of three masters long after they have booted',
    ownRule: 'clients-redirected',
    nodes: clusterOf([1, 1, 1]),
    script: [wait(20 * PERIOD), accepts('a1', keyOf(0), 'it owns the slot and nothing has failed')],
  }),
  withoutDeadlines({
    part: 'C',
    id: 'master-rejoins',
    title: 'a master without replicas is cut off, and later gets a write',
    ownRule: 'clients-redirected',
    nodes: clusterOf([1, 1, 1]),
    script: [
      isolate('b1'),
      wait(5 * PERIOD),
      heal(),
      wait(15 * PERIOD),
      accepts('b1', keyOf(1), 'it owns the slot and has been back for 15 periods'),
    ],
  }),
];

const threeMasters = redis.shardsOf([1, 1, 1]);
const takesOver = (replica: string) =>
  assume(claimBy([replica]), IN_THE_END, `${replica} sent no heartbeat with a claim of its own.`);

const collisions = [
  recovery({
    part: 'C',
    id: 'epoch-shared',
    title: 'two masters start with the same epoch',
    ownRule: 'epochs-distinct',
    scored: ['epochs-distinct'],
    nodes: redis.cluster(threeMasters, { slots: redis.slotTable(threeMasters, 3, (shard) => Math.max(shard, 1)) }),
    // b1 notices the collision first, so that the two need not break a tie.
    script: [hold({ from: 'b1' }), wait(1.5 * PERIOD), heal()],
  }),
  recovery({
    part: 'C',
    id: 'two-takeovers',
    title: 'replicas in two shards are told to take over at the same moment',
    ownRule: 'epochs-distinct',
    scored: ['epochs-distinct'],
    nodes: clusterOf([2, 2, 1]),
    script: [
      synchronise,
      ask('a2', { type: 'takeover' }),
      ask('b2', { type: 'takeover' }),
      takesOver('a2'),
      takesOver('b2'),
    ],
  }),
];

const moves = [
  { side: 'source', sizes: [2, 1, 1], dying: 'a1' },
  { side: 'target', sizes: [1, 2, 1], dying: 'b1' },
].map(({ side, sizes, dying }) =>
  recovery({
    part: 'D',
    id: `${side}-dies`,
    title: `the ${side} of a move dies while the test holds back every \`restored\``,
    nodes: clusterOf(sizes),
    script: [
      startServing,
      write('a1', 1, keyOf(0)),
      hold({ type: 'restored' }),
      startMove(0, 'a1', 'b1'),
      may(sendsMatching({ type: 'restored' }), LONG_ENOUGH),
      crash(dying),
      heal(),
    ],
  }),
);

export const duties = {
  A: [...replication, ...waits, ...minReplicas],
  B: sentinel,
  C: [...serving, ...elections, ...collisions],
  D: moves,
};
