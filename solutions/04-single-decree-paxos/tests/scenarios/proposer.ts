/**
 * Lab 04 B, hand-written schedules. s1 is a scripted proposer. A proposer may use any numbers, so the scripts wait for
 * the outcome of an attempt rather than for a particular number.
 */

import { filters, type NodeId, type Script, type Test, typed, unscored } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';

type ProposerStatus = paxos.ProposerStatus;
const { calm, DELTA, eventually, persuades, prepare, prepares, propose, says } = paxos;
const { scenario } = paxos.partB;
const { ask, assume, crash, expect, heal, hold, may, reboot, release, restart, sends, status, wait } =
  typed<paxos.PaxosTypes<'proposer'>>().script;

/** The acceptor has accepted this proposal from s1. */
const hasAccepted = (acceptor: NodeId, n: number, value: string): Script => [
  paxos.proposesTo(acceptor, n, value),
  assume(
    sends(acceptor, 's1', { type: 'accepted' }),
    5 * DELTA,
    `${acceptor} did not accept proposal ${n} (${value}).`,
  ),
];

/** a1 has accepted 9 (x), a2 has accepted 10 (y), a3 is down. Both promises arrive, in either order. */
const twoReports = (id: string, first: NodeId, second: NodeId, wanted = 'z') =>
  scenario({
    id,
    title: `two promises report different values, and the one from ${first} arrives first`,
    properties: [paxos.p2c],
    ownRule: paxos.p2c,
    world: calm({ proposers: 1, scripted: 1 }, 500),
    script: [
      crash('a3'),
      paxos.proposesTo('a1', 9, 'x'),
      hasAccepted('a2', 10, 'y'),
      hold({ to: 'p1', type: 'promise' }),
      ask('p1', propose(wanted)),
      ['a1', 'a2'].map((a) =>
        assume(sends(a, 'p1', { type: 'promise' }), 100 * DELTA, `p1 never prepared a number that ${a} could promise.`),
      ),
      release({ from: first }),
      wait(1),
      release({ from: second }),
      heal('late'),
      assume(
        sends('a1', 'p1', { type: 'accepted', value: 'y' }),
        eventually,
        'Promises report proposals 9 (x) and 10 (y), but a1 never accepted a proposal from p1 with the value y.',
      ),
    ],
  });

/** Makes sure that a run has two different numbers in every design, which is the goal of `uniqueNumbers`. */
const secondNumber = [ask('p2', propose('z')), may(prepares('p2'), 5 * DELTA)];

const shows = (phase: ProposerStatus['phase'], proposer = 'p1') =>
  status(proposer, (now) => now.phase === phase && now.n > 0);

export const oneAfterAnother = scenario({
  id: 'lone-proposer',
  title: 'one proposer, and then another one, on a network that loses nothing',
  properties: [paxos.onlyProposed, paxos.uniqueNumbers, unscored(paxos.p2c)],
  ownRule: paxos.chosenInTheEnd,
  world: calm({ proposers: 2 }, 500),
  script: [
    ask('p1', propose('x')),
    expect(persuades('p1', 'x'), eventually, 'p1 was asked to propose x, but no acceptor ever accepted it.'),
    ask('p2', propose('y')),
    assume(sends('p2', 'a1', { type: 'prepare' }), 40 * DELTA, 'p2 was asked to propose y, but sent no prepare.'),
    wait(100 * DELTA), // if p2 sends y, that violates p2c, and not this scenario's own rule
  ],
});

