/** Scripts that several parts share. A follower must be repaired in time after an outage, a loss or under load. */
import { type Json, type Script, script, times } from '#course';
import * as raft from '#lab/06-raft-replication';

const { commits, leads, put } = raft;
const { ask, crash, heal, hold, may, restart, sendsMatching, wait } = script;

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
