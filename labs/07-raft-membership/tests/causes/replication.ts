/** Why a member does not catch up, or an entry is not committed. */

import { firstOf, type NodeId } from '#course';
import * as raft from '#lab/06-raft-replication';
import { ackOf, commitOf, isOlder, isPast, type Leader } from './leadership.ts';
import { areQuorum } from './quorums.ts';
import { changeIn, logOf } from './run.ts';

export function notRepaired(leader: Leader, member: NodeId): string | undefined {
  const { run, node, log, reign, term } = leader;
  const view = run.viewOf(member);
  const joined = reign.findLast(({ before }) => !before || !raft.isMember(before.configuration, member)) ?? reign[0];
  if (member === node || !view?.isUp || !raft.isMember(leader.configuration, member)) return undefined;
  if (joined === undefined || !isPast(leader, joined)) return undefined;
  const since = reign.filter(({ n }) => n >= joined.n);
  const sent = since.flatMap(({ n, sends }) =>
    sends.flatMap(({ to, message }) => (to === member && raft.isFromLeader(message) ? { n, message } : [])),
  );
  const last = sent.at(-1);
  if (last === undefined)
    return `From #${joined.n} on, ${node} leads and ${member} is a member, but ${node} sends it no appendEntries.`;
  const end = raft.lastIndexOf(logOf(view));
  const needsSnapshot = raft.isJudged(member) && end < log.first - 1 && since.some(({ from }) => from === member);
  if (needsSnapshot && sent.every(({ message }) => message.type === 'appendEntries'))
    return `${member} needs index ${end + 1}, which ${node} has discarded, but ${node} sends it no installSnapshot.`;
  if (last.message.type !== 'appendEntries') return undefined;
  const { prevLogIndex } = last.message;
  const moved = sent.findLastIndex(
    ({ message: it }) => it.type !== 'appendEntries' || it.prevLogIndex !== prevLogIndex,
  );
  const start = sent[moved + 1]?.n ?? last.n;
  const replies = since.filter(({ n, from, message }) => n > start && from === member && message?.term === term);
  // The first of these may answer an earlier request.
  const [, reply] = replies;
  if (reply?.message?.type !== 'appendReply' || reply.n >= last.n || !isPast(leader, reply)) return undefined;
  const { success, matchIndex, conflictIndex } = reply.message;
  const repeats = `but ${node} keeps sending it prevLogIndex ${prevLogIndex}.`;
  if (success)
    return matchIndex > prevLogIndex
      ? `${member} acknowledges index ${matchIndex} in #${reply.n}, ${repeats}`
      : undefined;
  if (replies.some(({ message }) => raft.acknowledged(message ?? null) > 0)) return undefined;
  const hint = conflictIndex === undefined ? 'without a hint' : `with conflictIndex ${conflictIndex}`;
  return `A refusal from ${member} ${hint} arrives in #${reply.n}, ${repeats}`;
}

export function notCommitted(leader: Leader): string | undefined {
  const { run, node, reign, configuration, commitIndex } = leader;
  const index = reign.flatMap(raft.appendsIn).find((it) => it.index > commitIndex)?.index;
  const appended = reign.find((it) => raft.appendsIn(it).some((entry) => entry.index === index));
  if (index === undefined || appended === undefined || !isPast(leader, appended)) return undefined;
  const voters = run.nodes.map((it) => it.node).filter((id) => raft.isVoter(configuration, id));
  const acks = voters.flatMap((id) => ackOf(leader, id, index) ?? []).filter((it) => isPast(leader, it));
  const having = [node, ...acks.flatMap(({ from }) => from ?? [])];
  if (!areQuorum(having, configuration)) return firstOf(voters, (id) => notRepaired(leader, id));
  const tally = raft.describeVotes(new Set(having), configuration);
  return `${node} does not commit index ${index}, although these servers have it: ${tally}.`;
}

export function staysJoint(leader: Leader): string | undefined {
  const { run, node, log, configuration, options } = leader;
  const committed = commitOf(leader, raft.configurationIndexOf(log));
  if (configuration.next === null || !committed || !isOlder(run, committed, options.electionTimeoutMax))
    return undefined;
  const whose = leader.reign.some(changeIn) ? 'its' : 'the inherited';
  return (
    `${node} has known since #${committed.n} that ${whose} joint configuration is committed, but does not append ` +
    'the one with the new voters.'
  );
}