export const proposerScenarios: readonly Test[] = [
  scenario({
    id: 'proposer-status',
    title: 'one proposer, step by step, and what its status says',
    properties: [paxos.proposerStatus],
    ownRule: paxos.proposerStatus,
    world: calm({ proposers: 2 }, 500),
    script: [
      hold({ to: 'p1' }),
      ask('p1', propose('x')),
      expect(shows('prepare'), DELTA, 'p1 was asked to propose x, but its status never said `prepare` with a number.'),
      heal('late'),
      hold({ to: 'p1', type: 'accepted' }),
      expect(
        shows('accept'),
        2 * DELTA,
        `Nothing is lost, but p1's status did not go on to \`accept\` within ${paxos.deltas(2)}.`,
      ),
      wait(DELTA),
      heal('late'),
      expect(
        shows('idle'),
        2 * DELTA,
        "Nothing is lost, but p1's status did not go on to `idle`, with its number, in time.",
      ),
      ask('p2', propose('y')),
      expect(
        shows('idle', 'p2'),
        100 * DELTA,
        'p2 was asked to propose y after p1 had finished, but its status did not return to `idle`.',
      ),
    ],
  }),

  /** p2 has prepared a number at the only acceptor, and then crashed. Whatever that number was, p1 must exceed it. */
  scenario({
    id: 'outbid',
    title: 'the first proposer must outbid the last one, which crashes before its accept arrives',
    properties: [paxos.onlyProposed],
    ownRule: paxos.chosenInTheEnd,
    world: calm({ acceptors: 1, proposers: 2 }, 500, { network: { delay: DELTA } }),
    script: [
      hold({ from: 'p2', type: 'accept' }),
      ask('p2', propose('z')),
      assume(sends('p2', 'a1', { type: 'accept' }), 40 * DELTA, 'p2 never got as far as its accepts.'),
      crash('p2'),
      ask('p1', propose('x')),
      expect(
        persuades('p1', 'x', 1),
        eventually,
        'p2 sent an accept, which the test holds back, and crashed. p1 was asked to propose x, but did not get a1 to ' +
          `accept it within ${paxos.deltas(400)}.`,
      ),
    ],
  }),

  twoReports('lower-report-last', 'a2', 'a1'),
  twoReports('lower-report-first', 'a1', 'a2'),
  twoReports('own-value-reported', 'a2', 'a1', 'y'),

  scenario({
    id: 'four-acceptors',
    title: 'two of four acceptors are down: no majority; then one comes back',
    properties: [unscored(paxos.p2c)], // p2c allows x too: a2 and a3, half of the acceptors, report nothing
    ownRule: paxos.chosenInTheEnd,
    world: calm({ acceptors: 4, proposers: 1, scripted: 1 }, 500),
    script: [
      crash('a3'),
      crash('a4'),
      hold({ from: 'p1', type: 'accept' }),
      hasAccepted('a1', 1, 'w'),
      ask('p1', propose('x')),
      wait(6 * DELTA),
      restart('a3'),
      heal('late'),
      expect(
        sends(paxos.anyAcceptor(4), 'p1', { type: 'accepted' }), // p2c checks the value
        eventually,
        'a1, a2 and a3 are up, which is a majority of four, but no acceptor accepted a proposal from p1.',
      ),
    ],
  }),

  /** Prepares go to all acceptors, including those that have never answered. */
  scenario({
    id: 'first-answers-gone',
    title: 'one acceptor is down, the others promise; then one of them is gone, and the first comes back',
    properties: [paxos.onlyProposed],
    ownRule: paxos.chosenInTheEnd,
    world: calm({ proposers: 1 }, 500),
    script: [
      crash('a3'),
      hold({ type: 'accept' }),
      ask('p1', propose('x')),
      assume(sends('p1', paxos.anyAcceptor(), { type: 'accept' }), 40 * DELTA, 'p1 never got as far as its accepts.'),
      crash('a2'),
      heal(),
      restart('a3'),
      expect(
        sends('a3', 'p1', { type: 'accepted', value: 'x' }),
        eventually,
        'p1 was asked to propose x. a1 and a3 are up and form a majority, but a3 never accepted x.',
      ),
    ],
  }),

  /** Each loss requires a new attempt. */
  scenario({
    id: 'lost-attempts',
    title: 'one of three acceptors is down, the first prepares are lost, and later the first accepts',
    properties: [paxos.onlyProposed],
    ownRule: paxos.chosenInTheEnd,
    world: calm({ proposers: 1 }, 500, {
      network: {
        delay: DELTA / 2,
        filters: [filters.drop({ type: 'prepare', nth: 1 }), filters.drop({ type: 'accept', nth: 1 })],
      },
    }),
    script: [
      crash('a1'),
      ask('p1', propose('x')),
      assume(prepares('p1'), 5 * DELTA, 'p1 sent no prepare.'),
      expect(
        sends('p1', paxos.anyAcceptor(), { type: 'accept' }),
        eventually,
        "p1 never got as far as an accept. a1 is down, and the test drops only p1's first prepare to each acceptor.",
      ),
      expect(
        persuades('p1', 'x'),
        eventually,
        "No acceptor ever accepted x. a1 is down, and the test drops only p1's first prepare and first accept to each.",
      ),
    ],
  }),

  /** After the proposal has been sent, a duplicate of a1's promise arrives, and then a3's promise, which reports y. */
  scenario({
    id: 'promises-too-many',
    title: 'two acceptors promise; then a duplicate arrives, and a third promise that reports another value',
    properties: [paxos.uniqueNumbers, paxos.onlyProposed],
    ownRule: paxos.chosenInTheEnd,
    world: calm({ proposers: 2, scripted: 1 }, 500, {
      network: {
        delay: DELTA / 2,
        filters: [filters.duplicate({ type: 'promise', from: 'a1', to: 'p1' }, 2 * DELTA)],
      },
    }),
    script: [
      // This forces p1's number above 7, in any design.
      says('s1', 'a1', prepare(7)),
      says('s1', 'a2', prepare(7)),
      hasAccepted('a3', 7, 'y'),
      hold({ from: 'a3', to: 'p1', type: 'promise' }),
      hold({ to: 'p1', type: 'accepted' }),
      ask('p1', propose('x')),
      expect(
        persuades('p1', 'x'),
        eventually,
        'p1 was asked to propose x. a1 and a2 are up and had nothing to report, but no acceptor ever accepted x.',
      ),
      release({ type: 'promise' }),
      wait(30 * DELTA), // by then p1 has tried again, however long its pause is
      heal('late'),
      wait(3 * DELTA),
      ask('p2', propose('z')),
      // It may find that x is chosen and stop there, but its number must differ from p1's.
      expect(prepares('p2'), eventually, 'p2 was asked to propose z, but sent no prepare.'),
    ],
  }),

  /** A proposer that still ignores `lead` starts when the value arrives. */
  scenario({
    id: 'led-and-lost',
    title: 'a proposer that leads gets its value, and its first accepts are lost',
    properties: [paxos.onlyProposed],
    ownRule: paxos.chosenInTheEnd,
    world: calm({ proposers: 1 }, 500, {
      network: { delay: DELTA / 2, filters: [filters.drop({ type: 'accept', nth: 1 })] },
    }),
    script: [
      ask('p1', paxos.lead),
      wait(5 * DELTA),
      ask('p1', propose('x')),
      expect(
        persuades('p1', 'x'),
        eventually,
        'p1 was told to lead, then to propose x, but no acceptor accepted x. ' +
          "The test drops only p1's first accept to each acceptor, if it sends one.",
      ),
    ],
  }),

  scenario({
    id: 'many-proposers',
    title: 'the only acceptor is down, and the first and last of many proposers are given a value',
    properties: [paxos.interoperable],
    ownRule: paxos.interoperable,
    world: calm({ acceptors: 1, proposers: paxos.promises.proposers.to }, 500),
    script: [crash('a1'), ['p1', 'p2', 'p11', 'p12'].map((node) => ask(node, propose('x'))), wait(32 * DELTA)],
  }),

  scenario({
    id: 'proposer-restarts',
    title: 'a proposer proposes one value, crashes, and is given another',
    properties: [paxos.uniqueNumbers],
    ownRule: paxos.uniqueNumbers,
    world: calm({ acceptors: 1, proposers: 2 }, 500),
    script: [
      ask('p1', propose('x')),
      may(persuades('p1', 'x'), 10 * DELTA),
      reboot('p1'),
      ask('p1', propose('y')),
      may(prepares('p1'), 5 * DELTA),
      secondNumber,
    ],
  }),

  scenario({
    id: 'large-number-twice',
    title: 'a proposer is refused with a very large number, proposes, crashes, and gets the same refusal again',
    properties: [paxos.uniqueNumbers],
    ownRule: paxos.uniqueNumbers,
    world: calm({ proposers: 2, scripted: 1 }, 500),
    script: [
      says('s1', 'a3', prepare(paxos.promises.numbers.to)),
      ['a1', 'a2'].map(crash),
      wait(DELTA),
      ask('p1', propose('x')),
      may(sends('a3', 'p1', { type: 'refused' }), 5 * DELTA),
      wait(DELTA / 4),
      crash('a3'),
      ['a1', 'a2'].map(restart),
      may(persuades('p1', 'x'), 40 * DELTA),
      ['p1', 'a1', 'a2'].map(crash),
      wait(DELTA),
      ['p1', 'a3'].map(restart),
      ask('p1', propose('y')),
      wait(32 * DELTA),
      secondNumber,
    ],
  }),
];
