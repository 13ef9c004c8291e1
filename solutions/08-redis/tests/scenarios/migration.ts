/** Part D's hidden scenarios: claims that cross, moves of few keys, and interrupted moves. */
import { filters, type Script, script, times, unscored } from '#course';
import * as redis from '#lab/08-redis';
import type { Claim } from '../../../../labs/08-redis/messages.ts';
import { stands } from './cluster.ts';

const { ask, crash, delivered, heal, hold, may, output, reboot, sendsMatching, wait } = script;
const { clusterOf, copiesTo, get, handedOver, judging, keyOf, recovery } = redis;
const { replaced, setSlot, startMove, startServing, synchronise, write, LONG_ENOUGH, PERIOD } = redis;

const shards = redis.shardsOf([3, 1, 1]);
const observed = redis.cluster(shards, { slots: redis.slotTable(shards, 7) });
const claims = (from: string, claim: Claim) => {
  const gossip = { claim, currentEpoch: claim.epoch, offset: 0, suspects: [] };
  return [ask(from, redis.send('a3', { type: 'heartbeat', ...gossip })), wait(1)];
};

export const claimsCross = redis.partD.scenario({
  id: 'claims-cross',
  title: "after a move, the source's new claims arrive before the target's",
  ownRule: unscored(redis.rules['newest-claim-wins']),
  properties: judging('D'),
  world: redis.calm(
    observed.map((it) => (it.id === 'a3' ? it : redis.scripted(it.id))),
    1,
  ),
  // Slots 0 and 6 have moved from a to b.
  script: [
    claims('a1', { owner: 'a1', epoch: 5, slots: [3] }),
    claims('a2', { owner: 'a1', epoch: 1, slots: [0, 3, 6] }),
    claims('a2', { owner: 'a2', epoch: 6, slots: [3] }),
    claims('b1', { owner: 'b1', epoch: 4, slots: [0, 1, 4, 6] }),
  ],
});

const marksMissed = ({ id, title, atBoot }: { id: string; title: string; atBoot: Script }) =>
  recovery({
    part: 'D',
    id,
    title,
    nodes: clusterOf([1, 2, 1], { backlog: 1 }),
    script: [
      atBoot,
      startServing,
      write('a1', 1, keyOf(0)),
      hold(copiesTo('b2')),
      ask('a1', setSlot(2, 1, 'importing', 'b1')),
      may(output('a1', { type: 'ok', id: 2 }), LONG_ENOUGH),
      ask('b1', setSlot(3, 1, 'migrating', 'a1')),
      ask('b1', setSlot(4, 0, 'importing', 'a1')),
      wait(2 * PERIOD), // a master may add the marks on its next tick
      heal(),
      hold({ type: ['restore', 'handOver'] }),
      synchronise,
      startMove(0, 'a1', 'b1'),
      crash('b1'),
      heal(),
    ],
  });

/** Operations that have nothing to do, or just one item, followed by a restart or a failover and by more work. */
export const withLittleToDo = [
  recovery({
    part: 'D',
    id: 'empty-slot-moves',
    title: 'a slot without keys moves between masters without replicas, which then restart',
    nodes: clusterOf([1, 1, 1]),
    script: [
      startServing,
      startMove(0, 'a1', 'b1'),
      handedOver(0, 'b1'),
      synchronise,
      reboot('a1', 'b1'),
      startServing,
      write('a1', 1, keyOf(0)),
      write('b1', 2, keyOf(0)),
      ask('b1', get(3, keyOf(0))),
    ],
  }),
  recovery({
    part: 'D',
    id: 'only-key-in-use',
    title: "clients use a slot's only key while its move is held up, and again while the source's replica lags",
    nodes: clusterOf([2, 1, 1]),
    script: [
      startServing,
      write('a1', 1, keyOf(0)),
      hold({ type: 'restored' }),
      startMove(0, 'a1', 'b1'),
      may(sendsMatching({ type: 'restored' }), LONG_ENOUGH),
      write('a1', 2, keyOf(0)),
      write('b1', 3, keyOf(0)),
      heal('late'),
      hold(copiesTo('a2')),
      wait(PERIOD / 4),
      ask('a1', get(4, keyOf(0))),
      wait(1),
      heal(),
    ],
  }),
  recovery({
    part: 'D',
    id: 'slots-move-in-turn',
    title: 'a slot with one empty value moves, the source fails over, and its next slot moves to another shard',
    nodes: clusterOf([2, 1, 1]),
    script: [
      startServing,
      ask('a1', { ...redis.set(1, keyOf(0)), value: '' }),
      write('a1', 2, keyOf(3)),
      write('a1', 3, keyOf(6)),
      startMove(0, 'a1', 'b1'),
      handedOver(0, 'b1'),
      crash('a1'),
      replaced('a1', 'a2'),
      startMove(3, 'a2', 'c1'),
      handedOver(3, 'c1'),
      synchronise,
      ask('a2', get(4, keyOf(0))),
      ask('b1', get(5, keyOf(0))),
      ask('c1', get(6, keyOf(3))),
      ask('a2', get(7, keyOf(6))),
    ],
  }),
  marksMissed({
    id: 'snapshot-of-marks',
    title: 'a replica without keys misses the start of two moves, has time to catch up, and then loses its master',
    atBoot: [],
  }),
  // A master that keeps a longer backlog sends no snapshot in the scenario above.
  marksMissed({
    id: 'marks-in-first-snapshot',
    title: 'a replica copies nothing until two moves have started, has time to catch up, and then loses its master',
    atBoot: [hold(copiesTo('b2'))],
  }),
  recovery({
    part: 'D',
    id: 'slots-move-together',
    title: 'a full and an empty slot leave one shard at once, and the first target imports a slot with one key too',
    nodes: clusterOf([2, 1, 1]),
    script: [
      startServing,
      times(12, (i) => ask('a1', redis.set(10 + i, keyOf(0, i)))),
      write('c1', 1, keyOf(2)),
      hold({ type: ['restore', 'handOver'] }),
      startMove(0, 'a1', 'b1'),
      startMove(3, 'a1', 'c1'),
      startMove(2, 'c1', 'b1'),
      // Slot 6 stays where it is, so the marks must not affect it.
      ask('b1', { ...get(2, keyOf(6)), asking: true }),
      write('a1', 3, keyOf(6)),
      ask('a1', redis.waitCommand(4, 1, PERIOD)),
      ask('a1', get(5, keyOf(0, 99))),
      ask('a1', get(6, keyOf(3))),
      wait(1),
      heal('late'),
    ],
  }),
];

