/**
 * The likely cause of a missed deadline. Whatever the rule, the question is how far the awaited request got, so these
 * findings follow it to the first thing that is missing.
 */

import { firstOf, involves } from '#course';
import * as raft from '#lab/06-raft-replication';
import { awaitedClient, notServed } from './clients.ts';
import { neverStands } from './elections.ts';
import { leaderOf } from './leadership.ts';
import { awaitedRequest, notCarriedOut, serversIn, wrongId } from './operator.ts';
import { notCommitted, notRepaired, staysJoint } from './replication.ts';
import { operatorRequestIn, type Run, sendsEntries, type View } from './run.ts';

export function stalled(run: Run): string | undefined {
  const leader = leaderOf(run);
  const ofOperator = awaitedRequest(run);
  const asked = ofOperator ?? awaitedClient(run);
  const request = ofOperator && operatorRequestIn(ofOperator);
  const isWaitedFor = ({ node }: View) =>
    run.wait?.nodes.includes(node) ||
    involves(run.violation, node) ||
    (request !== undefined && serversIn(request).includes(node));
  const named = run.nodes.filter(isWaitedFor);
  if (leader === undefined) {
    const servers = [...named, ...run.nodes].filter(({ node }) => raft.isJudged(node));
    return firstOf(servers, (view) => neverStands(run, view));
  }
  const { role } = Object(run.violation.absent?.pattern);
  if (asked === undefined && (role === 'candidate' || role === 'leader'))
    return firstOf(named, (view) => (view.node === leader.node ? undefined : neverStands(run, view)));
  return (
    (ofOperator === undefined && asked !== undefined
      ? notServed(leader, asked)
      : (wrongId(leader) ?? staysJoint(leader))) ??
    (ofOperator && notCarriedOut(leader, ofOperator)) ??
    notCommitted(leader) ??
    firstOf(named, ({ node }) => notRepaired(leader, node))
  );
}

/** Whether the leader lets a reply from the follower that is behind pass without sending it more. */
export function waitsForHeartbeat(run: Run): boolean {
  const [follower] = run.wait?.nodes ?? [];
  const replies = leaderOf(run)?.reign.filter(({ n, from }) => n > (run.wait?.since ?? 0) && from === follower) ?? [];
  return replies.length > 0 && !replies.some((it) => sendsEntries(it, follower));
}
