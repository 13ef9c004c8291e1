/** The checks of the lesson's steps. They earn no points, and tell you which step is next. */
import {
  type AnyProperty,
  expectations,
  type Instruction,
  lessonStep,
  type MessageFilter,
  type NestedScript,
  type NodePlan,
  script,
  times,
  typed,
  withHint,
} from '#course';
import * as lab from '../index.ts';
import { dataWritten, forcesAtMost, hasWritten, resumesResending } from '../step-rules.ts';

const { add, begins, decides, delay, read } = lab;
const { ask, crash, expect, hold, never, output, release, restart, sends, wait } = script;
const { sendsMatching, status } = typed<lab.CommitTypes>().script;

const reboot = (node: string) => [crash(node), restart(node), wait(1)];

// ── A. Stable storage ───────────────────────────────────────────────────────────────────────────────────────────────

/** Three pages, whose only faults are those in the script. */
const disks = (
  subject: string,
  script: NestedScript,
  rules: AnyProperty[] = [],
  bounds = { softReads: 4, badWrites: 2 },
) =>
  withHint(subject, {
    protocol: lab.stableProtocol,
    world: { plan: { nodes: [lab.storage({ pairs: 3, ...bounds })], network: { delay: 1 }, until: 500 } },
    properties: [lab.bothCopiesWritten, lab.oneCopyAtATime, dataWritten, lab.answeredAtOnce, ...rules],
    script: script.flat(),
  });

const copies = [0, 1] as const;
const decay = (copy: 0 | 1, page = 1): Instruction => ({ kind: 'decay', node: 'd1', copy, page });
const disaster = (page = 1) => copies.map((copy) => decay(copy, page));
/** What the next puts do, and which of the next gets of a good copy look bad. */
const faults = (puts: readonly ('good' | 'null' | 'bad')[], softGets: boolean[] = []): Instruction => ({
  kind: 'disk-outcomes',
  node: 'd1',
  puts,
  softGets,
});
const threeSoft = [true, true, true];
const put = (id: string, data: string, page = 1) => [
  ask('d1', lab.put(id, page, data)),
  expect(output('d1', { type: 'put', id }), 1, `d1 should answer the put ${id} with the output \`put\`.`),
];
const finds = (id: string, data: string | null, why: string, page = 1) => [
  ask('d1', lab.get(id, page)),
  expect(output('d1', { type: 'value', id, page, data }), 1, `${why}, so a get should output ${JSON.stringify(data)}.`),
];
const isLost = (id: string, page = 1) => [
  ask('d1', lab.get(id, page)),
  expect(
    output('d1', { type: 'lost', id, page }),
    1,
    `Both copies of page ${page} are bad, so a get should output \`lost\`.`,
  ),
];
const cleans = (id: string) => [
  ask('d1', lab.cleanup(id)),
  expect(output('d1', { type: 'clean', id }), 1, 'd1 should answer the cleanup with the output `clean`.'),
];
const listsLost = (...pages: number[]) =>
  expect(
    script.status('d1', (it) => Object(it).lost.toSorted().join() === pages.join()),
    1,
    `d1's status should now show \`lost: [${pages.join(', ')}]\`.`,
  );
const period = wait(lab.cleanupEvery + 2);
const repairedInTime = 'd1 had `cleanupEvery` ms to repair one copy before the other decayed';

