/** What `lockstep play 04` offers. */

import {
  type Challenge,
  filters,
  type Json,
  type NodeId,
  type Playground,
  type PlaygroundWorld,
  typed,
  Violation,
} from '#course';
import type { PaxosMessage, PaxosOptions } from '../messages.ts';
import * as paxos from './index.ts';

const { accept, agents, DELTA, lead, prepare, propose, protocol } = paxos;
const { milestone, property, prune } = typed<paxos.PaxosTypes>();

const acceptorRules = [paxos.promiseKept, paxos.acceptanceReported, paxos.survivesCrashes, paxos.acceptorStatus];
const proposerRules = [paxos.uniqueNumbers, paxos.interoperable, paxos.p2c, paxos.onlyProposed, paxos.oneValueChosen];
const allRules = [...acceptorRules, ...proposerRules, paxos.learnedWasChosen, paxos.learnedOnce];

const network = { delay: [0.7 * DELTA, DELTA] } as const;

/** `delays`: when, in Δ. */
const requestAt = (delays: number, node: NodeId, request: Json) => ({ at: delays * DELTA, node, request });
const button = (label: string, node: NodeId, request: Json) => ({ label, nodes: [node], request: () => request });
const toA1 = (message: PaxosMessage) => paxos.send('a1', message);

const proposeButtons = [button('propose x', 'p1', propose('x')), button('propose y', 'p2', propose('y'))];

const worlds: PlaygroundWorld[] = [
  {
    id: 'one-acceptor',
    title: 'One acceptor',
    parts: 'A',
    protocol,
    properties: acceptorRules,
    plan: {
      nodes: agents({ scripted: 2, acceptors: 1, learners: 1, alsoScripted: 'learners' }),
      network,
      requests: [
        requestAt(0.2, 's1', toA1(prepare(1))),
        requestAt(1.5, 's2', toA1(prepare(2))),
        requestAt(3, 's1', toA1(accept(1, 'x'))),
        requestAt(5, 's2', toA1(accept(2, 'y'))),
      ],
    },
    layout: { rows: [['s1', 's2'], ['a1'], ['l1']] },
    buttons: [
      button('accept 1 (x)', 's1', toA1(accept(1, 'x'))),
      button('prepare 3', 's1', toA1(prepare(3))),
      button('accept 2 (y)', 's2', toA1(accept(2, 'y'))),
      button('accept 4 (y)', 's2', toA1(accept(4, 'y'))),
    ],
    msPerSecond: DELTA,
  },
  {
    id: 'two-proposers',
    title: 'Two proposers',
    parts: 'B',
    protocol,
    properties: [...acceptorRules, ...proposerRules],
    plan: {
      nodes: agents({ proposers: 2 }),
      network,
      requests: [requestAt(0.2, 'p1', propose('x')), requestAt(6, 'p2', propose('y'))],
    },
    buttons: proposeButtons,
    msPerSecond: DELTA,
  },
  {
    id: 'two-learners',
    title: 'A learner that misses the news',
    parts: 'C',
    protocol,
    properties: allRules,
    plan: {
      nodes: agents({ proposers: 2, learners: 2 }),
      network: { ...network, filters: [filters.drop({ type: 'accepted', to: 'l2' })] },
      requests: [requestAt(0.2, 'p1', propose('x'))],
    },
    buttons: proposeButtons,
    msPerSecond: DELTA,
  },
  {
    id: 'slow-accepts',
    title: 'Slow accepts',
    parts: 'D',
    protocol,
    properties: allRules,
    plan: {
      nodes: agents({ proposers: 2, learners: 1 }),
      network: paxos.slowAccepts(DELTA, 0.37, 0.4),
      // p2's prepares overtake p1's accepts.
      requests: [requestAt(0.1, 'p1', propose('x')), requestAt(1.2, 'p2', propose('y'))],
    },
    buttons: proposeButtons,
    msPerSecond: DELTA / 2,
  },
  {
    id: 'a-leader',
    title: 'A leader',
    parts: 'D',
    protocol,
    properties: allRules,
    plan: { nodes: agents({ proposers: 2, learners: 1 }), network, requests: [requestAt(0.2, 'p1', lead)] },
    buttons: [...proposeButtons, { label: 'lead', nodes: ['p1', 'p2'], request: () => lead }],
    msPerSecond: DELTA,
  },
];

