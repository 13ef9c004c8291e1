/** Each way in which a correct program loses an acknowledged write. The report draws them, but not as failures. */
import { type Fault, type NodePlan, type Ref, typed, unscored, Violation } from '#course';
import type { Command } from '../../messages.ts';
import * as redis from '../index.ts';

const { PERIOD } = redis;

/** Command 1 writes x, and 2 waits for it. Redis does not keep this rule. */
const durable = (cause: string) =>
  typed<redis.ServerTypes>().property<{ ref: Ref; said: string }>({
    ...redis.statement('losses', 'result', { id: 'durable', rule: 'No acknowledged write is lost.', cause }),
    kind: 'sometimes',
    reached: () => true,
    initial: () => ({ ref: 0, said: '' }),
    on: {
      output(state, { node, ref, value }) {
        if (value.type === 'ok' && value.id === 1) return { ref, said: `${node} acknowledged the write of x` };
        if (value.type === 'waited' && value.replicas > 0) return { ref, said: `${state.said}, and WAIT confirmed it` };
        if (value.type !== 'value' || value.value !== null || state.said === '') return state;
        return new Violation(
          { facts: [state.ref, ref], subject: { kind: 'output', path: ['value'], expected: { isNot: null } } },
          `${state.said}. Now x is gone. Your program did nothing wrong.`,
        );
      },
    },
  });

// Times are in periods.
const AFTER_THE_END = 99;

interface Interval {
  readonly at: number;
  readonly until?: number;
}

const outage = (node: string, { at, until = AFTER_THE_END }: Interval): Fault => ({
  kind: 'crash',
  node,
  at: at * PERIOD,
  restartAfter: (until - at) * PERIOD,
});
const partition = (one: string, others: string[], { at, until = AFTER_THE_END }: Interval): Fault => ({
  kind: 'partition',
  at: at * PERIOD,
  for: (until - at) * PERIOD,
  sides: [[one], others],
});
const at = (time: number, node: string, request: Command) => ({ at: time * PERIOD, node, request });
const write = (node: string, time: number) => at(time, node, redis.set(1, 'x'));
const confirmed = (node: string, time: number) => [
  write(node, time),
  at(time + 0.1, node, redis.waitCommand(2, 1, PERIOD)),
];
const read = (node: string, time: number) => at(time, node, redis.get(3, 'x'));
const monitored = (...ids: string[]) => [...redis.servers(ids), ...redis.sentinels(1, ids)];

interface Loss {
  readonly id: string;
  readonly title: string;
  readonly why: string;
  readonly nodes: readonly NodePlan[];
  readonly events: readonly (Fault | ReturnType<typeof at>)[];
}

function loss({ id, title, why, nodes, events }: Loss) {
  const part = nodes[0]?.role === 'node' ? 'C' : 'B';
  const faults = events.filter((it) => 'kind' in it);
  const requests = events.filter((it) => 'request' in it);
  const world = redis.calm(nodes, (requests.at(-1)?.at ?? 0) / PERIOD + 1, { faults, requests });

  return (part === 'C' ? redis.partC : redis.partB).scenario({
    id,
    title,
    world,
    script: [],
    ownRule: unscored(redis.rules['writes-kept']),
    properties: redis.judging(part),
    demonstrates: durable(why),
  });
}

export const losses = [
  loss({
    id: 'lost-tail',
    title: 'the master dies before a write reaches its replica',
    why: 'The master replies before it replicates. A Raft leader would not have replied yet.',
    nodes: monitored('a', 'b'),
    events: [partition('a', ['b'], { at: 3 }), write('a', 3.1), outage('a', { at: 3.2 }), read('b', 14)],
  }),
  loss({
    id: 'lost-split-brain',
    title: 'a master gets a write long after it was cut off',
    why: 'A master needs no consent to accept a write, and histories are never merged: the last failover wins.',
    nodes: monitored('a', 'b'),
    events: [partition('a', ['b', 's1'], { at: 3, until: 13 }), write('a', 12), read('a', 23)],
  }),
  loss({
    id: 'lost-confirmed',
    title: 'the master dies, and the only replica that can have its write is cut off from the sentinel',
    why: 'The write was on two servers of three, but a sentinel promotes the best replica that answers.',
    nodes: monitored('a', 'b', 'c'),
    events: [
      partition('a', ['c'], { at: 3 }),
      partition('b', ['s1'], { at: 3, until: 19 }),
      ...confirmed('a', 8),
      outage('a', { at: 9 }),
      read('b', 29),
    ],
  }),
  loss({
    id: 'lost-empty-master',
    title: 'the master crashes, and restarts at once',
    why: 'There was no failover, and a replica copies its master, however little the master has.',
    nodes: monitored('a', 'b'),
    events: [...confirmed('a', 3), outage('a', { at: 4, until: 4.1 }), read('b', 8)],
  }),
  loss({
    id: 'lost-empty-replica',
    title: 'the master dies, and its only replica restarts',
    why: 'WAIT counts copies in memory, and a sentinel does not mind promoting an empty replica.',
    nodes: monitored('a', 'b'),
    events: [...confirmed('a', 3), outage('a', { at: 4 }), outage('b', { at: 4.5, until: 5 }), read('b', 15)],
  }),
  loss({
    id: 'lost-other-history',
    title: 'a cut-off master returns just as the best of its replicas dies',
    why: "A sentinel compares offsets, even from different histories. Raft's voters compare terms first.",
    nodes: monitored('a', 'b', 'c'),
    events: [
      partition('a', ['b', 'c', 's1'], { at: 6, until: 27 }),
      partition('c', ['s1'], { at: 0.5, until: 15 }),
      at(7, 'a', redis.set(4, 'y')),
      at(8, 'a', redis.set(5, 'y')),
      ...confirmed('b', 24),
      outage('b', { at: 27 }),
      read('c', 42),
    ],
  }),
  loss({
    id: 'lost-in-minority',
    title: 'a master gets a write just after it was cut off',
    why: 'A master stops only after the node timeout. That bounds the loss, but does not prevent it.',
    nodes: redis.cluster(redis.shardsOf([2, 1, 1])),
    events: [partition('a1', ['a2', 'b1', 'c1'], { at: 7 }), write('a1', 7.5), read('a2', 23)],
  }),
];