const storage = [
  ...lessonStep('A1', 'Stable put', 'stable-storage.ts', [
    disks('The order of a put', [put('r1', 'apple', 2), put('r2', 'pear'), decay(1), put('r3', 'pear')]),
    disks('Giving up too early', [faults(['bad', 'bad', 'bad', 'good', 'bad', 'bad', 'bad']), put('r1', 'apple')], [], {
      softReads: 2,
      badWrites: 4,
    }),
    disks('Reading back only the status', [
      faults(['null']),
      put('r1', ''),
      faults(['null', 'good', 'null']),
      put('r2', 'pear'),
    ]),
    // In these checks, a program that writes a good copy again spends its last attempt on a bad write.
    disks('The two loops', [faults(['good', 'bad']), put('r1', '')]),
    disks('Believing a read that looks bad', [faults(['good', 'bad'], threeSoft), put('r1', 'apple')]),
  ]),
  ...lessonStep('A2', 'Stable get', 'stable-storage.ts', [
    ...copies.map((copy) =>
      disks('Reading either copy', [
        put('r1', 'apple'),
        finds('r2', 'apple', 'Page 1 was put'),
        decay(copy),
        finds('r3', 'apple', `Only copy ${copy} has decayed`),
        faults([], threeSoft),
        finds('r4', 'apple', 'A good copy looks bad only three times, and `softReads` is 4'),
      ]),
    ),
    disks('Taking an empty page for a bad one', [
      finds('r1', null, 'Page 1 was never written'),
      put('r2', ''),
      decay(1),
      finds('r3', '', 'Copy 0 holds the empty string'),
    ]),
    disks('When both are bad', [put('r1', 'apple'), disaster(), isLost('r2')]),
    disks('Not keeping the list of lost pages up to date', [
      put('r1', 'apple'),
      put('r2', 'pear', 2),
      disaster(),
      isLost('r3'),
      listsLost(1),
      isLost('r4'),
      disaster(2),
      isLost('r5', 2),
      listsLost(1, 2),
      put('r6', 'plum'),
      listsLost(2),
    ]),
  ]),
  ...lessonStep('A3', 'Cleanup', 'stable-storage.ts', [
    ...copies.map((copy) =>
      disks(
        'Repairing a bad copy',
        [
          put('r1', 'apple', 0),
          put('r2', ''),
          times(3, (page) => decay(copy, page)),
          faults(['null'], threeSoft),
          cleans('r3'),
          finds('r4', 'apple', 'Page 0 had a good copy', 0),
          finds('r5', '', 'Page 1 had a good copy'),
          decay(copy, 2),
          cleans('r6'),
        ],
        [lab.cleanBeforeAnswer],
      ),
    ),
    disks(
      'Not cleaning up at the start',
      [put('r1', 'apple'), decay(0), reboot('d1'), finds('r2', 'apple', 'Copy 1 is good')],
      [lab.cleanBeforeAnswer],
    ),
    disks(
      'Skipping two good copies',
      [
        put('r1', 'apple', 0),
        { kind: 'crash-inside', node: 'd1', keep: 1, torn: 'old' },
        ask('d1', lab.put('r2', 1, '')),
        wait(1),
        restart('d1'),
        wait(1),
        cleans('r3'),
      ],
      [lab.cleanBeforeAnswer],
    ),
    disks(
      'Lost pages',
      [
        put('r1', 'apple'),
        disaster(),
        decay(0, 2),
        cleans('r2'),
        listsLost(1),
        isLost('r3'),
        { kind: 'revive', node: 'd1', copy: 1, page: 1 },
        cleans('r4'),
      ],
      [lab.cleanBeforeAnswer, lab.disastersAreLost, lab.stableValue],
    ),
  ]),
  ...lessonStep('A4', 'Regular cleanup', 'stable-storage.ts', [
    disks('Starting the timer', [
      put('r1', 'apple'),
      decay(0),
      never(output('d1'), lab.cleanupEvery + 2, 'Nobody asked for this cleanup, so d1 should output nothing.'),
      decay(1),
      finds('r2', 'apple', repairedInTime),
    ]),
    disks('Not setting the timer again', [
      put('r1', 'apple'),
      period,
      decay(0),
      period,
      decay(1),
      period,
      decay(0),
      finds('r2', 'apple', repairedInTime),
    ]),
    disks('Postponing the cleanup with every request', [
      put('r1', 'apple'),
      decay(0),
      times(5, (i) => [...put(`p${i}`, 'pear', 0), ...lab.ask(lab.get(`g${i}`, 0)), wait(9)]).flat(),
      decay(1),
      finds('r2', 'apple', repairedInTime),
    ]),
  ]),
];

// ── B. Commit ───────────────────────────────────────────────────────────────────────────────────────────────────────

/** In ms. A message takes 1 ms, so this is enough for several of them, but not for a timeout. */
const SOON = 6;
/** Enough for the longest timeout that is allowed. */
const LATER = 16 * delay;

