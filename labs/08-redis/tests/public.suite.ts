/** Lab 08's public tests: for each part, short scenarios and a storm. */
import {
  causeOf,
  type Description,
  type Json,
  propertyTest,
  script,
  showValue,
  type Test,
  times,
  violationKind,
} from '#course';
import { unconfirmed } from './causes/commands.ts';
import { awaits } from './causes/run.ts';
import * as redis from './index.ts';
import { cap } from './scenarios/cap.ts';
import { duties } from './scenarios/duties.ts';
import { failoverTimes } from './scenarios/failover-times.ts';
import { losses } from './scenarios/losses.ts';
import { opinions } from './scenarios/opinions.ts';

const { ask, crash, expect, heal, hold, may, output, reboot, restart, sendsMatching, wait } = script;
const { get, judging, rules, set, LONG_ENOUGH, PERIOD, calm } = redis;

const replies = (
  node: string,
  command: { type: string; id: number },
  reply: NonNullable<Parameters<typeof output>[1]>,
  within = 1,
) => [
  ask(node, command),
  expect(
    output(node, { id: command.id, ...reply }),
    within,
    `${node} did not answer ${command.type} ${command.id} with ${showValue(reply)} within ${within} ms.`,
  ),
];
const ok = { type: 'ok' };
const three = redis.servers(['a', 'b', 'c']);
const x = redis.keyOf(0, 1);
const y = redis.keyOf(0, 2);
const cluster = redis.clusterOf([2, 2, 1]);
const asking = (id: number) => ({ ...get(id, y), asking: true });

/** What CLUSTER KEYSLOT says about these keys. */
const keySlots = new Map([
  ['', 0],
  ['123456789', 12739],
  ['foo', 12182],
  ['{foo}bar', 12182],
  ['a{foo}{b}', 12182],
  ['{}foo', 9500],
  ['{}{foo}', 2263],
  ['{{foo}}', 13308],
  ['}a{foo}', 12182],
  ['{foo', 13308],
  ['foo}', 15679],
]);

const showSlot = ({ slot }: { slot: number | undefined }) => `Redis puts this key in slot ${slot}.`;
const wrongSlotOfTag = violationKind(showSlot);

export function checkSlot([key]: readonly Json[], answer: Json): Description | undefined {
  const slot = keySlots.get(String(key));
  if (answer === slot) return undefined;
  return /[{}]/.test(String(key)) ? wrongSlotOfTag({ slot }) : showSlot({ slot });
}

/** `source` and `target` are the masters of the two shards after the failover. */
const deathsDuringMove = [
  { side: 'source', dying: 'a1', source: 'a2', target: 'b1' },
  { side: 'target', dying: 'b1', source: 'a1', target: 'b2' },
];

const writesStreamed = redis.statement('replication', 'result', {
  id: 'writes-streamed',
  rule: 'On a healthy network, a write reaches the replicas and is confirmed within one round trip.',
  cause: [{ text: unconfirmed, if: awaits('waited') }],
});

/** Once both replicas have had time to connect, WAIT confirms a write without waiting for a periodic message. */
const streams = (master: string, firstId: number) => [
  wait(2.3 * PERIOD),
  [firstId, firstId + 2].flatMap((id) => [
    replies(master, set(id, 'x'), ok),
    replies(master, redis.waitCommand(id + 1, 2, PERIOD), { type: 'waited', replicas: 2 }, PERIOD / 4),
  ]),
];

