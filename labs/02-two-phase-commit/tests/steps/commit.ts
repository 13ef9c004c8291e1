/** The checks of part B. */
import { filters, lessonStep, times, typed } from '#course';
import * as lab from '../index.ts';
import {
  answers,
  atP1,
  bank,
  both,
  hasBalance,
  inquires,
  LATER,
  mixed,
  noDecisions,
  noInquiries,
  noVotes,
  onlyAsksCoordinator,
  overdraft,
  payAndRead,
  refuse,
  reports,
  SOON,
  transfer,
  votes,
} from './common.ts';
import { forcesAtMost, recordsItsWork, recordsTheAbort } from './rules.ts';

const { expect, hold, never, output, release, sends, sendsMatching, status, wait } = typed<lab.CommitTypes>().script;
const { add, begins, decides, delay, read } = lab;

/** Only the node `own` is yours. The tests play the others, with this timeout in ms. */
const amongPlayed = (own: 'c' | 'p1', timeout: number) =>
  lab.castOf([own === 'c' ? 's2' : own, 's1'], { 'p1.a': 100 }, delay, (node) =>
    node === own ? undefined : { timeout, asksWriters: false, forgetsCommits: true, lockedAt: {} },
  );
/** A bank with another Δ, in ms. */
const withDelay = (ms: number) => lab.bankOf([{ 'p1.a': 100 }, { 'p2.a': 100 }], ms);

const ODD_ID = 't 2:a/b-c';

const commits = (node: string, tx = 't1') => reports(node, 'commit', 'Nobody has a reason to vote no', SOON, tx);
const announces = (to: string, outcome: lab.Outcome, within = SOON) =>
  expect(
    sends('c', to, { type: 'decision', tx: 't1', outcome }),
    within,
    `c should send ${to} the decision to ${outcome} t1.`,
  );
const acknowledges = (why: string) =>
  expect(sends('p1', 'c', { type: 'acknowledge', tx: 't1' }), 4 * delay, `${why}, so p1 should acknowledge t1 to c.`);
const isEmpty = (it: object = {}) => Object.keys(it).length === 0;

