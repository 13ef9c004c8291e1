/** Each way in which a correct program loses an acknowledged write. The report draws them, but not as failures. */
import { type Fault, type NodePlan, type Ref, typed, unscored, Violation } from '#course';
import type { Command } from '../messages.ts';
import * as redis from './rules/index.ts';

const { PERIOD } = redis;

/** Command 1 writes x, and 2 waits for it. Redis does not keep this rule. */
const durable = (cause: string) =>
  typed<redis.ServerTypes>().property<{ ref: Ref; said: string }>({
    ...redis.about('losses', 'result', { id: 'durable', rule: 'No acknowledged write is lost.', cause }),
    kind: 'sometimes',
    reached: () => true,
    initial: () => ({ ref: 0, said: '' }),
    on: {
      output(state, { node, ref, value }) {
        if (value.type === 'ok' && value.id === 1) return { ref, said: `${node} acknowledged the write of x` };
        if (value.type === 'waited' && value.replicas > 0) return { ref, said: `${state.said}, and WAIT confirmed it` };
        if (value.type !== 'value' || value.value !== null || state.said === '') return state;
        return new Violation(`${state.said}. Now x is gone. Your program did nothing wrong.`, state.ref, ref);
      },
    },
  });

// Times are in periods.
const crash = (node: string, at: number, until: number): Fault => ({
  kind: 'crash',
  node,
  at: at * PERIOD,
  restartAfter: (until - at) * PERIOD,
});
const cut = (one: string, others: string, at: number, until: number): Fault => ({
  kind: 'partition',
  at: at * PERIOD,
  for: (until - at) * PERIOD,
  sides: [[one], others.split(' ')],
});
const at = (time: number, node: string, request: Command) => ({ at: time * PERIOD, node, request });
const write = (node: string, time: number) => at(time, node, redis.set(1, 'x'));
const confirmed = (node: string, time: number) => [write(node, time), at(time + 0.1, node, redis.wait(2, 1, PERIOD))];
const read = (node: string, time: number) => at(time, node, redis.get(3, 'x'));
const monitored = (...ids: string[]) => [...redis.servers(ids), ...redis.sentinels(1, ids)];

function loss(id: string, title: string, why: string, nodes: NodePlan[], events: (Fault | ReturnType<typeof at>)[]) {
  const part = nodes[0]?.role === 'node' ? 'C' : 'B';
  const faults = events.filter((it) => 'kind' in it);
  const requests = events.filter((it) => 'request' in it);
  const world = redis.calm(nodes, (requests.at(-1)?.at ?? 0) / PERIOD + 1, { faults, requests });
  const rules = { ownRule: unscored(redis.rules['writes-kept']), properties: redis.judging(part) };
  return (part === 'C' ? redis.partC : redis.partB).scenario({
    id,
    title,
    world,
    script: [],
    ...rules,
    demonstrates: durable(why),
  });
}

export const losses = [
  loss(
    'lost-tail',
    'the master dies before a write reaches its replica',
    'The master replies before it replicates. A Raft leader would not have replied yet.',
    monitored('a', 'b'),
    [cut('a', 'b', 3, 99), write('a', 3.1), crash('a', 3.2, 99), read('b', 14)],
  ),
  loss(
    'lost-split-brain',
    'a deposed master keeps accepting writes',
    'A master needs no consent to accept a write, and histories are never merged: the last failover wins.',
    monitored('a', 'b'),
    [cut('a', 'b s1', 3, 13), write('a', 12), read('a', 23)],
  ),
  loss(
    'lost-confirmed',
    'the replica that confirmed a write is out of reach',
    'The write was on two servers of three, but a sentinel promotes the best replica that answers.',
    monitored('a', 'b', 'c'),
    [cut('a', 'c', 3, 99), cut('b', 's1', 3, 19), ...confirmed('a', 8), crash('a', 9, 99), read('b', 29)],
  ),
  loss(
    'lost-empty-master',
    'the master restarts before anybody misses it',
    'There was no failover, and a replica copies its master, however little the master has.',
    monitored('a', 'b'),
    [...confirmed('a', 3), crash('a', 4, 4.1), read('b', 8)],
  ),
  loss(
    'lost-empty-replica',
    'the replica restarts just before its promotion',
    'WAIT counts copies in memory, and a sentinel does not mind promoting an empty replica.',
    monitored('a', 'b'),
    [...confirmed('a', 3), crash('a', 4, 99), crash('b', 4.5, 5), read('b', 15)],
  ),
  loss(
    'lost-other-history',
    'a second failover goes back to the first master',
    "A sentinel compares offsets, even from different histories. Raft's voters compare terms first.",
    monitored('a', 'b', 'c'),
    [
      cut('a', 'b c s1', 6, 27),
      cut('c', 's1', 0.5, 15),
      at(7, 'a', redis.set(4, 'y')),
      at(8, 'a', redis.set(5, 'y')),
      ...confirmed('b', 24),
      crash('b', 27, 99),
      read('c', 42),
    ],
  ),
  loss(
    'lost-in-minority',
    'a cut-off master has not noticed the partition yet',
    'A master stops only after the node timeout. That bounds the loss, but does not prevent it.',
    redis.cluster(redis.shardsOf([2, 1, 1])),
    [cut('a1', 'a2 b1 c1', 7, 99), write('a1', 7.5), read('a2', 23)],
  ),
];
