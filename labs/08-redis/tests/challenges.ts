/** The playground's challenge, in which the student loses a write that WAIT has confirmed. */
import { type Challenge, type NodeId, type Ref, typed, Violation } from '#course';
import * as redis from './index.ts';

const { property, prune } = typed<redis.ServerTypes>();
const { PERIOD } = redis;

export const abc = ['a', 'b', 'c'];
export const operated = [...redis.servers(abc, { backlog: 3 }), redis.operator()];
export const besideOperator = { columns: [['op'], ['a'], ['b', 'c']] };

/** There is only one write. `holders`: the servers that have it. A `wait` that comes before it confirms nothing. */
const confirmedKept = property<{ holders: NodeId[]; isAwaited: boolean; confirmed: Ref | null }>({
  ...redis.statement('wait', 'guarantee', {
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
        { facts: [state.confirmed, ref], subject: { kind: 'status', path: ['data'] } },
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

export const confirmedAndLost: Challenge = {
  id: 'confirmed-and-lost',
  title: 'Lose a write that WAIT has confirmed',
  twist: 'The servers are correct, but a confirmed write need not survive a failover.',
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
  headline: 'A confirmed write is gone',
  moral:
    'Two of three servers had the write, and it is gone. WAIT counts copies, but has no say in who becomes the master.',
  fix:
    'Redis Sentinel prefers the replica that has received the most, which makes such a loss less likely. Ruling it ' +
    'out takes an election like Raft’s, in which a and b would have refused to vote for c.',
  whyNoRepair: 'The servers are correct. Redis accepts this risk by design, and obeys its operator.',
  step: 'A3',
  protocol: redis.partA.protocol,
  goal: confirmedKept,
  nodes: operated,
  layout: besideOperator,
  network: 'multiset',
  stage: { timer: (name) => (name === 'psync' ? 'Psync again' : 'Time out') },
  prunes: [repeatedPsync, earlyOrder],
  requests: [
    ...[redis.set(1, 'x'), redis.waitCommand(2, 1, PERIOD)].map((request, at) => ({ at, node: 'a', request })),
    ...['c', 'b', 'a'].map((id, at) => ({ at, node: 'op', request: redis.replicaOf(id, id === 'c' ? null : 'c') })),
  ],
};
