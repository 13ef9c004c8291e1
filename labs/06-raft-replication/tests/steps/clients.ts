/** The checks of the steps of part C: clients. */
import { type Instruction, lessonStep, type Script, script, times, withHint } from '#course';
import * as raft from '../index.ts';
import { appliesAsFollower, resendsWithHeartbeats } from './appends.ts';
import {
  annAppends,
  annPuts,
  bobPuts,
  check,
  cluster,
  cyReads,
  expectElected,
  isElected,
  leader,
  noop,
  noRules,
  refusal,
  retries,
  valueIs,
  withLog,
} from './common.ts';

const { ask, crash, expect, heal, hold, isolate, never, reboot, release, wait } = script;
const { append, cas, gets, INTERVAL, MOMENT, PATIENCE, put, read, says, servers, tries } = raft;

const withSuccessor = servers([{}, raft.timeout(400), {}]);
/** s2 applies what s1 has committed, and then replaces it. */
const failsOver = [wait(INTERVAL + MOMENT), crash('s1'), reboot('s3'), isElected('s2')];

const execute = lessonStep('C1', 'Execute', 'server.ts', [
  check(
    'Where the reply comes from',
    cluster(2),
    [raft.replyAfterApply],
    [expectElected, gets('s1', bobPuts, 'ok'), gets('s1', annPuts, 'ok')],
  ),
  check(
    'Where the reply comes from',
    withLog([]),
    noRules,
    says('p1', raft.messagesOf(1, [1], undefined, noop).append(0, 1, 1)),
  ),
  check('The three operations', cluster(1), noRules, [
    expectElected,
    gets('s1', annPuts, 'ok'),
    gets('s1', append('bob', 1, 'b'), 'ok'),
    valueIs('ab', 'ann put "a", and bob appended "b"'),
    gets('s1', cas('cy', 1, 'ab', 'c'), 'ok'),
    gets('s1', cas('dee', 1, '', 'd'), 'failed'),
    valueIs('c', 'One `cas` set x to "c", and the next one failed'),
    gets('s1', put('eve', 1, 'e'), 'ok'),
    gets('s1', put('fay', 1, 'f', 'y'), 'ok'),
    valueIs('e', 'eve put "e", and fay wrote another key'),
  ]),
  check('Forgetting the initial value', cluster(1), noRules, [
    expectElected,
    gets('s1', annAppends, 'ok'),
    valueIs('a', 'ann appended "a" to a new key'),
    gets('s1', cas('bob', 1, '', 'b', 'y'), 'ok'),
  ]),
  check('Using a plain object', cluster(1), noRules, [
    expectElected,
    gets('s1', cas('ann', 1, '', 'a', '__proto__'), 'ok'),
    gets('s1', cas('bob', 1, 'a', 'b', '__proto__'), 'ok'),
  ]),
  check('Executing only on the leader', withSuccessor, noRules, [
    expectElected,
    gets('s1', annAppends),
    failsOver,
    valueIs('a', 's2 applied ann’s append as a follower', 's2'),
  ]),
  check('Executing only on the leader', cluster(1), noRules, [
    expectElected,
    gets('s1', annAppends),
    reboot('s1'),
    expectElected,
    valueIs('a', 'ann appended "a" before s1 restarted'),
  ]),
  withHint('Where the reply comes from', appliesAsFollower),
]);

