/** What `lockstep play 01` offers. */

import {
  filters,
  type Json,
  type NodeId,
  type Playground,
  type PlaygroundWorld,
  type RequestButton,
  typed,
} from '#course';
import * as clocks from './index.ts';

const { broadcast, local, requestOf, send } = clocks;

const three = clocks.named(3);
const nodes = clocks.processes(three);
const delay = [8, 12] as const;
const msPerSecond = 10;

const requestAt = (at: number, node: NodeId, request: Json) => ({ at, node, request });

/** The worlds' own requests have letters as ids, so these numbered ones never clash with them. */
const eventButtons: RequestButton[] = [
  { label: 'local event', request: (nth) => ({ type: 'local', id: `e${nth}` }) },
  ...three.map((to) => ({
    label: `send to ${to}`,
    nodes: three.filter((node) => node !== to),
    request: (nth: number) => ({ type: 'send', id: `m${nth}`, to }),
  })),
];

const logicalClocks: PlaygroundWorld = {
  id: 'logical-clocks',
  title: 'Logical clocks',
  parts: 'A',
  protocol: clocks.clockProtocol,
  properties: [clocks.clockCondition, clocks.oneOutputPerEvent],
  plan: {
    nodes,
    network: { delay },
    requests: [
      requestAt(2, 'p1', local('a')),
      requestAt(6, 'p1', send('b', 'p2')),
      requestAt(10, 'p3', local('c')),
      requestAt(24, 'p2', send('d', 'p3')),
    ],
  },
  buttons: eventButtons,
  msPerSecond,
  outsideModel: ['crash', 'duplicate'],
};

const turns = (first: number, think: number): clocks.Turn[] =>
  Array.from({ length: 100 }, (_, i) => ({ think: i === 0 ? first : think, hold: 25 }));

/** There are no buttons, because a request or a release at the wrong moment would break the workload's promises. */
const takingTurns: PlaygroundWorld = {
  id: 'taking-turns',
  title: 'Taking turns',
  parts: 'B',
  protocol: clocks.mutexProtocol,
  properties: [
    clocks.gc1OneHolder,
    clocks.gc2RequestOrder,
    clocks.grantOrder,
    clocks.messagesPerEntry,
    clocks.clockAndStatus,
  ],
  plan: { nodes, network: { delay, fifo: true } },
  workload: clocks.mutexWorkload({ p1: turns(4, 70), p2: turns(2, 90), p3: turns(40, 80) }),
  buttons: [],
  msPerSecond,
  outsideModel: ['crash', 'drop', 'duplicate', 'cut'],
};

const causalBroadcast: PlaygroundWorld = {
  id: 'causal-broadcast',
  title: 'Causal broadcast',
  parts: 'C',
  protocol: clocks.vectorProtocol,
  properties: [clocks.vectorExactness, clocks.causalDelivery, clocks.noNeedlessWait, clocks.oneOutputPerEvent],
  plan: {
    nodes,
    network: { delay, filters: [filters.delay({ from: 'p1', to: 'p3', window: [16, 17] }, 60)] },
    requests: [
      requestAt(2, 'p3', send('a', 'p1')),
      requestAt(16, 'p1', broadcast('Q')),
      requestAt(32, 'p2', broadcast('A')),
    ],
  },
  buttons: [{ label: 'broadcast', request: (nth) => ({ type: 'broadcast', id: `b${nth}` }) }, ...eventButtons],
  msPerSecond,
  outsideModel: ['crash', 'duplicate'],
};

const TAU = 50;
const READ_EVERY = 25;

const readAll = (round: number) => ({
  state: round,
  requests: three.map((node) => ({ node, after: 0, request: { type: 'read', id: `${node}.${round}` } })),
  wake: [{ after: READ_EVERY, key: 'read' }],
});

const driftingClocks: PlaygroundWorld = {
  id: 'drifting-clocks',
  title: 'Drifting clocks',
  parts: 'D',
  protocol: clocks.physicalProtocol,
  properties: [clocks.neverSetBack, clocks.clockRate, clocks.timePassedOn],
  plan: {
    nodes: [
      { id: 'p1', from: 'p3', to: 'p2', clock: { offset: 500, rate: 1.04 } },
      { id: 'p2', from: 'p1', to: 'p3', clock: { offset: 200, rate: 1 } },
      { id: 'p3', from: 'p2', to: 'p1', clock: { offset: 0, rate: 0.96 } },
    ].map(({ id, from, to, clock }) => ({
      id,
      role: 'process',
      clock,
      options: { neighbours: [to], tau: TAU, mu: { [from]: delay[0] }, xi: 5, kappa: 0.05 },
    })),
    network: { delay },
  },
  workload: typed<clocks.PhysicalTypes>().workload({ init: () => readAll(1), onTime: (round) => readAll(round + 1) }),
  buttons: [],
  msPerSecond,
  // Firing a timer early makes the local clock jump, which κ forbids.
  outsideModel: ['crash', 'fire'],
};