const keyMoves = [
  startServing,
  write('a1', 1, keyOf(0)),
  hold({ type: 'handOver' }),
  startMove(0, 'a1', 'b1'),
  may(sendsMatching({ type: 'handOver' }), LONG_ENOUGH),
];

/** A second fault in the middle of a move. */
export const secondFaults = [
  recovery({
    part: 'D',
    id: 'both-die-at-hand-over',
    title: 'the target dies before any hand-over can reach it, and then the source dies too',
    nodes: clusterOf([2, 2, 1]),
    script: [keyMoves, crash('b1'), replaced('b1', 'b2'), crash('a1'), heal()],
  }),
  recovery({
    part: 'D',
    id: 'slot-won-back',
    title: 'the source dies, and any hand-over from it is held up until its replica has had time to stand',
    nodes: clusterOf([2, 1, 1, 1, 1]),
    // The two claim the slot before either hears from the other.
    filters: [filters.delay({ from: ['a2', 'b1'], to: ['a2', 'b1'] }, 4)],
    script: [keyMoves, crash('a1'), may(stands('a2'), LONG_ENOUGH), heal('late'), replaced('a1', 'a2')],
  }),
  recovery({
    part: 'D',
    id: 'replicas-die-in-move',
    title: 'the target and then the source of a move lose their only replica',
    nodes: clusterOf([2, 2, 1]),
    script: [
      startServing,
      write('a1', 1, keyOf(0)),
      startMove(0, 'a1', 'b1'),
      may(delivered({ type: 'restore' }), LONG_ENOUGH),
      crash('b2'),
      may(delivered({ type: 'restored' }), LONG_ENOUGH),
      crash('a2'),
    ],
  }),
  recovery({
    part: 'D',
    id: 'late-copy-after-failover',
    title: 'the target dies, and its successor gets a write, and later the first messages of the move again',
    nodes: clusterOf([1, 2, 1]),
    filters: [filters.duplicate({ type: ['restore', 'handOver'], to: 'b2', nth: 1 }, 10 * PERIOD)],
    script: [
      startServing,
      write('a1', 1, keyOf(0)),
      hold({ type: 'restored' }),
      startMove(0, 'a1', 'b1'),
      may(sendsMatching({ type: 'restored' }), LONG_ENOUGH),
      crash('b1'),
      heal(),
      handedOver(0, 'b2'),
      wait(5 * PERIOD),
      ask('b2', { ...redis.set(2, keyOf(0)), value: '' }),
      wait(5 * PERIOD),
      ask('b2', redis.get(3, keyOf(0))),
    ],
  }),
  recovery({
    part: 'D',
    id: 'successor-waits',
    title: 'one of two replicas of the target falls behind during a move, and the target dies',
    nodes: clusterOf([1, 3, 1]),
    script: [
      startServing,
      write('a1', 1, keyOf(0)),
      hold({ type: 'restore' }),
      startMove(0, 'a1', 'b1'),
      heal('late'),
      hold(copiesTo('b3')),
      may(delivered({ type: 'restore' }), LONG_ENOUGH),
      wait(PERIOD / 4),
      crash('b1'),
      replaced('b1', 'b2', 'b3'),
      wait(3 * PERIOD),
      heal(),
    ],
  }),
  ...Object.entries({ source: 'a2', target: 'b2' }).map(([end, replica]) =>
    recovery({
      part: 'D',
      id: `${end}-replica-silent`,
      title: `during a move, the ${end}'s replica cannot replicate or report for 20 periods, but its heartbeats arrive`,
      nodes: clusterOf([2, 2, 1]),
      script: [
        startServing,
        write('a1', 1, keyOf(0)),
        hold({ type: 'restore' }),
        startMove(0, 'a1', 'b1'),
        heal('late'),
        hold(copiesTo(replica)),
        hold({ from: replica, type: ['ack', 'psync'] }),
        wait(20 * PERIOD),
        heal(),
      ],
    }),
  ),
  recovery({
    part: 'D',
    id: 'new-owner-dies',
    title: 'the target dies as it claims the slot',
    nodes: clusterOf([2, 2, 1]),
    script: [keyMoves, heal('late'), handedOver(0, 'b1'), crash('b1')],
  }),
];
