/** The checks of the steps of part A: terms and votes. */
import { type AnyProperty, type Instruction, lessonStep, type Script, script, times } from '#course';
import * as raft from '../index.ts';
import {
  AT_ONCE,
  check,
  expectSent,
  expectWin,
  firstVote,
  five,
  follows,
  grants,
  has,
  hasVoted,
  inWords,
  keeps,
  LATER,
  refuses,
  requestVote,
  SOON,
  shows,
  TIMEOUT,
  timesOut,
} from './common.ts';

const { reboot, expect, never, sends, wait, status } = script;
const { appendReply, heartbeat, says, voteReply } = raft;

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

const answers = (term: number, round: number): Script => {
  const reply = { term, success: true, round, matchIndex: 0 };
  return [
    says('p1', heartbeat(term, round)),
    expectSent('p1', { type: 'appendReply', ...reply }, `s1 did not answer its leader with ${inWords(reply)}.`),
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
    [raft.oneVotePerTerm, raft.voteKept],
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

const fourPeers = ['p1', 'p2', 'p3', 'p4'];

const stands = (term: number): Script => [
  shows({ role: 'candidate', term, votedFor: 's1', leader: null }, 's1 heard nothing for a whole timeout', LATER),
  fourPeers.map((peer) =>
    expectSent(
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
  ...[3, 2].map((size) => check('What is a majority?', { size }, expectWin(), [raft.electedByMajority])),
  check('What is a majority?', { size: 7 }, expectWin(1, ['p1', 'p2', 'p3']), [raft.electedByMajority]),
  ...[4, 5].map((size) => check('What is a majority?', { size }, expectWin(1, ['p1', 'p2']), [raft.electedByMajority])),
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
    [timesOut(1), says('p3', voteReply(1)), expectWin(2, ['p1', 'p2'])],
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
  check('Stepping down', {}, [expectWin(), follows('p2', 2)]),
]);

export const checksOfA = [boot, compareTerms, vote, follow, stand, win].flat();
