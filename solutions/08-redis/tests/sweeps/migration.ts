/** Part D's sweeps: one message of a move stalls, or two moves overlap. Times are in periods. */
import { crashOf, disturbed, type MessageFilter, type MessageMatch, type NodeId, times } from '#course';
import * as redis from '#lab/08-redis';
import { allRulesOf, convergingPlan } from './common.ts';

const { PERIOD, SLOTS, keyOf } = redis;

/** When the operator begins. A cluster that has just booted may refuse writes for five periods. */
const START = 5.5;

const moveOf = (slot: number, target: number) => {
  const source = slot % 3;
  return { name: `slot ${slot} from ${'abc'[source]} to ${'abc'[target]}`, slot, source, target };
};

interface Moving {
  readonly sizes: readonly number[];
  readonly moves: readonly redis.Move[];
  /** How many keys each slot has when the operator begins. */
  readonly keys: number;
  readonly stalled: MessageMatch;
  /** How long the stall lasts, and the clients work. */
  readonly duration: number;
  readonly dead?: NodeId | null;
}

/** Even a design that takes one step in each period is under way by then. */
const DEATH = 3;

function worldOf({ sizes, moves, keys, stalled, duration, dead }: Moving) {
  const shards = redis.shardsOf(sizes);
  const start = START * PERIOD;
  const healAt = start + duration * PERIOD;
  const stall: MessageFilter = { ...stalled, window: [start, healAt], then: { kind: 'hold', until: healAt } };
  const up = shards.flat().filter((id) => id !== dead);

  // Clients read the first key, overwrite the last, and write a new one. They ask c1, which never dies, for the way.
  const commands = moves.flatMap(({ slot, source }) => {
    const owner = shards[source]?.[0] ?? '';
    const first = times(keys, (i) => ({ at: start - 20, node: owner, request: redis.set(i, keyOf(slot, i)) }));
    const later = times(Math.floor(duration) + 2, (i) => {
      const id = 10 * (i + 1);
      const requests = [redis.get(id, keyOf(slot, 0)), redis.set(id, keyOf(slot, i % 2 === 0 ? 1 : id))];
      return requests.map((request) => ({ at: start + (i + 0.5) * PERIOD, node: 'c1', request }));
    });
    return [...first, ...later.flat()];
  });

  const targets = moves.map(({ slot, target }) => [slot, shards[target] ?? []] as const);
  const plan = convergingPlan(redis.clusterOf(sizes), healAt, redis.IN_THE_END);
  return {
    plan: disturbed(
      { ...plan, up, endsWhen: redis.endsWhenRecovered(up, targets) },
      { filters: [stall] },
      dead ? crashOf([dead])(start + DEATH * PERIOD) : {},
    ),
    workload: redis.operatorAndClients({
      period: PERIOD,
      start: START,
      shards,
      moves,
      commands,
      givesUp: (id) => id % 10 === 0,
    }),
  };
}

const entryFor = (replica: NodeId, type: Parameters<typeof redis.carries>[0]) => ({
  name: `the first ${type} entry for ${replica}`,
  match: { ...redis.copiesTo(replica), where: redis.carries(type, SLOTS) },
});

const stalledMoves = redis.partD.sweep({
  id: 'stalled-moves',
  title: 'one step of a move stalls, and a node may die meanwhile',
  properties: allRulesOf('D'),
  dimensions: {
    'held back': [
      entryFor('b2', 'mark'),
      entryFor('a2', 'mark'),
      entryFor('b2', 'set'),
      entryFor('a2', 'delete'),
      ...['restore', 'restored', 'handOver'].map((type) => ({ name: type, match: { type } })),
    ],
    periods: [DEATH + 0.5, DEATH + 7],
    dies: [null, 'a1', 'b1', 'a2', 'b2'],
  },
  // A stall that ends just after a death matters only if a failover follows.
  skips: ({ periods, dies }) => periods < DEATH + 1 && dies !== 'a1' && dies !== 'b1',
  world: ({ 'held back': { match }, periods, dies }) =>
    worldOf({ sizes: [2, 2, 1], moves: [moveOf(0, 1)], keys: 2, stalled: match, duration: periods, dead: dies }),
});

const twoMoves = redis.partD.sweep({
  id: 'two-moves',
  title: 'slot 0 moves from shard a to shard b while another slot moves',
  properties: allRulesOf('D'),
  dimensions: {
    'other move': [moveOf(3, 1), moveOf(3, 2), moveOf(1, 0), moveOf(1, 2), moveOf(2, 0), moveOf(2, 1)],
    'keys in each slot': [0, 2],
    'nodes in a and in b': [1, 2],
    'held back': ['restored', 'handOver'],
  },
  world: ({ 'other move': other, 'keys in each slot': keys, 'nodes in a and in b': size, 'held back': type }) =>
    worldOf({ sizes: [size, size, 1], moves: [moveOf(0, 1), other], keys, stalled: { type }, duration: 2 }),
});

export const migrationSweeps = [stalledMoves, twoMoves];
