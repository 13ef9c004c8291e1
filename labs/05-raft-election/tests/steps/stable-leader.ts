/** The checks of the steps of part D ★: a stable leader. */
import { type Instruction, lessonStep, type NodeId, type Script, script, times } from '#course';
import * as raft from '../index.ts';
import {
  check,
  expectSent,
  expectWin,
  five,
  fixed,
  follows,
  grants,
  hasVoted,
  inWords,
  keeps,
  keepsLeading,
  keepsTimer,
  LATER,
  nextHeartbeat,
  refuses,
  SOON,
  shows,
  standsAfter,
  TIMEOUT,
  timesOut,
} from './common.ts';

const { expect, never, sends, wait } = script;
const { appendReply, heartbeat, preVote, preVoteReply, says, voteReply } = raft;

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
  expectSent('p1', { type: 'requestVote', term: 6 }, 's1 won its pre-vote, but did not ask p1 for a real vote.'),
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
  expectSent(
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
    expectWin(),
    ignoresCandidate('s1 was the leader'),
    refusesPreVote('s1 was the leader'),
  ]),
  check('Telling an old leader', { ...checking, term: 5 }, [
    says('p1', heartbeat(4)),
    expectSent(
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
const neverAnswered = [expectWin(), resigns('The leader s1 got no reply')];

const checkTheQuorum = lessonStep('D4', 'Check the quorum', 'server.ts', [
  check(
    'From winning to resigning',
    checking,
    [neverAnswered, standsAfter('s1 stepped down, and then heard nothing')],
    [raft.statusAgrees],
  ),
  check('Clearing the vote when stepping down', checking, neverAnswered, [raft.followsFigure2]),
  check('Who has answered?', checking, [expectWin(), nextHeartbeat, keepsLeading(2.5 * TIMEOUT)]),
  check('Counting old replies', checking, [
    expectWin(),
    nextHeartbeat,
    keepsLeading(1.5 * TIMEOUT),
    resigns('After some replies, the leader s1 got none'),
  ]),
  check(
    'Who has answered?',
    { ...checking, size: 4, term: 5 },
    [
      expectWin(6, ['p1', 'p2']),
      times(10, () => [says('p1', appendReply(6)), says('p2', appendReply(5), TIMEOUT / 4)]),
    ],
    [raft.checkQuorum],
  ),
  check('Checking after stepping down', checking, [
    expectWin(),
    wait(TIMEOUT / 2),
    says('p2', heartbeat(2), TIMEOUT / 2 + SOON),
    refuses('p1', 3, 'The last heartbeat of the new leader was less than electionTimeoutMin old'),
  ]),
]);

export const checksOfD = [askFirst, answer, stickWithLeader, checkTheQuorum].flat();
