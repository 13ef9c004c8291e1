/** What the sweeps share in which the test plays the four peers of s1. */
import { type NodePlan, typed } from '#course';
import * as raft from '#lab/06-raft-replication';

/** A played server outputs the messages that it receives. */
export const { workload: playedWorkload } = typed<
  Omit<raft.ReplicationTypes, 'output'> & { readonly output: raft.RaftMessage }
>();

export const IDS = ['s1', 'p1', 'p2', 'p3', 'p4'];
/** Long enough for a request and its reply, in ms. */
export const GAP = 10;
/** By this time almost any s1 has timed out and asked for votes, and a punctual one has done so only once. In ms. */
export const CAMPAIGN = 3.5 * raft.INTERVAL + 2.5 * raft.DELAY;

/** The shrinker removes no server that another's options name. In a smaller cluster, their messages are not legal. */
export const withFourPlayed = (setup: raft.Setup): NodePlan[] =>
  raft.servers([setup], IDS.length - 1).map((node) => (node.id === 's1' ? node : raft.listening(node, IDS)));