const keepSessions = lessonStep('C2', 'Keep sessions', 'server.ts', [
  check('Recognising a retry', cluster(1), noRules, [
    expectElected,
    times(2, () => tries('s1', annAppends)),
    valueIs('a', 'ann appended "a", and retried with the same seq'),
    times(2, () => tries('s1', append('ann', 2, 'b'))),
    valueIs('ab', 'ann then appended "b", and retried that too'),
  ]),
  check('Not repeating the saved result', cluster(1), noRules, [
    expectElected,
    gets('s1', cas('ann', 1, 'b', 'a'), 'failed'),
    gets('s1', cas('bob', 1, '', 'b'), 'ok'),
    retries(cas('ann', 1, 'b', 'a'), 'failed'),
    retries(cas('bob', 1, '', 'b'), 'ok'),
  ]),
  check('Skipping only an equal seq', cluster(1), noRules, [
    expectElected,
    times(2, () => [tries('s1', annAppends), tries('s1', append('ann', 2, 'b'))]),
    valueIs('ab', 'ann appended "a" and "b", and then late copies of both commands arrived'),
  ]),
  check('One session for each client', cluster(1), noRules, [
    expectElected,
    gets('s1', append('ann', 5, 'a')),
    times(2, () => gets('s1', append('__proto__', 9, 'b'))),
    gets('s1', append('bob', 1, 'c')),
    gets('s1', append('ann', 10, 'd')),
    valueIs('abcd', 'Three clients sent four different commands'),
  ]),
  check(
    'Checking when the request arrives',
    withSuccessor,
    [raft.appliedFromLog, raft.appliedInOrder],
    [
      expectElected,
      ask('s1', annAppends),
      tries('s1', annAppends),
      valueIs('a', 'ann retried her append before it was committed'),
      failsOver,
      gets('s2', annAppends, 'ok'),
      gets('s2', append('bob', 1, 'b')),
      valueIs('ab', 'ann retried her append at the next leader, and bob appended "b"', 's2'),
    ],
  ),
  check('Answering an older command with the saved result', cluster(1), noRules, [
    expectElected,
    gets('s1', annPuts, 'ok'),
    gets('s1', cas('ann', 2, 'b', 'c'), 'failed'),
    ask('s1', annPuts),
    never(
      raft.replies('s1', annPuts, 'failed'),
      MOMENT,
      's1 answered a late copy of ann’s put with "failed", which is the result of her next command.',
    ),
  ]),
]);

const deeReads = read('dee', 1);
/** s1 leads, and has committed an entry from its term, which sets x to "a". */
const serves = [expectElected, gets('s1', annPuts), wait(MOMENT)];

/** A new leader may drop a read, so the client asks twice. Old entries append their terms to the key k. */
const readsInherited = (value: string): Script => [
  tries('s1', read('cy', 1, 'k')),
  wait(INTERVAL),
  ask('s1', read('cy', 2, 'k')),
  expect(
    raft.replies('s1', read('cy', 2), value),
    PATIENCE,
    `Entries from earlier terms set k to "${value}", but the idle leader s1 did not answer a read with that value.`,
  ),
];

const answersReadsOnce = [
  serves,
  gets('s1', cyReads, 'a'),
  gets('s1', read('dee', 1, 'y'), ''),
  never(raft.replies('s1', cyReads), INTERVAL, 'cy asked once, but s1 answered the read again.'),
];

const reads = lessonStep('C3', 'Read', 'server.ts', [
  check('From a read to its reply', servers([{}, {}], 1), noRules, answersReadsOnce),
  check('Answering reads only when a reply arrives', cluster(1), noRules, answersReadsOnce),
  check(
    'Who answers a read',
    cluster(2),
    [raft.clientsRedirected, raft.readsWithoutWrites, raft.leaderAppendOnly],
    [serves, tries('s2', cyReads), gets('s1', cyReads), gets('s1', deeReads)],
  ),
  ...[2, 1].map((size) =>
    check('Leaving the no-op uncommitted', cluster(size, { term: 1, log: [1] }), noRules, [
      expectElected,
      readsInherited('1'),
    ]),
  ),
  check('From a read to its reply', cluster(2), noRules, [
    isElected('s1'),
    ask('s1', cyReads),
    wait(PATIENCE),
    ask('s1', deeReads),
    never(
      raft.replies('s1', cyReads),
      MOMENT,
      's1 held cy’s read until another read arrived, long after its first commit.',
    ),
  ]),
  // s2 catches up one entry at a time, so from C4 on it confirms the read before the no-op is committed.
  check('Reading before your own first commit', servers([{ maxEntries: 1 }, {}], 1), noRules, [
    leader.sendsEntries(0, 2, 1),
    isElected('s1'),
    ask('s1', read('cy', 1, 'k')),
    never(
      raft.replies('s1', cyReads, '1'),
      PATIENCE,
      'The new leader s1 answered a read with "1". Its second entry may have been committed, and makes that "13".',
    ),
  ]),
  check('Reading before your own first commit', servers([{}, {}], 1), noRules, [
    serves,
    hold({ type: 'appendReply' }),
    says('p1', raft.heartbeat(2)),
    isElected('s1'),
    ask('s1', cyReads),
    never(
      raft.replies('s1', cyReads),
      MOMENT,
      's1 won a second term, and answered a read before it had committed in that term.',
    ),
  ]),
  check('Reading before your own first commit', withLog([]), noRules, [
    raft.wins(1),
    tries('s1', cyReads),
    raft.scriptedLeader('p1', 2, [2]).sendsEntries(0, 1, 1),
    never(raft.replies('s1', cyReads), MOMENT, 's1 had stopped leading, but answered a read from its store.'),
  ]),
  withHint('Heartbeats after the no-op', resendsWithHeartbeats),
]);