type Attempts = { [n: number]: NodeId };

const attemptsUpTo = (most: { readonly [proposer: NodeId]: number }) =>
  prune({
    initial: (): Attempts => ({}),
    on: {
      send: (made: Attempts, { node, message }) => (message.type === 'prepare' ? { ...made, [message.n]: node } : made),
    },
    when: (made: Attempts) =>
      Object.entries(most).some(([node, count]) => Object.values(made).filter((it) => it === node).length > count),
  });

const noAcceptance = prune({
  initial: () => false,
  on: { send: (isOver: boolean, { message }) => isOver || message.type === 'accepted' },
  when: (isOver: boolean) => isOver,
});

/** Its state is the proposers whose accept has reached an acceptor that had promised a higher number. */
const noDuel = property<{ readonly promised: { [acceptor: NodeId]: number }; loser: NodeId | null }>({
  id: 'no-duel',
  class: 'safety',
  rule: 'Two proposers never pre-empt each other. (Paxos does not promise this.)',
  source: 'Lamport 2001, §2.4',
  cause: 'Each prepare arrived before the other proposer’s accepts.',
  lecture: 'progress',
  kind: 'always',
  goal: 'a proposal is pre-empted',
  exercised: ({ loser }) => loser !== null,
  initial: () => ({ promised: {}, loser: null }),
  on: {
    send(state, { node, message }) {
      if (message.type === 'promise') state.promised[node] = message.n;
      return state;
    },
    deliver(state, { node, from, message, ref, sent }) {
      if (message.type !== 'accept' || message.n >= (state.promised[node] ?? 0)) return state;
      state.loser ??= from;
      if (state.loser === from) return state;
      return new Violation(
        { facts: [ref], subject: { kind: 'send', in: sent }, nodes: [state.loser, from] },
        `${from} pre-empted ${state.loser}, and now ${state.loser} has pre-empted ${from}.`,
      );
    },
  },
});

/** Each proposer talks to just two of the three acceptors, which keeps the search small. */
const withBareMajorities = agents({ proposers: 2 }).map((agent) => {
  const options = agent.options as PaxosOptions;
  const acceptors = { p1: ['a1', 'a2'], p2: ['a2', 'a3'] }[agent.id] ?? options.acceptors;
  return { ...agent, options: { ...options, acceptors, numberOf: { p1: 2, p2: 3 } } };
});

const rivals = {
  protocol,
  network: 'set',
  stage: { timer: () => 'Time out' },
  requests: [requestAt(0, 'p1', propose('x')), requestAt(0, 'p2', propose('y'))],
} as const;