export const publicTests: readonly Test[] = [
  redis.partA.scenario({
    id: 'first-writes',
    title: 'a client writes twice, and each time WAITs for both replicas',
    ownRule: writesStreamed,
    properties: judging('A', 'replies-correct', 'replica-prefix', 'wait-honest'),
    world: calm(three, 4),
    script: streams('a', 1),
  }),
  redis.partA.scenario({
    id: 'streaming-resumes',
    title: "a client writes and WAITs after a failover, a replica's long outage and a master's restart",
    ownRule: writesStreamed,
    properties: judging('A'),
    world: calm([...redis.servers(['a', 'b', 'c'], { backlog: 1 }), redis.operator()], 32),
    script: [
      streams('a', 10),
      ask('op', redis.replicaOf('b', null)),
      ask('op', redis.replicaOf('a', 'b')),
      ask('op', redis.replicaOf('c', 'b')),
      wait(2 * PERIOD),
      streams('b', 20),
      crash('c'),
      wait(12 * PERIOD),
      restart('c'),
      streams('b', 30),
      reboot('b'),
      wait(2 * PERIOD),
      streams('b', 40),
    ],
  }),
  redis.partA.scenario({
    id: 'catching-up',
    title: 'one replica misses a whole backlog of 150 writes, and another restarts',
    ownRule: rules['replicas-converge'],
    properties: judging('A', 'partial-resync', 'replicas-converge'),
    world: calm(redis.servers(['a', 'b', 'c'], { backlog: 150 }), 15, {
      requests: times(150, (i) => ({ at: 310 + i, node: 'a', request: set(i, `key ${i}`) })),
      faults: [{ kind: 'partition', at: 300, for: 200, sides: [['a'], ['b', 'c']] }],
    }),
    script: [wait(400), reboot('c')],
  }),
  ...duties.A,
  redis.stormOf({ part: 'A', id: 'replication', seeds: 10 }),

  redis.recovery({
    part: 'B',
    id: 'first-failover',
    title: 'a master that has a single sentinel crashes, and returns 14 periods later',
    ownRule: 'failover-in-time',
    scored: ['quorum-detects', 'best-replica', 'careful-demotion', 'failover-in-time'],
    nodes: [...three, ...redis.sentinels(1, ['a', 'b', 'c'])],
    script: [
      wait(2.5 * PERIOD),
      ask('a', set(1, 'x')),
      wait(10),
      redis.returnsAsReplica('a', { downFor: 14, within: 13 }),
    ],
  }),
  ...duties.B,
  ...opinions,
  redis.stormOf({ part: 'B', id: 'sentinels', seeds: 6 }),

  propertyTest({
    id: 'hash-slots',
    title: 'keySlot is compared with Redis',
    part: 'C',
    ownRule: redis.statement('gossip', 'result', {
      id: 'key-slot',
      rule: "A key's hash slot is the CRC-16 of its hash tag, or else of the whole key, modulo 16384.",
      cause: [
        causeOf(
          wrongSlotOfTag,
          'The tag runs from the first { to the first } after it, and counts only if it is not empty.',
        ),
      ],
    }),
    call: { file: 'cluster-node.ts', export: 'keySlot' },
    cases: { table: [...keySlots.keys()].map((key) => [key]) },
    check: checkSlot,
  }),
  redis.recovery({
    part: 'C',
    id: 'first-election',
    title: 'a master crashes, and a client later reads from its replica',
    ownRule: 'election-in-time',
    scored: ['owner-serves', 'clients-redirected', 'masters-elect'],
    nodes: cluster,
    script: [
      wait(7 * PERIOD),
      ask('b1', get(1, x)),
      ask('a1', set(2, x)),
      wait(PERIOD),
      crash('a1'),
      wait(16 * PERIOD),
      replies('a2', get(3, x), { type: 'value', value: 'v2' }),
      restart('a1'),
    ],
  }),
  ...duties.C,
  redis.stormOf({ part: 'C', id: 'clusters', seeds: 5 }),

  ...deathsDuringMove.map(({ side, dying, source, target }) =>
    redis.recovery({
      part: 'D',
      id: `${side}-fails-over`,
      title: `the ${side} of a move dies after a client has sent writes to both sides`,
      ownRule: 'ask-followed',
      scored: redis.idsOf('D'),
      nodes: cluster,
      script: [
        wait(7 * PERIOD),
        ask('a1', set(1, x)),
        hold({ type: 'restore' }),
        redis.startMove(0, 'a1', 'b1'),
        replies('a1', set(4, y), { type: 'ask', node: 'b1' }),
        ask('b1', { ...set(5, y), asking: true }),
        wait(PERIOD),
        crash(dying),
        may(redis.claimBy(['a2', 'b2']), LONG_ENOUGH),
        redis.startServing,
        replies(source, get(6, y), { type: 'ask' }),
        replies(target, asking(7), { type: 'value', value: 'v5' }),
        heal('late'),
        hold({ type: 'handOver' }),
        may(sendsMatching({ type: 'handOver' }), LONG_ENOUGH),
        replies(source, get(8, x), { type: 'ask' }),
        heal('late'),
      ],
    }),
  ),
  ...duties.D,
  redis.stormOf({ part: 'D', id: 'moves', seeds: 5 }),

  ...losses,
  cap,
  ...failoverTimes,
];