const holdsRead = (request: raft.ClientRequest, why: string): Instruction =>
  never(raft.replies('s1', request), INTERVAL + MOMENT, `s1 answered ${request.client}’s read, although ${why}.`);
const answersRead = (request: raft.ClientRequest, why: string): Instruction =>
  expect(
    raft.replies('s1', request, 'a'),
    PATIENCE,
    `${why}, but s1 did not answer ${request.client}’s read with "a".`,
  );

/** s2's replies confirm cy's read. They arrive after dee's read, of which s2 hears nothing. */
const confirmsFirstRead = [
  serves,
  hold({ from: 's2' }),
  ask('s1', cyReads),
  wait(INTERVAL + MOMENT),
  hold({ to: 's2' }),
  tries('s1', deeReads),
  release({ from: 's2' }),
];

/** Of five servers, only s1 and s4 confirm a read. p1 sends this refusal. */
export const refusalConfirmsNothing = (hint: string, reply: raft.RaftMessage) =>
  check(hint, servers([{ term: 1 }, {}, {}, {}], 1), noRules, [
    serves,
    isolate('s2', 's3'),
    ask('s1', cyReads),
    says('p1', reply),
    holdsRead(cyReads, 'only s1 and s4 of five servers had confirmed it, and p1 had refused an old request'),
  ]);

const confirm = lessonStep('C4', 'Confirm that you still lead', 'server.ts', [
  check('A round for each read', cluster(3), noRules, [
    serves,
    isolate('s1'),
    ask('s1', cyReads),
    holdsRead(cyReads, 'it was cut off from both followers'),
    heal('late'),
    answersRead(cyReads, 'The followers became reachable again'),
  ]),
  check('Counting confirmations', cluster(4), noRules, [
    serves,
    hold({ from: ['s3', 's4'] }),
    ask('s1', cyReads),
    holdsRead(cyReads, 'only two of the four servers had confirmed it'),
    release({ from: 's3' }),
    answersRead(cyReads, 'Three of the four servers confirmed that s1 leads'),
  ]),
  check('Counting replies to earlier requests', cluster(2), noRules, [
    confirmsFirstRead,
    holdsRead(deeReads, 's2 had replied only to requests from before that read'),
  ]),
  check('Waiting for the wrong round', cluster(2), noRules, [
    confirmsFirstRead,
    answersRead(cyReads, 's2 confirmed the first of two reads'),
    tries('s1', read('eve', 1)),
    heal(),
    answersRead(deeReads, 'The heartbeats for a read were lost, and s2 confirmed later ones'),
  ]),
  refusalConfirmsNothing('Counting a refusal', refusal(2, 50)),
  check('Counting confirmations', servers([{}, {}], 1), noRules, [
    serves,
    gets('s1', deeReads),
    says('p1', raft.heartbeat(2)),
    expectElected,
    gets('s1', bobPuts),
    isolate('s2'),
    ask('s1', cyReads),
    holdsRead(cyReads, 's2 had confirmed only a read in an earlier term'),
  ]),
]);

export const checksOfC = [execute, keepSessions, reads, confirm].flat();
