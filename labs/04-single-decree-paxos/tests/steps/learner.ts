/** The checks of part C: your learner among scripted agents, and your proposer when a learner asks it. */

import { type AnyProperty, filters, lessonStep, type NodeId, type Script, times, typed, withHint } from '#course';
import * as paxos from '../index.ts';
import {
  BRIEFLY,
  expectAccept,
  finishes,
  inPhase,
  keepsPreparing,
  LATER,
  newer,
  noPrepare,
  older,
  oneAtATime,
  prepares,
  proposer,
  proposes,
  reporting,
  retriesAccepts,
  type Setup,
  silent,
  UNTIL,
} from './common.ts';

const { accepted, calm, DELTA, deltas, learns, reaction, says } = paxos;

const { expect, heal, hold, never, release, sends, sendsMatching, status, wait } = typed<paxos.PaxosTypes>().script;

/** Your learner l1, among scripted acceptors and proposers. */
const learner = (hint: string, cast: paxos.Cast, script: Script, properties: AnyProperty[] = []) =>
  withHint(hint, {
    protocol: paxos.partC.protocol,
    world: calm({ scripted: 1, learners: 1, alsoScripted: 'acceptors', ...cast }, UNTIL),
    properties,
    script,
  });

const acceptedBy = (n: number, ...acceptors: NodeId[]) => acceptors.map((node) => says(node, 'l1', accepted(n, 'x')));
const expectLearned = (why: string) =>
  expect(learns('l1', 'x'), reaction, `${why}, but l1 did not output that it has learned x.`);
const noOutput = (why: string) => never(learns('l1'), reaction, `${why}, but l1 output \`learned\`.`);
const toldX = says('s1', 'l1', { type: 'learned', value: 'x' });
const waysToLearn = [
  [acceptedBy(4, 'a1', 'a2'), expectLearned('Two of three acceptors accepted proposal 4 (x)')],
  [toldX, expectLearned('A proposer said that x was chosen')],
];

const count = lessonStep('C1', 'Count', 'learner.ts', [
  ...waysToLearn.map((way) =>
    learner('Two ways to learn', {}, [
      way,
      expect(status('l1', { learned: 'x' }), 1, 'l1 learned x, but its status does not say so.'),
    ]),
  ),
  learner('Two ways to learn', { acceptors: 4 }, [
    acceptedBy(4, 'a1', 'a2'),
    noOutput('Only two of four acceptors had accepted'),
    acceptedBy(4, 'a3'),
    expectLearned('Three of four acceptors accepted proposal 4 (x)'),
  ]),
  learner('Counting messages instead of acceptors', {}, [
    acceptedBy(4, 'a1', 'a1'),
    noOutput('Both acceptances came from a1'),
  ]),
  learner('Adding up different numbers', {}, [
    acceptedBy(7, 'a2'),
    acceptedBy(4, 'a1'),
    noOutput('a1 accepted x with number 4 and a2 with number 7, so neither proposal is chosen'),
    acceptedBy(7, 'a3'),
    expectLearned('a2 and a3 accepted proposal 7 (x)'),
  ]),
  ...waysToLearn.map((way) =>
    learner('Reporting more than once', {}, [
      way,
      acceptedBy(7, 'a1', 'a2', 'a3'),
      toldX,
      noOutput('The value had already been reported'),
    ]),
  ),
  ...waysToLearn.map((way) =>
    learner('Passing it on', { learners: 3, distinguishedLearner: true }, [
      way,
      ['l2', 'l3'].map((to) =>
        expect(
          sends('l1', to, { type: 'learned', value: 'x' }),
          reaction,
          `l1 is the distinguished learner, but did not tell ${to} that x was chosen.`,
        ),
      ),
      never(
        sendsMatching({ from: ['l2', 'l3'], type: 'learned' }),
        reaction,
        'A learner that is not distinguished passed the value on.',
      ),
    ]),
  ),
]);

const queries = (to: NodeId, within: number) =>
  expect(
    sends('l1', to, { type: 'query' }),
    within,
    `l1 does not know the value, but did not keep sending ${to} queries.`,
  );
const anyQuery = (delta: number) =>
  expect(
    sendsMatching({ to: ['s1', 's2', 's3'], type: 'query' }),
    21 * delta,
    `l1 does not know the value, but sent no proposer a query for ${deltas(20, delta)}.`,
  );

/** Without its verdict on the rest of the planned time, since a check ends with its script. */
const asksOnTime = { ...paxos.learnerAsks, atEnd: () => undefined };

