/**
 * The checks of the lesson's steps. They earn no points, and tell you which step is next. Each relies on as little as
 * it can, so that a mistake in a later step does not fail an earlier one.
 */
import {
  type AnyProperty,
  type Instruction,
  lessonStep,
  type NodeId,
  type Script,
  script,
  times,
  type Watch,
  type WorldPlan,
  withHint,
} from '#course';
import type { Role, Status } from '../../messages.ts';
import * as raft from '../index.ts';

const { ask, reboot, expect, may, never, sends, wait, status } = script;
const { appendReply, becomes, heartbeat, preVote, preVoteReply, says, voteReply } = raft;

/** The shortest election timeout of s1, and its heartbeat interval, in ms. */
const TIMEOUT = 600;
const INTERVAL = 50;
/** How long to wait for a status that the last handler should have set, in ms. */
const AT_ONCE = 1;
/** How long to wait for a message, in ms. The specification allows an interval, and a tolerance of half as much. */
const SOON = 1.5 * INTERVAL;
/** By then s1 has timed out, even if it draws its timeouts from the wrong range. In ms. */
const LATER = 4 * TIMEOUT;

interface Setup extends raft.Setup {
  /** The number of servers, including s1. Default 3. */
  readonly size?: number;
  /** The vote that s1 has stored, along with `term`. Its log is then empty. */
  readonly votedFor?: NodeId;
  readonly requests?: WorldPlan['requests'];
}

/** s1 among its scripted peers p1, p2, …. `hint` is the title of the hint or the mistake that the check is about. */
function check(hint: string, setup: Setup, script: Script, properties: readonly AnyProperty[] = []) {
  const { size = 3, votedFor, requests = [], ...own } = setup;
  const timing = { electionTimeoutMin: TIMEOUT, electionTimeoutMax: 2 * TIMEOUT, heartbeatInterval: INTERVAL };
  const { plan } = raft.amongScripted(size, 100_000, { ...timing, ...own });
  const nodes = plan.nodes.map((node) => {
    if (node.id !== 's1' || votedFor === undefined) return node;
    return { ...node, storage: { keys: [['hardState', { currentTerm: own.term ?? 0, votedFor }]] as const, logs: [] } };
  });
  return withHint(hint, { protocol: raft.protocol, world: { plan: { ...plan, nodes, requests } }, properties, script });
}

/** For scripts that must know when s1 times out. */
const fixed = raft.timeout(TIMEOUT);
const hasVoted = { term: 5, votedFor: 'p2' };

const has = (actual: unknown, wanted: Partial<Status>): boolean =>
  Object.entries(wanted).every(([name, value]) => Object(actual)[name] === value);
const inWords = (fields: object): string =>
  Object.entries(fields)
    .map(([name, value]) => `${name}: ${value}`)
    .join(', ');

/** The status of s1 must change to one with these fields. `after` starts the sentence that says it did not. */
const shows = (wanted: Partial<Status>, after: string, within = AT_ONCE): Instruction =>
  expect(status('s1', wanted), within, `${after}, but its status does not say ${inWords(wanted)}.`);

/** These fields of the status must not change. */
const keeps = (wanted: Partial<Status>, after: string, within = AT_ONCE): Instruction =>
  never(
    status('s1', (it) => !has(it, wanted)),
    within,
    `${after}, so its status should still say ${inWords(wanted)}.`,
  );

const mustSend = (to: NodeId, fields: Parameters<typeof sends>[2], sentence: string): Instruction =>
  expect(sends('s1', to, fields), SOON, sentence);

const timesOut = (term: number, role: Role = 'candidate'): Script => [
  shows({ role, term }, 's1 heard nothing for a whole timeout', LATER),
  role === 'candidate' ? raft.asksForVotes(term) : raft.asksForVotes(term + 1, 'preVote'),
];

const wins = (term = 1, voters = ['p1']): Script => [
  timesOut(term),
  voters.map((voter) => says(voter, voteReply(term))),
  shows({ role: 'leader', leader: 's1' }, `With its own, s1 had ${voters.length + 1} votes, which is a majority`),
];

// ── A. Terms and votes ──────────────────────────────────────────────────────────────────────────────────────────────

/** By default the candidate's log is ahead of an empty one, so that only step C2 depends on how equal logs compare. */
const requestVote = (term: number, log = [1]) => raft.requestVote(term, log);

