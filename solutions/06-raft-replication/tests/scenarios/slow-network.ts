/** A world that several parts share, in which a request is repeated before its reply can arrive. */
import * as raft from '#lab/06-raft-replication';

/** A round trip takes two and a half heartbeat intervals. */
export const slowNetwork = raft.reliable(
  raft.servers([500, 600].map((ms) => ({ heartbeatInterval: 20, ...raft.timeout(ms) }))),
  { delay: 25 },
);
export const SLOW_DEADLINE = 30 * 600;
