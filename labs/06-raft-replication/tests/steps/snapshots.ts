/** The checks of the steps of part D ★: snapshots. */
import { lessonStep, type NodeId, type Script, script, times, withHint } from '#course';
import * as raft from '../index.ts';
import { refusalConfirmsNothing } from './clients.ts';
import {
  acknowledges,
  annAppends,
  annPuts,
  answers,
  check,
  cluster,
  cyReads,
  entries,
  expectAppliedIndex,
  expectCommitted,
  expectElected,
  leader,
  logEndsAt,
  logRules,
  noop,
  noRules,
  ofLeader,
  redirects,
  retries,
  sendRules,
  valueIs,
  withLog,
} from './common.ts';

const { crash, crashInside, expect, heal, hold, isolate, may, never, output, reboot, restart, sends } = script;
const { sendsMatching, wait } = script;
const { append, gets, INTERVAL, MOMENT, PATIENCE, REPAIR, says, servers } = raft;

/** A check in which p1 is a correct follower. It starts in term 1 with an empty log. */
function checkWithFollower(hint: string, setups: readonly raft.Setup[], script: Script) {
  const world = raft.withPlayedFollower(raft.reliable(servers(setups, 1)));
  return withHint(hint, { protocol: raft.protocol, world, script });
}

const compacting = { compactAfter: 2 };
/** Every applied entry is discarded, so the log is usually empty. */
const alwaysCompacting = { compactAfter: 1 };
const bobAppends = (count: number): Script => times(count, (i) => gets('s1', append('bob', i + 1, 'b')));

const takeSnapshots = lessonStep('D1', 'Take snapshots', 'server.ts', [
  check('When a snapshot is due', withLog([], compacting), [raft.logCompacted], leader.sendsEntries(0, 7, 5)),
  check('Discarding too early', withLog([], compacting), [raft.snapshotDurable], leader.sendsEntries(0, 7, 5)),
  check(
    'What goes into it',
    withLog([], compacting),
    [raft.snapshotStored, raft.snapshotComplete, raft.snapshotExact],
    raft.scriptedLeader('p1', 3, [...entries(5), 2]).sendsEntries(0, 6, 5),
  ),
  check('Entries that are gone', withLog([], compacting), logRules, [
    leader.sendsEntries(0, 5, 5),
    leader.sendsEntries(5, 6, 5),
    answers('the entry that follows its snapshot', { success: true, matchIndex: 6 }),
    leader.sendsEntries(1, 3),
    leader.sendsEntries(0, 7),
    leader.sendsEntries(6, 7, 7),
    expectAppliedIndex(7),
  ]),
  check('Entries that are gone', cluster(2, alwaysCompacting), sendRules, [
    expectElected,
    bobAppends(3),
    gets('s1', cyReads, 'bbb'),
  ]),
  check('Entries that are gone', servers([compacting, {}], 1), noRules, [expectElected, bobAppends(5), wait(INTERVAL)]),
  check('When a snapshot is due', cluster(1, compacting), [raft.logCompacted], [expectElected, bobAppends(8)]),
  check(
    'Reading the last term from an empty log',
    withLog([], compacting),
    [raft.staleLogRefused],
    [
      leader.sendsEntries(0, 5, 5),
      logEndsAt(5, 3, 's1 has applied all five of its entries'),
      says('p2', raft.requestVote(5, entries(6))),
    ],
  ),
  check(
    'Restoring only part of the state',
    cluster(1, alwaysCompacting),
    [raft.appliedFromLog, raft.appliedInOrder],
    [
      expectElected,
      gets('s1', annAppends),
      bobAppends(2),
      reboot('s1'),
      expectElected,
      retries(annAppends, 'ok'),
      valueIs('abb', 's1 restarted after three appends, and ann retried the first'),
    ],
  ),
  check('Restoring only part of the state', withLog([], compacting), noRules, [
    leader.sendsEntries(0, 5, 5),
    reboot('s1'),
    logEndsAt(5, 3, 's1 restarted after it had applied five entries'),
  ]),
  check('When a snapshot is due', cluster(3), noRules, [
    expectElected,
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
    raft.scriptedLeader('p1', 3, [1, 1, 1, 3]).sendsEntries(3, 3, 3),
    raft.scriptedLeader('p1', 3, [1, 1, 1, 3]).sendsEntries(4, 4, 3),
    answers('a heartbeat that conflicts with the entry after its snapshot', { success: false }),
  ]),
]);

const fallsBehind = (node: NodeId, commands: number): Script => [
  expectElected,
  isolate(node),
  bobAppends(commands),
  heal(),
];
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
    [raft.snapshotComplete, raft.snapshotExact],
    [expectElected, times(6, (i) => [gets('s1', append('bob', i + 1, 'b')), wait(INTERVAL)])],
  ),
  checkWithFollower('Using the reply', twoCompacting, [
    fallsBehind('p1', 5),
    may(sendsMatching({ type: 'snapshotReply' }), PATIENCE),
    crash('s2'),
    expectCommitted(annPuts, 'p1 acknowledged a snapshot, and makes a majority with s1'),
  ]),
  checkWithFollower(
    'When to send it',
    [{ term: 1, ...alwaysCompacting }, {}],
    [
      fallsBehind('p1', 1),
      crash('s2'),
      expectCommitted(annPuts, 'p1 lacked only the last entry of the snapshot, and makes a majority with s1'),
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
  raft.snapshotStored,
  raft.durableBeforeReply,
  raft.committedStored,
  raft.interfaceFollowed,
  raft.appliedFromLog,
  raft.appliedInOrder,
];
/** The server takes no snapshot of its own in a short script. */
const rarelyCompacting = { compactAfter: 30 };

const installSnapshots = lessonStep('D3', 'Install a snapshot', 'server.ts', [
  check('From the snapshot to the reply', withLog([], rarelyCompacting), installRules, [
    says('p1', { ...ofLeader.snapshot(3), round: 7 }),
    answers('a snapshot up to index 3', { term: 3, matchIndex: 3, round: 7 }, 'snapshotReply'),
    leader.sendsEntries(3, 4, 4),
    expectAppliedIndex(4),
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
    leader.sendsEntries(0, 4, 4),
    leader.sendsSnapshot(2),
    expect(acknowledges('s1', 2, 'snapshotReply'), MOMENT, 's1 did not acknowledge a snapshot that had nothing new.'),
    leader.sendsEntries(4, 5, 5),
    expectAppliedIndex(5),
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
      leader.sendsEntries(index, index + 1, index + 1),
      expectAppliedIndex(index + 1),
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

export const checksOfD = [takeSnapshots, sendSnapshots, installSnapshots, recover].flat();
