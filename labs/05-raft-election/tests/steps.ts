/** The checks of the lesson's steps. They earn no points, and tell you which step is next. */
import { type AnyProperty, lessonStep, type NodeId, type Step, steps, testNamed } from '#course';
import type { Status } from '../messages.ts';
import { publicTests } from './public.suite.ts';
import * as raft from './rules/index.ts';

const { crash, expect, never, restart, sends, wait } = steps;
const { appendReply, becomes, heartbeat, preVote, preVoteReply, requestVote, says, stands, times, voteReply } = raft;

/** The timeout of s1, unless its setup says otherwise, and its heartbeat interval, in ms. */
const TIMEOUT = 200;
const INTERVAL = 75;
/** How long to wait for something that the last handler should have done, in ms. */
const AT_ONCE = 1;

const named = (id: string) => testNamed(publicTests, id);

/** s1 and its scripted peers p1, p2, …. `size` counts them all. */
const among = (size: number, setup: raft.Setup, properties: readonly AnyProperty[], script: Step[]) => ({
  protocol: raft.protocol,
  world: raft.amongScripted(size, 100_000, setup),
  properties,
  script,
});

/** The status of s1 must change to one with these fields. `after` starts the sentence that says it did not. */
function shows(wanted: Partial<Status>, after: string, within = AT_ONCE): Step {
  const fields = Object.entries(wanted);
  return expect(
    steps.status('s1', (status) => fields.every(([name, value]) => Object(status)[name] === value)),
    within,
    `${after}, but its status does not say ${fields.map(([name, value]) => `${name}: ${value}`).join(', ')}.`,
  );
}

const mustSend = (to: NodeId, fields: Parameters<typeof sends>[2], sentence: string, within = AT_ONCE): Step =>
  expect(sends('s1', to, fields), within, sentence);

const reboots = [crash('s1'), restart('s1')];
const wins = [...raft.wins(1), expect(becomes('s1', 'leader'), AT_ONCE, 's1 had a majority, but did not lead.')];

// ── A. Terms and votes ──────────────────────────────────────────────────────────────────────────────────────────────

const votes = (candidate: NodeId, term: number, granted: boolean, sentence: string): Step[] => [
  ...says(candidate, requestVote(term)),
  mustSend(candidate, { type: 'voteReply', granted }, sentence),
];

