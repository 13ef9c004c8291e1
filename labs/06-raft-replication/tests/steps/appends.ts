/** The checks of the steps of part A: append and commit. */
import { lessonStep, type NodeId, type Script, script, times, typed, type Watch } from '#course';
import * as raft from '../index.ts';
import {
  acknowledges,
  annPuts,
  answers,
  bobPuts,
  burst,
  check,
  cluster,
  entries,
  expectAppliedIndex,
  expectCommitted,
  expectElected,
  isElected,
  leader,
  logEndsAt,
  logRules,
  noRules,
  ofLeader,
  redirects,
  refusal,
  sendRules,
  sendsCommandOf,
  storeRules,
  withLog,
} from './common.ts';

const { ask, crash, expect, heal, hold, never, output, reboot, release, sendsMatching, wait } = script;
const { INTERVAL, MOMENT, PATIENCE, put, REPAIR, says, servers, tries } = raft;
const { whereMessage } = typed<raft.ReplicationTypes>();

const success = (term: number, matchIndex: number): raft.AppendReply => ({
  type: 'appendReply',
  term,
  success: true,
  round: 0,
  matchIndex,
});

const sendsRequest = (to: NodeId, fits: (request: raft.AppendEntries) => boolean): Watch =>
  sendsMatching({
    from: 's1',
    to,
    type: 'appendEntries',
    where: whereMessage((it) => it.type === 'appendEntries' && fits(it)),
  });

export const refusesMismatches = check('Checking only the length', withLog([1, 2, 2]), storeRules, [
  leader.sendsEntries(4, 5),
  answers('entry 5 before entry 4', { term: 3, success: false, matchIndex: 0 }),
  leader.sendsEntries(3, 4),
  answers('a request whose prevLogTerm differs from its log', { term: 3, success: false, matchIndex: 0 }),
  leader.sendsEntries(2, 2),
  answers('a heartbeat whose prevLogTerm differs from its log', { success: false }),
]);

const acceptEntries = lessonStep('A1', 'Accept entries', 'server.ts', [
  check('From the request to the reply', withLog([]), storeRules, [
    leader.sendsEntries(0, 1),
    answers('its first entry', { term: 3, success: true, matchIndex: 1, round: 1 }),
    never(sendsMatching({ from: 's1', type: 'appendReply' }), 1, 's1 answered one request twice.'),
    leader.sendsEntries(1, 1),
    answers('a heartbeat that matches its log', { success: true, matchIndex: 1 }),
  ]),
  check('From the request to the reply', withLog([1]), storeRules, [
    says('p1', { ...ofLeader.append(1, 3), round: 7 }),
    answers('entries 2 and 3', { success: true, matchIndex: 3, round: 7 }),
  ]),
  refusesMismatches,
  check('Checking only the length', withLog([1, 2]), storeRules, [
    raft.scriptedLeader('p1', 3, [1, 1, 3]).sendsEntries(2, 3),
    answers('a request whose prevLogTerm is lower than the term in its log', { success: false }),
  ]),
  check('From the request to the reply', withLog([]), noRules, [
    leader.sendsEntries(2, 3),
    answers('a request of round 3 that it must refuse', { round: 3 }),
  ]),
  check('Storing the entries', withLog([1, 2, 2]), logRules, [
    leader.sendsEntries(1, 2),
    answers('an entry that replaces one of its own', { success: true, matchIndex: 2 }),
    logEndsAt(2, 3, 's1 had to replace its entries 2 and 3 with one entry'),
  ]),
  check(
    'Truncating when nothing conflicts',
    withLog([1, 3, 3]),
    [raft.matchingEntriesKept],
    [
      leader.sendsEntries(0, 2),
      leader.sendsEntries(1, 1),
      logEndsAt(3, 3, 's1 had three entries, and received only late requests with nothing new'),
    ],
  ),
  check('Storing the entries', withLog([1, 2]), logRules, [
    raft.scriptedLeader('p1', 3, [1, 1, 3]).sendsEntries(0, 3),
    answers('an entry that it has, one that conflicts and a new one', { success: true, matchIndex: 3 }),
  ]),
  check('Acknowledging your whole log', withLog([1, 2, 2]), noRules, [
    leader.sendsEntries(1, 1),
    answers('a heartbeat that checks only the first of its three entries', { success: true, matchIndex: 1 }),
    leader.sendsEntries(0, 1),
    answers('a copy of the first of its three entries', { success: true, matchIndex: 1 }),
  ]),
  check(
    'What stays from lab 05',
    withLog([1], { term: 4 }),
    [raft.staleTermRefused],
    [leader.sendsEntries(1, 2), logEndsAt(1, 1, 's1 received entry 2 only from the leader of an older term')],
  ),
  ...[ofLeader.append(0, 1), ofLeader.append(2, 3)].map((request) =>
    check('What stays from lab 05', withLog([]), noRules, raft.keepsFollower([request, request, request])),
  ),
]);

