/** Lab 07 E: configurations in snapshots. */
import { type Script, script, type Test, times, unscored } from '#course';
import * as raft from '#lab/07-raft-membership';
import { grownAndSplit } from './rivals.ts';

const { change, configuration, leaderOf, machines, put } = raft;
const { ask, crash, crashInside, delivered, expect, may, reboot, restart, wait } = script;
const { scenario } = raft.partE;

const all = { checkQuorum: true, compactAfter: 1 };
const FIVE = 's1 p1 p2 p3 p4';
const FOUR = 'p1 p2 p3 p4';
const promoted = [1, change(1, FIVE), 1, 1, 1];
const removingP4 = leaderOf('p1', 1, [...promoted, change(1, 's1 p1 p2 p3')]);

/** Enough for every write of an installation. */
const EFFECTS = 6;

/**
 * The nth round: p1 leaves s1 a configuration, which the snapshot of p2 replaces. s1 crashes after some effects of
 * installing it: first in the handler that receives it, and then in the next one, where some designs do their writing.
 */
function crashesWhileInstalling(nth: number): Script {
  const before = Array.from({ length: 5 * (nth - 1) }, (_, i) => 2 * Math.floor(i / 5) + 2);
  const old = 2 * nth - 1;
  const term = 2 * nth;
  const base = before.length;
  const log = [...before, term, term, term, term, term];
  const message = raft.messagesOf(term, log, FIVE.split(' ')).snapshot(base + 2);
  const snapshot = raft.says('p2', message);
  const arrives = [ask('p2', { to: 's1', message }), may(delivered({ type: 'installSnapshot' }), raft.MOMENT)];
  return [
    leaderOf('p1', old, [...before, old, old, change(old, 's1 p1 p2 p3')])(base, base + 3, base),
    raft.says('p2', raft.heartbeat(term)),
    nth <= EFFECTS
      ? [crashInside('s1', nth), snapshot, restart('s1')]
      : [arrives, crashInside('s1', nth - EFFECTS), wait(1), reboot('s1')],
    wait(1),
    snapshot,
    leaderOf('p2', term, log)(base + 2, base + 5, base + 2),
  ];
}

const noop = (term: number): raft.Entry => ({ term, command: { type: 'noop' } });
/** The first command is at index 6. */
const withoutCommands = leaderOf('p1', 4, [noop(1), change(1, 's1 p1'), ...[2, 3, 4].map(noop), 4, 4, 4]);

export const snapshotTests: readonly Test[] = [
  scenario({
    id: 'snapshot-before-commit',
    title:
      'a follower takes a snapshot between the append of a configuration and its commit, and the entry is overwritten',
    ownRule: raft.snapshotConfiguration,
    properties: [raft.snapshotInForce],
    world: raft.reliable(machines(FIVE, configuration(FOUR, 's1'), { all })),
    script: [
      // The entries come before the commit, so that the situation also arises if they are sent one by one.
      removingP4(0, 6),
      removingP4(5, 6, 5),
      leaderOf('p2', 2, [...promoted, 2])(5, 6),
    ],
  }),

  scenario({
    id: 'snapshot-before-change',
    title: 'a follower receives a snapshot that ends before the latest configuration in its log',
    ownRule: raft.snapshotConfiguration,
    world: raft.reliable(machines(FIVE, configuration(FIVE), { all })),
    script: [
      leaderOf('p1', 1, [1, 1, 1, change(1, 's1 p1 p2 p3')])(0, 4),
      raft.says('p1', raft.messagesOf(1, [1, 1], FIVE.split(' ')).snapshot(2)),
      leaderOf('p1', 1, [1, 1, 1, change(1, 's1 p1 p2 p3'), 1, 1])(4, 6, 6),
    ],
  }),

  scenario({
    id: 'snapshot-while-joint',
    title: 'a follower takes a snapshot while a joint configuration is in force',
    ownRule: raft.snapshotConfiguration,
    world: raft.reliable(machines('s1 p1 p2', configuration('p1 p2', 's1'), { all })),
    script: leaderOf('p1', 1, [1, change(1, 'p1 p2 + s1 p1'), 1, 1, 1])(0, 5, 5),
  }),

  scenario({
    id: 'outsider-after-snapshot',
    title:
      'the entry that made a server a voter is discarded; then it receives its own removal, which is not committed',
    ownRule: raft.earlierRules.liveness,
    properties: [raft.snapshotConfiguration],
    world: raft.reliable(machines(FIVE, configuration(FOUR, 's1'), { all })),
    script: [
      leaderOf('p1', 1, [...promoted, change(1, FOUR)])(0, 6, 5),
      expect(
        raft.becomes('s1', 'candidate'),
        450,
        'Index 2 makes s1 a voter, and nobody has told it that its removal at index 6 is committed, but it does not ' +
          'stand for election.',
      ),
    ],
  }),

  scenario({
    id: 'crashes-while-installing',
    title:
      'a snapshot replaces a log with a configuration, and the follower crashes after each effect in turn; ' +
      'then its log grows again',
    ownRule: unscored(raft.snapshotInForce),
    world: raft.reliable(machines(FIVE, configuration(FIVE), { all: { ...all, compactAfter: 30 } })),
    script: times(2 * EFFECTS, (i) => crashesWhileInstalling(i + 1)),
  }),

  scenario({
    id: 'snapshot-to-new-server',
    title: 'a new server receives its first configuration in a snapshot',
    ownRule: raft.snapshotInForce,
    world: raft.reliable(machines('s1 s2', configuration('s1'), { all })),
    script: [
      crash('s2'),
      raft.takesOffice('s1'),
      raft.orders('s1', raft.addLearner(1, 's2')),
      times(3, (i) => raft.commits('s1', put('bob', i + 1, 'b'))),
      restart('s2'),
      wait(raft.REPAIR),
    ],
  }),

  scenario({
    id: 'snapshot-from-a-stranger',
    title: 'a voter that has missed two changes receives a snapshot from the new server, which leads a later term',
    ownRule: raft.snapshotInForce,
    world: raft.reliable(machines('s1 p1 p2 p3', configuration('s1 p1 p2'), { all })),
    script: raft.says('p3', raft.messagesOf(2, [1, 1, 1, 2], ['s1', 'p1', 'p2', 'p3']).snapshot(4)),
  }),

  raft.harmIn('E').scenario({
    id: 'split-after-snapshots',
    title: 'three voters have become five, and those entries are discarded; then two of the first three are cut off',
    ...grownAndSplit(all),
  }),

  scenario({
    id: 'nothing-but-configurations',
    title: 'a follower with compactAfter 1 receives a log without commands, and restarts; then commands follow',
    ownRule: raft.snapshotInForce,
    properties: [raft.snapshotConfiguration],
    world: raft.reliable(machines('s1 p1 p2', configuration('s1 p1 p2'), { all })),
    script: [withoutCommands(0, 5, 5), reboot('s1'), withoutCommands(5, 8, 8), reboot('s1')],
  }),
];