const grants = (candidate: NodeId, term: number, why: string, log?: number[]): Script => [
  says(candidate, requestVote(term, log)),
  mustSend(
    candidate,
    { type: 'voteReply', term, granted: true },
    `${why}, but s1 did not send ${candidate} its vote for term ${term}.`,
  ),
];

/** Silence counts as a refusal. */
const refuses = (candidate: NodeId, term: number, why: string, log?: number[]): Script => [
  says(candidate, requestVote(term, log)),
  never(sends('s1', candidate, { type: 'voteReply', granted: true }), SOON, `${why}, but s1 voted for ${candidate}.`),
];

const boot = lessonStep('A1', 'Boot', 'server.ts', [
  check('From storage to the status', { term: 5 }, [
    shows(
      { role: 'follower', term: 5, votedFor: null, leader: null },
      's1 booted with term 5 and no vote in its storage',
    ),
  ]),
  check('Restoring only the term', hasVoted, [shows(hasVoted, 's1 booted with a vote for p2 in its storage')]),
  check('From storage to the status', hasVoted, [
    reboot('s1'),
    shows({ ...hasVoted, role: 'follower', leader: null }, 's1 booted twice with a vote for p2 in its storage'),
  ]),
  check('Assuming that the record exists', {}, [
    shows({ term: 0, votedFor: null }, 's1 booted with nothing in its storage'),
  ]),
]);

/**
 * A server may put off the write until it reveals the term. So if s1 has lost the term in its first reboot, a heartbeat
 * follows, which it has to answer. Otherwise the run is over by then, and has run no code of a later step.
 */
const storesNewTerm = check(
  'Changing only the fields',
  { ...hasVoted, requests: [{ at: TIMEOUT / 2, node: 'p1', request: { to: 's1', message: heartbeat(20) } }] },
  [
    says('p1', appendReply(20, false)),
    reboot('s1'),
    shows({ term: 20 }, 's1 received a message from term 20', TIMEOUT),
    wait(SOON),
    reboot('s1'),
    expect(
      status('s1', (it) => has(it, { term: 20 }) && !has(it, { votedFor: 'p2' })),
      AT_ONCE,
      's1 had entered term 20, but after a restart it did not come back in that term, free of its old vote.',
    ),
  ],
);

/**
 * An `appendReply` runs no code of a later step. But a server may drop a reply that it does not await, so if the run is
 * not over by the time that s1 would be a candidate, a `voteReply` follows.
 */
const adoptsTerm = (hint: string, properties: AnyProperty[] = []) =>
  check(
    hint,
    {
      ...hasVoted,
      requests: [{ at: 2 * TIMEOUT + SOON, node: 'p1', request: { to: 's1', message: voteReply(20, false) } }],
    },
    [
      says('p1', appendReply(20, false)),
      shows({ role: 'follower', term: 20, leader: null }, 's1 received a reply from term 20', LATER),
    ],
    properties,
  );

const compareTerms = lessonStep('A2', 'Compare terms', 'server.ts', [
  adoptsTerm('Which term, and for which messages?'),
  adoptsTerm('Keeping the old vote', [raft.followsFigure2]),
  storesNewTerm,
  check(
    'Reacting to a term that is not newer',
    hasVoted,
    [5, 4].map((term) => [
      says('p1', appendReply(term, false)),
      keeps(hasVoted, `s1 received a reply from term ${term}, which is not newer than its own`),
    ]),
  ),
]);

const firstVote = grants('p1', 6, 'p1 was the first to ask');

const vote = lessonStep('A3', 'Vote', 'server.ts', [
  check(
    'From the request to the reply',
    { term: 5 },
    [grants('p2', 5, 'p2 was the first to ask'), firstVote],
    [raft.statusAgrees],
  ),
  check(
    'Replying before the vote is stored',
    { term: 6 },
    [firstVote, grants('p2', 7, 'p2 was the first to ask')],
    [raft.survivesCrashes],
  ),
  check('One vote per term', hasVoted, [
    refuses('p1', 5, 'The vote of s1 in term 5 had gone to p2'),
    keeps(hasVoted, 's1 had already voted when p1 asked'),
  ]),
  check('Refusing the same candidate', {}, [firstVote, grants('p1', 6, 'p1 asked again')]),
  check(
    'Voting in an older term',
    { term: 5 },
    [
      refuses('p1', 4, 'The request was from an older term'),
      keeps({ term: 5, votedFor: null }, 's1 received a request from an older term'),
      firstVote,
      refuses('p1', 5, 'The request was from an older term'),
    ],
    [raft.statusAgrees],
  ),
]);