export const commitChecks = [
  ...lessonStep('B1', 'State', 'participant.ts', [
    bank(
      'The shape of each status',
      ['p1', 'c'].map((node) =>
        expect(
          status(node, ({ tx, locks }) => isEmpty(tx) && isEmpty(locks)),
          SOON,
          `${node} should start with a status that lists no transactions or locks.`,
        ),
      ),
    ),
    bank(
      'Starting without the balances',
      [
        expect(
          status('p1', { balances: { ann: 70, bob: 0 } }),
          SOON,
          "p1's status should show the balances in its options: 70 for ann, and 0 for bob.",
        ),
      ],
      { nodes: lab.bankOf([{ ann: 70, bob: 0 }], delay) },
    ),
  ]),
  ...lessonStep('B2', 'Begin', 'coordinator.ts', [
    bank('What each participant gets', [
      hold({}),
      mixed,
      Object.entries({ p1: payAndRead, p2: [add('p2.a', 30)], p3: [read('p3.a')] }).map(([to, work]) =>
        expect(
          sends('c', to, { type: 'prepare', tx: 't1', work }),
          SOON,
          `c should send ${to} a \`prepare\` with that participant's own ops.`,
        ),
      ),
    ]),
    bank('Asking every participant', [
      hold({}),
      transfer,
      both.map((to) => expect(sendsMatching({ to }), SOON, `c should send ${to} a prepare.`)),
      never(sendsMatching({ from: 'c' }), SOON, 'Only p1 and p2 have work, so c should send just two messages.'),
    ]),
    bank('Listing the wrong writers', [
      hold({}),
      begins('t1', { p1: [read('p1.b'), add('p1.a', -1)], p2: [read('p2.a')], p3: [add('p3.a', 0)] }),
      never(
        sendsMatching({ type: 'prepare', where: ({ writers = [] }) => writers.toSorted().join() !== 'p1,p3' }),
        SOON,
        'p1 and p3 have an add, so every prepare should list exactly those two as writers.',
      ),
    ]),
  ]),
  ...lessonStep('B3', 'Vote', 'participant.ts', [
    bank('The three votes', [
      noVotes,
      transfer,
      votes('t1', 'yes', 'p1.a has enough money'),
      atP1('t2', read('p1.b')),
      expect(sendsMatching({ from: 'p1', to: 'c', type: 'vote' }), SOON, 'p1 should vote on t2.'),
      never(sendsMatching({ from: 'p1' }), SOON, 'p1 should vote only once on each prepare.'),
    ]),
    bank('The three votes', [
      noVotes,
      atP1('t1', read('p1.a')),
      votes('t1', 'read-only', 'Its work only reads'),
      atP1('t2', read('p1.b'), add('p1.b', 0)),
      votes('t2', 'yes', 'Its work includes an add'),
    ]),
    ...[[-101], [-60, -60], [-101, 50]].map((amounts) =>
      bank('Trying out the work', [
        noVotes,
        atP1('t1', ...amounts.map((it) => add('p1.a', it))),
        votes('t1', 'no', 'p1.a would go below 0 at some point'),
      ]),
    ),
    bank(
      'Trying out the work',
      [
        noVotes,
        atP1('t1', add('p1.a', 20), read('p1.a'), add('p1.a', -120)),
        votes('t1', 'yes', 'p1.a is read at 120, and ends at exactly 0', { 'p1.a': 120 }),
        atP1('t2', read('p1.b')),
        votes('t2', 'read-only', 'Its work only reads 100 in p1.b', { 'p1.b': 100 }),
      ],
      { properties: [lab.trueBalances] },
    ),
    bank('The three votes', [
      noVotes,
      atP1('t1', read('p1.b'), add('p1.a', -500)),
      never(
        sendsMatching({ from: 'p1', where: (it) => it.vote !== 'no' || !isEmpty(it.read) }),
        SOON,
        'p1 cannot pay, so it should send only a no, with `read: {}`.',
      ),
    ]),
    bank('Voting yes without a forced record', [noVotes, transfer, wait(SOON)], {
      properties: [lab.yesIsRecorded, recordsItsWork],
    }),
    bank(
      'Locking the wrong accounts',
      [
        noVotes,
        mixed,
        expect(
          status('p1', { tx: { t1: 'prepared' }, locks: { 'p1.a': 't1', 'p1.b': 't1' } }),
          SOON,
          "p1's status should show t1 as prepared, and both p1.a and p1.b as locked by it.",
        ),
        atP1('t2', add('p1', 1), add('p1.b', 1)),
        votes('t2', 'no', 't1 has locked p1.b'),
        atP1('t3', read('p1.a')),
        votes('t3', 'no', 't1 has locked p1.a'),
        atP1('t4', add('p1', 1)),
        votes('t4', 'yes', 'Its account is not locked'),
      ],
      { properties: [lab.trueStatus] },
    ),
    bank(
      'Votes that leave no trace',
      [
        noVotes,
        atP1('t1', add('p1.a', 1), add('p1.b', -500)),
        atP1('t2', read('p1')),
        never(output('p1'), SOON, 'p1 should output nothing for a no or a read-only vote.'),
        atP1('t3', add('p1.a', 1), add('p1.b', 1), add('p1', 1)),
        votes('t3', 'yes', 'Neither t1 nor t2 may hold a lock'),
      ],
      { properties: [forcesAtMost('p1', 1, 'p1 should force one record for a yes, and none for other votes.')] },
    ),
    bank(
      'Treating a duplicate prepare as new',
      [
        noVotes,
        mixed,
        times(2, () =>
          votes('t1', 'yes', 'Each copy of the prepare needs the same answer, with its reads', { 'p1.b': 100 }),
        ),
      ],
      {
        filters: [filters.duplicate({ type: 'prepare' }, 2)],
        properties: [forcesAtMost('p1', 1, 'p1 should not record a duplicate prepare again.')],
      },
    ),
  ]),
  ...lessonStep('B4', 'Decide', 'coordinator.ts', [
    bank(
      'Collecting the votes',
      [
        transfer,
        begins('t2', lab.transfer(1, 'p2.b', 'p3.b')),
        commits('c'),
        both.map((to) => announces(to, 'commit')),
        commits('c', 't2'),
      ],
      { filters: [noDecisions] },
    ),
    ...['p2', 'p3'].map((to) =>
      bank(
        'Counting votes rather than voters',
        [mixed, never(decides('c', 't1', 'commit'), SOON, `${to} has not voted, so c should not commit.`)],
        { filters: [filters.drop({ to }), filters.duplicate({ type: 'vote' }, 1)] },
      ),
    ),
    bank('Announcing a commit that is not on disk', [transfer, commits('c'), atP1('t2', add('p1.b', 1)), wait(SOON)], {
      filters: [noDecisions],
      properties: [lab.commitIsRecorded],
    }),
    bank('Readers and reads', [
      mixed,
      expect(
        output('c', { outcome: 'commit', read: { 'p1.b': 100, 'p3.a': 100 } }),
        SOON,
        'c should output the commit with the reads of both p1 and p3.',
      ),
      never(
        sendsMatching({ to: ['p3', 'p4'], type: 'decision' }),
        SOON,
        'c should send the commit only to the writers, p1 and p2.',
      ),
    ]),
    bank(
      'Readers and reads',
      [
        atP1('t1', read('p1.a')),
        expect(
          output('c', { outcome: 'commit', read: { 'p1.a': 100 } }),
          SOON,
          'The only vote is `read-only`, so c should output a commit with its read.',
        ),
      ],
      { properties: [forcesAtMost('c', 0, 'There are no writers, so c should force no record.')] },
    ),
    bank(
      'Who hears of an abort',
      [
        begins('t1', { ...lab.transfer(500, 'p2.a', 'p1.a'), p3: [read('p3.a')] }),
        reports('c', 'abort', 'p2 votes no'),
        announces('p1', 'abort'),
        never(
          sendsMatching({ to: ['p2', 'p3', 'p4'], type: 'decision' }),
          SOON,
          'Only p1 holds locks, so c should tell nobody else.',
        ),
      ],
      {
        filters: [filters.delay({ from: 'p2' }, 3)],
        properties: [forcesAtMost('c', 0, 'c should force no record for an abort.')],
      },
    ),
    bank('Who hears of an abort', [overdraft, announces('p1', 'abort')], {
      filters: [filters.delay({ from: 'p1' }, 3)],
    }),
    bank(
      'Deciding twice',
      [overdraft, never(decides('c', 't1', 'commit'), SOON, "p2 voted no, so p1's late yes should not commit t1.")],
      { filters: [filters.delay({ from: 'p1' }, 3)] },
    ),
    bank('Deciding twice', [transfer, wait(SOON)], {
      filters: [filters.duplicate({ type: 'vote' }, 2), noDecisions],
      properties: [
        lab.ac2NoReversal,
        forcesAtMost('c', 1, 'c should record its commit once, however many votes arrive.'),
      ],
    }),
  ]),
  ...lessonStep('B5', 'Time out', 'coordinator.ts', [
    bank(
      'Setting the timer',
      [transfer, reports('c', 'abort', "p2's vote is missing", LATER), announces('p1', 'abort')],
      {
        filters: [filters.drop({ to: 'p2' }), noInquiries],
      },
    ),
    bank('Setting the timer', [transfer, reports('c', 'abort', 'No vote arrives', LATER)], {
      filters: [filters.drop({})],
    }),
    bank('How long to wait', [transfer, reports('c', 'commit', 'Δ is 100 ms and both votes arrive within 2Δ', 200)], {
      nodes: withDelay(100),
      filters: [filters.delay({}, 99)],
    }),
    bank('How long to wait', [transfer, reports('c', 'abort', 'Δ is 2 ms and no vote arrives within 15Δ', 31)], {
      nodes: withDelay(2),
      filters: [filters.drop({})],
    }),
    bank(
      'Sharing one timer',
      [
        transfer,
        wait(1),
        atP1(ODD_ID, read('p1.b')),
        ['t1', ODD_ID].map((tx) => reports('c', 'abort', 'No vote arrives', LATER, tx)),
      ],
      { filters: [filters.drop({})] },
    ),
    bank(
      'Letting a late timer or vote change the decision',
      [
        transfer,
        never(decides('c', 't1', 'abort'), LATER, 'c has committed t1, so it should not abort it.'),
        never(
          sends('c', both, { type: 'decision', outcome: 'abort' }),
          SOON,
          'c has committed t1, so it should send no abort.',
        ),
      ],
      { filters: [noDecisions, noInquiries] },
    ),
    bank(
      'Letting a late timer or vote change the decision',
      [
        transfer,
        never(decides('c', 't1', 'commit'), LATER + SOON, "p2's vote came after the timeout, so c should not commit."),
      ],
      { filters: [noInquiries, filters.delay({ from: 'p2' }, LATER)] },
    ),
  ]),
  ...lessonStep('B6', 'Finish', 'participant.ts', [
    bank('Carrying out a commit', [transfer, commits('p1'), hasBalance('p1.a', 70), acknowledges('It has committed')], {
      properties: [lab.acknowledgesToCoordinator],
    }),
    bank(
      'Carrying out a commit',
      [transfer, atP1('t2', add('p1.b', 1), read('p1.b'), add('p1.b', 2)), hasBalance('p1.b', 103), wait(SOON)],
      { properties: [lab.trueBalances] },
    ),
    bank('Acknowledging a commit that is not on disk', [transfer, acknowledges('It has committed')], {
      properties: [lab.acknowledgedIsRecorded],
    }),
    bank(
      'Carrying out an abort',
      [
        overdraft,
        reports('p1', 'abort', 'c has aborted'),
        never(sendsMatching({ type: 'acknowledge' }), SOON, 'An abort should not be acknowledged.'),
      ],
      {
        properties: [
          lab.trueBalances,
          forcesAtMost('p1', 1, "p1 should write an abort's record lazily."),
          recordsTheAbort,
        ],
      },
    ),
    ...[1, -500].map((amount) =>
      bank(
        'Releasing the locks',
        [
          atP1('t0', add('p1', 1)),
          begins('t1', { p1: payAndRead, p2: [add('p2.a', amount)] }),
          wait(SOON),
          atP1('t2', add('p1.a', 1), add('p1.b', 1)),
          votes('t2', 'yes', 't1 is decided'),
          atP1('t3', add('p1', 1)),
          votes('t3', 'no', 't0 still holds its lock'),
        ],
        {
          filters: [filters.drop({ type: 'decision', where: lab.isOf('t0') })],
          properties: [lab.trueStatus, lab.ac2NoReversal],
        },
      ),
    ),
    bank(
      'Mishandling a decision when you are not prepared',
      [transfer, acknowledges('It has committed'), wait(3 * delay), acknowledges('The commit has arrived again')],
      { filters: [filters.duplicate({ type: 'decision' }, 3 * delay)], properties: [lab.trueBalances] },
    ),
    bank(
      'Mishandling a decision when you are not prepared',
      [
        begins('t1', { p1: [add('p1.a', -500)], p2: [add('p2.a', -500)] }),
        never(output('p1'), SOON, 'p1 was never prepared, so it should not output `decided`.'),
      ],
      { filters: [filters.delay({ from: 'p1' }, 3)] },
    ),
    // The played coordinator forgets the commit, and answers the copy of the vote with an abort.
    bank('Mishandling a decision when you are not prepared', [atP1('t1', add('p1.a', 1)), wait(5 * delay)], {
      nodes: amongPlayed('p1', LATER),
      filters: [filters.duplicate({ type: 'vote' }, 4 * delay)],
      properties: [lab.ac2NoReversal, lab.trueBalances],
    }),
    ...[transfer, overdraft].map((begin) =>
      bank('Preparing a finished transaction again', [begin, wait(2 * SOON)], {
        filters: [filters.duplicate({ type: 'prepare' }, SOON)],
        properties: [lab.sameVoteAgain],
      }),
    ),
  ]),
  ...lessonStep('B7', 'Refuse', 'participant.ts', [
    bank(
      'Remembering a refusal',
      [
        noVotes,
        refuse('p1'),
        never(sendsMatching({ from: 'p1' }), SOON, 'p1 should send nothing until the prepare arrives.'),
        refuse('p1', 't2'),
        transfer,
        times(2, () => votes('t1', 'no', 'It was asked to refuse')),
        atP1('t2', read('p1.b')),
        votes('t2', 'no', 'It was asked to refuse'),
        atP1('t3', add('p1.a', 1)),
        votes('t3', 'yes', 'Only t1 and t2 were refused'),
      ],
      { filters: [filters.duplicate({ type: 'prepare' }, 2)] },
    ),
    bank(
      'Taking back a yes',
      [
        transfer,
        wait(2),
        refuse('p1'),
        votes('t1', 'yes', 'It was already prepared when it was asked to refuse'),
        reports('p1', 'commit', 'The refusal came too late', 2 * SOON),
        refuse('p1'),
      ],
      {
        filters: [filters.duplicate({ type: 'prepare' }, 4), filters.delay({ type: 'vote' }, SOON)],
        properties: [...lab.guarantees, lab.trueStatus],
      },
    ),
    bank('Taking back a yes', [transfer, commits('p1'), refuse('p1'), wait(SOON)], {
      filters: [filters.duplicate({ type: 'prepare' }, SOON)],
      properties: [lab.sameVoteAgain],
    }),
    // Another design votes yes, and its coordinator answers that with the abort.
    bank(
      'Ignoring an early abort',
      [
        overdraft,
        wait(2 * SOON),
        atP1('t2', add('p1.a', 1)),
        votes('t2', 'yes', 't1 was aborted and should hold no lock'),
      ],
      { filters: [filters.delay({ to: 'p1', type: 'prepare', nth: 1 }, SOON)] },
    ),
  ]),
  ...lessonStep('B8', 'Inquire', 'participant.ts', [
    bank('When to ask', [transfer, wait(1), atP1(ODD_ID, add('p1.b', 1)), inquires('c'), inquires('c', ODD_ID)], {
      filters: [noDecisions, noInquiries],
    }),
    bank(
      'Giving up while in doubt',
      [transfer, never(output('p1'), 3 * LATER, 'p1 has heard no outcome, so it should not decide.')],
      { filters: [noDecisions, noInquiries] },
    ),
    bank('Asking only once', [transfer, times(6, () => inquires('c'))], { filters: [noDecisions, noInquiries] }),
    bank(
      'When to ask',
      [
        transfer,
        never(
          sendsMatching({ type: 'inquire' }),
          1600,
          'Δ is 100 ms, and the decision arrives within 3Δ of each vote, so nobody should ask, before or after it.',
        ),
      ],
      { nodes: withDelay(100), filters: [filters.delay({ to: 'p1', type: 'prepare' }, 1), filters.delay({}, 95)] },
    ),
    bank('What the coordinator answers', [transfer, answers('c', 'commit', 'c has committed')], {
      filters: [noDecisions, onlyAsksCoordinator],
    }),
    bank('What the coordinator answers', [overdraft, answers('c', 'abort', 'c has aborted')], {
      filters: [noDecisions, onlyAsksCoordinator],
    }),
    bank('Giving an outcome while collecting votes', [begins('t1', lab.transfer(0, 's1.a', 's2.a')), wait(2 * delay)], {
      nodes: amongPlayed('c', 8),
      filters: [filters.delay({ to: 's2', type: 'prepare' }, delay), filters.drop({ type: 'acknowledge' })],
      properties: [lab.ac1Agreement, lab.ac3AllVotedYes],
    }),
    bank(
      'Acting on an answer',
      [transfer, reports('p1', 'commit', 'c answers `commit`', LATER), hasBalance('p1.a', 70), wait(4 * delay)],
      { filters: [noDecisions, onlyAsksCoordinator], properties: [lab.acknowledgedIsRecorded, lab.trueStatus] },
    ),
    bank('Acting on an answer', [overdraft, reports('p1', 'abort', 'c answers `abort`', LATER)], {
      filters: [noDecisions, onlyAsksCoordinator],
      properties: [lab.trueBalances, lab.trueStatus],
    }),
    bank('Acting on an answer', [atP1('t1', add('p1.a', 1)), wait(2 * LATER)], {
      nodes: amongPlayed('p1', LATER),
      filters: [noDecisions, filters.duplicate({ type: 'inquire' }, 4 * delay)],
      properties: [lab.ac2NoReversal, lab.trueBalances],
    }),
    bank(
      'Giving up while in doubt',
      [
        begins('t1', lab.transfer(1, 'p1.a', 's1.a')),
        never(output('p1'), LATER, 'c has only answered `uncertain`, so p1 should not decide.'),
        times(2, () => inquires('c')),
      ],
      { nodes: amongPlayed('p1', 4 * LATER), filters: [filters.drop({ to: 's1' })] },
    ),
  ]),
  ...lessonStep('B9', 'Resend and forget', 'coordinator.ts', [
    bank(
      'Resending',
      [
        transfer,
        times(4, () =>
          both.map((to) =>
            expect(
              sends('c', to, { type: 'decision', tx: 't1', outcome: 'commit' }),
              2 * LATER,
              `No acknowledgement arrives, so c should keep sending ${to} the commit.`,
            ),
          ),
        ),
      ],
      { filters: [filters.drop({ type: 'acknowledge' })] },
    ),
    bank(
      'When to stop',
      [
        mixed,
        both.map((to) => announces(to, 'commit')),
        never(
          sendsMatching({ type: 'decision' }),
          2 * LATER,
          'Both writers acknowledge the commit, so c should not send it again.',
        ),
      ],
      { filters: [filters.duplicate({ type: 'acknowledge' }, 2)] },
    ),
    bank(
      'When to stop',
      [
        transfer,
        announces('p1', 'commit'),
        never(
          sendsMatching({ to: 'p1', type: 'decision' }),
          290,
          'Δ is 100 ms, so c should wait at least 300 ms before it resends.',
        ),
      ],
      { nodes: withDelay(100), filters: [noDecisions] },
    ),
    bank(
      'Forgetting a commit too early',
      [
        hold({ type: 'inquire' }),
        transfer,
        wait(LATER),
        release({ to: 'c' }),
        answers('c', 'commit', 'Only p2 has acknowledged the commit'),
        announces('p1', 'commit', 2 * LATER),
      ],
      {
        filters: [
          filters.drop({ to: 'p1', type: ['decision', 'answer'] }),
          filters.duplicate({ type: 'acknowledge' }, 1),
        ],
      },
    ),
    bank('Forcing the end record', [transfer, wait(4 * delay)], {
      properties: [forcesAtMost('c', 1, 'c should force only the commit record.')],
    }),
  ]),
];
