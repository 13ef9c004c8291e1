/** What the leader at the end of a run has received, committed and answered. */

import type { NodeId } from '#course';
import * as raft from '#lab/06-raft-replication';
import { type Handler, logOf, operatorRequestIn, type Run } from './run.ts';

/** Whether the run goes on for longer than this. What has only just become possible may still happen. */
export const isOlder = ({ events }: Run, { event }: Handler, ms: number): boolean =>
  (events.at(-1)?.at ?? 0) - event.at > 1000 * ms;

/** The server that leads at the end of the run. One that is paused cannot be blamed for doing nothing. */
export interface Leader extends raft.MembershipStatus {
  readonly run: Run;
  readonly node: NodeId;
  readonly options: raft.MembershipOptions;
  readonly log: raft.StoredLog;
  /** Its handlers since it won. */
  readonly reign: readonly Handler[];
}

export function leaderOf(run: Run): Leader | undefined {
  const leaders = run.nodes.filter(({ node, status }) => status?.role === 'leader' && raft.isRunning(run, node));
  const [view] = leaders.sort((a, b) => (b.status?.term ?? 0) - (a.status?.term ?? 0));
  if (!view?.status) return undefined;
  const { node, options, status } = view;
  const reign = run.handlersOf(node).filter(({ after }) => after?.role === 'leader' && after.term === status.term);
  return { ...status, run, node, options, log: logOf(view), reign };
}

export const isPast = ({ run, options }: Leader, handler: Handler): boolean =>
  isOlder(run, handler, options.heartbeatInterval);

/** The first handler after #`since` in which the follower acknowledges this index. */
export const ackOf = ({ reign, term }: Leader, follower: NodeId, index: number, since = 0): Handler | undefined =>
  reign.find(
    ({ n, from, message }) =>
      n > since && from === follower && message?.term === term && raft.acknowledged(message) >= Math.max(1, index),
  );

export const commitOf = ({ reign }: Leader, index: number): Handler | undefined =>
  reign.find(({ after }) => (after?.commitIndex ?? 0) >= index);

export function answerOf({ reign }: Leader, id: number) {
  for (const handler of reign)
    for (const value of handler.outputs) if ('id' in value && value.id === id) return { handler, value };
  return undefined;
}

/** The oldest request from the operator that is unanswered when this handler starts. */
export const openAt = (leader: Leader, { n }: Handler): Handler | undefined =>
  leader.reign.find((it) => {
    const request = operatorRequestIn(it);
    return it.n < n && request !== undefined && (answerOf(leader, request.id)?.handler.n ?? Infinity) >= n;
  });
