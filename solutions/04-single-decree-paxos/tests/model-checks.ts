/** Lab 04, every schedule of a small world. A message may arrive any number of times, in any order, or never. */

import { entry, type Json, type ModelCheck, type NodeId, type Test, typed } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';

const { prune } = typed<paxos.PaxosTypes>();

const { accept, agents, isProposer, prepare, propose, send } = paxos;

interface Used {
  /** By proposer: the numbers that it has prepared. */
  readonly numbers: { [proposer: NodeId]: { [n: number]: true } };
  /** The proposers' messages since the last proposer crash, such as "accept 3 a1". */
  sent: { [message: string]: true };
  over: boolean;
}

const isOut = ({ sent }: Used, n: number): boolean => Object.keys(sent).some((key) => key.startsWith(`accept ${n} `));

/**
 * Prunes a path when a proposer uses more numbers than `most` allows. Also prunes after events that add many states but
 * rarely expose mistakes: an acceptor refuses, or promises a number that it has already accepted; a proposer resends a
 * message with its last number, hears of an acceptance (unless the test is about those), or receives a surplus promise.
 * The event itself is still checked, and the storms cover what follows.
 */
const atMostNumbers = (
  most: { readonly [proposer: NodeId]: number },
  counts: 'counts acceptances' | undefined = undefined,
): NonNullable<ModelCheck['prunes']> => [
  prune({
    initial: (): Used => ({ numbers: {}, sent: {}, over: false }),
    on: {
      send(state: Used, fact) {
        const { node, to, message } = fact;
        const { type } = message;
        state.over ||= type === 'refused' || (type === 'promise' && message.n === message.accepted?.n);
        if (!isProposer(node) || (type !== 'prepare' && type !== 'accept')) return state;
        const { n } = message;
        const used = entry(state.numbers, node, {});
        if (type === 'prepare') used[n] = true;
        const left = (most[node] ?? 0) - Object.keys(used).length;
        const key = `${type} ${n} ${to}`;
        state.over ||= left < 0 || (left === 0 && state.sent[key] === true);
        state.sent[key] = true;
        return state;
      },
      crash(state: Used, { node }) {
        // After a crash a proposer may mistake old promises for new ones, so they no longer count as surplus.
        if (isProposer(node)) state.sent = {};
        return state;
      },
      deliver(state: Used, fact) {
        const { message } = fact;
        const tooMany = message.type === 'promise' && isOut(state, message.n);
        state.over ||= isProposer(fact.node) && (tooMany || (message.type === 'accepted' && counts === undefined));
        return state;
      },
    },
    when: ({ over }: Used) => over,
    goal: {
      what: 'each proposer sends a proposal with its last allowed number',
      reached: (state: Used) =>
        Object.entries(most).every(([proposer, count]) => {
          const used = Object.keys(state.numbers[proposer] ?? {}).map(Number);
          return used.length === count && isOut(state, Math.max(...used));
        }),
    },
  }),
];

const requestTo = (node: NodeId, request: Json, at = 0) => ({ at, node, request });

const twoProposers = {
  nodes: agents({ proposers: 2 }),
  network: 'set',
  requests: [requestTo('p1', propose('x')), requestTo('p2', propose('y'))],
  bounds: { states: 4_000_000 },
} as const;

export const modelChecks: readonly Test[] = [
  paxos.partA.modelCheck({
    id: 'one-acceptor',
    title: 'one acceptor, three numbers, two crashes between any two effects: every schedule',
    nodes: agents({ acceptors: 1, scripted: 2, learners: 1, alsoScripted: 'learners' }),
    network: 'set',
    requests: [
      requestTo('s1', send('a1', prepare(1))),
      requestTo('s1', send('a1', accept(1, 'x'))),
      requestTo('s1', send('a1', prepare(3))),
      requestTo('s2', send('a1', prepare(2))),
      requestTo('s2', send('a1', accept(2, 'y'))),
    ],
    crashes: { most: 2, among: ['a1'] },
    properties: [paxos.promiseKept, paxos.acceptanceReported, paxos.survivesCrashes],
    bounds: { states: 400_000 },
  }),

  paxos.partB.modelCheck({
    ...twoProposers,
    id: 'three-numbers-in-all',
    title:
      'two proposers, three acceptors, three proposals in total, any message lost, duplicated or delayed: ' +
      'every schedule',
    properties: [paxos.oneValueChosen, paxos.p2c, paxos.uniqueNumbers, paxos.onlyProposed],
    prunes: atMostNumbers({ p1: 2, p2: 1 }),
  }),

  /** The application asks for something different in each boot, and old promises may arrive at any time. */
  paxos.partB.modelCheck({
    id: 'proposer-crashes',
    title: 'one proposer that crashes twice between any two effects, and is asked for something else each time',
    nodes: agents({ acceptors: 1, proposers: 1 }),
    network: 'set',
    requests: [requestTo('p1', paxos.lead), requestTo('p1', propose('x'), 1), requestTo('p1', propose('y'), 2)],
    crashes: { most: 2, among: ['p1'] },
    properties: [paxos.oneValueChosen, paxos.uniqueNumbers],
    prunes: atMostNumbers({ p1: 3 }),
    bounds: { states: 50_000 },
  }),

  /** a3 is silent, so the other two are a majority only together. Each may accept a different number. */
  paxos.partCAsked.modelCheck({
    id: 'asked-too-early',
    title: 'one proposer with two numbers, two of three acceptors, and a learner that asks: every schedule',
    nodes: agents({ proposers: 1, learners: 1, alsoScripted: 'learners' }).map((node) =>
      node.id === 'a3' ? { ...node, role: 'scripted' } : node,
    ),
    network: 'set',
    requests: [requestTo('p1', propose('x')), requestTo('l1', send('p1', { type: 'query' }))],
    properties: [paxos.learnedWasChosen],
    prunes: atMostNumbers({ p1: 2 }, 'counts acceptances'),
    bounds: { states: 30_000 },
  }),
];