const applyRules = [raft.followerCommit, raft.appliedFromLog, raft.appliedInOrder];

export const appliesAsFollower = check('From leaderCommit to applied', withLog([]), applyRules, [
  leader.sendsEntries(0, 2, 1),
  expectAppliedIndex(1),
  leader.sendsEntries(2, 3, 2),
  expectAppliedIndex(2),
]);

const apply = lessonStep('A2', 'Apply', 'server.ts', [
  appliesAsFollower,
  check('Applying only the last entry', withLog([]), applyRules, [
    leader.sendsEntries(0, 3, 3),
    [1, 2, 3].map(expectAppliedIndex),
  ]),
  check('Ignoring empty heartbeats', withLog([]), applyRules, [
    leader.sendsEntries(0, 1),
    leader.sendsEntries(1, 1, 1),
    expectAppliedIndex(1),
  ]),
  check('Committing to the end of your log', withLog([1, 2, 2]), applyRules, [
    leader.sendsEntries(1, 1, 3),
    expectAppliedIndex(1),
  ]),
  check('Committing to the end of your log', withLog([1, 2, 2]), applyRules, leader.sendsEntries(3, 3, 3)),
  check(
    'Only forwards',
    withLog([]),
    [...applyRules, raft.interfaceFollowed],
    [
      leader.sendsEntries(0, 4, 2),
      leader.sendsEntries(4, 4, 1),
      leader.sendsEntries(0, 1, 3),
      leader.sendsEntries(4, 4, 3),
      reboot('s1'),
      leader.sendsEntries(4, 4, 4),
      expectAppliedIndex(4),
    ],
  ),
]);

const takeCommands = lessonStep('A3', 'Take commands', 'server.ts', [
  check('Who redirects', withLog([]), noRules, [
    redirects({}, 's1 is a follower, but did not answer ann with a `notLeader` that has her name and seq.'),
    logEndsAt(0, 0, 's1 received a command only as a follower'),
    redirects({}, 's1 is a candidate, but did not answer ann with `notLeader`.'),
  ]),
  check(
    'Naming the server that you voted for',
    withLog([]),
    [raft.clientsRedirected],
    [
      says('p2', raft.requestVote(3)),
      leader.sendsEntries(0, 0),
      redirects({ leader: 'p1' }, 's1 follows p1, but did not answer ann with a `notLeader` that names p1.'),
    ],
  ),
  check(
    'Storing the request itself',
    withLog([1]),
    [raft.leaderAppendOnly],
    [raft.wins(2), tries('s1', put('ann', 7, 'a'))],
  ),
  // Until A4, only a vote request shows how long a leader's log is. A fifth entry could be the no-op of C3.
  check('Appending', withLog([1, 1]), noRules, [
    raft.wins(2),
    burst(2),
    never(output('s1'), MOMENT, 'The leader s1 has the only copy of two commands, so it should output nothing yet.'),
    says('p1', raft.heartbeat(3)),
    expect(
      sendsMatching({
        from: 's1',
        type: 'requestVote',
        where: whereMessage((it) => it.lastLogIndex === 4 || it.lastLogIndex === 5),
      }),
      PATIENCE,
      's1 received two commands as leader, but its next `requestVote` did not show one new entry for each.',
    ),
  ]),
]);

export const limitsRequests = check(
  'What a request contains',
  cluster(2, { term: 2, log: [1, 2], maxEntries: 2 }),
  sendRules,
  [expectElected, burst(4), wait(INTERVAL)],
);

