/**
 * The checks of the lesson's steps. They earn no points, and tell you which step is next. Each has one subject, and
 * names the hint or mistake in README.md that is about it. Your servers are s1, s2, …, and the test plays p1, p2, ….
 *
 * The checks of a finished part do not run, so a step that rewrites its code repeats those that it could break.
 */
import {
  type AnyProperty,
  type Instruction,
  lessonStep,
  type NodeId,
  type NodePlan,
  type Script,
  script,
  times,
  typed,
  type Watch,
  withHint,
} from '#course';
import * as raft from '../index.ts';

const {
  ask,
  crash,
  crashInside,
  expect,
  heal,
  hold,
  isolate,
  may,
  never,
  output,
  reboot,
  release,
  restart,
  sends,
  sendsMatching,
  wait,
} = script;
const { append, cas, gets, INTERVAL, MOMENT, PATIENCE, put, read, REPAIR, says, servers, tries } = raft;
const { whereMessage } = typed<raft.ReplicationTypes>();

const worldOf = (nodes: readonly NodePlan[]) =>
  raft.calm(nodes, 100_000, { network: { delay: raft.DELAY, fifo: true } });

const check = (hint: string, nodes: readonly NodePlan[], properties: readonly AnyProperty[], script: Script) =>
  withHint(hint, { protocol: raft.protocol, world: worldOf(nodes), properties, script });

/** A check in which p1 is a correct follower. It starts in term 1 with an empty log. */
function checkWithFollower(hint: string, setups: readonly raft.Setup[], script: Script) {
  const world = raft.withPlayedFollower(worldOf(servers(setups, 1)));
  return withHint(hint, { protocol: raft.protocol, world, script });
}

const noRules: readonly AnyProperty[] = [];

/** The terms of a log whose entries are all from one term. */
const entries = (count: number, term = 1): number[] => Array(count).fill(term);
const cluster = (size: number, setup: raft.Setup = {}) => servers(Array(size).fill(setup));
/** s1 with entries of these terms, and two scripted peers. */
const withLog = (log: readonly number[], setup: raft.Setup = {}) =>
  servers([{ term: log.at(-1) ?? 0, log, ...setup }], 2);

const isElected = (node: NodeId): Instruction =>
  expect(raft.becomes(node, 'leader'), REPAIR, `${node} should have won the election, but did not become leader.`);
/** Ends just after a heartbeat, so that the next one cannot pass for a request that is sent at once. */
const leads = [isElected('s1'), wait(INTERVAL + 3 * raft.DELAY)];

const success = (term: number, matchIndex: number): raft.AppendReply => ({
  type: 'appendReply',
  term,
  success: true,
  round: 0,
  matchIndex,
});
const refusal = (term: number, round = 0): raft.AppendReply => ({
  type: 'appendReply',
  term,
  success: false,
  round,
  matchIndex: 0,
});

/** s1 must answer the request that p1 has just sent. `request` describes it. */
function answers(
  request: string,
  fields: { readonly [name: string]: number | boolean },
  type = 'appendReply',
): Instruction {
  const listed = Object.entries(fields).map(([name, value]) => `${name}: ${value}`);
  const sentence = `s1 received ${request}, but sent no \`${type}\` with ${listed.join(', ')}.`;
  return expect(sends('s1', 'p1', { type, ...fields }), MOMENT, sentence);
}

/** s1 times out, and its vote request shows where its log ends. `why` starts the sentence. */
const logEndsAt = (lastLogIndex: number, lastLogTerm: number, why: string): Instruction =>
  expect(
    sends('s1', 'p1', { type: 'requestVote', lastLogIndex, lastLogTerm }),
    PATIENCE,
    `${why}, so its next \`requestVote\` should have had lastLogIndex ${lastLogIndex} and lastLogTerm ${lastLogTerm}.`,
  );

const leaderLog = [1, 3, 3, 3, 3, 3, 3];
const leader = raft.scriptedLeader('p1', 3, leaderLog);
const ofLeader = raft.messagesOf(3, leaderLog);
const annPuts = put('ann', 1, 'a');
const bobPuts = put('bob', 1, 'b');
/** The clients c1, c2, … each send s1 a command, in this order and well within one round trip. */
const burst = (count: number): Script => times(count, (i) => [wait(0.1), ask('s1', put(`c${i + 1}`, 1, 'c'))]);

