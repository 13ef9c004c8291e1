/** Part D's sweeps: one step of a move stalls, two moves overlap, or a move's messages cross. Times are in periods. */
import type { MessageFilter, MessageMatch, NodeId } from '#course';
import { crashOf, disturbed, filters, type SweepStep, sequencesOf, times } from '#course';
import * as redis from '#lab/08-redis';
import type { Claim } from '../../../../labs/08-redis/messages.ts';
import { allRulesOf, asks, convergingPlan, heartbeat, playedSteps, talkingTo } from './common.ts';

const { promises, PERIOD, SLOTS, keyOf } = redis;

const moveOf = (slot: number, target: number) => {
  const source = slot % 3;
  return { name: `slot ${slot} from ${'abc'[source]} to ${'abc'[target]}`, slot, source, target };
};

const MOVE_MESSAGES = ['restore', 'restored', 'handOver'];

interface Moving {
  readonly sizes: readonly number[];
  readonly moves: readonly redis.Move[];
  /** Without clients, the slots are empty. */
  readonly hasClients: boolean;
  readonly stalled: readonly MessageMatch[];
  /** How long the stall lasts. */
  readonly duration: number;
  readonly dead?: NodeId | null;
  readonly nodeTimeout: number;
}

/** Even a design that takes one step in each period is under way by then. */
const DEATH = 2.5;

/**
 * Clients write two keys before the move. During it, they read a key, overwrite one and write a new one, always asking
 * c1 first, which never dies. They also use `asking` for a slot that does not move.
 */
function commandsFor(slot: number, owner: NodeId, start: number, duration: number) {
  const first = times(2, (i) => ({ at: start - 0.2, node: owner, request: redis.set(i, keyOf(slot, i)) }));
  const later = times(Math.ceil(duration) + 2, (i) => {
    const id = first.length + i;
    const inTurn = [
      { node: 'c1', request: redis.set(id, keyOf(slot, id)) },
      { node: 'b1', request: { ...redis.get(id, keyOf(SLOTS - 1)), asking: true } },
      { node: 'c1', request: redis.set(id, keyOf(slot, 1)) },
      { node: 'c1', request: redis.get(id, keyOf(slot, 0)) },
    ];
    return inTurn.filter((_, place) => place % 2 === i % 2).map((it) => ({ at: start + i + 0.5, ...it }));
  });
  return [...first, ...later.flat()].map((it) => ({ ...it, at: it.at * PERIOD }));
}

function worldOf({ sizes, moves, hasClients, stalled, duration, dead, nodeTimeout }: Moving) {
  // A cluster that has just booted may refuse writes until shortly before the operator begins.
  const start = nodeTimeout + 3.5;
  const shards = redis.shardsOf(sizes);
  const window = [start * PERIOD, (start + duration) * PERIOD] as const;
  const stalls = stalled.map((it): MessageFilter => ({ ...it, window, then: { kind: 'hold', until: window[1] } }));
  // Each step that follows the stall happens again when the move is over.
  const duplicates = filters.duplicate({ type: MOVE_MESSAGES }, PERIOD / 2);
  const nodes = redis.clusterOf(sizes, { backlog: 1, nodeTimeout: nodeTimeout * PERIOD });
  const plan = convergingPlan(nodes, window[1] + PERIOD, redis.IN_THE_END, {
    up: shards.flat().filter((id) => id !== dead),
    moves: moves.map(({ slot, target }) => [slot, shards[target] ?? []]),
  });
  const death = dead ? crashOf([dead])((start + DEATH) * PERIOD) : {};
  const commands = moves.flatMap(({ slot, source }) => commandsFor(slot, shards[source]?.[0] ?? '', start, duration));
  return {
    plan: disturbed(plan, { filters: [...stalls, duplicates] }, death),
    workload: redis.operatorAndClients({
      period: PERIOD,
      start,
      shards,
      moves,
      commands: hasClients ? commands : [],
      givesUp: (id) => id % 10 === 0,
    }),
  };
}

interface Stall {
  readonly name: string;
  readonly matches: readonly MessageMatch[];
  /** The deaths that it is combined with. Default: that of either master. */
  readonly deaths?: readonly (NodeId | null)[];
  readonly sizes?: readonly number[];
  /** Default: the shortest. Combining each stall with both ends would cost too much. */
  readonly nodeTimeout?: number;
}

const entryFor = (replica: NodeId, type: Parameters<typeof redis.carries>[0]): Stall => ({
  name: `the first ${type} entry for ${replica}`,
  matches: [{ ...redis.copiesTo(replica), where: redis.carries(type, SLOTS) }],
});

const replicationOf = (replica: NodeId): Stall => ({
  name: `all entries for ${replica}, and its reports`,
  matches: [redis.copiesTo(replica), { from: replica, type: ['ack', 'psync'] }],
  deaths: [null],
});

