/** The checks of the lesson's steps. They earn no points, and tell you which step is next. */
import { type AnyProperty, lessonStep, type NodePlan, type Step, steps, testNamed, type Watch } from '#course';
import { publicTests } from './public.suite.ts';
import * as raft from './rules/index.ts';

const { ask, crash, expect, hold, never, output, releaseAll, restart, sends, sent, wait } = steps;
const { append, cas, gets, INTERVAL, MOMENT, mustApply, PATIENCE, put, read, REPAIR, servers, times } = raft;

const named = (id: string) => testNamed(publicTests, id);

const check = (nodes: readonly NodePlan[], properties: readonly AnyProperty[], script: Step[]) => ({
  protocol: raft.protocol,
  world: raft.calm(nodes, 100_000, { network: { delay: raft.DELAY, fifo: true } }),
  properties,
  script,
});

const leads = [
  expect(raft.becomes('s1', 'leader'), PATIENCE, 's1 did not win the first election. Does your lab 05 work?'),
  wait(MOMENT),
];

/** s1 must answer the request that p1 has just sent. `request` describes it. */
function answers(request: string, fields: { readonly [name: string]: number | boolean }, type = 'appendReply'): Step {
  const listed = Object.entries(fields).map(([name, value]) => `${name}: ${value}`);
  const sentence = `s1 received ${request}, but sent no \`${type}\` with ${listed.join(', ')}.`;
  return expect(sends('s1', 'p1', { type, ...fields }), MOMENT, sentence);
}

const leader = raft.scriptedLeader('p1', 3, [1, 3, 3, 3]);
const annPuts = put('ann', 1, 'a');
const bobPuts = put('bob', 1, 'b');
const sendsCommandOf = (client: string): Watch => ({
  kind: 'sent',
  match: { from: 's1', to: 's2', where: raft.carries(client) },
  fields: { type: 'appendEntries', entries: [{ command: { client } }] },
});

// ── A. Append and commit ────────────────────────────────────────────────────────────────────────────────────────────

const logRules = [raft.consistencyCheck, raft.entriesStored, raft.matchingEntriesKept];
const applyRules = [raft.followerCommit, raft.appliedInOrder];
const commitRules = [raft.entriesSent, raft.commitByMajority, raft.fullMajorityCommits, raft.ownTermCommit];

const applies = (index: number): Step =>
  expect(
    output('s1', { type: 'applied', index }),
    MOMENT,
    `p1 told s1 that index ${index} is committed, but s1 did not output \`applied\` for it.`,
  );