const sendsCommandOf = (client: string, to = 's2'): Watch => ({
  kind: 'sent',
  match: { from: 's1', to, where: raft.carries(client) },
  fields: { type: 'appendEntries', entries: [{ command: { client } }] },
});
const sendsRequest = (to: NodeId, fits: (request: raft.AppendEntries) => boolean): Watch =>
  sendsMatching({
    from: 's1',
    to,
    type: 'appendEntries',
    where: whereMessage((it) => it.type === 'appendEntries' && fits(it)),
  });
/** The follower acknowledges at least this index. From C3 on, a no-op may add one to the index of a command. */
const acknowledges = (from: NodeId, index: number, type = 'appendReply'): Watch =>
  sendsMatching({ from, type, where: whereMessage((it) => raft.acknowledged(it) >= index) });

// ── A. Append and commit ────────────────────────────────────────────────────────────────────────────────────────────

const storeRules = [raft.consistencyCheck, raft.entriesStored, raft.durableBeforeReply];
const logRules = [...storeRules, raft.matchingEntriesKept];

const refusesMismatches = check('Checking only the length', withLog([1, 2, 2]), storeRules, [
  leader.sends(4, 5),
  answers('entry 5 before entry 4', { term: 3, success: false, matchIndex: 0 }),
  leader.sends(3, 4),
  answers('a request whose prevLogTerm differs from its log', { term: 3, success: false, matchIndex: 0 }),
  leader.sends(2, 2),
  answers('a heartbeat whose prevLogTerm differs from its log', { success: false }),
]);

const acceptEntries = lessonStep('A1', 'Accept entries', 'server.ts', [
  check('From the request to the reply', withLog([]), storeRules, [
    leader.sends(0, 1),
    answers('its first entry', { term: 3, success: true, matchIndex: 1, round: 1 }),
    never(sendsMatching({ from: 's1', type: 'appendReply' }), 1, 's1 answered one request twice.'),
    leader.sends(1, 1),
    answers('a heartbeat that matches its log', { success: true, matchIndex: 1 }),
  ]),
  check('From the request to the reply', withLog([1]), storeRules, [
    says('p1', { ...ofLeader.append(1, 3), round: 7 }),
    answers('entries 2 and 3', { success: true, matchIndex: 3, round: 7 }),
  ]),
  refusesMismatches,
  check('Checking only the length', withLog([1, 2]), storeRules, [
    raft.scriptedLeader('p1', 3, [1, 1, 3]).sends(2, 3),
    answers('a request whose prevLogTerm is lower than the term in its log', { success: false }),
  ]),
  check('From the request to the reply', withLog([]), noRules, [
    leader.sends(2, 3),
    answers('a request of round 3 that it must refuse', { round: 3 }),
  ]),
  check('Storing the entries', withLog([1, 2, 2]), logRules, [
    leader.sends(1, 2),
    answers('an entry that replaces one of its own', { success: true, matchIndex: 2 }),
    logEndsAt(2, 3, 's1 had to replace its entries 2 and 3 with one entry'),
  ]),
  check(
    'Truncating when nothing conflicts',
    withLog([1, 3, 3]),
    [raft.matchingEntriesKept],
    [
      leader.sends(0, 2),
      leader.sends(1, 1),
      logEndsAt(3, 3, 's1 had three entries, and received only late requests with nothing new'),
    ],
  ),
  check('Storing the entries', withLog([1, 2]), logRules, [
    raft.scriptedLeader('p1', 3, [1, 1, 3]).sends(0, 3),
    answers('an entry that it has, one that conflicts and a new one', { success: true, matchIndex: 3 }),
  ]),
  check('Acknowledging your whole log', withLog([1, 2, 2]), noRules, [
    leader.sends(1, 1),
    answers('a heartbeat that checks only the first of its three entries', { success: true, matchIndex: 1 }),
    leader.sends(0, 1),
    answers('a copy of the first of its three entries', { success: true, matchIndex: 1 }),
  ]),
  check(
    'What stays from lab 05',
    withLog([1], { term: 4 }),
    [raft.staleTermRefused],
    [leader.sends(1, 2), logEndsAt(1, 1, 's1 received entry 2 only from the leader of an older term')],
  ),
  ...[ofLeader.append(0, 1), ofLeader.append(2, 3)].map((request) =>
    check('What stays from lab 05', withLog([]), noRules, raft.keepsFollower([request, request, request])),
  ),
]);

const applyRules = [raft.followerCommit, raft.appliedInOrder];