const follows = (leader: NodeId, term: number): Script => [
  says(leader, heartbeat(term)),
  shows({ role: 'follower', term, leader }, `s1 received a heartbeat for term ${term} from ${leader}`),
];

const answers = (term: number, round: number): Script => {
  const reply = { term, success: true, round, matchIndex: 0 };
  return [
    says('p1', heartbeat(term, round)),
    mustSend('p1', { type: 'appendReply', ...reply }, `s1 did not answer its leader with ${inWords(reply)}.`),
  ];
};

const follow = lessonStep('A4', 'Follow', 'server.ts', [
  check('What a follower does', { term: 5 }, [follows('p1', 5), answers(5, 7), answers(6, 2), follows('p2', 7)]),
  check(
    'Clearing the vote on a heartbeat',
    {},
    [
      firstVote,
      says('p1', heartbeat(6)),
      keeps({ votedFor: 'p1' }, 's1 received a heartbeat from the term in which it had voted'),
    ],
    [raft.oneVotePerTerm],
  ),
  check(
    'Following an old leader',
    {},
    [
      follows('p1', 5),
      says('p2', heartbeat(4, 3)),
      keeps({ term: 5, leader: 'p1' }, 's1 received a heartbeat from an older term'),
    ],
    [raft.followsFigure2, raft.statusAgrees],
  ),
  check('Keeping the leader in a new term', {}, [follows('p1', 5), says('p2', requestVote(6))], [raft.statusAgrees]),
]);

const five = { size: 5 };
const fourPeers = ['p1', 'p2', 'p3', 'p4'];

const stands = (term: number): Script => [
  shows({ role: 'candidate', term, votedFor: 's1', leader: null }, 's1 heard nothing for a whole timeout', LATER),
  fourPeers.map((peer) =>
    mustSend(
      peer,
      { type: 'requestVote', term },
      `s1 stood in term ${term}, but did not ask ${peer} for a vote in that term.`,
    ),
  ),
];

const stand = lessonStep('A5', 'Stand', 'server.ts', [
  check('What a timeout changes', five, [
    stands(1),
    never(
      sends('s1', 's1', { type: 'requestVote' }),
      AT_ONCE,
      's1 sent its request to itself, and not only to its peers.',
    ),
  ]),
  check('What a timeout changes', five, [follows('p1', 5), stands(6)]),
  check(
    'Not storing your own vote',
    five,
    [stands(1), reboot('s1'), shows({ term: 1, votedFor: 's1' }, 's1 restarted after it stood in term 1')],
    [raft.termStoredFirst],
  ),
  check('Standing only once', five, [1, 2, 3].map(stands)),
  check(
    'Remaining a candidate after losing',
    { ...five, term: 5 },
    [timesOut(6), says('p2', heartbeat(5)), follows('p1', 6)],
    [raft.followsFigure2],
  ),
  check('Remaining a candidate after losing', five, [
    timesOut(1),
    says('p1', voteReply(4, false)),
    shows({ role: 'follower', term: 4, votedFor: null }, 'The candidate s1 received a reply from term 4'),
  ]),
]);

const stillCandidate = (why: string): Instruction => keeps({ role: 'candidate' }, why);

const win = lessonStep('A6', 'Win', 'server.ts', [
  ...[3, 2].map((size) => check('What is a majority?', { size }, wins(), [raft.electedByMajority])),
  check('What is a majority?', { size: 7 }, wins(1, ['p1', 'p2', 'p3']), [raft.electedByMajority]),
  ...[4, 5].map((size) => check('What is a majority?', { size }, wins(1, ['p1', 'p2']), [raft.electedByMajority])),
  check(
    'Counting refusals',
    {},
    [timesOut(1), says('p1', voteReply(1, false)), stillCandidate('p1 refused s1 its vote, and p2 has not answered')],
    [raft.electedByMajority],
  ),
  check(
    'Counting refusals',
    five,
    [timesOut(1), says('p1', voteReply(1, false)), says('p2', voteReply(1))],
    [raft.electedByMajority],
  ),
  check('Counting messages instead of voters', five, [
    timesOut(1),
    times(2, () => says('p1', voteReply(1))),
    stillCandidate('s1 received the vote of p1 twice, and has only two votes out of five'),
  ]),
  check('Counting a vote from an election that is over', {}, [
    timesOut(1),
    timesOut(2),
    says('p1', voteReply(1)),
    stillCandidate('s1 stands in term 2, and the vote of p1 was for term 1'),
  ]),
  check(
    'Counting a vote from an election that is over',
    five,
    [timesOut(1), says('p3', voteReply(1)), wins(2, ['p1', 'p2'])],
    [raft.electedByMajority],
  ),
  check('Counting a vote from an election that is over', {}, [
    timesOut(1),
    follows('p2', 1),
    says('p1', voteReply(1)),
    keeps({ role: 'follower' }, 's1 was no longer a candidate when the vote arrived'),
  ]),
  check('When no reply ever comes', { size: 1 }, [
    shows(
      { role: 'leader', term: 1, leader: 's1' },
      's1 is alone in its cluster, and a whole timeout has passed',
      LATER,
    ),
  ]),
  check('Stepping down', {}, [wins(), follows('p2', 2)]),
]);

