/**
 * Scripts shared by several parts. They catch state that a leader keeps for too long, from an earlier term or from an
 * outage.
 */
import { type Json, type Script, script, times } from '#course';
import * as raft from '#lab/06-raft-replication';

const { commits, leads, put } = raft;
const { ask, crash, delivered, heal, hold, isolate, may, reboot, release, restart, sendsMatching, wait } = script;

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

/** A round trip takes two and a half heartbeat intervals. */
export const slowNetwork = raft.reliable(
  raft.servers([500, 600].map((ms) => ({ heartbeatInterval: 20, ...raft.timeout(ms) }))),
  { delay: 25 },
);
export const SLOW_DEADLINE = 30 * 600;

/** How long the handout lets a server be down, in ms. */
const OUTAGE = 60_000;

/**
 * s3 misses commands, and is down for almost a minute. It returns just after the leader has retried, and must still
 * meet the usual deadline.
 */
export const longOutage: Script = [
  raft.settles('s1'),
  crash('s3'),
  times(3, (i) => commits('s1', put('ann', i + 1, 'a'))),
  wait(OUTAGE * 0.8),
  hold({ to: 's3' }),
  may(sendsMatching({ to: 's3', where: (message) => !raft.isEmpty(message) }), OUTAGE * 0.15),
  heal(),
  restart('s3'),
  raft.catchesUp('s3', 3),
];

/**
 * s3 misses commands, and returns while more than one request arrives per round trip. It must still meet the usual
 * deadline.
 */
export const repairUnderLoad = (each: (client: string) => raft.ClientRequest, compactAfter: number | null = null) => ({
  world: raft.reliable(raft.servers(Array(3).fill({ heartbeatInterval: 20, compactAfter })), {
    delay: 0.4,
    requests: raft.stream(700, 262, 0.6, each),
  }),
  script: [
    wait(240),
    crash('s3'),
    times(4, (i) => ask('s1', put(`ann${i + 1}`, 1, 'a'))),
    wait(30),
    restart('s3'),
    raft.catchesUp('s3', 4, 20 * 20),
  ],
});

const repair = { to: 's3', where: (message: Json) => !raft.isEmpty(message) };

/**
 * s3 is behind, and the first request that would repair it is lost. An election timeout lasts 50 heartbeat intervals.
 */
export const repairLost = (compactAfter: number | null = null) => ({
  world: raft.reliable(
    raft.servers([1000, 1200, 1200].map((ms) => ({ heartbeatInterval: 20, compactAfter, ...raft.timeout(ms) }))),
    { delay: 0.4 },
  ),
  script: [
    leads('s1'),
    hold({ to: 's3' }),
    times(3, (i) => commits('s1', put('ann', i + 1, 'a'))),
    heal(),
    hold(repair),
    may(sendsMatching(repair), 20 * 20),
    heal(),
    raft.catchesUp('s3', 3, 20 * 20),
  ],
});