const stalls: Stall[] = [
  entryFor('b2', 'mark'),
  entryFor('a2', 'mark'),
  entryFor('b2', 'set'),
  entryFor('a2', 'delete'),
  ...MOVE_MESSAGES.map((type) => ({ name: type, matches: [{ type }], nodeTimeout: promises.nodeTimeout.to })),
  // The replica that is promoted has to wait for the other one.
  { ...entryFor('a3', 'delete'), sizes: [3, 1, 1], deaths: ['a1'] },
  { ...entryFor('b3', 'set'), sizes: [1, 3, 1], deaths: ['b1'] },
  replicationOf('a2'),
  replicationOf('b2'),
];

const stalledMoves = redis.partD.sweep({
  id: 'stalled-moves',
  title: 'one step of a move stalls, and a master may be replaced meanwhile',
  properties: allRulesOf('D'),
  dimensions: { 'held back': stalls, 'master that dies': [null, 'a1', 'b1'] },
  skips: ({ 'held back': { deaths = ['a1', 'b1'] }, 'master that dies': dies }) => !deaths.includes(dies),
  world: ({
    'held back': { matches, sizes = [2, 2, 1], nodeTimeout = promises.nodeTimeout.from },
    'master that dies': dies,
  }) =>
    worldOf({
      sizes,
      moves: [moveOf(0, 1)],
      hasClients: true,
      stalled: matches,
      // In most designs it outlasts the failover, or else `maxLag`.
      duration: dies === null ? 5 : DEATH + nodeTimeout + 4.5,
      nodeTimeout,
      dead: dies,
    }),
});

const twoMoves = redis.partD.sweep({
  id: 'two-moves',
  title: 'slot 0 moves from shard a to shard b while another slot moves',
  properties: allRulesOf('D'),
  dimensions: {
    'other move': [moveOf(3, 1), moveOf(3, 2), moveOf(1, 0), moveOf(1, 2), moveOf(2, 0), moveOf(2, 1)],
    'clients write': [false, true],
    'held back': ['restored', 'handOver'],
  },
  skips: (it) => !it['clients write'] && it['held back'] === 'restored',
  world: ({ 'other move': other, 'clients write': hasClients, 'held back': type }) =>
    worldOf({
      sizes: [1, 1, 1],
      moves: [moveOf(0, 1), other],
      hasClients,
      stalled: [{ type }],
      duration: 1.5,
      nodeTimeout: promises.nodeTimeout.from,
    }),
});

const { says } = talkingTo('c1');

/** The `currentEpoch` after the first two moves. */
const EPOCH = 6;

const announces = (sender: NodeId, claim: Claim) =>
  says(sender, heartbeat(claim, { currentEpoch: Math.max(claim.epoch, EPOCH) }));

/** Part D allows no late heartbeats, so these follow each other closely enough to cross on a healthy network. */
const claims = (sender: NodeId, claim: Claim): SweepStep => ({
  ...asks(`${claim.owner} claims [${claim.slots.join(', ')}] in epoch ${claim.epoch}`, announces(sender, claim)),
  lasts: 0.5,
});

/** c2 has replaced c1 in epoch 4 and finished its moves: slot 3 came from shard a, and slot 2 went to shard b. */
const afterTheMoves = asks(
  'the moves have ended',
  announces('c2', { owner: 'c2', epoch: 5, slots: [3, 5] }),
  announces('b1', { owner: 'b1', epoch: EPOCH, slots: [1, 2, 4] }),
);

const lateMessages = redis.partD.sweep({
  id: 'messages-after-moves',
  title: 'a master that was replaced during two moves gets their old messages, and the claims of a third in any order',
  properties: redis.judging('D'),
  dimensions: {
    'old message': [
      asks('restore', says('a1', { type: 'restore', key: keyOf(3), value: 'v1' })),
      asks('restored', says('b1', { type: 'restored', key: keyOf(2) })),
      asks('handOver', says('a1', { type: 'handOver', slot: 3 })),
    ],
    // Slot 0 moves from a to b, and a1 then takes a new epoch for its last slot, as it may on a `takeover`.
    'claims that arrive twice': sequencesOf(
      [
        claims('a2', { owner: 'a1', epoch: 1, slots: [0, 6] }),
        claims('b1', { owner: 'b1', epoch: EPOCH + 1, slots: [0, 1, 2, 4] }),
        claims('a1', { owner: 'a1', epoch: EPOCH + 2, slots: [6] }),
      ],
      2,
      2,
    ),
  },
  world: ({ 'old message': old, 'claims that arrive twice': round }) =>
    playedSteps(redis.clusterOf([2, 1, 2]), 'c1', [afterTheMoves, old, ...round, ...round], { gap: 5, tail: 5 }),
});

export const migrationSweeps = [stalledMoves, twoMoves, lateMessages];
