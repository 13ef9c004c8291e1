/** Part D's storm: an operator moves slots between the first two shards, while clients work and masters die. */
import type { Draw, Fault, NodeId, PlannedWorld, RequestPlan, WorkloadRequest } from '#course';
import { crashOf, drawFaults, drawOldMessages, drawTwoDisturbances, filters, times, typed } from '#course';
import type { CommandOf, Mark, Owner } from '../../messages.ts';
import type { ClusterTypes } from '../protocol.ts';
import { moveUnfinished, ownerMissing } from '../rules/convergence.ts';
import { drawOptions, endsWithout, networkOf, withClocks } from './generators.ts';
import * as redis from './nodes.ts';

const replication = ['stream', 'partialResync', 'fullResync'];
const moving = ['restore', 'restored', 'handOver'];

const { whereMessage, workload } = typed<ClusterTypes>();

/** How long clients work and faults last once the move has started, in periods. */
const LENGTH = 13;

/** The number of nodes in each shard, and the nodes that die for good. */
interface Layout {
  readonly sizes: readonly number[];
  readonly dead: readonly NodeId[];
}

function drawLayout({ pick }: Draw): Layout {
  const masterOfPair = pick([
    { sizes: [2, 2, 1], dead: ['a1'] },
    { sizes: [2, 2, 1], dead: ['b1'] },
  ]);
  const unusual = pick([
    { sizes: [2, 2, 1], dead: [] },
    { sizes: [2, 2, 1], dead: ['a2'] },
    { sizes: [2, 2, 1, 1, 1], dead: ['a1', 'b1'] },
  ]);
  return pick([{ sizes: [3, 2, 1], dead: ['a1'] }, { sizes: [2, 3, 1], dead: ['b1'] }, masterOfPair, unusual]);
}

/** Slot 0 moves from shard 0 to shard 1. In some runs, slot 1 moves the other way. */
const moveOf = (slot: number): Move => ({ slot, source: slot, target: 1 - slot });

/** Matches snapshots, and messages with an entry of this type. An entry that has a key counts only in slot 0. */
export const carries = (type: 'mark' | 'set' | 'delete', slotCount: number) =>
  whereMessage(({ entries }) => {
    if (entries === undefined) return true;
    return entries.some((entry) => {
      const isInOtherSlot = 'key' in entry && redis.slotOf(entry.key, slotCount) > 0;
      return entry.type === type && !isInOtherSlot;
    });
  });

export function movingWorld(draw: Draw): PlannedWorld {
  const { period, cluster } = drawOptions(draw);
  const sequence = draw.sequence('moves');
  const { pick } = sequence;
  const { sizes, dead } = drawLayout(sequence);
  const shards = redis.shardsOf(sizes);
  const slots = redis.slotTable(shards, shards.length + 2);
  const movingSlots = draw.pick<number[]>([[0], [0], [0, 1]], 'moves');
  const start = cluster.nodeTimeout / period + 4;
  const hasThirdNode = sizes.includes(3);
  const faults = dead.map((node): Fault => {
    const delay = draw.between(hasThirdNode ? 3 : 0, 5, 'crash', node);
    return { kind: 'crash', node, at: (start + delay) * period };
  });
  const only = { type: [...replication, ...moving, 'ack'], window: [3 * period, Infinity] } as const;
  const profile = {
    timeUnit: period,
    loss: { only, probability: [0.05, 0.3], shareOfRuns: 0.4 },
    duplication: { only: { type: moving }, probability: 0.5, maxDelay: 10 },
    reordering: { only, probability: [0.2, 0.8], maxDelay: pick([0.3, 2]), shareOfRuns: 0.5 },
  } as const;
  // A replica gets stuck before one kind of entry, which holds the move there. If it is the third node of its shard, it
  // stays stuck until after the failover.
  const laggards = shards.flatMap((nodes) => nodes[hasThirdNode ? 2 : 1] ?? []);
  const lags = laggards.map((to) => {
    // The source deletes a key that moves, and the target sets it.
    const keyEntry = to.startsWith('a') ? 'delete' : 'set';
    const where = carries(pick(['mark', keyEntry, keyEntry]), slots.length);
    const end = start + (hasThirdNode ? LENGTH : pick([0, 0, 1.5, 4]));
    return filters.drop({ to, type: replication, where, window: [start * period, end * period] });
  });
  const losses = [...lags, ...drawFaults(draw, profile, { nodes: shards.flat(), before: 1 }).filters];

  const up = shards.flat().filter((id) => !dead.includes(id));
  const moves = movingSlots.map((slot) => [slot, shards[moveOf(slot).target] ?? []] as const);
  return {
    plan: {
      nodes: withClocks(draw, redis.cluster(shards, { ...cluster, slots, backlog: pick([1, 20]) })),
      faults,
      network: networkOf(period, losses),
      healAt: (start + LENGTH) * period,
      up,
      until: 160 * period,
      endsWhen: endsWithout(up, period, (it) => moveUnfinished(it, moves) ?? ownerMissing(it)),
    },
    workload: randomClients(draw, { period, start, shards, slots, movingSlots }),
  };
}