const earlyAnswerPassedOn = typed<clocks.VectorTypes>().milestone({
  what: 'an answer that arrives before its question can still be passed on',
  facts: [
    { deliver: ({ node }) => node === 'p2' },
    { request: ({ node }) => node === 'p2' },
    { deliver: ({ node, message }) => node === 'p3' && message.id === 'A' },
    { deliver: ({ node, message }) => node === 'p3' && message.id === 'Q' },
    { output: ({ node, value }) => node === 'p3' && value.type === 'deliver' && value.id === 'A' },
  ],
});

export const playground: Playground = {
  worlds: [logicalClocks, takingTurns, causalBroadcast, driftingClocks],
  challenges: [
    {
      id: 'two-holders',
      title: 'Grant the resource twice',
      twist: 'The algorithm is correct, but only if messages arrive in order.',
      difficulty: 3,
      objective: 'Make p1 and p2 hold the resource at the same time.',
      task:
        'Three processes share a resource by Lamport’s algorithm. Each sends its request, with a timestamp, to the ' +
        'others, which acknowledge it. It takes the resource once its request is the oldest that it knows of (p1 ' +
        'wins a tie), and it has heard a later timestamp from both others. The program is correct, but you can ' +
        'deliver its messages in any order.',
      hints: [
        'A process waits for an older request only if it knows of it.',
        'p2 must hear a later timestamp from p1 without having seen p1’s request. Which message could overtake ' +
          'that request?',
        'Let both request the resource. Then deliver everything except p1’s request to p2.',
      ],
      limits: 'one request each from p1 and p2, and no duplicated messages',
      headline: 'Two processes hold the resource',
      moral:
        'A process took a later timestamp as proof that no older request was still on its way. That is true only if ' +
        'each link delivers its messages in order.',
      fix: 'Number the messages on each link, and let the receiver handle them in that order, as TCP does.',
      whyNoRepair: 'The program follows Lamport’s algorithm, which assumes that links keep messages in order.',
      step: 'B4',
      protocol: clocks.mutexProtocol,
      goal: clocks.gc1OneHolder,
      nodes,
      network: 'multiset',
      requests: [requestAt(0, 'p1', requestOf('a')), requestAt(0, 'p2', requestOf('b'))],
    },
    {
      id: 'answer-first',
      title: 'Deliver the answer before the question',
      twist: 'Each sender’s order is kept, but not the order of cause and effect.',
      difficulty: 2,
      objective: 'Make a process pass on the answer A before the question Q that caused it.',
      task:
        'In this group chat, p1 has broadcast a question Q, and p2 can broadcast an answer A. A process passes each ' +
        'sender’s broadcasts on to its application (it “delivers” them) in the order in which they were sent. It ' +
        'never waits for another sender’s.',
      hints: [
        'Q causes A only if p2 has Q before it broadcasts A.',
        'Let Q reach p2 but not p3. Then have p2 broadcast A, and let that reach p3.',
      ],
      limits: 'one broadcast each from p1 and p2, and no duplicated messages',
      headline: 'The answer comes before the question',
      moral:
        'p3 got the answer from one sender while the question was still on its way from another. Keeping each ' +
        'sender’s order cannot prevent that.',
      fix:
        'Each broadcast carries a vector that says what its sender had delivered. The receiver holds it back until ' +
        'it has delivered all of that too.',
      step: 'C4',
      variant: 'waits-for-the-origin-only',
      repair: {
        runsOn: 'every process',
        question:
          'A process waits only for the sender’s own earlier broadcasts. Whose broadcasts must it wait for? The list ' +
          'of all processes is this.nodes.',
        reference: 'const waitFor = this.nodes;',
        stillWorks: [earlyAnswerPassedOn],
      },
      protocol: clocks.vectorProtocol,
      goal: clocks.causalDelivery,
      nodes: nodes.map((it) => ({ ...it, options: { start: [0, 0, 0] } })),
      network: 'multiset',
      stage: { message: ({ id }) => (id === 'Q' ? 'Question Q' : 'Answer A') },
      requests: [requestAt(0, 'p1', broadcast('Q')), requestAt(0, 'p2', broadcast('A'))],
      // Otherwise A could cause Q, and delivering Q first would win too.
      opening: ['request p1'],
    },
  ],
  example: {
    world: takingTurns.id,
    actions: [],
    moments: [
      { at: 5, caption: 'p1 and p2 both request at time 1. Each is first in its own queue, so that is not enough.' },
      {
        at: 30,
        caption: 'All queues agree: the tie goes to p1. It has heard a later time from everyone, so it enters.',
      },
      { at: 70, caption: 'p1’s release makes p2 first. p3 asked later, and waits behind it.' },
      { at: 105, caption: 'p2 releases, and p3 gets its turn. The grants followed the order ⇒, with no coordinator.' },
    ],
    alt:
      'Three processes with their clocks and request queues. p1 and p2 request with equal times. Every queue puts ' +
      'p1 first, and p1 holds the resource. After its release, p2 holds it, and then p3.',
  },
};
