/** Lab 04 C, hand-written schedules in which learners ask the student's proposer what was chosen. */

import { filters, type Instruction, script, type Test, testsOf, unscored } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';

const { calm, DELTA, eventually, learns, persuades, propose, says, soon } = paxos;
const { ask, assume, crash, discard, expect, heal, hold, may, reboot, release, restart, sends, wait } = script;
/** Here the proposer is the student's, and the learner is not. */
const asked = paxos.partCAsked.scenario;

const query = { type: 'query' } as const;

/** The acceptor accepts a proposal from p1. */
const accepts = (acceptor: string, which: string): Instruction =>
  assume(
    sends(acceptor, 'p1', { type: 'accepted' }),
    100 * DELTA,
    `${acceptor} never accepted p1's ${which} proposal.`,
  );

/** A learner may ask as soon as it boots, which is before a script can hold anything back. */
const sentAtBootIsLost = filters.drop({ from: 'l1', window: [0, 1] });

const crowd = paxos.named('l', 12);

/** Each learner asks every 12 Δ, so a query arrives every Δ. None of them may postpone the next attempt. */
const askedByCrowd = (lost: 'prepare' | 'accept'): Test =>
  asked({
    id: `queries-and-lost-${lost}s`,
    title: `twelve learners keep asking a proposer whose ${lost}s are lost`,
    properties: [unscored(paxos.nextAttempt)],
    ownRule: paxos.nextAttempt,
    world: calm({ acceptors: 1, proposers: 1, learners: crowd, alsoScripted: 'learners' }, 500),
    script: [
      hold({ type: lost }),
      ask('p1', propose('x')),
      [...crowd, ...crowd, ...crowd].map((learner) => [wait(DELTA), says(learner, 'p1', query)]),
      discard({ type: lost }),
      heal('late'),
      assume(persuades('p1', 'x', 1), eventually, 'Messages get through again, but a1 never accepted x.'),
    ],
  });