export const resendsWithHeartbeats = check('Sending an entry only once', cluster(2), noRules, [
  expectElected,
  hold({ to: 's2' }),
  expect(sendsMatching({ to: 's2', type: 'appendEntries' }), 2 * INTERVAL, 'The idle leader s1 sent s2 no heartbeat.'),
  tries('s1', annPuts),
  heal(),
  expect(sendsCommandOf('ann'), PATIENCE, 'The request with ann’s command was lost, but s1 did not send it again.'),
]);

const sendEntries = lessonStep('A4', 'Send entries', 'server.ts', [
  check('Getting the first entry out', cluster(3), noRules, [
    expectElected,
    ask('s1', annPuts),
    ['s2', 's3'].map((to) =>
      expect(sendsCommandOf('ann', to), PATIENCE, `The leader s1 received a command, but did not send it to ${to}.`),
    ),
  ]),
  limitsRequests,
  check('Waiting for the next heartbeat', cluster(2), noRules, [
    expectElected,
    ask('s1', annPuts),
    expect(sendsCommandOf('ann'), MOMENT, 'The idle leader s1 received a command, but did not send it at once.'),
  ]),
  resendsWithHeartbeats,
  check('What a request contains', servers([{}, { term: 1, log: [1] }], 1), sendRules, [
    leader.sendsEntries(0, 1, 1),
    isElected('s1'),
    expect(
      output('s2', { type: 'applied', index: 1 }),
      PATIENCE,
      'The new leader s1 knew that index 1 is committed, but s2 did not learn that from its `leaderCommit`.',
    ),
  ]),
  check('Setting nextIndex only once', withLog([]), sendRules, [
    raft.wins(1),
    raft.scriptedLeader('p1', 2, entries(6, 2)).sendsEntries(0, 6),
    raft.wins(3),
    expect(
      sendsRequest('p1', (it) => it.prevLogIndex >= 5),
      PATIENCE,
      's1 won a second term with six entries, but its requests did not start at the end of its log.',
    ),
  ]),
]);

const winsAmongFive = (term: number): Script => [raft.wins(term), says('p2', raft.voteReply(term))];
/** p1 acknowledges four entries of term 1. p3 replaces them in the log of s1, which then leads term 3. */
const leadsAgain = [
  winsAmongFive(1),
  burst(4),
  wait(MOMENT),
  says('p1', success(1, 4)),
  raft.scriptedLeader('p3', 2, [2]).sendsEntries(0, 1),
  winsAmongFive(3),
  tries('s1', annPuts),
];

export const continuesAtOnce = check('Continuing at once', cluster(2, { maxEntries: 1 }), noRules, [
  expectElected,
  burst(2),
  expect(
    sendsCommandOf('c2'),
    MOMENT,
    's2 acknowledged the first of two entries, but s1 did not send the last one at once.',
  ),
]);

export const survivesLateReply = (lateReply: raft.AppendReply) =>
  check('Backing up, but not too far', withLog(entries(3)), sendRules, [
    raft.wins(2),
    says('p1', success(2, 3)),
    says('p1', lateReply),
    never(
      sendsRequest('p1', (it) => it.prevLogIndex < 3),
      INTERVAL,
      'p1 had acknowledged index 3, but a late reply made s1 go back to an earlier index.',
    ),
  ]);

export const catchesUpAtOnce = check(
  'Continuing at once',
  servers([{ term: 1, log: entries(8), maxEntries: 1 }, {}]),
  noRules,
  [
    isElected('s1'),
    ask('s1', annPuts),
    expect(
      acknowledges('s2', 9),
      PATIENCE,
      's2 lacked nine entries, and did not get them in four heartbeat intervals.',
    ),
  ],
);