interface Setting {
  /** Default: your coordinator c, and your participants p1 to p4. */
  readonly nodes?: readonly NodePlan[];
  readonly filters?: readonly MessageFilter[];
  readonly rules?: readonly AnyProperty[];
}

const protocol = { ...lab.commitProtocol, roles: lab.playedProtocol.roles };
const bank = (subject: string, script: NestedScript, { nodes = lab.bank(4), filters = [], rules = [] }: Setting = {}) =>
  withHint(subject, {
    protocol,
    world: { plan: { nodes, network: { delay: 1, filters }, until: 300 * delay } },
    properties: rules,
    script: script.flat(),
  });

type Match = Omit<MessageFilter, 'then'>;
const lose = (match: Match): MessageFilter => ({ ...match, then: { kind: 'drop' } });
const slow = (match: Match, ms: number): MessageFilter => ({ ...match, then: { kind: 'deliver', delay: ms } });
/** A copy arrives this many ms after the original. */
const twice = (match: Match, ms: number): MessageFilter => ({
  ...match,
  then: { kind: 'duplicate', copies: 1, spread: ms },
});

/** Only the node `own` is yours. The tests play the others, with this timeout in ms. */
const amongPlayed = (own: 'c' | 'p1', timeout: number) =>
  lab.castOf([own === 'c' ? 's2' : own, 's1'], { 'p1.a': 100 }, delay, (node) =>
    node === own ? undefined : { timeout, asksWriters: false, forgetsCommits: true, lockedAt: {} },
  );
/** A bank with another Δ, in ms. */
const withDelay = (ms: number) => lab.bankOf([{ 'p1.a': 100 }, { 'p2.a': 100 }], ms);

const { must, mustNot } = expectations(SOON);

const both = ['p1', 'p2'];
const transfer = begins('t1', lab.transfer(30, 'p1.a', 'p2.a'));
/** p1 votes yes, and p2 votes no. */
const overdraft = begins('t1', lab.transfer(500, 'p2.a', 'p1.a'));
const atP1 = (tx: string, ...ops: lab.Op[]) => begins(tx, { p1: ops });
const payAndRead = [add('p1.a', -30), read('p1.b')];
/** p1 and p2 write, and p1 and p3 read. */
const mixed = begins('t1', { p1: payAndRead, p2: [add('p2.a', 30)], p3: [read('p3.a')] });
const ODD_ID = 't 2:a/b-c';

const votes = (tx: string, vote: lab.Vote, why: string, reads: lab.Balances = {}) =>
  must(sends('p1', 'c', { type: 'vote', tx, vote, read: reads }), `${why}, so p1 should vote ${vote} on ${tx}.`);
const reports = (node: string, outcome: lab.Outcome, why: string, within = SOON, tx = 't1') =>
  expect(decides(node, tx, outcome), within, `${why}, so ${node} should output the ${outcome} of ${tx}.`);
const commits = (node: string, tx = 't1') => reports(node, 'commit', 'Nobody has a reason to vote no', SOON, tx);
const tells = (to: string, outcome: lab.Outcome, within = SOON) =>
  expect(
    sends('c', to, { type: 'decision', tx: 't1', outcome }),
    within,
    `c should send ${to} the decision to ${outcome} t1.`,
  );
const acknowledges = (why: string) =>
  expect(sends('p1', 'c', { type: 'acknowledge', tx: 't1' }), 4 * delay, `${why}, so p1 should acknowledge t1 to c.`);
const inquires = (to: string, tx = 't1') =>
  expect(
    sends('p1', to, { type: 'inquire', tx }),
    LATER,
    `p1 is in doubt about ${tx}, so it should keep asking ${to}.`,
  );
const answers = (from: string, outcome: string, why: string) =>
  expect(
    sends(from, 'p1', { type: 'answer', tx: 't1', outcome }),
    2 * LATER,
    `${why}, so ${from} should answer p1's inquiry with \`${outcome}\`.`,
  );
const hasBalance = (account: string, amount: number) =>
  must(
    status('p1', ({ balances }) => balances?.[account] === amount),
    `p1's status should show ${amount} in ${account}.`,
  );