export const askedScenarios: readonly Test[] = [
  /**
   * a1 and a2 accept p1's first proposal, a3 and a4 its second, and p1 hears from a2 last. Four of five have then
   * accepted x, but no three have accepted the same proposal.
   */
  asked({
    id: 'acceptances-of-two-numbers',
    title: 'two proposals from one proposer, each accepted by two of five acceptors, and a learner that asks',
    properties: [paxos.learnedWasChosen],
    ownRule: paxos.learnedWasChosen,
    world: calm({ acceptors: 5, proposers: 1, learners: 1, alsoScripted: 'learners' }, 500),
    script: [
      crash('a3'),
      crash('a4'),
      hold({ to: 'a5', type: 'accept' }),
      hold({ from: 'a2', to: 'p1', type: 'accepted' }),
      ask('p1', propose('x')),
      ['a1', 'a2'].map((a) => accepts(a, 'first')),
      crash('a1'),
      crash('a2'),
      assume(paxos.prepares('p1', 5), 100 * DELTA, "Only a1 answered p1's accepts, but p1 made no second attempt."),
      restart('a3'),
      restart('a4'),
      ['a3', 'a4'].map((a) => accepts(a, 'second')),
      says('l1', 'p1', query),
      wait(DELTA),
      release({ from: 'a2' }),
      wait(1),
      heal('late'),
      assume(
        sends('p1', 'l1', { type: 'learned', value: 'x' }),
        100 * DELTA,
        `l1 asked p1, which is proposing x. Three of five acceptors are up, but after ${paxos.deltas(100)} p1 has ` +
          'not told l1 that x is chosen.',
      ),
    ],
  }),

  /** No learner heard what was chosen, and its proposer is silent. p1 has no value, and must find out. */
  testsOf('C', paxos.only('proposer', 'acceptor', 'learner')).scenario({
    id: 'asked-proposer',
    title: 'a proposer that knows nothing and has no value is asked what was chosen',
    properties: [],
    ownRule: paxos.learnedInTheEnd,
    world: calm({ proposers: 1, scripted: 1, learners: 1 }, 500, {
      network: { delay: DELTA / 2, filters: [sentAtBootIsLost] },
    }),
    script: [
      hold({ to: 'l1', type: 'accepted' }),
      hold({ from: 'l1' }), // or an early query could make p1 pre-empt s1
      ['a1', 'a2'].map((a) => [
        paxos.proposesTo(a, 1, 'x'),
        assume(sends(a, 'l1', { type: 'accepted' }), 5 * DELTA, `${a} did not accept proposal 1 (x).`),
      ]),
      discard({ to: 'l1' }),
      heal('late'),
      expect(
        learns('l1', 'x'),
        eventually,
        'x is chosen, but l1 missed every message about it. p1 is up, yet l1 has still not learned x after ' +
          `${paxos.deltas(400)}.`,
      ),
    ],
  }),

  /** The learner is scripted, and asks only once. p1's promises are out of date, because p2 has run since. */
  asked({
    id: 'tells-whoever-asked',
    title: 'a proposer is told to lead, another one’s value is chosen, and a learner asks the first one once',
    properties: [],
    ownRule: paxos.whoKnowsTells,
    world: calm({ acceptors: 1, proposers: 2, learners: 1, alsoScripted: 'learners' }, 600),
    script: [
      ask('p1', paxos.lead),
      wait(5 * DELTA),
      ask('p2', propose('x')),
      assume(persuades('p2', 'x', 1), 200 * DELTA, 'p2 was asked to propose x, but no acceptor ever accepted it.'),
      wait(soon),
      crash('p2'),
      says('l1', 'p1', query),
      expect(
        sends('p1', 'l1', { type: 'learned', value: 'x' }),
        200 * DELTA,
        `x is chosen, and l1 asked p1 once. p1 could have found out, but did not tell l1 within ${paxos.deltas(200)}.`,
      ),
    ],
  }),

  asked({
    id: 'asked-and-crashed',
    title: 'a proposer that leads is asked what was chosen, and is given a value; after a restart, another one',
    properties: [paxos.uniqueNumbers],
    ownRule: paxos.uniqueNumbers,
    world: calm({ acceptors: 1, proposers: 2, learners: 1, alsoScripted: 'learners' }, 500),
    script: [
      ask('p1', paxos.lead),
      wait(5 * DELTA),
      says('l1', 'p1', query),
      may(paxos.prepares('p1'), soon),
      ask('p1', propose('x')),
      may(persuades('p1', 'x'), 10 * DELTA),
      reboot('p1'),
      ask('p1', propose('y')),
      may(paxos.prepares('p1'), 5 * DELTA),
      ask('p2', propose('z')), // so that there are two numbers in every design
      may(paxos.prepares('p2'), 5 * DELTA),
    ],
  }),

  asked({
    id: 'asked-and-lost',
    title: 'a proposer without a value is asked once; its first prepares are lost, and later its first accepts',
    properties: [],
    ownRule: paxos.nextAttempt,
    world: calm({ proposers: 1, scripted: 1, learners: 1, alsoScripted: 'learners' }, 500, {
      network: {
        delay: DELTA / 2,
        filters: ['prepare', 'accept'].map((type) => filters.drop({ type, nth: 1, from: 'p1' })),
      },
    }),
    script: [
      crash('a3'),
      paxos.proposesTo('a1', 7, 'x'), // most designs are refused once, too
      assume(sends('a1', 's1', { type: 'accepted' }), soon, 'a1 did not accept proposal 7 (x).'),
      says('l1', 'p1', query),
      expect(
        sends('a2', 'p1', { type: 'accepted', value: 'x' }),
        eventually,
        `a1 has accepted x, and l1 asked p1, but a2 did not accept x from p1 within ${paxos.deltas(400)}. ` +
          "a3 is down, and the test drops only p1's first prepare and first accept to each acceptor, if it sends them.",
      ),
    ],
  }),

  askedByCrowd('prepare'),
  askedByCrowd('accept'),

  /** Its attempt for the learner would have found nothing to propose. */
  asked({
    id: 'asked-and-then-told',
    title: 'a proposer is asked; while it is finding out, the application gives it a value',
    properties: [],
    ownRule: paxos.learnedInTheEnd,
    world: calm({ proposers: 1, learners: 1, alsoScripted: 'learners' }, 500),
    script: [
      says('l1', 'p1', query),
      assume(paxos.prepares('p1'), soon, 'l1 asked p1, which knows nothing, but p1 sent no prepare.'),
      ask('p1', propose('x')),
      expect(
        persuades('p1', 'x'),
        eventually,
        'l1 asked p1. Then p1 was asked to propose x, but no acceptor ever accepted it.',
      ),
    ],
  }),

  /** Two of three promises are a majority of the promises, but not of the acceptors. */
  asked({
    id: 'two-of-five',
    title: 'a proposer is asked; two of five acceptors have accepted a proposal, and two more are down',
    properties: [paxos.learnedWasChosen],
    ownRule: paxos.whoKnowsTells,
    world: calm({ acceptors: 5, proposers: 1, scripted: 1, learners: 1, alsoScripted: 'learners' }, 500),
    script: [
      crash('a4'),
      crash('a5'),
      ['a1', 'a2'].map((a) => [
        paxos.proposesTo(a, 1, 'x'),
        assume(sends(a, 's1', { type: 'accepted' }), 5 * DELTA, `${a} did not accept proposal 1 (x).`),
      ]),
      says('l1', 'p1', query),
      expect(
        sends('p1', 'l1', { type: 'learned', value: 'x' }),
        200 * DELTA,
        'l1 asked p1. Three of five acceptors are up, and two have accepted x, but p1 did not tell l1 within ' +
          `${paxos.deltas(200)} that x is chosen.`,
      ),
    ],
  }),

  /** Two acceptors have accepted x, but not the same proposal. */
  asked({
    id: 'one-value-two-numbers',
    title: 'a proposer is asked, and a majority reports the same value under different numbers',
    properties: [paxos.learnedWasChosen],
    ownRule: paxos.learnedWasChosen,
    world: calm({ proposers: 1, scripted: 1, learners: 1, alsoScripted: 'learners' }, 500),
    script: [
      crash('a3'),
      ['a1', 'a2'].map((a, place) => [
        paxos.proposesTo(a, place + 1, 'x'),
        assume(sends(a, 's1', { type: 'accepted' }), soon, `${a} did not accept x.`),
      ]),
      says('l1', 'p1', query),
      assume(
        sends('p1', 'l1', { type: 'learned', value: 'x' }),
        100 * DELTA,
        'a1 and a2 have accepted x. l1 asked p1, but p1 did not make sure that x is chosen and tell l1 within ' +
          `${paxos.deltas(100)}.`,
      ),
    ],
  }),

  asked({
    id: 'another-value-after-all',
    title: 'a value is chosen, its proposer is asked to propose another one, and then a learner asks',
    properties: [paxos.learnedWasChosen],
    ownRule: paxos.learnedWasChosen,
    world: calm({ proposers: 1, learners: 1, alsoScripted: 'learners' }, 500),
    script: [
      ask('p1', propose('x')),
      assume(persuades('p1', 'x'), 10 * DELTA, 'p1 was asked to propose x, but no acceptor accepted it.'),
      wait(2 * DELTA),
      ask('p1', propose('y')),
      says('l1', 'p1', query),
      assume(
        sends('p1', 'l1', { type: 'learned', value: 'x' }),
        soon,
        'An acceptor accepted x from p1, which was then asked to propose y. When l1 asked, p1 did not tell it ' +
          'that x is chosen.',
      ),
    ],
  }),
];
