/** The checks of the steps of part B: persistence and catching up. */
import { type Instruction, lessonStep, script, times, typed, withHint } from '#course';
import * as raft from '../index.ts';
import {
  catchesUpAtOnce,
  commitsAlone,
  continuesAtOnce,
  limitsRequests,
  refusesMismatches,
  resendsWithHeartbeats,
  survivesLateReply,
} from './appends.ts';
import {
  annPuts,
  bobPuts,
  burst,
  check,
  cluster,
  entries,
  expectCommitted,
  expectElected,
  isElected,
  leader,
  noRules,
  refusal,
  sendRules,
  sendsCommandOf,
  withLog,
} from './common.ts';

const { ask, crash, expect, heal, hold, may, never, sendsMatching, wait } = script;
const { INTERVAL, MOMENT, put, REPAIR, says, servers, tries } = raft;
const { whereMessage } = typed<raft.ReplicationTypes>();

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
    [isElected('s1'), ask('s1', annPuts), raft.expectApplied('s2', annPuts, REPAIR)],
  );

const giveHints = lessonStep('B1', 'Give hints', 'server.ts', [
  repairsQuickly([]),
  check(
    'A log that is too short',
    withLog([1, 2, 2]),
    noRules,
    [6, 4].map((index) => [
      leader.sendsEntries(index, index),
      hintFits(index, undefined, `s1 has no entry at index ${index}`),
    ]),
  ),
  check('Always naming the end of your log', withLog([1, 1, 1, 2, 2, 2]), noRules, [
    leader.sendsEntries(6, 6),
    hintFits(6, 2, 's1 has a conflicting entry from term 2 at index 6'),
    leader.sendsEntries(3, 3),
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
    expectElected,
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
    [expectElected, tries('s1', annPuts), burst(10), wait(MOMENT)],
  ),
  check('Starting the next batch', cluster(3), noRules, [
    expectElected,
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
    expectElected,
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
    expectElected,
    hold({ to: 's2' }),
    burst(4),
    wait(MOMENT),
    raft.scriptedLeader('p1', 2, [2]).sendsEntries(0, 1),
    heal(),
    expectElected,
    expectCommitted(annPuts, 's1 lost its term with a batch in flight, and has won another'),
  ]),
]);

export const checksOfB = [giveHints, sendBatches].flat();
