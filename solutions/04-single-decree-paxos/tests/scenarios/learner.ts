/** Lab 04 C, hand-written schedules: a learner among scripted agents. */

import { type Script, script, type Test } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';

const { accepted, calm, DELTA, eventually, learns, reaction, says, soon } = paxos;
const { scenario } = paxos.partC;
const { assume, crash, expect, never, reboot, sends, wait } = script;

/** These acceptors tell l1 that they have accepted the proposal. */
const tell = (acceptors: readonly string[], n: number, value: string): Script =>
  acceptors.map((acceptor) => says(acceptor, 'l1', accepted(n, value)));

const query = { type: 'query' } as const;

/** The distinguished learner must tell the others, no matter how it learned. */
const distinguished = (id: string, how: string, learning: Script) =>
  scenario({
    id,
    title: `the distinguished learner is the only one to hear what was chosen: ${how}`,
    properties: [],
    ownRule: paxos.whoKnowsTells,
    world: calm({ scripted: 2, alsoScripted: 'acceptors', learners: 3, distinguishedLearner: true }, 1000),
    script: [
      learning,
      assume(learns('l1', 'x'), soon, 'l1 was told what was chosen, but did not learn it.'),
      ['l2', 'l3'].map((node) =>
        expect(
          sends('l1', node, { type: 'learned', value: 'x' }),
          DELTA,
          `l1, the distinguished learner, knows that x is chosen, but did not tell ${node} within ${paxos.deltas(1)}.`,
        ),
      ),
    ],
  });

/** Every message to l1 is lost. It must ask more than one proposer. */
const asks = (id: string, how: string, count: number, learners: number) => {
  const proposers = paxos.named('s/', count);
  return scenario({
    id,
    title: `a learner hears nothing; ${how}`,
    properties: [paxos.learnerAsks],
    ownRule: paxos.learnedInTheEnd,
    world: calm({ scripted: proposers, alsoScripted: 'acceptors', learners }, 1500),
    script: [
      paxos.named('l', learners).slice(1).map(crash),
      proposers.map((silent) =>
        expect(
          sends(
            'l1',
            proposers.filter((it) => it !== silent),
            query,
          ),
          eventually,
          `l1 has heard nothing, but for ${paxos.deltas(400)} it sent no query to a proposer other than ${silent}, ` +
            'which may be down.',
        ),
      ),
      // Now that l1 has asked, a majority reports a value that was chosen long ago.
      tell(['a1', 'a2'], 3, 'x'),
      assume(
        learns('l1', 'x'),
        reaction,
        'a1 and a2 told l1 that they accepted proposal 3 (x), but it did not learn x.',
      ),
      wait(50 * DELTA),
    ],
  });
};

export const learnerScenarios: readonly Test[] = [
  scenario({
    id: 'half-is-not-enough',
    title: 'two of four acceptors, one of them twice; then a third',
    properties: [paxos.learnedWasChosen, paxos.learnedOnce, paxos.learnsWhenTold],
    ownRule: paxos.interoperable,
    world: calm({ scripted: 2, alsoScripted: 'acceptors', acceptors: 4, learners: 1 }, 1000),
    script: [
      tell(['a1', 'a4', 'a4'], 3, 'x'),
      assume(sends('a4', 'l1', { type: 'accepted' }), soon, 'a4 did not report its acceptance.'),
      never(learns('l1'), soon, paxos.learnsFromHalf({ node: 'l1', value: 'x' })),
      tell(['a2'], 3, 'x'),
      assume(
        learns('l1', 'x'),
        reaction,
        'Three of four acceptors told l1 that they accepted proposal 3 (x), but it did not learn x.',
      ),
      tell(['a3'], 3, 'x'),
      wait(soon),
    ],
  }),

  /** Only one of the three numbers gets a majority. */
  scenario({
    id: 'three-numbers',
    title: 'acceptances of three proposals arrive interleaved',
    properties: [paxos.learnedWasChosen],
    ownRule: paxos.learnedInTheEnd,
    world: calm({ scripted: 2, alsoScripted: 'acceptors', acceptors: 5, learners: 1 }, 1000),
    script: [
      tell(['a1'], 2, 'x'),
      tell(['a2'], 5, 'y'),
      tell(['a3'], 2, 'x'),
      tell(['a3'], 8, 'x'),
      tell(['a4'], 5, 'y'),
      tell(['a5'], 8, 'x'),
      never(
        learns('l1'),
        soon,
        'l1 learned a value, but no proposal has been accepted by three of the five acceptors.',
      ),
      tell(['a4'], 8, 'x'),
      expect(
        learns('l1', 'x'),
        reaction,
        'a3, a4 and a5 told l1 that they accepted proposal 8 (x), but it did not learn x.',
      ),
    ],
  }),

  /** A program that joins id and number without a separator confuses (a1, 11) with (a11, 1). */
  scenario({
    id: 'ids-and-numbers',
    title: 'two of five acceptors accept proposal 1; a1 accepts proposal 11, and a11 nothing',
    properties: [paxos.learnedWasChosen],
    ownRule: paxos.learnedInTheEnd,
    world: calm(
      { scripted: 2, alsoScripted: 'acceptors', acceptors: ['a1', 'a11', 'a2', 'a3', 'a4'], learners: 1 },
      1000,
    ),
    script: [
      tell(['a1'], 11, 'x'),
      wait(DELTA),
      tell(['a2', 'a3'], 1, 'x'),
      never(learns('l1'), soon, 'l1 learned x, but only two of five acceptors accepted proposal 1, and one 11.'),
      tell(['a3', 'a4'], 11, 'x'),
      expect(
        learns('l1', 'x'),
        reaction,
        'a1, a3 and a4 told l1 that they accepted proposal 11 (x), but it did not learn x.',
      ),
    ],
  }),

  // A learner that picks at random hardly ever picks the same one 20 times in a row.
  asks('learner-asks', 'no proposer that it asks has an answer', 5, 1),
  // With as many proposers as learners, a learner that advances by that many positions always lands on the same
  // proposer.
  asks('learners-in-turn', 'the other learners are down, and no proposer that it asks has an answer', 3, 3),

  distinguished('distinguished-learner', 'acceptors tell it', tell(['a1', 'a3'], 3, 'x')),
  distinguished('distinguished-learner-asks', 'a proposer answers it', [
    says('s1', 'l1', { type: 'learned', value: 'x' }),
  ]),

  /** A learner may store what it has learned, or ask again. Either way it must report the value to the application. */
  scenario({
    id: 'learns-again',
    title: 'a learner learns the value, crashes and restarts',
    properties: [paxos.learnedWasChosen],
    ownRule: paxos.learnedInTheEnd,
    world: calm({ scripted: 2, alsoScripted: 'acceptors', learners: 1 }, 100, {
      requests: [
        { at: DELTA / 2, node: 'a1', request: paxos.send('l1', accepted(3, 'x')) },
        { at: DELTA / 2, node: 'a2', request: paxos.send('l1', accepted(3, 'x')) },
        { at: 10 * DELTA, node: 's1', request: paxos.send('l1', { type: 'learned', value: 'x' }) },
      ],
    }),
    script: [
      expect(
        learns('l1', 'x'),
        reaction + DELTA,
        'a1 and a2 told l1 that they accepted proposal 3 (x), but it did not learn x.',
      ),
      reboot('l1'),
      expect(
        learns('l1', 'x'),
        20 * DELTA,
        'l1 crashed, restarted and was told the value again, but did not report it to the application.',
      ),
    ],
  }),
];