// ── B. Timeouts and heartbeats ──────────────────────────────────────────────────────────────────────────────────────

const standsAfter = (why: string, within = LATER): Instruction =>
  expect(becomes('s1', 'candidate'), within, `${why}, but s1 did not start an election.`);
const manyElections = times(raft.DRAWS + 1, () => standsAfter('No server answered'));
/** The width of this range differs from its minimum, so that a formula cannot confuse the two. */
const drawing = { size: 2, electionTimeoutMax: 1.5 * TIMEOUT };

const drawATimeout = lessonStep('B1', 'Draw a timeout', 'server.ts', [
  check('Drawing only once', drawing, manyElections, [raft.randomTimeouts]),
  check('Drawing from the wrong range', drawing, manyElections, [
    raft.wholeRange,
    raft.noEarlyElection,
    raft.noLateElection,
  ]),
]);

const heartbeatTo = (peer: NodeId): Watch => sends('s1', peer, { type: 'appendEntries' });
const nextHeartbeat = may(heartbeatTo('p1'), SOON);
const emptyHeartbeat = { term: 6, prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 0 };

// Until B3, a leader's election timer may still run, so these checks end before it would fire.
const sendHeartbeats = lessonStep('B2', 'Send heartbeats', 'server.ts', [
  check('The first heartbeat', { term: 5 }, [
    wins(6),
    ['p1', 'p2'].map((peer) =>
      mustSend(
        peer,
        { type: 'appendEntries', ...emptyHeartbeat },
        `s1 won, but did not send ${peer} a heartbeat with ${inWords(emptyHeartbeat)}.`,
      ),
    ),
    never(heartbeatTo('s1'), AT_ONCE, 's1 sent a heartbeat to itself, and not only to its peers.'),
  ]),
  check('Setting the heartbeat timer only once', {}, [
    wins(),
    times(4, () =>
      ['p1', 'p2'].map((peer) =>
        expect(
          heartbeatTo(peer),
          SOON,
          `More than heartbeatInterval (${INTERVAL} ms) passed without a heartbeat for ${peer}.`,
        ),
      ),
    ),
  ]),
  check(
    'Sending too many heartbeats',
    {},
    [wins(), times(15, () => [nextHeartbeat, says('p1', appendReply(1))])],
    [raft.fewMessages],
  ),
]);

/** p1 replies once per interval for `ms`, and s1 must remain the leader throughout. */
const keepsLeading = (ms: number): Script =>
  times(ms / INTERVAL, () => [
    ask('p1', { to: 's1', message: appendReply(1) }),
    keeps({ role: 'leader' }, 's1 won term 1, and a majority keeps answering it', INTERVAL),
  ]);

/** Halfway through the first timeout, s1 receives a message that must not postpone its election. */
const keepsTimer = (message: Parameters<typeof says>[1], what: string, role: Role = 'candidate'): Script => [
  wait(TIMEOUT / 2),
  says('p1', message),
  expect(
    becomes('s1', role),
    TIMEOUT / 2 + SOON,
    `s1 had only received ${what}, but it did not time out ${TIMEOUT} ms after it booted.`,
  ),
];

