/** The worlds of lab 04's exam. Students get this code, minified, so no id or string may give away an answer. */

import { type ChallengeWorld, type NodeId, timersUpTo, typed } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';

const { agents, propose, protocol } = paxos;
const { prune } = typed<paxos.PaxosTypes>();

/** No flaw here depends on a proposer hearing refusals or acceptances, which would multiply the states. */
const onlyPromisesReturn = prune({
  initial: () => false,
  on: {
    deliver: (isOver: boolean, { node, message }) => isOver || (paxos.isProposer(node) && message.type !== 'promise'),
  },
  when: (isOver: boolean) => isOver,
});

/** With three numbers in play, even refusals that never arrive make too many states. */
const noRefusals = prune({
  initial: () => false,
  on: { send: (isOver: boolean, { message }) => isOver || message.type === 'refused' },
  when: (isOver: boolean) => isOver,
});

const deliveries = 'no deliveries to a proposer except promises';

/** The proposer starts its first attempt, and these acceptors promise. */
const prepares = (proposer: NodeId, acceptors: readonly NodeId[]): string[] => [
  `request ${proposer}`,
  ...acceptors.map((acceptor) => `deliver ${proposer} ${acceptor} prepare`),
];

/** As `prepares`, and the proposer receives the promises. */
const getsPromises = (proposer: NodeId, acceptors: readonly NodeId[]): string[] => [
  ...prepares(proposer, acceptors),
  ...acceptors.map((acceptor) => `deliver ${acceptor} ${proposer} promise`),
];

const rivals = {
  protocol,
  nodes: agents({ proposers: 2 }),
  network: 'set',
  stage: { timer: () => 'Time out' },
  requests: [
    { at: 0, node: 'p1', request: propose('x') },
    { at: 0, node: 'p2', request: propose('y') },
  ],
  opening: getsPromises('p1', ['a1', 'a2']),
  prunes: [timersUpTo({}), onlyPromisesReturn],
  limits: `no timeouts, no crashes, and ${deliveries}`,
  goal: paxos.oneValueChosen,
} satisfies Partial<ChallengeWorld>;

const rivalsWithRetry = {
  ...rivals,
  prunes: [timersUpTo({ p1: 1 }), onlyPromisesReturn, noRefusals],
  limits: `one timeout at p1, no crashes, no deliveries that an acceptor would refuse, and ${deliveries}`,
};

const rivalsWithLearner = {
  ...rivals,
  nodes: agents({ proposers: 2, learners: 1 }),
  goal: paxos.learnedWasChosen,
};

export const worlds: ChallengeWorld[] = [
  { ...rivals, id: 'three-acceptors' },
  { ...rivals, id: 'no-duplicates', network: 'multiset' },
  {
    ...rivals,
    id: 'one-crash',
    opening: [...rivals.opening, 'deliver p1 a1 accept'],
    crashes: { most: 1, among: ['a1', 'a2', 'a3'] },
    limits: `one crash of an acceptor, no timeouts, and ${deliveries}`,
  },
  {
    ...rivalsWithRetry,
    id: 'both-in-phase-one',
    opening: ['request p1', ...prepares('p2', ['a2', 'a3'])],
  },
  { ...rivalsWithRetry, id: 'both-in-phase-two', opening: [...rivals.opening, ...getsPromises('p2', ['a2', 'a3'])] },
  { ...rivalsWithLearner, id: 'learner' },
  { ...rivalsWithLearner, id: 'learner-later', opening: [...rivals.opening, ...prepares('p2', ['a2', 'a3'])] },
  {
    ...rivalsWithLearner,
    id: 'one-proposer',
    nodes: agents({ proposers: 1, learners: 1 }),
    requests: [
      { at: 0, node: 'p1', request: propose('x') },
      { at: 1, node: 'p1', request: propose('y') },
    ],
    crashes: { most: 1, among: ['p1'] },
    limits: `one crash of p1, no timeouts, and ${deliveries}`,
  },
];