const trackFollowers = lessonStep('A5', 'Track each follower', 'server.ts', [
  check('Moving forwards', cluster(3, { maxEntries: 1 }), sendRules, [
    expectElected,
    tries('s1', annPuts),
    ask('s1', bobPuts),
    ['s2', 's3'].map((to) =>
      expect(sendsCommandOf('bob', to), PATIENCE, `${to} acknowledged ann’s command, but s1 did not move on to bob’s.`),
    ),
  ]),
  check('Taking matchIndex from your own log', cluster(2, { maxEntries: 1 }), sendRules, [
    expectElected,
    burst(4),
    expect(acknowledges('s2', 4), REPAIR, 's1 had four commands to send one by one, but s2 did not get them all.'),
  ]),
  check('Backing up, but not too far', servers([{ term: 2, log: [1, 2] }, { term: 2, log: [1, 2] }, {}]), sendRules, [
    isElected('s1'),
    ask('s1', annPuts),
    expect(acknowledges('s3', 3), REPAIR, 's3 started with an empty log, but s1 did not go back and fill it.'),
  ]),
  continuesAtOnce,
  catchesUpAtOnce,
  check('Sending after every reply', cluster(2), [raft.messagesPerCommand], [expectElected, tries('s1', annPuts)]),
  check(
    'Sending after every reply',
    withLog([1]),
    [raft.messagesPerCommand],
    [raft.wins(2), ask('s1', annPuts), times(8, () => says('p1', success(2, 1)))],
  ),
  ...[success(2, 1), { ...refusal(2), conflictIndex: 1 }].map(survivesLateReply),
  check('Using replies from another term', withLog([1, 2]), sendRules, [
    raft.wins(3),
    says('p1', success(1, 5)),
    never(
      sendsRequest('p1', (it) => it.prevLogIndex >= 5),
      INTERVAL,
      's1 leads term 3, but used a reply from term 1.',
    ),
    says('p2', refusal(4)),
    never(
      sendsRequest('p2', (it) => it.term === 4),
      MOMENT,
      'A refusal ended the term of s1, but it sent another request.',
    ),
  ]),
  check('Using replies from another term', servers([{}], 4), sendRules, [
    leadsAgain,
    says('p1', { ...refusal(3), conflictIndex: 1 }),
    never(
      sendsRequest('p1', (it) => it.prevLogIndex >= 4),
      INTERVAL,
      's1 leads term 3, but used a matchIndex from term 1.',
    ),
  ]),
]);

const commitRules = [raft.commitByMajority, raft.fullMajorityCommits, raft.appliedFromLog, raft.appliedInOrder];

export const commitsAlone = check('Counting only when a reply arrives', cluster(1), commitRules, [
  expectElected,
  expectCommitted(annPuts, 's1 is a majority by itself'),
]);

const commit = lessonStep('A6', 'Commit', 'server.ts', [
  check(
    'From a reply to a commit',
    cluster(3),
    [raft.durableBeforeCommit],
    [
      crash('s3'),
      expectElected,
      ask('s1', annPuts),
      expect(
        raft.applies('s1', annPuts),
        MOMENT,
        's1 and s2 are a majority, but s1 did not apply ann’s command when s2 replied.',
      ),
      raft.expectApplied('s2', annPuts),
    ],
  ),
  ...[4, 5].map((size) =>
    check('Finding the majority', cluster(size), commitRules, [
      expectElected,
      hold({ from: ['s2', 's3', 's5'] }),
      ask('s1', annPuts),
      wait(INTERVAL + MOMENT),
      release({ from: 's2' }),
      expect(
        raft.applies('s1', annPuts),
        PATIENCE,
        `Three of ${size} servers had ann’s command, but s1 did not apply it.`,
      ),
    ]),
  ),
  commitsAlone,
  check(
    'Counting copies of an old entry',
    servers([{ term: 2, log: [1, 2], maxEntries: 1 }, {}], 1),
    [raft.ownTermCommit, ...commitRules],
    [isElected('s1'), expectCommitted(annPuts, 's1 had two old entries and a new one, and could copy them all to s2')],
  ),
  check('Sorting numbers as text', servers(Array(2).fill({ term: 1, log: entries(8) }), 1), commitRules, [
    expectElected,
    expectCommitted(annPuts, 's1 and s2 are a majority'),
    burst(2),
    expectCommitted(bobPuts, 's1 and s2 are still a majority beyond index 9'),
  ]),
  check('Finding the majority', servers([{}], 4), commitRules, [leadsAgain, says('p2', success(3, 2))]),
]);

export const checksOfA = [acceptEntries, apply, takeCommands, sendEntries, trackFollowers, commit].flat();