const applies = (index: number): Instruction =>
  expect(
    output('s1', { type: 'applied', index }),
    MOMENT,
    `p1 told s1 that index ${index} is committed, but s1 did not output \`applied\` for it.`,
  );

const appliesAsFollower = check('From leaderCommit to applied', withLog([]), applyRules, [
  leader.sends(0, 2, 1),
  applies(1),
  leader.sends(2, 3, 2),
  applies(2),
]);

const apply = lessonStep('A2', 'Apply', 'server.ts', [
  appliesAsFollower,
  check('Applying only the last entry', withLog([]), applyRules, [leader.sends(0, 3, 3), [1, 2, 3].map(applies)]),
  check('Ignoring empty heartbeats', withLog([]), applyRules, [leader.sends(0, 1), leader.sends(1, 1, 1), applies(1)]),
  check('Committing to the end of your log', withLog([1, 2, 2]), applyRules, [leader.sends(1, 1, 3), applies(1)]),
  check('Committing to the end of your log', withLog([1, 2, 2]), applyRules, leader.sends(3, 3, 3)),
  check(
    'Only forwards',
    withLog([]),
    [...applyRules, raft.interfaceFollowed],
    [
      leader.sends(0, 4, 2),
      leader.sends(4, 4, 1),
      leader.sends(0, 1, 3),
      leader.sends(4, 4, 3),
      reboot('s1'),
      leader.sends(4, 4, 4),
      applies(4),
    ],
  ),
]);

const redirects = (fields: { readonly leader?: NodeId | null }, sentence: string): Script => [
  ask('s1', put('ann', 7, 'a')),
  expect(output('s1', { type: 'notLeader', client: 'ann', seq: 7, ...fields }), MOMENT, sentence),
];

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
      leader.sends(0, 0),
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

const sendRules = [raft.entriesSent, raft.interfaceFollowed];

const limitsRequests = check(
  'What a request contains',
  cluster(2, { term: 2, log: [1, 2], maxEntries: 2 }),
  sendRules,
  [leads, burst(4), wait(INTERVAL)],
);

const resendsWithHeartbeats = check('Sending an entry only once', cluster(2), noRules, [
  leads,
  hold({ to: 's2' }),
  expect(sendsMatching({ to: 's2', type: 'appendEntries' }), 2 * INTERVAL, 'The idle leader s1 sent s2 no heartbeat.'),
  tries('s1', annPuts),
  heal(),
  expect(sendsCommandOf('ann'), PATIENCE, 'The request with ann’s command was lost, but s1 did not send it again.'),
]);

