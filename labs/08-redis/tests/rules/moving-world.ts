/** Part D's storm: an operator moves slots between the first two shards, while clients work and masters die. */
import type { Draw, MessageFilter, PlannedWorld, WorkloadRequest } from '#course';
import { drawFaults, pickerOf, times, typed } from '#course';
import type { CommandOf } from '../../messages.ts';
import { moveUnfinished, ownerMissing } from './convergence.ts';
import * as redis from './nodes.ts';
import type { ClusterTypes } from './protocol.ts';
import { drawOptions, endsWithout, networkOf, withClocks } from './worlds.ts';

const replication = ['stream', 'partialResync', 'fullResync'];
const moving = ['restore', 'restored', 'handOver'];

export function movingWorld(draw: Draw): PlannedWorld {
  const { period, cluster } = drawOptions(draw);
  const pick = pickerOf(draw, 'moves');
  const [sizes = '', ...dead] = pick(
    '321 a1',
    '231 b1',
    pick('221 a1', '221 b1'),
    pick('221', '221 a2', '22111 a1 b1'),
  ).split(' ');
  const shards = redis.shardsOf([...sizes].map(Number));
  const slots = redis.slotTable(shards, shards.length + 2);
  const moves = draw.pick([[0], [0], [0, 1]], 'moves').map((slot) => [slot, shards[1 - slot] ?? []] as const);
  const start = cluster.nodeTimeout / period + 4;
  const at = (from: number, to: number, ...key: (string | number)[]) =>
    (start + draw.between(from, to, ...key)) * period;
  const isStuck = sizes.includes('3');
  const faults = dead.map((node) => ({ kind: 'crash', node, at: at(isStuck ? 3 : 0, 5, 'crash', node) }) as const);
  const only = { type: [...replication, ...moving, 'ack'], window: [3 * period, Infinity] } as const;
  const profile = {
    timeUnit: period,
    loss: { only, probability: [0.05, 0.3], shareOfRuns: 0.4 },
    duplication: { only: { type: moving }, probability: 0.5, maxDelay: 10 },
    reordering: { only, probability: [0.2, 0.8], maxDelay: pick(0.3, 2), shareOfRuns: 0.5 },
  } as const;
  // A replica gets stuck before one kind of step, which holds the move there. If it is the third node of its shard, it
  // stays stuck until after the failover.
  const lags = shards
    .flat()
    .filter((id) => id[1] === (isStuck ? '3' : '2'))
    .map((to): MessageFilter => {
      const step = pick('mark', ...times(2, () => (to[0] === 'a' ? 'delete' : 'set')));
      const where = typed<ClusterTypes>().whereMessage(
        (it) =>
          it.entries?.some(
            (entry) => entry.type === step && !('key' in entry && redis.slotOf(entry.key, slots.length)),
          ) ?? true,
      );
      const end = start + (isStuck ? 13 : pick(0, 0, 1.5, 4));
      return { to, type: replication, where, window: [start * period, end * period], then: { kind: 'drop' } };
    });
  const filters = [...lags, ...drawFaults(draw, profile, { nodes: shards.flat(), before: 1 }).filters];

  // The state is every command so far, by its id, and for each slot the number of marks that are confirmed.
  type State = { sent: CommandOf<'get' | 'set' | 'setSlot'>[]; marks: number[] };
  const issue = (
    { sent }: State,
    node: string,
    command: State['sent'][number],
    after = period / 100,
  ): WorkloadRequest => {
    const request = { ...command, id: sent.length };
    sent.push(request);
    return { node, after, request, optional: command.type !== 'setSlot' };
  };
  const operate = (state: State) =>
    moves.flatMap(([slot]) => {
      const mark = (['importing', 'migrating'] as const)[state.marks[slot] ?? 0];
      const shard = mark === 'importing' ? slot : 1 - slot;
      return (
        (mark &&
          shards[1 - shard]?.map((node) => issue(state, node, { type: 'setSlot', id: 0, slot, state: mark, shard }))) ??
        []
      );
    });
  const workload = typed<ClusterTypes>().workload<State>({
    init() {
      const state = { sent: [], marks: [0, 0] };
      const requests = times(110, (i) => {
        const slot = draw.pick([0, 0, 0, 1], 'slot', i);
        const isEarly = i < 8;
        const key = `{${redis.keyIn(slot, slots.length)}}${draw.integer(1, slot === 0 ? 4 : 2, 'key', i)}`;
        const node = isEarly ? (slots[slot]?.owner ?? '') : draw.pick(['a1', 'a2', 'b1', 'b2'], 'node', i);
        const set = { ...redis.set(i, key), ...(i % 7 === 6 && { value: '' }) };
        return issue(
          state,
          node,
          isEarly || i % 2 === 0 ? set : redis.get(i, key),
          at(-1, isEarly ? 0 : i % 3 ? 13 : 4, 'at', i),
        );
      });
      return { state, requests, wake: [{ after: start * period, key: '' }] };
    },
    onTime: (state) => ({ state, requests: operate(state), wake: [{ after: period, key: '' }] }),
    onOutput(state, _node, reply) {
      const command = state.sent[reply.id];
      if (command?.type === 'setSlot') {
        if (reply.type !== 'ok' || state.marks[command.slot] !== Number(command.state === 'migrating'))
          return { state };
        state.marks[command.slot] = command.state === 'importing' ? 1 : 2;
        return { state, requests: operate(state) };
      }
      // A client gives up in the end, or two nodes that disagree could send it back and forth forever.
      if (command === undefined || !('node' in reply) || draw.chance('gives up', reply.id) < 0.1) return { state };
      if (!shards.flat().includes(reply.node)) return { state };
      return { state, requests: [issue(state, reply.node, { ...command, asking: reply.type === 'ask' })] };
    },
  });
  const up = shards.flat().filter((id) => !dead.includes(id));
  const endsWhen = endsWithout(up, period, (it) => moveUnfinished(it, moves) ?? ownerMissing(it));
  const nodes = withClocks(draw, redis.cluster(shards, { ...cluster, slots, backlog: pick(1, 20) }));
  const ending = { healAt: (start + 13) * period, up, until: 160 * period, endsWhen };
  return { plan: { nodes, faults, network: networkOf(period, filters), ...ending }, workload };
}