const resetTheTimer = lessonStep('B3', 'Reset the election timer', 'server.ts', [
  check(
    'The two new resets',
    fixed,
    [times(3, () => says('p1', heartbeat(1), TIMEOUT / 2)), standsAfter('The leader fell silent')],
    [raft.noEarlyElection, raft.noLateElection],
  ),
  check(
    'The two new resets',
    { ...fixed, term: 6 },
    [wait(TIMEOUT / 2), firstVote, standsAfter('The candidate fell silent')],
    [raft.noEarlyElection, raft.noLateElection],
  ),
  check(
    'Resetting the timer on every message',
    { ...fixed, ...hasVoted },
    keepsTimer(heartbeat(4), 'an old heartbeat'),
  ),
  check(
    'Resetting the timer on every message',
    { ...fixed, ...hasVoted },
    keepsTimer(requestVote(5), 'a request that it had to refuse'),
  ),
  check('Leaving the election timer running on the leader', fixed, [
    wins(),
    nextHeartbeat,
    keepsLeading(1.5 * TIMEOUT),
  ]),
  check('Leaving the election timer running on the leader', { ...fixed, size: 1 }, [
    never(becomes('s1', 'leader', 2), 3 * TIMEOUT, 's1 led a cluster of one, but timed out and started term 2.'),
  ]),
  check('Stepping down without switching timers', fixed, [
    wins(),
    nextHeartbeat,
    says('p1', appendReply(2, false)),
    shows({ role: 'follower', term: 2, leader: null }, 'The leader s1 received a reply from term 2'),
    never(
      sends('s1', 'p1', { type: 'appendEntries', term: 2 }),
      2 * INTERVAL,
      's1 learned of term 2 from a reply, but sent a heartbeat in that term, which it has not won.',
    ),
    standsAfter('s1 stepped down, and then heard nothing for a whole timeout', TIMEOUT),
  ]),
]);

// ── C. The up-to-date rule ──────────────────────────────────────────────────────────────────────────────────────────

/** `log`: the terms of the entries that s1 has. */
const reports = (hint: string, log: number[], fields: { [name: string]: number }) =>
  check(hint, { term: 5, log }, [
    standsAfter('A whole timeout passed'),
    mustSend(
      'p1',
      { type: 'requestVote', ...fields },
      `The log of s1 ${raft.describeEnd(raft.endOf(log))}, but s1 sent no \`requestVote\` with ${inWords(fields)}.`,
    ),
  ]);

const reportLastEntry = lessonStep('C1', 'Report your last entry', 'server.ts', [
  reports('Counting entries from 0', [1, 1, 2, 3], { lastLogIndex: 4 }),
  reports('Sending your current term as the last term', [1, 1, 2, 3], { lastLogTerm: 3 }),
  reports('The empty log', [], { lastLogIndex: 0, lastLogTerm: 0 }),
  reports('Counting entries from 0', [2], { lastLogIndex: 1, lastLogTerm: 2 }),
]);

const withLog = { term: 12, log: [1, 1, 9] };
const refusesStaleLog = refuses('p1', 13, 'The log of p1 is shorter, and ends in an older term', [1]);

const compareLogs = lessonStep('C2', 'Compare logs', 'server.ts', [
  check('What to compare', withLog, [
    refusesStaleLog,
    grants('p2', 14, 'The log of p2 is longer, and ends in a later term', [1, 1, 9, 10]),
  ]),
  check('Letting length outweigh the term', withLog, [
    refuses('p1', 13, 'The log of p1 ends in an older term', [1, 1, 2, 2]),
    grants('p2', 14, 'The log of p2 ends in a later term', [1, 10]),
  ]),
  check('Refusing an equal log', withLog, grants('p1', 13, 'The two logs are equal', withLog.log)),
  check('Refusing an equal log', {}, grants('p1', 1, 'Both logs are empty', [])),
  check('What to compare', { term: 5, log: [1, 2, 2] }, [
    refuses('p1', 6, 'The log of p1 ends in the same term, and is shorter', [1, 2]),
    refuses('p1', 7, 'The log of p1 is empty', []),
    grants('p2', 8, 'The log of p2 ends in the same term, and is longer', [1, 2, 2, 2]),
  ]),
  check('Spending the vote on a refusal', withLog, [
    refusesStaleLog,
    shows({ term: 13, votedFor: null }, 's1 refused a candidate of term 13'),
  ]),
]);

// ── D ★. A stable leader ────────────────────────────────────────────────────────────────────────────────────────────