const askProposers = lessonStep('C2', 'Ask', 'learner.ts', [
  ...[DELTA, 5 * DELTA].map((delta) =>
    learner(
      'Keeping the timer going',
      { scripted: 3, delta },
      times(3, () => anyQuery(delta)),
      [asksOnTime],
    ),
  ),
  learner(
    'Always asking the same proposer',
    { scripted: 3 },
    ['s1', 's2', 's3', 's1', 's2', 's3'].map((to) => queries(to, 10 * LATER)),
  ),
  learner(
    'Keeping the timer going',
    {},
    times(10, () => queries('s1', LATER)),
    [asksOnTime],
  ),
  learner(
    'Resetting the timer on every message',
    {},
    [[1, 2, 3, 4, 5].map((n) => [acceptedBy(n, 'a1'), wait(6 * DELTA)]), queries('s1', LATER)],
    [asksOnTime],
  ),
  ...waysToLearn.map((way) =>
    learner('Asking after you know', {}, [
      queries('s1', LATER),
      way,
      never(sendsMatching({ type: 'query' }), LATER, 'l1 knew the value, but went on asking.'),
    ]),
  ),
]);

const asked: Setup = { learners: 1 };
const askedAboutY: Setup = { ...reporting(newer, null), learners: 2 };
const query = (from = 'l1') => says(from, 'p1', { type: 'query' });
const tells = (to: NodeId, value: string, within = reaction) =>
  expect(
    sends('p1', to, { type: 'learned', value }),
    within,
    `${to} asked, but p1 did not tell it that ${value} is chosen.`,
  );
const findsOut = [
  query(),
  expect(prepares(), LATER, 'l1 asked, and p1 did not know the value, but it started no attempt.'),
];

const answer = lessonStep('C3', 'Answer', 'proposer.ts', [
  proposer('If you already know', asked, [finishes, query(), tells('l1', 'x'), noPrepare('x had been chosen')]),
  proposer('If you have to find out', askedAboutY, [findsOut, tells('l1', 'y')]),
  proposer(
    'Answering with a value that is not chosen',
    askedAboutY,
    [
      hold({ type: 'accept' }),
      proposes,
      query(),
      wait(BRIEFLY),
      query(),
      wait(BRIEFLY),
      heal('late'),
      wait(BRIEFLY),
      proposes,
      query('l2'),
      tells('l2', 'y'),
    ],
    [paxos.learnedWasChosen],
  ),
  proposer(
    'Answering with a value that is not chosen',
    { ...asked, filters: oneAtATime('accept') },
    [proposes, query(), wait(LATER)],
    [paxos.learnedWasChosen],
  ),
  proposer(
    'Answering with a value that is not chosen',
    { ...reporting(newer, older), ...asked },
    [
      hold({ from: 'a2' }),
      hold({ type: 'accept' }),
      query(),
      wait(BRIEFLY),
      query(),
      wait(BRIEFLY),
      release({ from: 'a2' }),
      wait(BRIEFLY),
    ],
    [paxos.learnedWasChosen],
  ),
  proposer('Remembering only the last learner', askedAboutY, [
    query(),
    query('l2'),
    tells('l1', 'y'),
    tells('l2', 'y'),
  ]),
  proposer('If you have to find out', { ...silent, ...asked }, [
    findsOut,
    query(),
    noPrepare('An attempt was already running'),
    keepsPreparing(1, 'l1 is waiting, and no acceptor answers'),
  ]),
]);

/** The specification also allows `idle`, unless the proposer was told to lead. */
const findsNothing = [
  findsOut,
  never(
    sendsMatching({ type: ['accept', 'learned'] }),
    BRIEFLY,
    'Nobody has proposed a value, but p1 sent an accept or `learned`.',
  ),
  expect(
    inPhase('ready', 'idle'),
    BRIEFLY,
    'A majority promised, and there is no value to propose, but p1 is not `ready`.',
  ),
];

const waitForAValue = lessonStep('C4', 'Wait for a value', 'proposer.ts', [
  proposer('Nothing to propose', asked, findsNothing),
  proposer('Leaving the timer running while you wait', asked, [
    findsNothing,
    noPrepare('There was nothing to propose', LATER),
  ]),
  proposer('Trusting old promises', asked, [findsNothing, findsOut]),
  proposer('When the value arrives', { ...asked, filters: [filters.drop({ type: 'accept' })] }, [
    findsNothing,
    proposes,
    expectAccept('x', 'The application proposed x while p1 was waiting'),
    retriesAccepts,
  ]),
  proposer('When the value arrives', asked, [
    findsOut,
    proposes,
    expectAccept('x', 'The application proposed x during phase 1'),
  ]),
]);

export const learnerChecks = [count, askProposers, answer, waitForAValue].flat();