const appendAndCommit = [
  ...lessonStep('A1', 'Accept entries', 'server.ts', [
    check(servers([{}], 2), logRules, [
      ...leader.sends(0, 1),
      answers('its first entry', { success: true, matchIndex: 1, round: 1 }),
      ...leader.sends(2, 3),
      answers('entry 3 before entry 2', { success: false, matchIndex: 0, round: 3 }),
      ...leader.sends(1, 3),
      answers('entries 2 and 3', { success: true, matchIndex: 3 }),
      ...leader.sends(0, 1),
      answers('a late copy of entry 1', { success: true, matchIndex: 1 }),
    ]),
    check(servers([{ term: 2, log: [1, 2, 2] }], 2), logRules, [
      ...leader.sends(2, 3),
      answers('a request whose prevLogTerm differs from its log', { success: false }),
      ...leader.sends(1, 2),
      answers('an entry that replaces one of its own', { success: true, matchIndex: 2 }),
    ]),
  ]),
  ...lessonStep('A2', 'Apply', 'server.ts', [
    check(servers([{}], 2), applyRules, [
      ...leader.sends(0, 3, 1),
      applies(1),
      ...leader.sends(3, 3, 4),
      applies(2),
      applies(3),
      ...raft.reboots('s1'),
      ...leader.sends(3, 3, 4),
      applies(1),
    ]),
  ]),
  ...lessonStep('A3', 'Take commands', 'server.ts', [
    check(
      servers([{}], 2),
      [],
      [
        ...leader.sends(0, 0),
        ask('s1', annPuts),
        expect(
          output('s1', { type: 'notLeader', client: 'ann', seq: 1, leader: 'p1' }),
          MOMENT,
          's1 received a heartbeat from p1, but did not answer ann with a `notLeader` that names p1.',
        ),
      ],
    ),
    // Until A4, only a vote request shows how long a leader's log is. One entry could be the no-op of C3.
    check(
      servers([{}], 2),
      [raft.leaderAppendOnly],
      [
        ...raft.wins(1),
        ...raft.tries('s1', annPuts),
        ...raft.tries('s1', bobPuts),
        ...raft.reboots('s1'),
        expect(
          sent({ type: 'requestVote', where: (it) => Object(it).lastLogIndex >= 2 }),
          PATIENCE,
          's1 received a vote and two commands. After a restart, it sent no `requestVote` with them in its log.',
        ),
      ],
    ),
  ]),
  ...lessonStep('A4', 'Send entries', 'server.ts', [
    check(
      servers([{}, {}]),
      [raft.entriesSent, raft.interfaceFollowed],
      [
        ...leads,
        hold({ to: 's2' }),
        ask('s1', annPuts),
        expect(sendsCommandOf('ann'), INTERVAL, 'The leader s1 received a command, but did not send it to s2.'),
        expect(
          sendsCommandOf('ann'),
          2 * INTERVAL,
          'The test kept the entry from s2, but s1 did not send it again within two heartbeat intervals.',
        ),
      ],
    ),
  ]),
  ...lessonStep('A5', 'Commit', 'server.ts', [
    named('first-command'),
    check(servers([{}]), commitRules, [
      ...leads,
      ask('s1', annPuts),
      expect(raft.applies('s1', annPuts), PATIENCE, 's1 is a majority by itself, but did not apply its command.'),
    ]),
    check(
      servers([
        { term: 3, log: [1, 3, 3] },
        { term: 3, log: [1, 2] },
      ]),
      commitRules,
      [
        ...leads,
        ask('s1', annPuts),
        expect(
          raft.applies('s2', annPuts),
          REPAIR,
          'The logs of s1 and s2 differed from index 2 at the start. s2 did not apply the command that s1 received.',
        ),
      ],
    ),
  ]),
];

// ── B. Persistence and catching up ──────────────────────────────────────────────────────────────────────────────────

const longLog = Array.from({ length: 20 }, () => 1);

const catchingUp = [
  ...lessonStep('B1', 'Give hints', 'server.ts', [
    check(
      servers([{ term: 2, log: [1, 2, 2] }], 2),
      [],
      [
        ...leader.sends(4, 4),
        answers('a prevLogIndex beyond its three entries', { success: false, conflictIndex: 4 }),
        ...leader.sends(3, 4),
        answers('a request that conflicts with its entries of term 2', { conflictTerm: 2, conflictIndex: 2 }),
      ],
    ),
    check(
      servers([{ term: 1, log: longLog }, {}]),
      [raft.fewRoundTrips],
      [...leads, ask('s1', annPuts), mustApply('s2', annPuts, REPAIR)],
    ),
  ]),
  ...lessonStep('B2', 'Send batches', 'server.ts', [
    check(
      servers([{}, {}]),
      [],
      [
        ...leads,
        hold({ from: 's2' }),
        ask('s1', annPuts),
        expect(sendsCommandOf('ann'), MOMENT, 's1 received its first command, from ann, but did not send it at once.'),
        ask('s1', bobPuts),
        never(
          sendsCommandOf('bob'),
          2 * INTERVAL,
          's1 sent bob’s command while the batch before it was still in flight.',
        ),
        releaseAll,
        expect(
          sendsCommandOf('bob'),
          MOMENT,
          'The test let s2’s replies through again, but s1 did not send bob’s command at once.',
        ),
      ],
    ),
  ]),
];

// ── C. Clients ──────────────────────────────────────────────────────────────────────────────────────────────────────

