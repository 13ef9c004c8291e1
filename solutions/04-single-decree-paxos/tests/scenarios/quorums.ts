/**
 * Lab 04, habits that are safe or not depending on the other agents: sharing numbers, taking half of the acceptors for
 * a quorum, and ignoring a report with a higher number. Each violates a convention. Only the student's own agents
 * together can show that it is unsafe.
 */

import { type Test, testsOf, typed, unscored, withReference } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';

const { calm, DELTA, eventually, propose, says } = paxos;
const { ask, assume, crash, cut, heal, hold, may, never, reboot, release, sends, sendsMatching, wait } =
  typed<paxos.PaxosTypes>().script;

/** Twelve proposers. The scripted ones are in the middle, since numbers tend to collide between the first and last. */
const proposers = ['p1', 'p2', 'p3', 'p4', 'p5', 'p6', 's7', 's8', 'p9', 'p10', 'p11', 'p12'];
const judged = proposers.filter(paxos.isProposer);
const allPropose = [judged.map((node) => ask(node, propose(node))), wait(32 * DELTA)];

const { learner: _, ...withoutLearner } = paxos.protocol.roles;

/** As high as we may go, because a design that puts its round above the lowest 32 bits starts in the billions. */
const FAR_AHEAD = paxos.promises.numbers.to;

const twoHalves = (id: string, count: number) => {
  const acceptors = paxos.named('a', count);
  const left = ['p1', 'l1', ...acceptors.slice(0, count / 2)];
  const right = ['p2', 'l2', ...acceptors.slice(count / 2)];
  return testsOf('C', withReference(paxos.protocol, 'acceptor')).scenario({
    id,
    title: `a partition splits ${count} acceptors in half, with a proposer and a learner on each side`,
    properties: [paxos.learnedWasChosen],
    ownRule: paxos.learnedWasChosen,
    world: calm({ acceptors, proposers: 2, learners: 2 }, 600),
    script: [
      cut({ from: left, to: right }),
      cut({ from: right, to: left }),
      ask('p1', propose('x')),
      ask('p2', propose('y')),
      wait(100 * DELTA),
      crash('p2'), // so that no backoff is needed
      heal(),
    ],
  });
};

export const quorumScenarios: readonly Test[] = [
  paxos.partB.scenario({
    id: 'half-promise',
    title: 'two of four acceptors are down',
    properties: [],
    ownRule: paxos.interoperable,
    world: calm({ acceptors: 4, proposers: 3 }, 50),
    script: [
      ['a3', 'a4'].map(crash),
      ask('p3', propose('x')),
      assume(paxos.prepares('p3', 4), 40 * DELTA, 'p3 was asked to propose x, but sent no prepare.'),
      never(
        // Number 1 needs no promises. The third proposer is unlikely to own it.
        sendsMatching({ type: 'accept', where: ({ n }) => n !== 1 }),
        6 * DELTA,
        paxos.proposesWithHalf({ node: 'p3' }),
      ),
    ],
  }),

  paxos.partCAsked.scenario({
    id: 'half-accept',
    title: 'two of four acceptors receive no accepts, and a learner asks the proposer',
    properties: [],
    ownRule: paxos.interoperable,
    world: calm({ acceptors: 4, proposers: 1, learners: 1, alsoScripted: 'learners' }, 500),
    script: [
      hold({ to: ['a3', 'a4'], type: 'accept' }),
      ask('p1', propose('x')),
      assume(paxos.persuades('p1', 'x', 4), eventually, 'p1 was asked to propose x, but no acceptor accepted it.'),
      says('l1', 'p1', { type: 'query' }),
      never(sends('p1', 'l1', { type: 'learned' }), 35 * DELTA, paxos.announcesWithHalf({ node: 'p1', to: 'l1' })),
      crash('p1'),
    ],
  }),

  twoHalves('two-halves', 4),
  twoHalves('one-against-one', 2),

  testsOf('B', { ...paxos.protocol, roles: withoutLearner }).scenario({
    id: 'same-number-twice',
    title: 'two proposers ask your acceptor to promise the same number; then many others compete, and restart',
    properties: [paxos.numbersFitAcceptors],
    ownRule: paxos.numbersFitAcceptors,
    world: calm({}, 80, {
      nodes: paxos
        .agents({ acceptors: 1, proposers })
        .map((node) => (paxos.isScriptedProposer(node.id) ? { ...node, role: 'scripted' } : node)),
    }),
    script: [
      hold({ type: 'promise' }),
      ['s7', 's8'].map((node) => [says(node, 'a1', paxos.prepare(100)), wait(paxos.reaction)]),
      allPropose,
      judged.map((node) => [reboot(node)]),
      allPropose,
    ],
  }),

  /**
   * `higher-report` with the student's own acceptors. The network is fast, so that s1 is done before p3 times out. The
   * third proposer is unlikely to own number 1, which needs no promises.
   */
  testsOf('B', { ...paxos.protocol, roles: withoutLearner }).scenario({
    id: 'late-prepare',
    title: 'your acceptor accepts a proposal without a promise, and then receives your proposer’s lower prepare',
    properties: [unscored(paxos.p2c)],
    ownRule: unscored(paxos.p2c),
    world: calm({ acceptors: 5, proposers: 3, scripted: 1 }, 70, { network: { delay: DELTA / 20 } }),
    script: [
      hold({ from: 'p3', to: ['a1', 'a2', 'a3'] }),
      ask('p3', propose('z')),
      assume(sends('a4', 'p3', { type: 'promise' }), 40 * DELTA, 'p3 was asked to propose z, but got no promise.'),
      ['a1', 'a2', 'a4'].map((acceptor) => [
        says('s1', acceptor, paxos.prepare(FAR_AHEAD)),
        assume(sends(acceptor, 's1', { type: 'promise' }), paxos.reaction, `${acceptor} made no promise to s1.`),
      ]),
      says('s1', 'a3', paxos.accept(FAR_AHEAD, 'x')),
      may(sends('a3', 's1', { type: 'accepted' }), DELTA),
      release({ to: 'a3' }),
      wait(paxos.reaction),
    ],
  }),
];
