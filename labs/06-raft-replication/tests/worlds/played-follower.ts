/** A world for scripts in which the test plays p1 as a follower that answers s1 by itself. */
import { type NodeId, type NodePlan, type PlannedWorld, typed } from '#course';
import type { RaftMessage, ReplicationOptions } from '#lab/shared/raft';
import type { ReplicationTypes } from '../protocol.ts';
import { PlayedServer } from './played-server.ts';
import { messagesOf } from './script-words.ts';

/** A played server outputs the messages that it receives. */
const { workload } = typed<Omit<ReplicationTypes, 'output'> & { readonly output: RaftMessage }>();

interface Follower {
  readonly initial: () => PlayedServer;
  readonly answer: (server: PlayedServer, request: RaftMessage) => RaftMessage | undefined;
}

/** It starts in term 1, with an empty log. */
const correctFollower: Follower = {
  initial: () => new PlayedServer('p1', messagesOf(1, []).snapshot(0), 1),
  answer: (server, request) => server.answer('s1', request),
};

/** With `cluster` among its options, a played server passes on what it receives. */
export const listening = (node: NodePlan, cluster: readonly NodeId[]): NodePlan => ({
  ...node,
  options: { ...(node.options as ReplicationOptions), cluster },
});

/** The same world, in which p1 answers every request of s1 at once. */
export function withPlayedFollower({ plan }: PlannedWorld, { initial, answer } = correctFollower): PlannedWorld {
  const cluster = plan.nodes.map(({ id }) => id);
  const nodes = plan.nodes.map((node) => (node.id === 'p1' ? listening(node, cluster) : node));
  const follower = workload<PlayedServer>({
    init: () => ({ state: initial() }),
    onOutput(state, node, request) {
      const message = node === 'p1' ? answer(state, request) : undefined;
      return { state, requests: message === undefined ? [] : [{ node, after: 0, request: { to: 's1', message } }] };
    },
  });
  return { plan: { ...plan, nodes }, workload: follower };
}
