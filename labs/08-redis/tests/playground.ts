/** What `lockstep play 08` offers. */
import type { NodeId, Playground, PlaygroundWorld, RequestButton } from '#course';
import { typed } from '#course';
import type { Mark } from '../messages.ts';
import { abc, besideOperator, confirmedAndLost, operated } from './challenges.ts';
import * as redis from './index.ts';

const { workload } = typed<redis.ServerTypes>();
const { PERIOD } = redis;

const shards = redis.shardsOf([2, 2, 1]);
/** As slow as the model allows. */
const network = { delay: [4, 4.9] } as const;

/** The other rules have deadlines, which a student can make any program miss. */
const forPart = (part: 'A' | 'B' | 'C' | 'D') => ({
  parts: part,
  protocol: { A: redis.partA, B: redis.partB, C: redis.partC, D: redis.partD }[part].protocol,
  properties: redis.judging(part).filter((rule) => rule.class === 'safety'),
  // At one message delay per second, a failover would take over a minute.
  msPerSecond: part === 'A' ? 8 : 25,
  // Firing a timer early makes the node's clock jump, so it suspects others too soon.
  outsideModel: part === 'A' ? [] : (['fire'] as const),
});

/** Each world makes up to two writes by itself, v1 and v2, so the buttons start at id 3. */
const button = (
  label: string,
  nodes: NodeId[],
  command: (id: number) => ReturnType<RequestButton['request']>,
): RequestButton => ({
  label,
  nodes,
  request: (nth) => command(nth + 2),
});
const commands = (nodes: NodeId[], ...keys: string[]) => [
  ...keys.map((key) => button(`set ${key}`, nodes, (id) => redis.set(id, key))),
  ...keys.map((key) => button(`get ${key}`, nodes, (id) => redis.get(id, key))),
];
const waits = [1, 2].map((count) => button(`wait ${count}`, abc, (id) => redis.waitCommand(id, count, PERIOD)));
const orders = abc.flatMap((master) => [
  button(`promote ${master}`, ['op'], () => redis.replicaOf(master, null)),
  ...abc
    .filter((id) => id !== master)
    .map((id) => button(`${id} follows ${master}`, ['op'], () => redis.replicaOf(id, master))),
]);
const setSlot = (label: string, nodes: NodeId[], state: Mark['state'], shard: number) =>
  button(label, nodes, (id) => ({ type: 'setSlot', id, slot: 0, state, shard }));

const requests = ['x', 'y'].map((key, i) => ({ at: 15 + 15 * i, node: 'a', request: redis.set(i + 1, key) }));

/** A cluster refuses commands for a while after it boots, so these writes to a1 are retried, with ids of their own. */
function firstWrites(...keys: string[]) {
  const FIRST_ID = 100_000;
  const attempt = (nth: number) => {
    const i = nth % keys.length;
    return { node: 'a1', after: PERIOD / 2, request: { ...redis.set(i + 1, keys[i] ?? ''), id: FIRST_ID + nth } };
  };
  return workload<null>({
    init: () => ({ state: null, requests: keys.map((_, i) => attempt(i)) }),
    onOutput: (state, _node, { type, id }) => ({
      state,
      requests: type === 'error' && id >= FIRST_ID ? [attempt(id - FIRST_ID + keys.length)] : [],
    }),
  });
}

const worlds: PlaygroundWorld[] = [
  {
    ...forPart('A'),
    id: 'three-servers',
    title: 'Three servers and an operator',
    plan: { nodes: operated, network, requests },
    layout: besideOperator,
    buttons: [...commands(abc, 'x', 'y'), ...waits, ...orders],
  },
  {
    ...forPart('B'),
    id: 'three-sentinels',
    title: 'Three sentinels',
    plan: { nodes: [...redis.servers(abc), ...redis.sentinels(3, abc)], network, requests },
    buttons: [...commands(abc, 'x', 'y'), ...waits],
  },
  {
    ...forPart('C'),
    id: 'three-shards',
    title: 'Three shards',
    plan: { nodes: redis.cluster(shards), network },
    layout: { columns: shards },
    // x is in slot 0, and k1 is in slot 1.
    workload: firstWrites('x'),
    buttons: [...commands(shards.flat(), 'x', 'k1'), button('takeover', shards.flat(), () => ({ type: 'takeover' }))],
  },
  {
    ...forPart('D'),
    id: 'moving-a-slot',
    title: 'Moving a slot',
    plan: { nodes: redis.cluster(shards, { slots: redis.slotTable(shards, 4) }), network },
    layout: { columns: shards },
    // Both keys are in slot 0.
    workload: firstWrites('k3', 'k7'),
    buttons: [
      setSlot('import slot 0', ['b1', 'b2'], 'importing', 0),
      setSlot('migrate slot 0', ['a1', 'a2'], 'migrating', 1),
      ...commands(shards.flat(), 'k3', 'k7'),
    ],
    outsideModel: ['restart', 'pause', 'cut', 'drop', 'delay', 'fire'],
  },
];

const linksOfA = (kind: 'cut' | 'heal', at: number) => ['b', 'c'].map((to) => ({ at, kind, from: 'a', to }));
const order = (at: number, server: NodeId, master: NodeId | null) =>
  ({ at, kind: 'request', node: 'op', request: redis.replicaOf(server, master) }) as const;

export const playground: Playground = {
  worlds,
  challenges: [confirmedAndLost],
  example: {
    world: 'three-servers',
    actions: [
      ...linksOfA('cut', 28),
      order(40, 'b', null),
      order(45, 'c', 'b'),
      ...linksOfA('heal', 80),
      order(85, 'a', 'b'),
    ],
    moments: [
      { at: 27, caption: 'The master, a, acknowledges x and streams it to its replicas.' },
      { at: 39, caption: 'a is cut off. It still acknowledges y, which no replica has.' },
      { at: 79, caption: 'A failover promotes b, which starts a new history without y.' },
      { at: 120, caption: 'a returns as a replica and copies b. The acknowledged write is gone.' },
    ],
    alt: 'Three servers at four moments. A master acknowledges a write that no replica has, and a failover erases it.',
  },
};
