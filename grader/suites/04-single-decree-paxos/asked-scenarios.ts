/** Lab 04 C, hand-written schedules in which learners ask the student's proposer what was chosen. */
import { type Rule, type Step, steps, type Test } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';

const { accept, calm, DELTA, learns, persuades, propose, says, soon } = paxos;
const { ask, crash, discard, expect, given, hold, release, releaseAll, restart, sends, wait } = steps;
/** The proposer is the student's own, and not the learner. */
const asked = paxos.partCAsked.scenario;

const query = { type: 'query' } as const;

const findsOut: Rule = {
  ...paxos.learnedInTheEnd,
  cause:
    'A value may have been chosen while you were `ready`. Begin an attempt; and when you know what was chosen, tell the learner that asked.',
};

/** The acceptor accepts a proposal of p1. */
const accepts = (acceptor: string, which: string): Step =>
  given(
    sends(acceptor, 'p1', { type: 'accepted' }),
    100 * DELTA,
    `${acceptor} never accepted the ${which} proposal of p1.`,
  );

export const askedScenarios: readonly Test[] = [
  /**
   * a1 and a2 accept the first proposal of p1, a3 and a4 the second, and p1 hears from a2 last. So four of five have accepted x,
   * but no three of them the same proposal.
   */
  asked({
    id: 'acceptances-of-two-numbers',
    title: 'two proposals of one proposer, each accepted by two of five acceptors, and a learner that asks',
    properties: [paxos.learnedWasChosen],
    ownRule: paxos.learnedWasChosen,
    world: calm({ acceptors: 5, proposers: 1, learners: 1, played: 'learners' }, 500),
    script: [
      crash('a3'),
      crash('a4'),
      hold({ to: 'a5', type: 'accept' }),
      hold({ from: 'a2', to: 'p1', type: 'accepted' }),
      ask('p1', propose('x')),
      ...['a1', 'a2'].map((a) => accepts(a, 'first')),
      crash('a1'),
      crash('a2'),
      given(paxos.prepares('p1'), 100 * DELTA, 'Only a1 answered the accepts of p1, and p1 made no second attempt.'),
      restart('a3'),
      restart('a4'),
      ...['a3', 'a4'].map((a) => accepts(a, 'second')),
      says('l1', 'p1', query),
      wait(DELTA),
      release({ from: 'a2' }),
      wait(1),
      releaseAll,
      given(
        sends('p1', 'l1', { type: 'learned', value: 'x' }),
        100 * DELTA,
        'l1 has asked p1, which proposes x; three of five acceptors are up, and in 100 Δ p1 has not told l1 that x is chosen.',
      ),
    ],
  }),

  /** No learner heard what was chosen, and its proposer is silent. p1 has no value, and finds out. */
  asked({
    id: 'asked-proposer',
    title: 'a proposer that knows nothing and wants nothing is asked what was chosen',
    properties: [],
    ownRule: paxos.learnedInTheEnd,
    world: calm({ proposers: 1, scripted: 1, learners: 1 }, 500),
    script: [
      hold({ to: 'l1', type: 'accepted' }),
      says('s1', 'a1', accept(1, 'x')),
      says('s1', 'a2', accept(1, 'x')),
      ...['a1', 'a2'].map((a) =>
        given(sends(a, 'l1', { type: 'accepted' }), 5 * DELTA, `${a} did not accept proposal 1 (x).`),
      ),
      discard({ to: 'l1' }),
      releaseAll,
      expect(
        learns('l1', 'x'),
        200 * DELTA,
        'x is chosen, and l1 heard nothing of it; p1 is up, and still l1 has not learned x after 200 Δ.',
      ),
    ],
  }),

  /** The test plays the learner, which asks once. The promises that p1 has are out of date: p2 came in between. */
  asked({
    id: 'tells-whoever-asked',
    title: 'a proposer that leads is asked once; it finds out that another one’s value was chosen, and answers',
    properties: [],
    ownRule: findsOut,
    world: calm({ acceptors: 1, proposers: 2, learners: 1, played: 'learners' }, 600),
    script: [
      ask('p1', paxos.lead),
      wait(5 * DELTA),
      ask('p2', propose('x')),
      given(persuades('p2', 'x'), 200 * DELTA, 'p2 was asked to propose x, and no acceptor ever accepted it.'),
      wait(soon),
      crash('p2'),
      says('l1', 'p1', query),
      expect(
        sends('p1', 'l1', { type: 'learned', value: 'x' }),
        200 * DELTA,
        'x is chosen. l1 asked p1 once, p1 can find out, and in 200 Δ it never told l1.',
      ),
    ],
  }),

  asked({
    id: 'asked-and-lost',
    title: 'a proposer without a value is asked once; its first prepares are lost, and later its first accepts',
    properties: [],
    ownRule: { ...findsOut, cause: 'An attempt that fails is made again only for a value, and not for a learner.' },
    world: calm({ proposers: 1, scripted: 1, learners: 1, played: 'learners' }, 500, {
      network: { delay: DELTA / 2, filters: [paxos.lose('prepare'), { ...paxos.lose('accept'), from: 'p1' }] },
    }),
    script: [
      crash('a3'),
      says('s1', 'a1', accept(7, 'x')), // most designs are refused once, too
      given(sends('a1', 's1', { type: 'accepted' }), soon, 'a1 did not accept proposal 7 (x).'),
      says('l1', 'p1', query),
      expect(
        sends('p1', 'l1', { type: 'learned', value: 'x' }),
        200 * DELTA,
        'l1 asked p1, and some messages were lost; a1 reports x, and in 200 Δ p1 has not got x chosen and told l1.',
      ),
    ],
  }),

  /** Its attempt for the learner would have found nothing to propose. */
  asked({
    id: 'asked-and-then-told',
    title: 'a proposer is asked; while it finds out, the application gives it a value',
    properties: [],
    ownRule: {
      ...paxos.learnedInTheEnd,
      cause: 'The value came during an attempt that was made for a learner, and this attempt ended without it.',
    },
    world: calm({ proposers: 1, learners: 1, played: 'learners' }, 500),
    script: [
      says('l1', 'p1', query),
      given(paxos.prepares('p1'), soon, 'l1 asked p1, which knows nothing, and p1 sent no prepare.'),
      ask('p1', propose('x')),
      expect(
        persuades('p1', 'x'),
        100 * DELTA,
        'l1 asked p1. Then p1 was asked to propose x, and no acceptor ever accepted it.',
      ),
    ],
  }),

  /** Two of three promises are a majority of the promises, and not of the acceptors. */
  asked({
    id: 'two-of-five',
    title: 'a proposer is asked; two of five acceptors have accepted a proposal, and two more are down',
    properties: [paxos.learnedWasChosen],
    ownRule: findsOut,
    world: calm({ acceptors: 5, proposers: 1, scripted: 1, learners: 1, played: 'learners' }, 500),
    script: [
      crash('a4'),
      crash('a5'),
      ...['a1', 'a2'].flatMap((a) => [
        says('s1', a, accept(1, 'x')),
        given(sends(a, 's1', { type: 'accepted' }), 5 * DELTA, `${a} did not accept proposal 1 (x).`),
      ]),
      says('l1', 'p1', query),
      expect(
        sends('p1', 'l1', { type: 'learned', value: 'x' }),
        200 * DELTA,
        'l1 asked p1; a majority is up and reports x, and in 200 Δ p1 has not got x chosen and told l1.',
      ),
    ],
  }),

  /** Two acceptors have accepted x, but not the same proposal. */
  asked({
    id: 'one-value-two-numbers',
    title: 'a proposer is asked, and a majority reports the same value under different numbers',
    properties: [paxos.learnedWasChosen],
    ownRule: paxos.learnedWasChosen,
    world: calm({ proposers: 1, scripted: 1, learners: 1, played: 'learners' }, 500),
    script: [
      crash('a3'),
      says('s1', 'a1', accept(1, 'x')),
      says('s1', 'a2', accept(2, 'x')),
      ...['a1', 'a2'].map((a) => given(sends(a, 's1', { type: 'accepted' }), soon, `${a} did not accept x.`)),
      says('l1', 'p1', query),
      given(
        sends('p1', 'l1', { type: 'learned', value: 'x' }),
        100 * DELTA,
        'a1 and a2 have accepted x. l1 asked p1, and in 100 Δ p1 has not made sure that x is chosen, and told l1.',
      ),
    ],
  }),

  asked({
    id: 'another-value-after-all',
    title: 'a value is chosen, its proposer is asked to propose another one, and then a learner asks',
    properties: [paxos.learnedWasChosen],
    ownRule: paxos.learnedWasChosen,
    world: calm({ proposers: 1, learners: 1, played: 'learners' }, 500),
    script: [
      ask('p1', propose('x')),
      given(persuades('p1', 'x'), 10 * DELTA, 'p1 was asked to propose x, and no acceptor accepted it.'),
      wait(2 * DELTA),
      ask('p1', propose('y')),
      says('l1', 'p1', query),
      given(
        sends('p1', 'l1', { type: 'learned', value: 'x' }),
        soon,
        'p1 knows that x is chosen. It was asked to propose y, then l1 asked, and p1 did not tell l1 that x is chosen.',
      ),
    ],
  }),
];
