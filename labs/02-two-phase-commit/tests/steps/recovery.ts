/** The checks of part C. */
import { filters, lessonStep, times, typed } from '#course';
import * as lab from '../index.ts';
import {
  answers,
  atP1,
  bank,
  hasBalance,
  inquires,
  LATER,
  mixed,
  noDecisions,
  noInquiries,
  noVotes,
  onlyAsksCoordinator,
  overdraft,
  refuse,
  reports,
  SOON,
  transfer,
  votes,
} from './common.ts';
import { resumesResending } from './rules.ts';

const { crash, expect, hold, never, reboot, release, sends, sendsMatching, status, wait } =
  typed<lab.CommitTypes>().script;
const { add, begins, delay, read } = lab;

const threeWriters = begins('t1', lab.transfer(30, 'p2.a', 'p1.a', 'p3.a'));
/** p1 gets its prepare, and nothing else from c. */
const p1CutOff = filters.drop({ from: 'c', to: 'p1', type: ['decision', 'answer'] });
/** c crashes while p2's prepare is held back. */
const halfBegun = [hold({ from: 'c', to: 'p2' }), transfer, wait(SOON), crash('c')];
const refuses = answers('p2', 'abort', 'p2 has not voted yes');

export const recoveryChecks = [
  ...lessonStep('C1', 'Read the log', 'participant.ts', [
    bank(
      'Restoring a promise',
      [
        hold({ type: 'decision' }),
        mixed,
        wait(3),
        reboot('p1'),
        wait(1),
        expect(
          status('p1', { tx: { t1: 'prepared' } }),
          SOON,
          "After the restart, p1's status should show t1 as prepared.",
        ),
        votes('t1', 'yes', 'The prepare has arrived again, and needs the same reads', { 'p1.b': 100 }),
        atP1('t2', add('p1.b', 1)),
        votes('t2', 'no', 't1 locked p1.b before the crash'),
        release({}),
        hasBalance('p1.a', 70),
      ],
      {
        filters: [noInquiries, filters.duplicate({ type: 'prepare' }, SOON)],
        properties: [lab.trueStatus, lab.trueBalances],
      },
    ),
    bank(
      'Replaying outcomes',
      [
        overdraft,
        wait(SOON),
        atP1('t2', add('p1.a', -30)),
        wait(SOON),
        atP1('t3', add('p1.a', -5)),
        wait(4 * delay),
        times(2, () => [
          reboot('p1'),
          wait(1),
          hasBalance('p1.a', 65),
          reports('p1', 'abort', 'It is in the log'),
          reports('p1', 'commit', 'It is in the log', SOON, 't3'),
        ]),
        wait(4 * delay),
      ],
      {
        filters: [filters.duplicate({ type: 'prepare' }, 7 * delay), noInquiries],
        properties: [lab.trueStatus, lab.sameVoteAgain],
      },
    ),
    bank(
      'Not asking after a restart',
      [
        transfer,
        atP1('t2', add('p1.b', 1)),
        wait(SOON),
        reboot('p1'),
        wait(1),
        times(2, () => [inquires('c'), inquires('c', 't2')]),
      ],
      { filters: [noDecisions, noInquiries] },
    ),
    bank(
      'Recovering the coordinator',
      [
        transfer,
        wait(1),
        atP1('t2', add('p1.b', 1)),
        wait(SOON),
        reboot('c'),
        wait(1),
        reboot('c'),
        wait(1),
        ['t1', 't2'].map((tx) => reports('c', 'commit', 'Its log has the commit and no end', SOON, tx)),
        answers('c', 'commit', 'It committed before the crash'),
      ],
      { filters: [noDecisions, onlyAsksCoordinator] },
    ),
    bank(
      'Recovering the coordinator',
      [
        hold({ type: 'inquire' }),
        transfer,
        wait(SOON),
        reboot('c'),
        wait(1),
        wait(LATER),
        release({ to: 'c' }),
        answers('c', 'commit', 'Only p2 has acknowledged the commit'),
      ],
      { filters: [filters.drop({ to: 'p1', type: 'decision' })] },
    ),
    bank(
      'Recovering the coordinator',
      [
        transfer,
        wait(4 * delay),
        reboot('c'),
        wait(1),
        atP1('t2', add('p1.b', 1)),
        wait(4 * delay),
        reboot('c'),
        wait(1),
        wait(LATER),
        atP1('t3', read('p1.a')),
        never(
          sendsMatching({ type: 'decision' }),
          LATER,
          'Every commit has been acknowledged, so c should have stopped sending decisions.',
        ),
      ],
      { properties: [lab.ac2NoReversal] },
    ),
    bank('Reporting reads that were lost', [mixed, wait(SOON), reboot('c'), wait(1)], {
      filters: [noDecisions],
      properties: [lab.allReadsOrNone],
    }),
    bank('Recovering the coordinator', [transfer, wait(2 * LATER), reboot('c'), wait(1), wait(2 * LATER)], {
      filters: [filters.drop({ type: 'acknowledge' })],
      properties: [resumesResending],
    }),
  ]),
  ...lessonStep('C2', 'Ask around', 'participant.ts', [
    bank('Whom to ask, and when', [threeWriters, times(3, () => ['p2', 'p3', 'c'].map((to) => inquires(to)))], {
      filters: [noDecisions, noInquiries],
    }),
    bank(
      'Asking more than the other writers',
      [
        mixed,
        never(
          sendsMatching({ from: 'p1', to: ['p1', 'p3', 'p4'] }),
          LATER,
          'p1 should ask only c and the other writer, p2.',
        ),
      ],
      { filters: [noDecisions, noInquiries] },
    ),
    bank(
      'Losing the writers in a crash',
      [threeWriters, wait(SOON), reboot('p1'), wait(1), inquires('p2'), inquires('p3')],
      { filters: [noDecisions, noInquiries] },
    ),
  ]),
  ...lessonStep('C3', 'Answer other participants', 'participant.ts', [
    bank(
      'Passing on an outcome',
      [transfer, answers('p2', 'commit', 'p2 has committed'), reports('p1', 'commit', 'p2 has answered')],
      { filters: [p1CutOff] },
    ),
    bank('Passing on an outcome', [refuse('p3'), threeWriters, answers('p2', 'abort', 'p2 has aborted')], {
      filters: [p1CutOff, filters.drop({ to: 'p3', type: 'inquire' })],
    }),
    bank('Where the acknowledgement goes', [transfer, wait(2 * LATER)], {
      filters: [p1CutOff],
      properties: [lab.acknowledgesToCoordinator],
    }),
    bank(
      'Answering abort while in doubt',
      [
        transfer,
        wait(SOON),
        crash('c'),
        refuse('p2'),
        answers('p2', 'uncertain', 'p2 is in doubt too'),
        never({ kind: 'output' }, LATER, 'Both writers are in doubt, so neither should decide.'),
      ],
      { filters: [noDecisions] },
    ),
    bank('If you have not voted yes', [halfBegun, refuses, reports('p1', 'abort', 'p2 has answered')]),
    ...[halfBegun, [refuse('p2'), halfBegun], [noVotes, overdraft, wait(SOON), crash('c')]].map((start) =>
      bank('Refusing without a forced record', [start, refuses], { properties: [lab.refusalIsRecorded] }),
    ),
    ...[[], [reboot('p2'), wait(1)]].map((meanwhile) =>
      bank('If you have not voted yes', [
        halfBegun,
        refuses,
        meanwhile,
        release({}),
        never(
          sends('p2', 'c', { type: 'vote', vote: 'yes' }),
          SOON,
          'p2 has answered `abort`, so it should never vote yes on t1.',
        ),
      ]),
    ),
  ]),
];