const asking = { ...fixed, term: 5, preVote: true };
const asks = timesOut(5, 'preCandidate');
const stillAsking = (why: string): Instruction => keeps({ role: 'preCandidate', term: 5 }, why);
const asksPeer = (peer: NodeId, fields: { [name: string]: number }): Instruction =>
  expect(
    sends('s1', peer, { type: 'preVote', ...fields }),
    TIMEOUT + SOON,
    `A timeout passed, but s1 sent ${peer} no \`preVote\` with ${inWords(fields)}.`,
  );

/** `term`: that of the voters. */
const winsPreVote = (term = 5, voters = ['p1']): Script => [
  asks,
  voters.map((voter) => says(voter, preVoteReply(term, 6))),
  shows({ term: 6, votedFor: 's1' }, 'A majority granted s1 a pre-vote for term 6'),
  mustSend('p1', { type: 'requestVote', term: 6 }, 's1 won its pre-vote, but did not ask p1 for a real vote.'),
];

const askFirst = lessonStep('D1', 'Ask first', 'server.ts', [
  check('What a timeout changes now', { ...asking, ...hasVoted }, [
    follows('p2', 5),
    shows(
      { role: 'preCandidate', ...hasVoted, leader: null },
      'With `preVote` on, s1 heard nothing for a whole timeout',
      LATER,
    ),
  ]),
  check(
    'What a timeout changes now',
    { ...asking, log: [1, 3] },
    ['p1', 'p2'].map((peer) => asksPeer(peer, { term: 6, lastLogIndex: 2, lastLogTerm: 3 })),
  ),
  check('Which answers count', asking, winsPreVote()),
  check('Dropping a reply from an older term', asking, winsPreVote(2)),
  check(
    'Counting pre-votes as votes',
    { ...asking, ...five },
    [winsPreVote(5, ['p1', 'p2']), says('p3', preVoteReply(5, 6)), says('p4', voteReply(6))],
    [raft.electedByMajority],
  ),
  check('Which answers count', { ...asking, size: 4 }, [
    asks,
    times(2, () => [says('p1', preVoteReply(5, 6)), stillAsking('Only p1 has granted s1 a pre-vote')]),
    says('p2', preVoteReply(5, 6, false)),
    stillAsking('p2 refused s1 a pre-vote, and p3 has not answered'),
    says('p3', preVoteReply(4, 5)),
    stillAsking('s1 is asking about term 6, and the answer of p3 was about term 5'),
    follows('p2', 5),
    says('p3', preVoteReply(5, 6)),
    keeps({ role: 'follower' }, 's1 was no longer a pre-candidate when the answer arrived'),
  ]),
  check('Which answers count', { ...asking, size: 1 }, [
    shows({ role: 'leader', term: 6 }, 's1 is alone in its cluster, and a whole timeout has passed', LATER),
  ]),
  check(
    'Asking only the first time',
    asking,
    times(2, () => asksPeer('p1', { term: 6 })),
  ),
  check('Asking only the first time', asking, [winsPreVote(), asksPeer('p1', { term: 7 })]),
  check(
    'Which answers count',
    { ...asking, ...five },
    [
      winsPreVote(5, ['p1', 'p2']),
      says('p1', voteReply(6)),
      timesOut(6, 'preCandidate'),
      says('p3', preVoteReply(6, 7)),
    ],
    [raft.preVoteFirst],
  ),
]);

const preVotes = (asked: number, log: number[], granted: boolean, which: string, asker = 'p1'): Script => [
  says(asker, preVote(asked, log)),
  mustSend(
    asker,
    { type: 'preVoteReply', term: 5, asked, granted },
    `s1 did not answer a pre-vote ${which} with ${inWords({ term: 5, asked, granted })}.`,
  ),
];

const answer = lessonStep('D2', 'Answer', 'server.ts', [
  check('Adopting the term of a pre-vote', asking, [
    says('p1', preVote(6)),
    keeps({ role: 'follower', term: 5, votedFor: null }, 's1 was only asked for a pre-vote'),
  ]),
  check('Adopting the term of a pre-vote', asking, [
    asks,
    says('p1', preVote(6)),
    stillAsking('s1 was only asked for a pre-vote'),
    says('p2', preVoteReply(8, 6, false)),
    shows({ role: 'follower', term: 8 }, 's1 received a `preVoteReply` from a server that really is in term 8'),
  ]),
  check('The reply', { ...asking, log: [1, 3] }, [
    preVotes(6, [1, 3], true, 'with a newer term and an equal log'),
    preVotes(9, [1, 3], true, 'with a much newer term and an equal log'),
    preVotes(4, [1, 3], false, 'for an older term'),
    preVotes(7, [1], false, 'from a server whose log is behind'),
  ]),
  check('The reply', { ...asking, ...hasVoted }, preVotes(5, [], false, 'for the term in which it had voted for p2')),
  check(
    'Letting your vote stand in the way',
    { ...asking, ...hasVoted },
    ['p1', 'p2'].map((asker) => preVotes(6, [], true, 'for the term after that of its vote', asker)),
  ),
  check('Resetting the timer for a pre-vote', asking, keepsTimer(preVote(6), 'a pre-vote', 'preCandidate')),
]);

