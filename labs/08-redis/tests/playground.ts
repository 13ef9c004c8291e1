/** What `lockstep play 08` offers. */
import type { Challenge, NodeId, Playground, PlaygroundWorld, Ref, RequestButton } from '#course';
import { typed, Violation } from '#course';
import type { Mark } from '../messages.ts';
import * as redis from './index.ts';

const { property, prune, workload } = typed<redis.ServerTypes>();
const { PERIOD } = redis;

// ── Worlds ──────────────────────────────────────────────────────────────────────────────────────────────────────────

const abc = ['a', 'b', 'c'];
const operated = [...redis.servers(abc, { backlog: 3 }), redis.scripted('op')];
const besideOperator = { columns: [['op'], ['a'], ['b', 'c']] };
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
const waits = [1, 2].map((count) => button(`wait ${count}`, abc, (id) => redis.wait(id, count, PERIOD)));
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

// ── The challenge ───────────────────────────────────────────────────────────────────────────────────────────────────

/** There is only one write. `holders`: the servers that have it. A `wait` that comes before it confirms nothing. */
const confirmedKept = property<{ holders: NodeId[]; isAwaited: boolean; confirmed: Ref | null }>({
  ...redis.about('wait', 'guarantee', {
    id: 'confirmed-kept',
    rule: 'Some server always has a write that WAIT has confirmed.',
    cause: 'Redis does not promise this: a server without the write can become the master.',
  }),
  kind: 'always',
  goal: 'WAIT confirms a write',
  exercised: ({ confirmed }) => confirmed !== null,
  initial: () => ({ holders: [], isAwaited: false, confirmed: null }),
  on: {
    request: (state, { node, request }) =>
      request.type === 'wait' ? { ...state, isAwaited: state.holders.includes(node) } : state,
    output: (state, { value, ref }) =>
      state.isAwaited && value.type === 'waited' && value.replicas > 0 ? { ...state, confirmed: ref } : state,
    status(state, { node, after, ref }) {
      const holders = abc.filter((id) => (id === node ? after?.data.length : state.holders.includes(id)));
      if (holders.length > 0 || state.confirmed === null) return { ...state, holders };
      return new Violation(
        { facts: [state.confirmed, ref] },
        `WAIT confirmed the write of x, but ${node} has now discarded the last copy.`,
      );
    },
  },
});

/** Every repeated psync multiplies the states, and the challenge needs none. */
const repeatedPsync = prune<string[]>({
  initial: () => [],
  on: { send: (links, { node, to, message }) => (message.type === 'psync' ? [...links, node + to].sort() : links) },
  when: (links) => new Set(links).size < links.length,
});

/** The operator acts only after WAIT has confirmed the write. */
const earlyOrder = prune<'waiting' | 'confirmed' | 'early'>({
  initial: () => 'waiting',
  on: {
    output: (state, { value }) => (value.type === 'waited' && value.replicas > 0 ? 'confirmed' : state),
    request: (state, { node }) => (node === 'op' && state === 'waiting' ? 'early' : state),
  },
  when: (state) => state === 'early',
});

const confirmedAndLost: Challenge = {
  id: 'confirmed-and-lost',
  title: 'Lose a write that WAIT has confirmed',
  difficulty: 4,
  objective: 'Get the write of x confirmed by WAIT, and then erase it from every server.',
  task:
    'These Redis servers are correct: a is the master, and the replicas b and c send psync to copy its data. The ' +
    'master gets two requests: set x, and WAIT, which confirms the write once one replica has it. Then the ' +
    'operator, op, has three orders: the first makes c the master, and the others tell b and a to follow c.',
  hints: [
    'WAIT does not say which replica has the write. What happens to a server’s data when it follows a new master?',
    'Make both requests. Deliver b’s psync, the reply and b’s ack, but leave c out.',
    'Once WAIT has returned, deliver all three orders, and let a and b copy c’s data.',
  ],
  limits: 'orders from op only after WAIT has confirmed the write, and no crashes, duplicates or repeated psyncs',
  moral:
    'Two of three servers had the write, and it is gone. WAIT counts copies, but has no say in who becomes the master.',
  fix:
    'Redis Sentinel prefers the replica that has received the most, which makes such a loss less likely. Ruling it ' +
    'out takes an election like Raft’s, in which a and b would have refused to vote for c.',
  protocol: redis.partA.protocol,
  goal: confirmedKept,
  caption({ node, status }) {
    if (node === 'op') return 'operator';
    return `${status.master === null ? 'master' : `replica of ${status.master}`}, offset ${status.offset}`;
  },
  nodes: operated,
  layout: besideOperator,
  network: 'multiset',
  prunes: [repeatedPsync, earlyOrder],
  requests: [
    ...[redis.set(1, 'x'), redis.wait(2, 1, PERIOD)].map((request, at) => ({ at, node: 'a', request })),
    ...['c', 'b', 'a'].map((id, at) => ({ at, node: 'op', request: redis.replicaOf(id, id === 'c' ? null : 'c') })),
  ],
};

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