const refuse = (node: string, tx = 't1') => [ask(node, { type: 'refuse', tx }), wait(1)];
const isEmpty = (it: object = {}) => Object.keys(it).length === 0;
const noVotes = hold({ type: 'vote' });
const noDecisions = lose({ type: 'decision' });
const noInquiries = lose({ type: 'inquire' });
/** From step C2 on, a participant could learn the outcome from another. */
const onlyAsksCoordinator = lose({ type: 'inquire', to: [...both, 's1'] });

const commit = [
  ...lessonStep('B1', 'State', 'participant.ts', [
    bank(
      'The shape of each status',
      ['p1', 'c'].map((node) =>
        must(
          status(node, ({ tx, locks }) => isEmpty(tx) && isEmpty(locks)),
          `${node} should start with a status that lists no transactions or locks.`,
        ),
      ),
    ),
    bank(
      'Starting without the balances',
      [
        must(
          status('p1', ({ balances }) => balances?.ann === 70 && balances.bob === 0),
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
        must(
          sends('c', to, { type: 'prepare', tx: 't1', work }),
          `c should send ${to} a \`prepare\` with that participant's own ops.`,
        ),
      ),
    ]),
    bank('Asking every participant', [
      hold({}),
      transfer,
      both.map((to) => must(sendsMatching({ to }), `c should send ${to} a prepare.`)),
      mustNot(sendsMatching({ from: 'c' }), 'Only p1 and p2 have work, so c should send just two messages.'),
    ]),
    bank('Listing the wrong writers', [
      hold({}),
      begins('t1', { p1: [read('p1.b'), add('p1.a', -1)], p2: [read('p2.a')], p3: [add('p3.a', 0)] }),
      mustNot(
        sendsMatching({ type: 'prepare', where: ({ writers = [] }) => writers.toSorted().join() !== 'p1,p3' }),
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
      must(sendsMatching({ from: 'p1', to: 'c', type: 'vote' }), 'p1 should vote on t2.'),
      mustNot(sendsMatching({ from: 'p1' }), 'p1 should vote only once on each prepare.'),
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
      { rules: [lab.trueBalances] },
    ),
    bank('The three votes', [
      noVotes,
      atP1('t1', read('p1.b'), add('p1.a', -500)),
      mustNot(
        sendsMatching({ from: 'p1', where: (it) => it.vote !== 'no' || !isEmpty(it.read) }),
        'p1 cannot pay, so it should send only a no, with `read: {}`.',
      ),
    ]),
    bank('Voting yes without a forced record', [noVotes, transfer, wait(SOON)], {
      rules: [
        lab.yesIsRecorded,
        hasWritten(
          'p1',
          (writes) => ['p1.a', 'p2'].every((it) => writes.join().includes(it)),
          'What p1 has recorded should include its work on p1.a, and the other writer, p2.',
        ),
      ],
    }),
    bank(
      'Locking the wrong accounts',
      [
        noVotes,
        mixed,
        must(
          status('p1', ({ tx, locks }) => tx.t1 === 'prepared' && locks?.['p1.a'] === 't1' && locks['p1.b'] === 't1'),
          "p1's status should show t1 as prepared, and both p1.a and p1.b as locked by it.",
        ),
        atP1('t2', add('p1', 1), add('p1.b', 1)),
        votes('t2', 'no', 't1 has locked p1.b'),
        atP1('t3', read('p1.a')),
        votes('t3', 'no', 't1 has locked p1.a'),
        atP1('t4', add('p1', 1)),
        votes('t4', 'yes', 'Its account is not locked'),
      ],
      { rules: [lab.trueStatus] },
    ),
    bank(
      'Votes that leave no trace',
      [
        noVotes,
        atP1('t1', add('p1.a', 1), add('p1.b', -500)),
        atP1('t2', read('p1')),
        mustNot(output('p1'), 'p1 should output nothing for a no or a read-only vote.'),
        atP1('t3', add('p1.a', 1), add('p1.b', 1), add('p1', 1)),
        votes('t3', 'yes', 'Neither t1 nor t2 may hold a lock'),
      ],
      { rules: [forcesAtMost('p1', 1, 'p1 should force one record for a yes, and none for other votes.')] },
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
        filters: [twice({ type: 'prepare' }, 2)],
        rules: [forcesAtMost('p1', 1, 'p1 should not record a duplicate prepare again.')],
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
        both.map((to) => tells(to, 'commit')),
        commits('c', 't2'),
      ],
      { filters: [noDecisions] },
    ),
    ...['p2', 'p3'].map((to) =>
      bank(
        'Counting votes rather than voters',
        [mixed, mustNot(decides('c', 't1', 'commit'), `${to} has not voted, so c should not commit.`)],
        { filters: [lose({ to }), twice({ type: 'vote' }, 1)] },
      ),
    ),
    bank('Announcing a commit that is not on disk', [transfer, commits('c'), atP1('t2', add('p1.b', 1)), wait(SOON)], {
      filters: [noDecisions],
      rules: [lab.commitIsRecorded],
    }),
    bank('Readers and reads', [
      mixed,
      must(
        output('c', { outcome: 'commit', read: { 'p1.b': 100, 'p3.a': 100 } }),
        'c should output the commit with the reads of both p1 and p3.',
      ),
      mustNot(
        sendsMatching({ to: ['p3', 'p4'], type: 'decision' }),
        'c should send the commit only to the writers, p1 and p2.',
      ),
    ]),
    bank(
      'Readers and reads',
      [
        atP1('t1', read('p1.a')),
        must(
          output('c', { outcome: 'commit', read: { 'p1.a': 100 } }),
          'The only vote is `read-only`, so c should output a commit with its read.',
        ),
      ],
      { rules: [forcesAtMost('c', 0, 'There are no writers, so c should force no record.')] },
    ),
    bank(
      'Who hears of an abort',
      [
        begins('t1', { ...lab.transfer(500, 'p2.a', 'p1.a'), p3: [read('p3.a')] }),
        reports('c', 'abort', 'p2 votes no'),
        tells('p1', 'abort'),
        mustNot(
          sendsMatching({ to: ['p2', 'p3', 'p4'], type: 'decision' }),
          'Only p1 holds locks, so c should tell nobody else.',
        ),
      ],
      { filters: [slow({ from: 'p2' }, 3)], rules: [forcesAtMost('c', 0, 'c should force no record for an abort.')] },
    ),
    bank('Who hears of an abort', [overdraft, tells('p1', 'abort')], { filters: [slow({ from: 'p1' }, 3)] }),
    bank(
      'Deciding twice',
      [overdraft, mustNot(decides('c', 't1', 'commit'), "p2 voted no, so p1's late yes should not commit t1.")],
      { filters: [slow({ from: 'p1' }, 3)] },
    ),
    bank('Deciding twice', [transfer, wait(SOON)], {
      filters: [twice({ type: 'vote' }, 2), noDecisions],
      rules: [lab.ac2NoReversal, forcesAtMost('c', 1, 'c should record its commit once, however many votes arrive.')],
    }),
  ]),
  ...lessonStep('B5', 'Time out', 'coordinator.ts', [
    bank('Setting the timer', [transfer, reports('c', 'abort', "p2's vote is missing", LATER), tells('p1', 'abort')], {
      filters: [lose({ to: 'p2' }), noInquiries],
    }),
    bank('Setting the timer', [transfer, reports('c', 'abort', 'No vote arrives', LATER)], { filters: [lose({})] }),
    bank('How long to wait', [transfer, reports('c', 'commit', 'Δ is 100 ms and both votes arrive within 2Δ', 200)], {
      nodes: withDelay(100),
      filters: [slow({}, 99)],
    }),
    bank('How long to wait', [transfer, reports('c', 'abort', 'Δ is 2 ms and no vote arrives within 15Δ', 31)], {
      nodes: withDelay(2),
      filters: [lose({})],
    }),
    bank(
      'Sharing one timer',
      [
        transfer,
        wait(1),
        atP1(ODD_ID, read('p1.b')),
        ['t1', ODD_ID].map((tx) => reports('c', 'abort', 'No vote arrives', LATER, tx)),
      ],
      { filters: [lose({})] },
    ),
    bank(
      'Letting a late timer or vote change the decision',
      [
        transfer,
        never(decides('c', 't1', 'abort'), LATER, 'c has committed t1, so it should not abort it.'),
        mustNot(
          sends('c', both, { type: 'decision', outcome: 'abort' }),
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
      { filters: [noInquiries, slow({ from: 'p2' }, LATER)] },
    ),
  ]),
  ...lessonStep('B6', 'Finish', 'participant.ts', [
    bank('Carrying out a commit', [transfer, commits('p1'), hasBalance('p1.a', 70), acknowledges('It has committed')], {
      rules: [lab.acknowledgesToCoordinator],
    }),
    bank(
      'Carrying out a commit',
      [transfer, atP1('t2', add('p1.b', 1), read('p1.b'), add('p1.b', 2)), hasBalance('p1.b', 103), wait(SOON)],
      { rules: [lab.trueBalances] },
    ),
    bank('Acknowledging a commit that is not on disk', [transfer, acknowledges('It has committed')], {
      rules: [lab.acknowledgedIsRecorded],
    }),
    bank(
      'Carrying out an abort',
      [
        overdraft,
        reports('p1', 'abort', 'c has aborted'),
        mustNot(sendsMatching({ type: 'acknowledge' }), 'An abort should not be acknowledged.'),
      ],
      {
        rules: [
          lab.trueBalances,
          forcesAtMost('p1', 1, "p1 should write an abort's record lazily."),
          hasWritten('p1', (writes) => writes.length > 1, 'p1 recorded its yes, but not the abort.'),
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
        { filters: [lose({ type: 'decision', where: lab.isOf('t0') })], rules: [lab.trueStatus, lab.ac2NoReversal] },
      ),
    ),
    bank(
      'Mishandling a decision when you are not prepared',
      [transfer, acknowledges('It has committed'), wait(3 * delay), acknowledges('The commit has arrived again')],
      { filters: [twice({ type: 'decision' }, 3 * delay)], rules: [lab.trueBalances] },
    ),
    bank(
      'Mishandling a decision when you are not prepared',
      [
        begins('t1', { p1: [add('p1.a', -500)], p2: [add('p2.a', -500)] }),
        mustNot(output('p1'), 'p1 was never prepared, so it should not output `decided`.'),
      ],
      { filters: [slow({ from: 'p1' }, 3)] },
    ),
    // The played coordinator forgets the commit, and answers the copy of the vote with an abort.
    bank('Mishandling a decision when you are not prepared', [atP1('t1', add('p1.a', 1)), wait(5 * delay)], {
      nodes: amongPlayed('p1', LATER),
      filters: [twice({ type: 'vote' }, 4 * delay)],
      rules: [lab.ac2NoReversal, lab.trueBalances],
    }),
    ...[transfer, overdraft].map((begin) =>
      bank('Preparing a finished transaction again', [begin, wait(2 * SOON)], {
        filters: [twice({ type: 'prepare' }, SOON)],
        rules: [lab.sameVoteAgain],
      }),
    ),
  ]),
  ...lessonStep('B7', 'Refuse', 'participant.ts', [
    bank(
      'Remembering a refusal',
      [
        noVotes,
        refuse('p1'),
        mustNot(sendsMatching({ from: 'p1' }), 'p1 should send nothing until the prepare arrives.'),
        refuse('p1', 't2'),
        transfer,
        times(2, () => votes('t1', 'no', 'It was asked to refuse')),
        atP1('t2', read('p1.b')),
        votes('t2', 'no', 'It was asked to refuse'),
        atP1('t3', add('p1.a', 1)),
        votes('t3', 'yes', 'Only t1 and t2 were refused'),
      ],
      { filters: [twice({ type: 'prepare' }, 2)] },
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
        filters: [twice({ type: 'prepare' }, 4), slow({ type: 'vote' }, SOON)],
        rules: [...lab.guarantees, lab.trueStatus],
      },
    ),
    bank('Taking back a yes', [transfer, commits('p1'), refuse('p1'), wait(SOON)], {
      filters: [twice({ type: 'prepare' }, SOON)],
      rules: [lab.sameVoteAgain],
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
      { filters: [slow({ to: 'p1', type: 'prepare', nth: 1 }, SOON)] },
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
      { nodes: withDelay(100), filters: [slow({ to: 'p1', type: 'prepare' }, 1), slow({}, 95)] },
    ),
    bank('What the coordinator answers', [transfer, answers('c', 'commit', 'c has committed')], {
      filters: [noDecisions, onlyAsksCoordinator],
    }),
    bank('What the coordinator answers', [overdraft, answers('c', 'abort', 'c has aborted')], {
      filters: [noDecisions, onlyAsksCoordinator],
    }),
    bank('Giving an outcome while collecting votes', [begins('t1', lab.transfer(0, 's1.a', 's2.a')), wait(2 * delay)], {
      nodes: amongPlayed('c', 8),
      filters: [slow({ to: 's2', type: 'prepare' }, delay), lose({ type: 'acknowledge' })],
      rules: [lab.ac1Agreement, lab.ac3AllVotedYes],
    }),
    bank(
      'Acting on an answer',
      [transfer, reports('p1', 'commit', 'c answers `commit`', LATER), hasBalance('p1.a', 70), wait(4 * delay)],
      { filters: [noDecisions, onlyAsksCoordinator], rules: [lab.acknowledgedIsRecorded, lab.trueStatus] },
    ),
    bank('Acting on an answer', [overdraft, reports('p1', 'abort', 'c answers `abort`', LATER)], {
      filters: [noDecisions, onlyAsksCoordinator],
      rules: [lab.trueBalances, lab.trueStatus],
    }),
    bank('Acting on an answer', [atP1('t1', add('p1.a', 1)), wait(2 * LATER)], {
      nodes: amongPlayed('p1', LATER),
      filters: [noDecisions, twice({ type: 'inquire' }, 4 * delay)],
      rules: [lab.ac2NoReversal, lab.trueBalances],
    }),
    bank(
      'Giving up while in doubt',
      [
        begins('t1', lab.transfer(1, 'p1.a', 's1.a')),
        never(output('p1'), LATER, 'c has only answered `uncertain`, so p1 should not decide.'),
        times(2, () => inquires('c')),
      ],
      { nodes: amongPlayed('p1', 4 * LATER), filters: [lose({ to: 's1' })] },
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
        ).flat(),
      ],
      { filters: [lose({ type: 'acknowledge' })] },
    ),
    bank(
      'When to stop',
      [
        mixed,
        both.map((to) => tells(to, 'commit')),
        never(
          sendsMatching({ type: 'decision' }),
          2 * LATER,
          'Both writers acknowledge the commit, so c should not send it again.',
        ),
      ],
      { filters: [twice({ type: 'acknowledge' }, 2)] },
    ),
    bank(
      'When to stop',
      [
        transfer,
        tells('p1', 'commit'),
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
        tells('p1', 'commit', 2 * LATER),
      ],
      { filters: [lose({ to: 'p1', type: ['decision', 'answer'] }), twice({ type: 'acknowledge' }, 1)] },
    ),
    bank('Forcing the end record', [transfer, wait(4 * delay)], {
      rules: [forcesAtMost('c', 1, 'c should force only the commit record.')],
    }),
  ]),
];

// ── C. Recovery ─────────────────────────────────────────────────────────────────────────────────────────────────────

const threeWriters = begins('t1', lab.transfer(30, 'p2.a', 'p1.a', 'p3.a'));
/** p1 gets its prepare, and nothing else from c. */
const p1CutOff = lose({ from: 'c', to: 'p1', type: ['decision', 'answer'] });
/** c crashes while p2's prepare is held back. */
const halfBegun = [hold({ from: 'c', to: 'p2' }), transfer, wait(SOON), crash('c')];
const refuses = answers('p2', 'abort', 'p2 has not voted yes');

const recovery = [
  ...lessonStep('C1', 'Read the log', 'participant.ts', [
    bank(
      'Restoring a promise',
      [
        hold({ type: 'decision' }),
        mixed,
        wait(3),
        reboot('p1'),
        must(
          status('p1', ({ tx }) => tx.t1 === 'prepared'),
          "After the restart, p1's status should show t1 as prepared.",
        ),
        votes('t1', 'yes', 'The prepare has arrived again, and needs the same reads', { 'p1.b': 100 }),
        atP1('t2', add('p1.b', 1)),
        votes('t2', 'no', 't1 locked p1.b before the crash'),
        release({}),
        hasBalance('p1.a', 70),
      ],
      { filters: [noInquiries, twice({ type: 'prepare' }, SOON)], rules: [lab.trueStatus, lab.trueBalances] },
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
          ...reboot('p1'),
          hasBalance('p1.a', 65),
          reports('p1', 'abort', 'It is in the log'),
          reports('p1', 'commit', 'It is in the log', SOON, 't3'),
        ]).flat(),
        wait(4 * delay),
      ],
      { filters: [twice({ type: 'prepare' }, 7 * delay), noInquiries], rules: [lab.trueStatus, lab.sameVoteAgain] },
    ),
    bank(
      'Not asking after a restart',
      [
        transfer,
        atP1('t2', add('p1.b', 1)),
        wait(SOON),
        reboot('p1'),
        times(2, () => [inquires('c'), inquires('c', 't2')]).flat(),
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
        reboot('c'),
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
        wait(LATER),
        release({ to: 'c' }),
        answers('c', 'commit', 'Only p2 has acknowledged the commit'),
      ],
      { filters: [lose({ to: 'p1', type: 'decision' })] },
    ),
    bank(
      'Recovering the coordinator',
      [
        transfer,
        wait(4 * delay),
        reboot('c'),
        atP1('t2', add('p1.b', 1)),
        wait(4 * delay),
        reboot('c'),
        wait(LATER),
        atP1('t3', read('p1.a')),
        never(
          sendsMatching({ type: 'decision' }),
          LATER,
          'Every commit has been acknowledged, so c should have stopped sending decisions.',
        ),
      ],
      { rules: [lab.ac2NoReversal] },
    ),
    bank('Reporting reads that were lost', [mixed, wait(SOON), reboot('c')], {
      filters: [noDecisions],
      rules: [lab.allReadsOrNone],
    }),
    bank('Recovering the coordinator', [transfer, wait(2 * LATER), reboot('c'), wait(2 * LATER)], {
      filters: [lose({ type: 'acknowledge' })],
      rules: [resumesResending],
    }),
  ]),
  ...lessonStep('C2', 'Ask around', 'participant.ts', [
    bank('Whom to ask, and when', [threeWriters, times(3, () => ['p2', 'p3', 'c'].map((to) => inquires(to))).flat()], {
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
    bank('Losing the writers in a crash', [threeWriters, wait(SOON), reboot('p1'), inquires('p2'), inquires('p3')], {
      filters: [noDecisions, noInquiries],
    }),
  ]),
  ...lessonStep('C3', 'Answer other participants', 'participant.ts', [
    bank(
      'Passing on an outcome',
      [transfer, answers('p2', 'commit', 'p2 has committed'), reports('p1', 'commit', 'p2 has answered')],
      { filters: [p1CutOff] },
    ),
    bank('Passing on an outcome', [refuse('p3'), threeWriters, answers('p2', 'abort', 'p2 has aborted')], {
      filters: [p1CutOff, lose({ to: 'p3', type: 'inquire' })],
    }),
    bank('Where the acknowledgement goes', [transfer, wait(2 * LATER)], {
      filters: [p1CutOff],
      rules: [lab.acknowledgesToCoordinator],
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
    ...[halfBegun, [...refuse('p2'), ...halfBegun], [noVotes, overdraft, wait(SOON), crash('c')]].map((start) =>
      bank('Refusing without a forced record', [start, refuses], { rules: [lab.refusalIsRecorded] }),
    ),
    ...[[], reboot('p2')].map((meanwhile) =>
      bank('If you have not voted yes', [
        halfBegun,
        refuses,
        meanwhile,
        release({}),
        mustNot(
          sends('p2', 'c', { type: 'vote', vote: 'yes' }),
          'p2 has answered `abort`, so it should never vote yes on t1.',
        ),
      ]),
    ),
  ]),
];

export const stepChecks = [...storage, ...commit, ...recovery];