const challenges: Challenge[] = [
  {
    ...rivals,
    id: 'duel',
    title: 'Make two proposers duel',
    twist: 'Paxos is always safe, but it may never decide.',
    difficulty: 4,
    objective: 'Get an accept from each proposer refused, before any acceptor has accepted a value.',
    task:
      'This Paxos is correct. p1 proposes x, and p2 proposes y. A proposer sends a numbered prepare, and once both ' +
      'acceptors have promised to refuse lower numbers, it asks them to accept its value. When its timer fires, it ' +
      'tries again with a higher number.',
    hints: [
      'An accept is refused if a prepare with a higher number gets there first.',
      'Let p1 collect both promises, and hold its accepts back until p2 has both as well.',
      'After p1’s accept is refused, fire p1’s timer. Deliver its new prepare to an acceptor, and then p2’s accept.',
    ],
    limits: 'two attempts by p1, one by p2, and no acceptance',
    headline: 'The proposers pre-empt each other',
    moral:
      'Each proposer’s prepare arrived before the other’s accept. That can go on forever, even if nothing is lost ' +
      'and nobody crashes: Paxos is safe under any timing, but does not always make progress.',
    fix:
      'Proposers wait for a random time before they try again, or elect a leader, so that one of them is left alone ' +
      'long enough.',
    whyNoRepair: 'The program is correct. Paxos promises progress only while one proposer is left alone.',
    step: 'D1',
    nodes: agents({ proposers: 2, acceptors: 2 }),
    prunes: [attemptsUpTo({ p1: 2, p2: 1 }), noAcceptance],
    goal: noDuel,
  },
  {
    ...rivals,
    id: 'two-values',
    title: 'Get two values chosen',
    twist: 'The acceptors keep nothing on disk.',
    difficulty: 3,
    objective: 'Get x and y each accepted by two of the three acceptors.',
    task:
      'In Paxos, a proposer collects promises from a majority of the acceptors, and then asks them to accept its ' +
      'value. If a promise reports an accepted value, it must propose that one instead. p1 wants x, and asks a1 and ' +
      'a2. p2 wants y, and asks a2 and a3. These acceptors forget everything when they crash.',
    hints: [
      'Get x accepted by a1 and a2 first. Who would tell p2 about it?',
      'Once both have accepted x, crash a2 and restart it. Only then let p2 begin.',
    ],
    limits: 'one attempt by each proposer, and one crash of an acceptor',
    headline: 'Two values are chosen',
    moral:
      'Two majorities always share an acceptor, but that helps only if it remembers. After its crash, a2 helped one ' +
      'proposer as if it had never heard from the other.',
    fix: 'An acceptor must store each promise and each acceptance on disk before it replies.',
    nodes: withBareMajorities,
    step: 'A3',
    variant: 'nothing-on-disk',
    repair: {
      runsOn: 'every acceptor',
      question:
        'a2 saved nothing before it replied, so it had nothing to load after its crash. What must it save? To write ' +
        'a field x to disk, use this.save({ x: this.x }).',
      reference: 'this.save({\n  promised: this.promised,\n  accepted: this.accepted,\n});',
      stillWorks: [
        milestone({
          what: 'after x is chosen and a2 has restarted, p2 can still get a2 to accept x',
          facts: [
            { send: ({ node, message }) => node === 'a1' && message.type === 'accepted' },
            { send: ({ node, message }) => node === 'a2' && message.type === 'accepted' },
            { crash: ({ node }) => node === 'a2' },
            {
              send: ({ node, to, message }) =>
                node === 'a2' && to === 'p2' && message.type === 'accepted' && message.value === 'x',
            },
          ],
        }),
      ],
    },
    crashes: { most: 1, among: ['a1', 'a2', 'a3'] },
    prunes: [attemptsUpTo({ p1: 1, p2: 1 })],
    goal: paxos.oneValueChosen,
  },
];

export const playground: Playground = {
  worlds,
  challenges,
  example: {
    world: 'two-proposers',
    actions: [{ at: 2.3 * DELTA, kind: 'drop', from: 'p1', to: 'a3', type: 'accept' }],
    moments: [
      { at: 1.3 * DELTA, caption: 'p1 wants x. It prepares number 2, and the acceptors promise.' },
      { at: 4.5 * DELTA, caption: 'a3 misses the accept, but a1 and a2 are a majority: x is chosen.' },
      { at: 7.1 * DELTA, caption: 'p2 wants y, and prepares 3. Any two promises include a report of x.' },
      { at: 10.5 * DELTA, caption: 'So p2 proposes x instead of y, and the choice stands.' },
    ],
    alt:
      'Promises and acceptances of three acceptors. Two accept x with number 2. ' +
      'A second proposer, which wanted y, then gets x accepted with number 3.',
  },
};
