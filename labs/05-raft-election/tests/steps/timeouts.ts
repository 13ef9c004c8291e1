/** The checks of the steps of part B: timeouts and heartbeats. */
import { lessonStep, script, times } from '#course';
import * as raft from '../index.ts';
import {
  AT_ONCE,
  check,
  expectSent,
  expectWin,
  firstVote,
  fixed,
  hasVoted,
  heartbeatTo,
  INTERVAL,
  inWords,
  keepsLeading,
  keepsTimer,
  nextHeartbeat,
  requestVote,
  SOON,
  shows,
  standsAfter,
  TIMEOUT,
} from './common.ts';

const { expect, never, sends, wait } = script;
const { appendReply, becomes, heartbeat, says } = raft;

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

const emptyHeartbeat = { term: 6, prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 0 };

// Until B3, a leader's election timer may still run, so these checks end before it would fire.
const sendHeartbeats = lessonStep('B2', 'Send heartbeats', 'server.ts', [
  check('The first heartbeat', { term: 5 }, [
    expectWin(6),
    ['p1', 'p2'].map((peer) =>
      expectSent(
        peer,
        { type: 'appendEntries', ...emptyHeartbeat },
        `s1 won, but did not send ${peer} a heartbeat with ${inWords(emptyHeartbeat)}.`,
      ),
    ),
    never(heartbeatTo('s1'), AT_ONCE, 's1 sent a heartbeat to itself, and not only to its peers.'),
  ]),
  check('Setting the heartbeat timer only once', {}, [
    expectWin(),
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
    [expectWin(), times(15, () => [nextHeartbeat, says('p1', appendReply(1))])],
    [raft.fewMessages],
  ),
]);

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
    expectWin(),
    nextHeartbeat,
    keepsLeading(1.5 * TIMEOUT),
  ]),
  check('Leaving the election timer running on the leader', { ...fixed, size: 1 }, [
    never(becomes('s1', 'leader', 2), 3 * TIMEOUT, 's1 led a cluster of one, but timed out and started term 2.'),
  ]),
  check('Stepping down without switching timers', fixed, [
    expectWin(),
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

export const checksOfB = [drawATimeout, sendHeartbeats, resetTheTimer].flat();
