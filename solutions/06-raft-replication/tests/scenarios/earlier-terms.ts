/** Scripts that several parts share. They catch state that a leader keeps from an earlier term. */
import { type Script, script, times } from '#course';
import * as raft from '#lab/06-raft-replication';

const { commits, leads, put } = raft;
const { ask, crash, delivered, heal, hold, isolate, may, reboot, release, wait } = script;

/**
 * For three servers, of which s2 times out second. s1 leads, does `first`, and commits a command while seven later ones
 * reach no follower. s2 wins.
 */
export const leavesTail = (first: Script): Script => [
  raft.settles('s1'),
  first,
  hold({ to: 's1' }),
  raft.tries('s1', put('bob', 1, 'b')),
  hold({ from: 's1' }),
  times(7, (i) => ask('s1', put(`c${i + 1}`, 1, 'lost'))),
  wait(raft.MOMENT),
  release({ to: 's1' }),
  wait(raft.MOMENT),
  reboot('s3'),
  leads('s2'),
];

/**
 * Then s2 replaces these entries, and dies before s1 learns that `put('dee', 2, 'new')` is committed. At the end s1 has
 * just won again, without a restart, and its only follower is behind.
 */
export const leadsAgain = (first: Script): Script => [
  leavesTail(first),
  heal(),
  isolate('s3'),
  commits('s2', put('dee', 1, 'old')),
  ask('s2', put('dee', 2, 'new')),
  may(delivered({ to: 's1', where: raft.carries('dee', 2) }), raft.PATIENCE),
  hold({ from: 's2' }),
  may(raft.applies('s2', put('dee', 2, 'new')), raft.PATIENCE),
  crash('s2'),
  heal(),
  reboot('s3'),
  leads('s1'),
];

/**
 * s1 wins term 2. Then it hears nothing but the replies to messages held back from term 1, which arrive after a read.
 * `meanwhile` happens before the read.
 */
export const oldRepliesMeetRead = (meanwhile: Script = []): Script => [
  leads('s1'),
  raft.asks('s1', put('dee', 1, 'b')),
  hold({ to: 's1' }),
  release({ from: 's1' }),
  wait(raft.DELAY + 1),
  hold({ from: 's1' }),
  meanwhile,
  raft.tries('s1', raft.read('cy', 1)),
  release({ from: 's2', to: 's1' }),
  wait(raft.MOMENT),
];