// Until C3, only `cas` shows what the store holds.
const clients = [
  ...lessonStep('C1', 'Execute', 'server.ts', [
    check(
      servers([{}, {}]),
      [raft.storeOperations, raft.replyAfterApply],
      [
        ...leads,
        ...gets('s1', append('ann', 1, 'a'), 'ok'),
        ...gets('s1', append('ann', 2, 'b'), 'ok'),
        ...gets('s1', cas('ann', 3, 'a', 'c'), 'failed'),
        ...gets('s1', cas('ann', 4, 'ab', 'c'), 'ok'),
        ...gets('s1', put('ann', 5, 'd'), 'ok'),
        ...gets('s1', cas('ann', 6, 'd', 'e'), 'ok'),
      ],
    ),
  ]),
  ...lessonStep('C2', 'Keep sessions', 'server.ts', [
    check(
      servers([{}, {}]),
      [],
      [
        ...leads,
        ...gets('s1', cas('ann', 1, '', 'a'), 'ok'),
        ask('s1', cas('ann', 1, '', 'a')),
        expect(
          output('s1', { type: 'reply', result: 'ok' }),
          PATIENCE,
          'ann retried a `cas` that had succeeded, but s1 did not reply with the saved result, "ok".',
        ),
        ...gets('s1', put('ann', 2, ''), 'ok'),
        ...raft.tries('s1', cas('ann', 1, '', 'a')),
        ask('s1', cas('bob', 1, '', 'b')),
        expect(
          output('s1', { type: 'reply', client: 'bob', result: 'ok' }),
          PATIENCE,
          'ann emptied x, and a late copy of her first command arrived. bob’s `cas` from "" then got no reply "ok".',
        ),
      ],
    ),
  ]),
  ...lessonStep('C3', 'Read', 'server.ts', [
    named('each-operation'),
    check(
      servers([{ term: 1, log: [1] }, {}]),
      [],
      [
        ...leads,
        ask('s1', read('ann', 1, 'k')),
        expect(
          output('s1', { type: 'reply', result: '1' }),
          PATIENCE,
          'An entry from an earlier term sets k to "1", but the new leader s1 did not answer a read with that value.',
        ),
        ...raft.cutOff('s2'),
        ask('s1', read('ann', 2)),
        never(
          output('s1', { type: 'reply' }),
          INTERVAL,
          's1 output a reply to a client while the test kept it cut off from s2.',
        ),
      ],
    ),
  ]),
];

// ── D ★. Snapshots ──────────────────────────────────────────────────────────────────────────────────────────────────

const compacting = servers([{ compactAfter: 2 }, { compactAfter: 2 }, { compactAfter: 2 }]);
const fallsBehind = [
  ...leads,
  crash('s3'),
  ...times(5, (seq) => gets('s1', append('bob', seq, 'b'))),
  wait(MOMENT),
  restart('s3'),
];

const snapshots = [
  ...lessonStep('D1', 'Take snapshots', 'server.ts', [named('first-snapshot')]),
  ...lessonStep('D2', 'Send a snapshot', 'server.ts', [
    check(
      compacting,
      [],
      [
        ...fallsBehind,
        expect(
          sends('s1', 's3', { type: 'installSnapshot' }),
          PATIENCE,
          's3 missed five commands, and compactAfter is 2, but s1 sent it no `installSnapshot`.',
        ),
      ],
    ),
  ]),
  ...lessonStep('D3', 'Install a snapshot', 'server.ts', [
    check(servers([{ compactAfter: 2, term: 2, log: [1, 2, 2, 2] }], 2), raft.rulesD, [
      ...leader.sendsSnapshot(3),
      answers('a snapshot up to index 3', { matchIndex: 3 }, 'snapshotReply'),
      ...leader.sends(3, 4, 4),
      applies(4),
    ]),
    check(compacting, raft.rulesD, [
      ...fallsBehind,
      expect(
        sent({ type: 'snapshotReply' }),
        PATIENCE,
        's3 missed five commands and restarted, but sent no `snapshotReply`.',
      ),
      wait(MOMENT),
      crash('s2'),
      ask('s1', annPuts),
      expect(
        raft.applies('s3', annPuts),
        PATIENCE,
        's3 sent a `snapshotReply`, but did not apply the next command, for which s1 needs it now that s2 is down.',
      ),
    ]),
  ]),
];

export const stepChecks = [...appendAndCommit, ...catchingUp, ...clients, ...snapshots];
