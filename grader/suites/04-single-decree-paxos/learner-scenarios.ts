/** Lab 04 C, hand-written schedules: a learner among agents that the test plays. */
import { type Step, steps, type Test } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';

const { accepted, calm, DELTA, learns, says, soon } = paxos;
const { scenario } = paxos.partC;
const { crash, expect, given, never, restart, sends, wait } = steps;

/** These acceptors tell l1 that they have accepted the proposal. */
const tell = (acceptors: readonly string[], n: number, value: string): Step[] =>
  acceptors.map((acceptor) => says(acceptor, 'l1', accepted(n, value)));

const query = { type: 'query' } as const;

/** However it learns. */
const distinguished = (id: string, how: string, learning: readonly Step[]) =>
  scenario({
    id,
    title: `the distinguished learner tells the others what it has learned: ${how}`,
    properties: [],
    ownRule: paxos.whoKnowsTells,
    world: calm({ scripted: 2, played: 'acceptors', learners: 3, distinguishedLearner: true }, 1000),
    script: [
      ...learning,
      given(learns('l1', 'x'), soon, 'l1 was told what is chosen, and did not learn it.'),
      ...['l2', 'l3'].map((node) =>
        expect(
          sends('l1', node, { type: 'learned', value: 'x' }),
          DELTA,
          `l1, the distinguished learner, knows that x is chosen, and in Δ it did not tell ${node}.`,
        ),
      ),
    ],
  });

/** Every message to l1 is lost. It must ask, and within so many Δ not only one proposer. */
const asks = (id: string, how: string, count: number, learners: number, delays: number) => {
  const proposers = paxos.named('s/', count);
  return scenario({
    id,
    title: `a learner hears nothing; ${how}`,
    properties: [paxos.learnerAsks],
    ownRule: paxos.learnerAsks,
    world: calm({ scripted: proposers, played: 'acceptors', learners }, 1500),
    script: [
      ...paxos.named('l', learners).slice(1).map(crash),
      ...proposers.map((silent) =>
        expect(
          sends(
            'l1',
            proposers.filter((it) => it !== silent),
            query,
          ),
          delays * DELTA,
          `l1 hears nothing, and in ${delays} Δ it has asked no proposer but ${silent}, which may be down.`,
        ),
      ),
      // Now that l1 has asked, a majority speaks: this was chosen long ago.
      ...tell(['a1', 'a2'], 3, 'x'),
      given(learns('l1', 'x'), soon, 'a1 and a2 told l1 that they accepted proposal 3 (x), and it did not learn x.'),
      wait(50 * DELTA),
    ],
  });
};

export const learnerScenarios: readonly Test[] = [
  scenario({
    id: 'half-is-not-enough',
    title: 'two of four acceptors, one of them twice; then a third',
    properties: [paxos.learnedWasChosen, paxos.learnedOnce],
    ownRule: paxos.learnedInTheEnd,
    world: calm({ scripted: 2, played: 'acceptors', acceptors: 4, learners: 1 }, 1000),
    script: [
      ...tell(['a1', 'a4', 'a4'], 3, 'x'),
      never(learns('l1'), soon, 'l1 learned x, which two of four acceptors have accepted: that is no majority.'),
      ...tell(['a2'], 3, 'x'),
      expect(learns('l1', 'x'), soon, 'Three of four acceptors told l1 that they accepted proposal 3 (x).'),
      ...tell(['a3'], 3, 'x'),
      never(learns('l1'), soon, 'l1 had learned x, and told the application a second time.'),
    ],
  }),

  /** Only one of the three numbers gets a majority. */
  scenario({
    id: 'three-numbers',
    title: 'acceptances of three proposals arrive mixed up',
    properties: [paxos.learnedWasChosen],
    ownRule: paxos.learnedInTheEnd,
    world: calm({ scripted: 2, played: 'acceptors', acceptors: 5, learners: 1 }, 1000),
    script: [
      ...tell(['a1'], 2, 'x'),
      ...tell(['a2'], 5, 'y'),
      ...tell(['a3'], 2, 'x'),
      ...tell(['a3'], 8, 'x'),
      ...tell(['a4'], 5, 'y'),
      ...tell(['a5'], 8, 'x'),
      never(
        learns('l1'),
        soon,
        'l1 learned a value, and no proposal has been accepted by three of the five acceptors.',
      ),
      ...tell(['a4'], 8, 'x'),
      expect(learns('l1', 'x'), soon, 'a3, a4 and a5 told l1 that they accepted proposal 8 (x).'),
    ],
  }),

  /** Who joins id and number without a separator takes a1 and 11 for a11 and 1. */
  scenario({
    id: 'ids-and-numbers',
    title: 'two of five acceptors accept proposal 1; a1 accepts proposal 11, and a11 nothing',
    properties: [paxos.learnedWasChosen],
    ownRule: paxos.learnedInTheEnd,
    world: calm({ scripted: 2, played: 'acceptors', acceptors: ['a1', 'a11', 'a2', 'a3', 'a4'], learners: 1 }, 1000),
    script: [
      ...tell(['a1'], 11, 'y'),
      wait(DELTA),
      ...tell(['a2', 'a3'], 1, 'x'),
      never(learns('l1'), soon, 'l1 learned x, which two of five acceptors have accepted: that is no majority.'),
      ...tell(['a4'], 1, 'x'),
      expect(learns('l1', 'x'), soon, 'a2, a3 and a4 told l1 that they accepted proposal 1 (x).'),
    ],
  }),

  // A learner that asks any of five hardly ever asks the same one eight times in a row; nor any of three, twenty times.
  asks('learner-asks', 'no proposer that it asks has an answer', 5, 1, 160),
  // As many proposers as learners: who goes on by that many places is always at the same one.
  asks('learners-in-turn', 'the other learners are down, and no proposer that it asks has an answer', 3, 3, 400),

  distinguished('distinguished-learner', 'acceptors tell it', tell(['a1', 'a3'], 3, 'x')),
  distinguished('distinguished-learner-asks', 'a proposer answers it', [
    says('s1', 'l1', { type: 'learned', value: 'x' }),
  ]),

  /** A learner may keep what it has learned on disk or ask again: it tells the application either way. */
  scenario({
    id: 'learns-again',
    title: 'a learner that has learned crashes and comes back',
    properties: [paxos.learnedWasChosen],
    ownRule: paxos.learnedInTheEnd,
    world: calm({ scripted: 2, played: 'acceptors', learners: 1 }, 100, {
      requests: [
        { at: DELTA / 2, node: 'a1', request: paxos.send('l1', accepted(3, 'x')) },
        { at: DELTA / 2, node: 'a2', request: paxos.send('l1', accepted(3, 'x')) },
        { at: 10 * DELTA, node: 's1', request: paxos.send('l1', { type: 'learned', value: 'x' }) },
      ],
    }),
    script: [
      expect(learns('l1', 'x'), 5 * DELTA, 'a1 and a2 told l1 that they accepted proposal 3 (x); it did not learn x.'),
      crash('l1'),
      restart('l1'),
      expect(learns('l1', 'x'), 20 * DELTA, 'l1 crashed, came back, was told again, and did not tell the application.'),
    ],
  }),
];