const sendEntries = lessonStep('A4', 'Send entries', 'server.ts', [
  check('Getting the first entry out', cluster(3), noRules, [
    leads,
    ask('s1', annPuts),
    ['s2', 's3'].map((to) =>
      expect(sendsCommandOf('ann', to), PATIENCE, `The leader s1 received a command, but did not send it to ${to}.`),
    ),
  ]),
  limitsRequests,
  check('Waiting for the next heartbeat', cluster(2), noRules, [
    leads,
    ask('s1', annPuts),
    expect(sendsCommandOf('ann'), MOMENT, 'The idle leader s1 received a command, but did not send it at once.'),
  ]),
  resendsWithHeartbeats,
  check('What a request contains', servers([{}, { term: 1, log: [1] }], 1), sendRules, [
    leader.sends(0, 1, 1),
    isElected('s1'),
    expect(
      output('s2', { type: 'applied', index: 1 }),
      PATIENCE,
      'The new leader s1 knew that index 1 is committed, but s2 did not learn that from its `leaderCommit`.',
    ),
  ]),
  check('Setting nextIndex only once', withLog([]), sendRules, [
    raft.wins(1),
    raft.scriptedLeader('p1', 2, entries(6, 2)).sends(0, 6),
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
  raft.scriptedLeader('p3', 2, [2]).sends(0, 1),
  winsAmongFive(3),
  tries('s1', annPuts),
];

const continuesAtOnce = check('Continuing at once', cluster(2, { maxEntries: 1 }), noRules, [
  leads,
  burst(2),
  expect(
    sendsCommandOf('c2'),
    MOMENT,
    's2 acknowledged the first of two entries, but s1 did not send the last one at once.',
  ),
]);

const survivesLateReply = (lateReply: raft.AppendReply) =>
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

const catchesUpAtOnce = check(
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
    leads,
    tries('s1', annPuts),
    ask('s1', bobPuts),
    ['s2', 's3'].map((to) =>
      expect(sendsCommandOf('bob', to), PATIENCE, `${to} acknowledged ann’s command, but s1 did not move on to bob’s.`),
    ),
  ]),
  check('Taking matchIndex from your own log', cluster(2, { maxEntries: 1 }), sendRules, [
    leads,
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
  check('Sending after every reply', cluster(2), [raft.messagesPerCommand], [leads, tries('s1', annPuts)]),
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

const commitRules = [raft.commitByMajority, raft.fullMajorityCommits, raft.appliedInOrder];

const commits = (request: raft.ClientRequest, why: string): Script => [
  ask('s1', request),
  expect(raft.applies('s1', request), PATIENCE, `${why}, but s1 did not apply ${request.client}’s command.`),
];

const commitsAlone = check('Counting only when a reply arrives', cluster(1), commitRules, [
  leads,
  commits(annPuts, 's1 is a majority by itself'),
]);

const commit = lessonStep('A6', 'Commit', 'server.ts', [
  check(
    'From a reply to a commit',
    cluster(3),
    [raft.durableBeforeCommit],
    [
      crash('s3'),
      leads,
      ask('s1', annPuts),
      expect(
        raft.applies('s1', annPuts),
        MOMENT,
        's1 and s2 are a majority, but s1 did not apply ann’s command when s2 replied.',
      ),
      raft.mustApply('s2', annPuts),
    ],
  ),
  ...[4, 5].map((size) =>
    check('Finding the majority', cluster(size), commitRules, [
      leads,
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
    [isElected('s1'), commits(annPuts, 's1 had two old entries and a new one, and could copy them all to s2')],
  ),
  check('Sorting numbers as text', servers(Array(2).fill({ term: 1, log: entries(8) }), 1), commitRules, [
    leads,
    commits(annPuts, 's1 and s2 are a majority'),
    burst(2),
    commits(bobPuts, 's1 and s2 are still a majority beyond index 9'),
  ]),
  check('Finding the majority', servers([{}], 4), commitRules, [leadsAgain, says('p2', success(3, 2))]),
]);

// ── B. Persistence and catching up ──────────────────────────────────────────────────────────────────────────────────

/**
 * If the refusal that s1 has just sent has a hint, it must be accurate and point backwards. A design may do without
 * hints, or give other ones than the lesson's, as long as `repairsQuickly` passes.
 */
function hintFits(prevLogIndex: number, term: number | undefined, why: string): Instruction {
  const where = whereMessage(
    ({ conflictIndex = 0, conflictTerm }) => conflictIndex > prevLogIndex || (!!conflictTerm && conflictTerm !== term),
  );
  const ofTerm = term === undefined ? 'no conflictTerm' : `no conflictTerm other than ${term}`;
  const sentence = `${why}, so its hint should have had a conflictIndex of at most ${prevLogIndex}, and ${ofTerm}.`;
  return never(sendsMatching({ from: 's1', type: 'appendReply', where }), 1, sentence);
}

const repairsQuickly = (log: readonly number[]) =>
  check(
    'It takes both sides',
    servers([
      { term: 2, log: entries(14, 2) },
      { term: 1, log },
    ]),
    [raft.fewRoundTrips],
    [isElected('s1'), ask('s1', annPuts), raft.mustApply('s2', annPuts, REPAIR)],
  );

const giveHints = lessonStep('B1', 'Give hints', 'server.ts', [
  repairsQuickly([]),
  check(
    'A log that is too short',
    withLog([1, 2, 2]),
    noRules,
    [6, 4].map((index) => [
      leader.sends(index, index),
      hintFits(index, undefined, `s1 has no entry at index ${index}`),
    ]),
  ),
  check('Always naming the end of your log', withLog([1, 1, 1, 2, 2, 2]), noRules, [
    leader.sends(6, 6),
    hintFits(6, 2, 's1 has a conflicting entry from term 2 at index 6'),
    leader.sends(3, 3),
    hintFits(3, 1, 's1 has a conflicting entry from term 1 at index 3'),
  ]),
  repairsQuickly(entries(14)),
  check('Expecting a hint in every refusal', withLog([1, 1]), sendRules, [
    raft.wins(2),
    says('p1', refusal(2)),
    wait(INTERVAL),
  ]),
  withHint('Following a late hint too far', survivesLateReply({ ...refusal(2), conflictIndex: 1 })),
  ...[refusesMismatches, catchesUpAtOnce].map((it) => withHint('What stays from part A', it)),
]);

const sendBatches = lessonStep('B2', 'Send batches', 'server.ts', [
  check('Knowing what is in flight', cluster(2), noRules, [
    leads,
    hold({ from: 's2' }),
    ask('s1', annPuts),
    may(sendsCommandOf('ann'), MOMENT),
    ask('s1', bobPuts),
    never(sendsCommandOf('ann'), 1, 'ann’s command was in flight to s2, but s1 sent it again when bob’s arrived.'),
  ]),
  check(
    'Knowing what is in flight',
    cluster(2),
    [raft.bytesPerCommand],
    [leads, tries('s1', annPuts), burst(10), wait(MOMENT)],
  ),
  check('Starting the next batch', cluster(3), noRules, [
    leads,
    crash('s3'),
    burst(2),
    expect(sendsCommandOf('c2'), MOMENT, 's2 acknowledged a batch, but s1 did not send the waiting command at once.'),
    wait(3 * raft.DELAY),
    ask('s1', annPuts),
    expect(
      sendsCommandOf('ann'),
      MOMENT,
      's2 had acknowledged everything, but s1 did not send it a new command at once.',
    ),
  ]),
  check('Adding entries to a resent batch', cluster(2), noRules, [
    leads,
    hold({ from: 's2' }),
    times(4, (i) => [ask('s1', put(`c${i + 1}`, 1, 'c')), wait(INTERVAL)]),
    ask('s1', annPuts),
    heal('late'),
    // A heartbeat may account for a second copy.
    times(2, () => may(sendsCommandOf('ann'), raft.ARRIVED)),
    never(
      sendsCommandOf('ann'),
      1,
      'The replies to several heartbeats arrived together, and s1 sent ann’s command three times instead of once.',
    ),
  ]),
  ...[limitsRequests, resendsWithHeartbeats, continuesAtOnce, catchesUpAtOnce, commitsAlone].map((it) =>
    withHint('What stays from part A', it),
  ),
  check('Knowing what is in flight', servers([{}, {}], 1), sendRules, [
    leads,
    hold({ to: 's2' }),
    burst(4),
    wait(MOMENT),
    raft.scriptedLeader('p1', 2, [2]).sends(0, 1),
    heal(),
    leads,
    commits(annPuts, 's1 lost its term with a batch in flight, and has won another'),
  ]),
]);

// ── C. Clients ──────────────────────────────────────────────────────────────────────────────────────────────────────

/** Until C3, only `cas` shows what the store holds. The client is named after the value, so use each value once. */
function valueIs(value: string, why: string, node = 's1'): Script {
  const request = cas(`is-${value}`, 1, value, value);
  const sentence = `${why}, so x should be "${value}". But ${node} did not answer a \`cas\` from that value with "ok".`;
  return [ask(node, request), expect(raft.replies(node, request, 'ok'), PATIENCE, sentence)];
}

const withSuccessor = servers([{}, raft.timeout(400), {}]);
/** s2 applies what s1 has committed, and then replaces it. */
const failsOver = [wait(INTERVAL + MOMENT), crash('s1'), reboot('s3'), isElected('s2')];
const annAppends = append('ann', 1, 'a');
const noop = (_index: number, term: number): raft.Entry => ({ term, command: { type: 'noop' } });

const execute = lessonStep('C1', 'Execute', 'server.ts', [
  check(
    'Where the reply comes from',
    cluster(2),
    [raft.replyAfterApply],
    [leads, gets('s1', bobPuts, 'ok'), gets('s1', annPuts, 'ok')],
  ),
  check(
    'Where the reply comes from',
    withLog([]),
    noRules,
    says('p1', raft.messagesOf(1, [1], undefined, noop).append(0, 1, 1)),
  ),
  check('The three operations', cluster(1), noRules, [
    leads,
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
    leads,
    gets('s1', annAppends, 'ok'),
    valueIs('a', 'ann appended "a" to a new key'),
    gets('s1', cas('bob', 1, '', 'b', 'y'), 'ok'),
  ]),
  check('Using a plain object', cluster(1), noRules, [
    leads,
    gets('s1', cas('ann', 1, '', 'a', '__proto__'), 'ok'),
    gets('s1', cas('bob', 1, 'a', 'b', '__proto__'), 'ok'),
  ]),
  check('Executing only on the leader', withSuccessor, noRules, [
    leads,
    gets('s1', annAppends),
    failsOver,
    valueIs('a', 's2 applied ann’s append as a follower', 's2'),
  ]),
  check('Executing only on the leader', cluster(1), noRules, [
    leads,
    gets('s1', annAppends),
    reboot('s1'),
    leads,
    valueIs('a', 'ann appended "a" before s1 restarted'),
  ]),
  withHint('Where the reply comes from', appliesAsFollower),
]);

const retries = (request: raft.ClientRequest, result: string): Script => [
  ask('s1', request),
  expect(
    raft.replies('s1', request, result),
    PATIENCE,
    `${request.client} retried a command, but s1 did not reply with its original result, "${result}".`,
  ),
];

const keepSessions = lessonStep('C2', 'Keep sessions', 'server.ts', [
  check('Recognising a retry', cluster(1), noRules, [
    leads,
    times(2, () => tries('s1', annAppends)),
    valueIs('a', 'ann appended "a", and retried with the same seq'),
    times(2, () => tries('s1', append('ann', 2, 'b'))),
    valueIs('ab', 'ann then appended "b", and retried that too'),
  ]),
  check('Not repeating the saved result', cluster(1), noRules, [
    leads,
    gets('s1', cas('ann', 1, 'b', 'a'), 'failed'),
    gets('s1', cas('bob', 1, '', 'b'), 'ok'),
    retries(cas('ann', 1, 'b', 'a'), 'failed'),
    retries(cas('bob', 1, '', 'b'), 'ok'),
  ]),
  check('Skipping only an equal seq', cluster(1), noRules, [
    leads,
    times(2, () => [tries('s1', annAppends), tries('s1', append('ann', 2, 'b'))]),
    valueIs('ab', 'ann appended "a" and "b", and then late copies of both commands arrived'),
  ]),
  check('One session for each client', cluster(1), noRules, [
    leads,
    gets('s1', append('ann', 5, 'a')),
    times(2, () => gets('s1', append('__proto__', 9, 'b'))),
    gets('s1', append('bob', 1, 'c')),
    gets('s1', append('ann', 10, 'd')),
    valueIs('abcd', 'Three clients sent four different commands'),
  ]),
  check(
    'Checking when the request arrives',
    withSuccessor,
    [raft.appliedInOrder],
    [
      leads,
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
    leads,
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

const cyReads = read('cy', 1);
const deeReads = read('dee', 1);
/** s1 leads, and has committed an entry from its term, which sets x to "a". */
const serves = [leads, gets('s1', annPuts), wait(MOMENT)];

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
    check('Leaving the no-op uncommitted', cluster(size, { term: 1, log: [1] }), noRules, [leads, readsInherited('1')]),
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
    leader.sends(0, 2, 1),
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
    raft.scriptedLeader('p1', 2, [2]).sends(0, 1, 1),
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
const refusalConfirmsNothing = (hint: string, reply: raft.RaftMessage) =>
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
    leads,
    gets('s1', bobPuts),
    isolate('s2'),
    ask('s1', cyReads),
    holdsRead(cyReads, 's2 had confirmed only a read in an earlier term'),
  ]),
]);

// ── D ★. Snapshots ──────────────────────────────────────────────────────────────────────────────────────────────────

const compacting = { compactAfter: 2 };
/** Every applied entry is discarded, so the log is usually empty. */
const alwaysCompacting = { compactAfter: 1 };
const bobAppends = (count: number): Script => times(count, (i) => gets('s1', append('bob', i + 1, 'b')));

const takeSnapshots = lessonStep('D1', 'Take snapshots', 'server.ts', [
  check('When a snapshot is due', withLog([], compacting), [raft.logCompacted], leader.sends(0, 7, 5)),
  check('Discarding too early', withLog([], compacting), [raft.snapshotDurable], leader.sends(0, 7, 5)),
  check(
    'What goes into it',
    withLog([], compacting),
    [raft.snapshotLayout, raft.snapshotComplete],
    raft.scriptedLeader('p1', 3, [...entries(5), 2]).sends(0, 6, 5),
  ),
  check('Entries that are gone', withLog([], compacting), logRules, [
    leader.sends(0, 5, 5),
    leader.sends(5, 6, 5),
    answers('the entry that follows its snapshot', { success: true, matchIndex: 6 }),
    leader.sends(1, 3),
    leader.sends(0, 7),
    leader.sends(6, 7, 7),
    applies(7),
  ]),
  check('Entries that are gone', cluster(2, alwaysCompacting), sendRules, [
    leads,
    bobAppends(3),
    gets('s1', cyReads, 'bbb'),
  ]),
  check('Entries that are gone', servers([compacting, {}], 1), noRules, [leads, bobAppends(5), wait(INTERVAL)]),
  check('When a snapshot is due', cluster(1, compacting), [raft.logCompacted], [leads, bobAppends(8)]),
  check(
    'Reading the last term from an empty log',
    withLog([], compacting),
    [raft.staleLogRefused],
    [
      leader.sends(0, 5, 5),
      logEndsAt(5, 3, 's1 has applied all five of its entries'),
      says('p2', raft.requestVote(5, entries(6))),
    ],
  ),
  check(
    'Restoring only part of the state',
    cluster(1, alwaysCompacting),
    [raft.appliedInOrder],
    [
      leads,
      gets('s1', annAppends),
      bobAppends(2),
      reboot('s1'),
      leads,
      retries(annAppends, 'ok'),
      valueIs('abb', 's1 restarted after three appends, and ann retried the first'),
    ],
  ),
  check('Restoring only part of the state', withLog([], compacting), noRules, [
    leader.sends(0, 5, 5),
    reboot('s1'),
    logEndsAt(5, 3, 's1 restarted after it had applied five entries'),
  ]),
  check('When a snapshot is due', cluster(3), noRules, [
    leads,
    crash('s3'),
    gets('s1', annPuts),
    restart('s3'),
    expect(
      raft.applies('s3', annPuts),
      REPAIR,
      'compactAfter is null, so s1 should still have had the entry that s3 missed.',
    ),
  ]),
  check('Entries that are gone', withLog([1, 1, 1, 2], compacting), logRules, [
    raft.scriptedLeader('p1', 3, [1, 1, 1, 3]).sends(3, 3, 3),
    raft.scriptedLeader('p1', 3, [1, 1, 1, 3]).sends(4, 4, 3),
    answers('a heartbeat that conflicts with the entry after its snapshot', { success: false }),
  ]),
]);

const fallsBehind = (node: NodeId, commands: number): Script => [leads, isolate(node), bobAppends(commands), heal()];
const sendsSnapshot = sends('s1', 'p1', { type: 'installSnapshot', term: 2 });
const twoCompacting = [{ term: 1, ...compacting }, compacting];

const sendSnapshots = lessonStep('D2', 'Send a snapshot', 'server.ts', [
  checkWithFollower('When to send it', twoCompacting, [
    fallsBehind('p1', 5),
    hold({ type: 'installSnapshot' }),
    expect(
      sendsSnapshot,
      PATIENCE,
      'p1 missed five commands, and compactAfter is 2, but s1 sent it no `installSnapshot` for term 2.',
    ),
    heal(),
    expect(sendsSnapshot, REPAIR, 'The snapshot for p1 was lost, but s1 did not send it again.'),
  ]),
  check(
    'Sending your current store',
    servers(twoCompacting, 1),
    [raft.snapshotComplete],
    [leads, times(6, (i) => [gets('s1', append('bob', i + 1, 'b')), wait(INTERVAL)])],
  ),
  checkWithFollower('Using the reply', twoCompacting, [
    fallsBehind('p1', 5),
    may(sendsMatching({ type: 'snapshotReply' }), PATIENCE),
    crash('s2'),
    commits(annPuts, 'p1 acknowledged a snapshot, and makes a majority with s1'),
  ]),
  checkWithFollower(
    'When to send it',
    [{ term: 1, ...alwaysCompacting }, {}],
    [
      fallsBehind('p1', 1),
      crash('s2'),
      commits(annPuts, 'p1 lacked only the last entry of the snapshot, and makes a majority with s1'),
    ],
  ),
  refusalConfirmsNothing('Counting every snapshotReply', { type: 'snapshotReply', term: 2, round: 50, matchIndex: 0 }),
  check('Counting every snapshotReply', withLog([1, 2], compacting), sendRules, [
    raft.wins(3),
    says('p1', { type: 'snapshotReply', term: 1, round: 0, matchIndex: 3 }),
    never(output('s1', { type: 'applied' }), MOMENT, 's1 leads term 3, but counted a `snapshotReply` from term 1.'),
  ]),
]);

const installRules = [
  raft.snapshotInstalled,
  raft.snapshotDurable,
  raft.snapshotLayout,
  raft.durableBeforeReply,
  raft.interfaceFollowed,
  raft.appliedInOrder,
];
/** The server takes no snapshot of its own in a short script. */
const rarelyCompacting = { compactAfter: 30 };

const installSnapshots = lessonStep('D3', 'Install a snapshot', 'server.ts', [
  check('From the snapshot to the reply', withLog([], rarelyCompacting), installRules, [
    says('p1', { ...ofLeader.snapshot(3), round: 7 }),
    answers('a snapshot up to index 3', { term: 3, matchIndex: 3, round: 7 }, 'snapshotReply'),
    leader.sends(3, 4, 4),
    applies(4),
  ]),
  check(
    'Merging into the old state',
    withLog([], alwaysCompacting),
    [raft.snapshotComplete],
    [
      says('p1', raft.emptying.append(0, 1, 1)),
      says('p1', raft.emptying.snapshot(3)),
      // No-ops change nothing, so the server's next snapshot shows what it has installed.
      says('p1', raft.messagesOf(1, entries(6), undefined, noop).append(3, 6, 6)),
    ],
  ),
  check('Installing a late snapshot', withLog([], rarelyCompacting), installRules, [
    leader.sends(0, 4, 4),
    leader.sendsSnapshot(2),
    expect(acknowledges('s1', 2, 'snapshotReply'), MOMENT, 's1 did not acknowledge a snapshot that had nothing new.'),
    leader.sends(4, 5, 5),
    applies(5),
  ]),
  check('Keeping or deleting the wrong entries', withLog([1, 2, 2, 2], rarelyCompacting), installRules, [
    leader.sendsSnapshot(3),
    logEndsAt(3, 3, 'The log of s1 conflicted with a snapshot up to index 3'),
  ]),
  check('Keeping or deleting the wrong entries', withLog([1, 3, 3, 3], rarelyCompacting), installRules, [
    leader.sendsSnapshot(3),
    logEndsAt(4, 3, 's1 had four entries, and they matched a snapshot up to index 3'),
  ]),
  check('A snapshot is a heartbeat', withLog([1], { term: 4, ...rarelyCompacting }), installRules, [
    leader.sendsSnapshot(3),
    logEndsAt(1, 1, 's1 received a snapshot only from the leader of an older term'),
  ]),
  check('A snapshot is a heartbeat', withLog([], { term: 2, ...rarelyCompacting }), noRules, [
    raft.stands(3),
    raft.keepsFollower(Array(3).fill(ofLeader.snapshot(3))),
    redirects({ leader: 'p1' }, 's1 received snapshots from p1, but did not name p1 as its leader.'),
  ]),
  check(
    'A snapshot is a heartbeat',
    withLog([], rarelyCompacting),
    noRules,
    raft.keepsFollower(Array(3).fill(ofLeader.append(0, 1))),
  ),
]);

/** More effects than a handler needs before it stores a snapshot, including those on timers. */
const EFFECTS_MAX = 10;

/** s1 receives the snapshot again and again, and crashes one effect later each time. */
const crashesWhileInstalling = (index: number): Script =>
  times(EFFECTS_MAX, (i) => [crashInside('s1', i + 1), leader.sendsSnapshot(index), restart('s1'), wait(1)]);

const recover = lessonStep('D4', 'Recover from a crash while installing', 'server.ts', [
  ...[3, 1].map((index) =>
    check('Finishing the work', withLog([], rarelyCompacting), installRules, [
      crashesWhileInstalling(index),
      leader.sends(index, index + 1, index + 1),
      applies(index + 1),
    ]),
  ),
  check('Only discarding at boot', withLog([1, 2, 2, 2], rarelyCompacting), installRules, [
    crashesWhileInstalling(3),
    logEndsAt(3, 3, 'The log of s1 conflicted with a snapshot up to index 3'),
  ]),
  check('Repairing a log that is in order', withLog([1, 3, 3, 3], rarelyCompacting), installRules, [
    crashesWhileInstalling(3),
    logEndsAt(4, 3, 's1 had four entries, and they matched a snapshot up to index 3'),
  ]),
]);

export const stepChecks = [
  [acceptEntries, apply, takeCommands, sendEntries, trackFollowers, commit],
  [giveHints, sendBatches],
  [execute, keepSessions, reads, confirm],
  [takeSnapshots, sendSnapshots, installSnapshots, recover],
].flat(2);