const termsAndVotes = [
  ...lessonStep('A1', 'Boot', 'server.ts', [
    among(3, { term: 5 }, [], [shows({ term: 5, votedFor: null }, 's1 booted with term 5 and no vote in its storage')]),
    among(3, {}, [], [shows({ term: 0, votedFor: null }, 's1 booted with nothing in its storage')]),
  ]),
  ...lessonStep('A2', 'Compare terms', 'server.ts', [
    among(
      3,
      {},
      [],
      [
        ...says('p1', appendReply(7, false)),
        shows({ role: 'follower', term: 7, votedFor: null, leader: null }, 's1 received a reply from term 7'),
        ...says('p1', appendReply(6, false)),
        never(becomes('s1', 'follower', 6), AT_ONCE, 's1 went back from term 7 to term 6.'),
        ...reboots,
        shows({ term: 7 }, 's1 restarted after it should have stored term 7'),
      ],
    ),
  ]),
  ...lessonStep('A3', 'Vote', 'server.ts', [
    among(3, {}, raft.voteRules, [
      ...votes('p1', 1, true, 'p1 was the first to ask in term 1, but s1 did not grant its vote.'),
      ...votes('p2', 1, false, 's1 had voted for p1 in term 1, but sent p2 no refusal.'),
      ...votes('p1', 1, true, 'p1 asked again, but s1 did not say yes again.'),
      ...votes('p2', 2, true, 'p2 was the first to ask in term 2, but s1 did not grant its vote.'),
      ...votes('p2', 1, false, 's1 sent no refusal for a request from an older term.'),
      ...reboots,
      shows({ term: 2, votedFor: 'p2' }, 's1 restarted after it voted for p2'),
    ]),
  ]),
  ...lessonStep('A4', 'Follow', 'server.ts', [
    among(3, {}, raft.voteRules, [
      ...says('p1', requestVote(2)),
      ...says('p1', heartbeat(2, 7)),
      mustSend(
        'p1',
        { type: 'appendReply', success: true, matchIndex: 0, round: 7 },
        's1 did not answer its leader with success: true, matchIndex: 0 and the round of the heartbeat.',
      ),
      shows({ leader: 'p1', votedFor: 'p1' }, 'p1 asked s1 for its vote in term 2, and then sent it a heartbeat'),
      ...says('p2', heartbeat(1)),
      mustSend('p2', { type: 'appendReply', success: false }, 's1 sent no refusal for a heartbeat from an older term.'),
    ]),
  ]),
  ...lessonStep('A5', 'Stand', 'server.ts', [
    among(3, {}, raft.voteRules, [
      ...times(2, (term) => [
        shows({ role: 'candidate', term, votedFor: 's1' }, 's1 heard nothing for a whole timeout', 1.5 * TIMEOUT),
        ...['p1', 'p2'].map((peer) =>
          mustSend(peer, { type: 'requestVote', term }, `s1 stood in term ${term}, but did not ask ${peer} to vote.`),
        ),
      ]),
      ...says('p1', heartbeat(2)),
      shows({ role: 'follower', leader: 'p1' }, 'The candidate s1 received a heartbeat from its own term'),
    ]),
  ]),
  ...lessonStep('A6', 'Win', 'server.ts', [
    among(3, {}, raft.voteRules, wins),
    among(4, {}, raft.voteRules, [
      stands(1),
      raft.asksForVotes(1),
      ...says('p3', voteReply(1)),
      stands(2),
      raft.asksForVotes(2),
      ...says('p2', voteReply(1)),
      ...says('p3', voteReply(2, false)),
      ...times(2, () => says('p1', voteReply(2))),
      ...says('p2', voteReply(2)),
      shows({ role: 'leader', leader: 's1' }, 's1 had three votes out of four'),
    ]),
    among(1, {}, raft.voteRules, [
      shows({ role: 'leader' }, 's1 is alone in its cluster, and a whole timeout has passed', 1.5 * TIMEOUT),
    ]),
  ]),
];

// ── B. Timeouts and heartbeats ──────────────────────────────────────────────────────────────────────────────────────

const timeouts = [
  ...lessonStep('B1', 'Draw a timeout', 'server.ts', [
    among(
      2,
      raft.wideRange,
      [raft.randomTimeouts, raft.wholeRange, raft.noEarlyElection, raft.noLateElection],
      times(raft.DRAWS + 1, () => [raft.standsAgain('No server answered')]),
    ),
  ]),
  // Until B3, a leader's election timer may still run, so this check ends before it would fire.
  ...lessonStep('B2', 'Send heartbeats', 'server.ts', [
    among(
      3,
      raft.timeout(2 * TIMEOUT),
      [],
      [
        ...wins,
        ...['p1', 'p2'].map((peer) =>
          mustSend(peer, { type: 'appendEntries', term: 1 }, `s1 won, but did not send ${peer} a heartbeat at once.`),
        ),
        ...times(3, () =>
          ['p1', 'p2'].map((peer) =>
            mustSend(
              peer,
              { type: 'appendEntries', term: 1 },
              `An interval passed without a heartbeat for ${peer}.`,
              INTERVAL + 1,
            ),
          ),
        ),
      ],
    ),
  ]),
  ...lessonStep('B3', 'Reset the election timer', 'server.ts', [
    named('leader-falls-silent'),
    among(
      3,
      {},
      [],
      [
        ...wins,
        never(becomes('s1', 'candidate'), 1.5 * TIMEOUT, 's1 was the leader, but timed out and started an election.'),
        ...says('p1', appendReply(2, false)),
        never(
          sends('s1', 'p1', { type: 'appendEntries', term: 2 }),
          2 * INTERVAL,
          's1 learned of term 2 from a reply, but sent a heartbeat in that term, which it has not won.',
        ),
        expect(
          becomes('s1', 'candidate'),
          TIMEOUT,
          's1 received a reply from a newer term and then nothing more, but did not start an election.',
        ),
      ],
    ),
  ]),
];