const checking = { ...fixed, checkQuorum: true };

const ignoresCandidate = (why: string): Script => [
  refuses('p2', 2, why),
  keeps({ term: 1 }, `${why} when s1 was asked for its vote`),
];

const refusesPreVote = (why: string): Script => [
  says('p2', preVote(2)),
  never(sends('s1', 'p2', { type: 'preVoteReply', granted: true }), SOON, `${why}, but s1 granted p2 a pre-vote.`),
];

const stickWithLeader = lessonStep('D3', 'Stick with a live leader', 'server.ts', [
  check('Adopting the term before turning the candidate away', checking, [
    says('p1', heartbeat(1)),
    ignoresCandidate('A heartbeat had just arrived'),
  ]),
  check('Still granting pre-votes', { ...checking, preVote: true }, [
    follows('p1', 1),
    refusesPreVote('A heartbeat had just arrived'),
  ]),
  check('Forgetting the leader itself', checking, [
    wins(),
    ignoresCandidate('s1 was the leader'),
    refusesPreVote('s1 was the leader'),
  ]),
  check('Telling an old leader', { ...checking, term: 5 }, [
    says('p1', heartbeat(4)),
    mustSend(
      'p1',
      { type: 'appendReply', term: 5, success: false },
      's1 did not answer an old heartbeat with term: 5, success: false.',
    ),
  ]),
  check('When is a leader alive?', checking, [
    times(2, () => says('p1', heartbeat(1), TIMEOUT - 2 * SOON)),
    ignoresCandidate('The last heartbeat was less than electionTimeoutMin old'),
    follows('p2', 3),
    wait(TIMEOUT + SOON),
    grants('p1', 6, 'The leader had been silent for a whole timeout'),
  ]),
  check('When is a leader alive?', { ...checking, term: 5 }, [
    says('p2', heartbeat(4)),
    grants('p1', 6, 's1 had accepted no heartbeat since it booted'),
  ]),
]);

const resigns = (why: string): Instruction =>
  shows({ role: 'follower', leader: null }, `${why} for two timeouts`, 2 * TIMEOUT + SOON);
const neverAnswered = [wins(), resigns('The leader s1 got no reply')];

const checkTheQuorum = lessonStep('D4', 'Check the quorum', 'server.ts', [
  check(
    'From winning to resigning',
    checking,
    [neverAnswered, standsAfter('s1 stepped down, and then heard nothing')],
    [raft.statusAgrees],
  ),
  check('Clearing the vote when stepping down', checking, neverAnswered, [raft.followsFigure2]),
  check('Who has answered?', checking, [wins(), nextHeartbeat, keepsLeading(2.5 * TIMEOUT)]),
  check('Counting old replies', checking, [
    wins(),
    nextHeartbeat,
    keepsLeading(1.5 * TIMEOUT),
    resigns('After some replies, the leader s1 got none'),
  ]),
  check(
    'Who has answered?',
    { ...checking, size: 4, term: 5 },
    [wins(6, ['p1', 'p2']), times(10, () => [says('p1', appendReply(6)), says('p2', appendReply(5), TIMEOUT / 4)])],
    [raft.checkQuorum],
  ),
  check('Checking after stepping down', checking, [
    wins(),
    wait(TIMEOUT / 2),
    says('p2', heartbeat(2), TIMEOUT / 2 + SOON),
    refuses('p1', 3, 'The last heartbeat of the new leader was less than electionTimeoutMin old'),
  ]),
]);

export const stepChecks = [
  boot,
  compareTerms,
  vote,
  follow,
  stand,
  win,
  drawATimeout,
  sendHeartbeats,
  resetTheTimer,
  reportLastEntry,
  compareLogs,
  askFirst,
  answer,
  stickWithLeader,
  checkTheQuorum,
].flat();