/** One node of the source and one of the target die within a single move, in either order. */
export function disturbedMove(draw: Draw): PlannedWorld {
  const period = redis.PERIOD;
  const delay = period / 25;
  const dead = draw.shuffle<NodeId>(
    [draw.pick(['a1', 'a1', 'a2'], 'source'), draw.pick(['b1', 'b1', 'b2'], 'target')],
    'dead',
  );
  // A majority of the masters must survive.
  const shards = redis.shardsOf(dead.includes('a1') && dead.includes('b1') ? [2, 2, 1, 1, 1] : [2, 2, 1]);
  const slots = redis.slotTable(shards, shards.length + 2);
  const start = 6;
  const disturbances = drawTwoDisturbances(draw, {
    start: start * period,
    delay,
    // Two for each mark, six for each of four keys, and two for the hand-over.
    hops: 30,
    stall: 5 * period,
    retry: period,
    first: [crashOf(dead.slice(0, 1))],
    second: [crashOf(dead.slice(1))],
  });
  const halfway = (start + LENGTH / 2) * period;
  const healAt = (start + LENGTH) * period;
  const old = drawOldMessages(draw, {
    sent: [0, halfway],
    arrive: [halfway, healAt],
    among: shards.slice(0, 2).flat(),
  });
  // The messages of part C are never lost or late.
  const type = [...replication, ...moving, 'ack'];
  const up = shards.flat().filter((id) => !dead.includes(id));
  return {
    plan: {
      nodes: redis.cluster(shards, { slots }),
      faults: disturbances.faults,
      network: { delay, filters: [...disturbances.filters, old].map((filter) => ({ ...filter, type })) },
      healAt,
      up,
      until: 160 * period,
      endsWhen: endsWithout(up, period, (it) => moveUnfinished(it, [[0, ['b1', 'b2']]]) ?? ownerMissing(it)),
    },
    workload: randomClients(draw, { period, start, shards, slots, movingSlots: [0] }),
  };
}

/** `source` and `target` are indices of shards. */
export interface Move {
  readonly slot: number;
  readonly source: number;
  readonly target: number;
}

interface Setting {
  readonly period: number;
  /** When the operator begins, in periods. */
  readonly start: number;
  readonly shards: readonly (readonly NodeId[])[];
}

type Command = CommandOf<'get' | 'set' | 'setSlot'>;

interface Work extends Setting {
  readonly moves: readonly Move[];
  /** What the clients send first. Their ids are replaced. */
  readonly commands: readonly RequestPlan<Command>[];
  /** A client must give up in the end, or two nodes that disagree could send it back and forth forever. */
  readonly givesUp: (id: number) => boolean;
}

interface State {
  /** Every command so far, by its id. */
  readonly sent: Command[];
  /** By slot: the mark that the operator is trying to set, until both are confirmed. */
  readonly nextMark: { [slot: number]: Mark['state'] | null };
}

function randomClients(draw: Draw, setting: Setting & { slots: readonly Owner[]; movingSlots: readonly number[] }) {
  const { period, start, slots, movingSlots } = setting;

  function command(i: number): RequestPlan<Command> {
    const slot = draw.happens(3 / 4, 'slot', i) ? 0 : 1;
    const key = `{${redis.keyIn(slot, slots.length)}}${draw.integer(1, slot === 0 ? 4 : 2, 'key', i)}`;
    const set = { ...redis.set(i, key), ...(i % 7 === 6 && { value: '' }) };
    const timeUpTo = (periods: number) => (start + draw.between(-1, periods, 'at', i)) * period;
    // The first few writes go to the owner before the move, so that there are keys to move.
    if (i < 8) return { at: timeUpTo(0), node: slots[slot]?.owner ?? '', request: set };
    const node = draw.pick(['a1', 'a2', 'b1', 'b2'], 'node', i);
    const isNearStart = i % 3 === 0;
    return { at: timeUpTo(isNearStart ? 4 : LENGTH), node, request: i % 2 === 0 ? set : redis.get(i, key) };
  }

  return operatorAndClients({
    ...setting,
    moves: movingSlots.map(moveOf),
    commands: times(110, command),
    givesUp: (id) => draw.oneIn(10, 'gives up', id),
  });
}

/** An operator who marks the slots, and clients who follow redirections. */
export function operatorAndClients({ period, start, shards, moves, commands, givesUp }: Work) {
  /** Gives the command the next id. */
  function issue({ sent }: State, node: NodeId, command: Command, after = period / 100): WorkloadRequest {
    const request = { ...command, id: sent.length };
    sent.push(request);
    return { node, after, request, optional: command.type !== 'setSlot' };
  }

  /** The operator does not know which node of a shard is its master, so it asks them all. */
  const setMarks = (state: State) =>
    moves.flatMap(({ slot, source, target }) => {
      const mark = state.nextMark[slot];
      if (!mark) return [];
      const recipients = shards[mark === 'importing' ? target : source] ?? [];
      const shard = mark === 'importing' ? source : target;
      return recipients.map((node) => issue(state, node, { type: 'setSlot', id: 0, slot, state: mark, shard }));
    });

  return workload<State>({
    init() {
      const state: State = { sent: [], nextMark: Object.fromEntries(moves.map(({ slot }) => [slot, 'importing'])) };
      const requests = commands.map(({ at, node, request }) => issue(state, node, request, at));
      return { state, requests, wake: [{ after: start * period, key: '' }] };
    },
    onTime: (state) => ({ state, requests: setMarks(state), wake: [{ after: period, key: '' }] }),
    onOutput(state, _node, reply) {
      const command = state.sent[reply.id];
      if (command?.type === 'setSlot') {
        if (reply.type !== 'ok' || state.nextMark[command.slot] !== command.state) return { state };
        state.nextMark[command.slot] = command.state === 'importing' ? 'migrating' : null;
        return { state, requests: setMarks(state) };
      }
      const isRedirected = 'node' in reply && shards.flat().includes(reply.node);
      if (command === undefined || !isRedirected || givesUp(reply.id)) return { state };
      return { state, requests: [issue(state, reply.node, { ...command, asking: reply.type === 'ask' })] };
    },
  });
}