// ── C. The up-to-date rule ──────────────────────────────────────────────────────────────────────────────────────────

/** `log`: the terms of the entries that s1 has. */
function reports(log: number[]) {
  const end = raft.endOf(log);
  const sentence = `The log of s1 ${raft.describeEnd(end)}, but s1 sent no \`requestVote\` that says so.`;
  return among(3, { term: 5, log }, [], [stands(6), mustSend('p1', { type: 'requestVote', ...end }, sentence)]);
}

const logs = [
  ...lessonStep('C1', 'Report your last entry', 'server.ts', [reports([1, 1, 2]), reports([])]),
  ...lessonStep('C2', 'Compare logs', 'server.ts', [named('seven-logs')]),
];

// ── D ★. A stable leader ────────────────────────────────────────────────────────────────────────────────────────────

const preVotes = (asked: number, log: number[], granted: boolean, which: string): Step[] => [
  ...says('p1', preVote(asked, log)),
  mustSend(
    'p1',
    { type: 'preVoteReply', asked, granted },
    `s1 did not answer a pre-vote ${which} with granted: ${granted} and asked: ${asked}.`,
  ),
];

const stableLeader = [
  ...lessonStep('D1', 'Ask first', 'server.ts', [
    among(
      3,
      { term: 5, preVote: true },
      [raft.preVoteFirst],
      [
        shows(
          { role: 'preCandidate', term: 5 },
          'With `preVote` on, s1 heard nothing for a whole timeout',
          1.5 * TIMEOUT,
        ),
        mustSend('p1', { type: 'preVote', term: 6 }, 's1 timed out in term 5, but sent p1 no `preVote` for term 6.'),
        ...says('p2', preVoteReply(5, 6, false)),
        ...says('p1', preVoteReply(2, 6)),
        shows({ role: 'candidate', term: 6 }, 's1 was granted a pre-vote for term 6 by p1, which is still in term 2'),
      ],
    ),
  ]),
  ...lessonStep('D2', 'Answer', 'server.ts', [
    among(
      3,
      { term: 5, log: [1, 2], preVote: true },
      [raft.preVoteAnswered],
      [
        ...preVotes(6, [1, 2], true, 'that had a newer term and an equal log'),
        ...preVotes(5, [1, 2], false, 'for its current term'),
        ...preVotes(7, [1], false, 'from a server whose log is behind'),
      ],
    ),
  ]),
  ...lessonStep('D3', 'Stick with a live leader', 'server.ts', [
    among(
      3,
      { checkQuorum: true },
      [],
      [
        ...says('p1', heartbeat(1)),
        ...says('p2', requestVote(2)),
        never(
          becomes('s1', 'follower', 2),
          AT_ONCE,
          's1 had just received a heartbeat, but adopted a candidate’s term.',
        ),
        wait(TIMEOUT),
        ...votes('p2', 3, true, 'The leader had been silent for a whole timeout, but s1 did not grant its vote.'),
      ],
    ),
    among(
      3,
      { checkQuorum: true },
      [],
      [
        ...wins,
        ...times(4, () => [
          ...says('p1', appendReply(1)),
          never(becomes('s1', 'follower'), INTERVAL, 's1 stepped down although a majority was replying.'),
        ]),
        shows(
          { role: 'follower', term: 1, votedFor: 's1' },
          'The leader s1 got no reply for two timeouts',
          2 * TIMEOUT,
        ),
      ],
    ),
  ]),
];

export const stepChecks = [...termsAndVotes, ...timeouts, ...logs, ...stableLeader];
