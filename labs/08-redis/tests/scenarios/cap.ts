/** CAP as an experiment: the same partitions and operations for the student's Redis and for Raft. Times are in ms. */
import { type Fault, type NodeId, times, toMillis, typed } from '#course';
import * as redis from '../index.ts';
import raft from './cap-raft.json' with { type: 'json' };

const { PERIOD } = redis;
export const machines = ['a', 'b', 'c', 'd', 'e'];
const partitions = [
  { title: 'Two replicas are cut off', at: 500, minority: ['d', 'e'] },
  { title: 'The master and a replica are cut off', at: 2500, minority: ['a', 'b'] },
].map((it) => ({ ...it, sides: [machines.filter((id) => !it.minority.includes(id)), it.minority] }));

/** In each period, a client on each side writes a new key, and reads the one that the other client has just written. */
const turns = partitions
  .flatMap(({ at, sides }, partition) =>
    times(30, (i) => ({
      partition,
      side: i % 2,
      servers: sides[i % 2] ?? [],
      at: at + 10 + Math.floor(i / 2) * PERIOD,
    })),
  )
  .map((it, nth) => ({
    ...it,
    key: `k${nth}`,
    other: `k${it.side === 0 ? nth + 1 : nth - 1}`,
    // The ids of its commands. Those that end in 1 and 2 are the WAITs for that many replicas.
    write: 10 * nth,
    read: 10 * nth + 3,
    check: 10 * nth + 4,
  }));

/** A client tries every server that it can reach. Long after the healing, every key is read again. */
export const operations = turns.flatMap(({ at, servers, key, other, write, read, check }) => [
  ...servers.map((node) => ({ at, node, id: write, key, isWrite: true })),
  ...servers.map((node) => ({ at: at + PERIOD / 2, node, id: read, key: other, isWrite: false })),
  ...machines.map((node) => ({ at: 5000, node, id: check, key, isWrite: false })),
]);

export const scheduleOf = (nodesOn: (machine: NodeId) => NodeId[]) => ({
  network: { delay: 2 },
  until: 5100,
  faults: partitions.map(
    ({ at, sides: [one = [], other = []] }): Fault => ({
      kind: 'partition',
      at,
      for: 15 * PERIOD,
      sides: [one.flatMap(nodesOn), other.flatMap(nodesOn)],
    }),
  ),
});

/** The successful operations, by id. `isFound`: a read returned a value. */
export type Answers = Record<number, { readonly at: number; readonly isFound: boolean }>;

/** One column of the table. With `replicas`, a write counts only once WAIT has confirmed it. */
export function columnOf(answers: Answers, replicas = 0): Record<string, string>[] {
  const latency = (it: (typeof turns)[number]) => (answers[it.write + replicas]?.at ?? Infinity) - it.at;
  return partitions.map((_, partition) => {
    const all = turns.filter((it) => it.partition === partition);
    const written = all.filter((it) => latency(it) < PERIOD / 2);
    const read = all.filter((it) => (answers[it.read]?.at ?? Infinity) < it.at + PERIOD);
    const answered = (side: number) =>
      [written, read].map((list) => list.filter((it) => it.side === side).length).join(' + ');
    const stale = read.filter((it) => !answers[it.read]?.isFound && written.some(({ key }) => key === it.other));
    const median = written.map(latency).sort((a, b) => a - b)[Math.floor(written.length / 2)];
    return {
      'majority: writes + reads answered': answered(0),
      'minority: writes + reads answered': answered(1),
      'acknowledged writes lost': `${written.filter((it) => !answers[it.check]?.isFound).length}`,
      'stale reads': `${stale.length}`,
      'median write latency at the server': median === undefined ? '-' : `${Math.round(median)} ms`,
    };
  });
}

const requests = operations.flatMap(({ at, node, id, key, isWrite }) => {
  const waits = [1, 2].map((replicas) => redis.waitCommand(id + replicas, replicas, PERIOD / 2));
  const commands = isWrite ? [redis.set(id, key), ...waits] : [redis.get(id, key)];
  return commands.map((request, i) => ({ at: at + i / 100, node, request }));
});
const nodes = [...redis.servers(machines), ...redis.sentinels(5, machines)];

export const cap = redis.partB.experiment({
  id: 'cap',
  title: 'the same partitions for your program and for Raft',
  runs: 1,
  world: () => ({ plan: { nodes, requests, ...scheduleOf((id) => [id, `s${machines.indexOf(id) + 1}`]) } }),
  fold: typed<redis.ServerTypes>().fold<{ isMaster: Record<NodeId, boolean>; answers: Answers }>({
    initial: () => ({ isMaster: {}, answers: {} }),
    on: {
      status: (state, { node, after }) => ({
        ...state,
        isMaster: { ...state.isMaster, [node]: after.master === null },
      }),
      output(state, { node, at, value }) {
        const isSuccess = value.type === 'waited' ? value.replicas >= value.id % 10 : value.type !== 'error';
        if (isSuccess && state.isMaster[node])
          state.answers[value.id] ??= { at: toMillis(at), isFound: 'value' in value && value.value !== null };
        return state;
      },
    },
  }),
  table([{ answers }]) {
    const columns: Record<string, string>[][] = [...[0, 1, 2].map((replicas) => columnOf(answers, replicas)), raft];
    const rowsOf = (i: number) =>
      Object.keys(columns[0]?.[i] ?? {}).map((row) => [row, ...columns.map((it) => it[i]?.[row] ?? '')]);
    return {
      title: 'CAP as an experiment',
      caption:
        'Five machines, 2 ms apart. In each partition, each side sends 15 writes and 15 reads to its master, if ' +
        "it has one. Three columns are your program's. Raft's was recorded from our solution to lab 06.",
      rows: [
        ['', 'no WAIT', 'WAIT 1', 'WAIT 2', 'Raft'],
        ...partitions.flatMap(({ title }, i) => [[title], ...rowsOf(i)]),
      ],
    };
  },
});
