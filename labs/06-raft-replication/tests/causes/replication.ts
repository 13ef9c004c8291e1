/** Why an entry in the leader's log does not reach a follower, or is not committed. `progress.ts` asks this. */

import type { NodeId } from '#course';
import * as raft from '#lab/shared/raft';
import { acknowledged } from '../rules/stored-log.ts';
import type { Leadership } from './leadership.ts';
import {
  appendsIn,
  completesQuorum,
  endOf,
  isLoaded,
  isRefusal,
  isReply,
  isRequest,
  isRunning,
  logOf,
  sentAt,
} from './run.ts';

// ── From the leader to one follower ─────────────────────────────────────────────────────────────────────────────────

/** Whether the follower has stopped answering, which is not the leader's fault. */
function isSilent(leader: Leadership, follower: NodeId): boolean {
  const own = leader.run.handlersOf(follower);
  const since = own.slice(own.findLastIndex(({ sends }) => sends.some(({ message }) => isReply(message))) + 1);
  const [first, second] = since.filter(({ message }) => isRequest(message) && message.term === leader.term);
  return raft.isJudged(follower) && first !== undefined && second !== undefined && leader.isOld(first);
}

function neverBacksUp(leader: Leadership, follower: NodeId): string | undefined {
  const { run, node } = leader;
  const replies = leader.repliesOf(follower);
  const refusals = replies
    .slice(replies.findLastIndex(({ reply }) => acknowledged(reply) > 0) + 1)
    .flatMap(({ handler, request, reply }) => {
      const receipt = leader.handlers.find((it) => it.from === follower && sentAt(it) === handler.n);
      const isRefused = request.type === 'appendEntries' && reply.type === 'appendReply' && !reply.success;
      return isRefused && receipt !== undefined ? { handler, receipt, ...request, hint: reply.conflictIndex } : [];
    });
  const [lowest] = refusals.sort((a, b) => a.prevLogIndex - b.prevLogIndex);
  if (lowest === undefined || !leader.isOld(lowest.receipt) || !isRefusal(replies.at(-1)?.reply)) return undefined;
  const { handler, receipt, prevLogIndex, prevLogTerm, hint = 0 } = lowest;
  const refuses = `${follower} refuses prevLogIndex ${prevLogIndex} in #${handler.n}`;
  const log = logOf(run, follower);
  if (prevLogIndex < log.snapshotIndex)
    return `${refuses}. That index is inside its snapshot, so going back cannot help. Treat such entries as matching.`;
  if (raft.isJudged(follower) && raft.holds(log, prevLogIndex, prevLogTerm))
    return `${refuses}, and still refuses at the end, although its log matches there.`;
  if (hint > prevLogIndex) return `${refuses} with conflictIndex ${hint}, which does not lead the leader back.`;
  const later = leader.requestsTo(follower).filter((it) => it.by.n >= receipt.n);
  if (later.some(({ message }) => message.type === 'installSnapshot' || message.prevLogIndex < prevLogIndex))
    return undefined;
  const receives = `${refuses}. ${node} receives the refusal in #${receipt.n}`;
  if ((hint || prevLogIndex) < leader.log.first)
    return (
      `${receives}, and has discarded entries that ${follower} needs. Yet it neither sends its snapshot nor tries ` +
      'a lower index. Look at what keeps nextIndex from going back, or the snapshot from being sent.'
    );
  return (
    `${receives}, but never tries a lower index. Look at what it does with a refusal, and at anything that keeps ` +
    'nextIndex from going back.'
  );
}

function notSent(leader: Leadership, follower: NodeId, index: number): string | undefined {
  const { node, log } = leader;
  const has = leader.repliesOf(follower).reduce((most, { reply }) => Math.max(most, acknowledged(reply)), 0);
  const requests = leader.requestsTo(follower);
  const since = leader.handlers.find((it) => appendsIn(it).some((entry) => entry.index > has)) ?? leader.handlers[0];
  const offer = requests.findLast(({ message }) => endOf(message) > has && isLoaded(message));
  const last = offer?.by ?? since;
  if (has >= index || last === undefined || !leader.isOld(last, 3)) return undefined;
  const state = `${follower} has acknowledged ${has === 0 ? 'nothing' : `nothing beyond index ${has}`} in this term`;
  const what = has + 1 < log.first ? 'a snapshot or the next entries' : 'the next entries';
  const sends = offer === undefined ? `never sends it ${what}` : `sends it ${what} for the last time in #${last.n}`;
  const final = requests.at(-1);
  const receipt = has > 0 ? leader.receipts(has).find(({ from }) => from === follower) : undefined;
  const isRepeating = final !== undefined && isLoaded(final.message) && final.by !== last;
  if (receipt && leader.isOld(receipt) && isRepeating && final.by.n > receipt.n)
    return (
      `${node} learns in #${receipt.n} that ${follower} has index ${has}, but in #${final.by.n} it is still ` +
      'repeating what that reply acknowledged. Look at why that reply has no effect.'
    );
  const then = final && final.by !== last ? ` Its last request, in #${final.by.n}, has nothing new.` : '';
  return `${state}, but ${node} ${sends}.${then} A leader must keep sending what is not acknowledged.`;
}

function notCommitted(leader: Leadership, follower: NodeId, index: number): string | undefined {
  const last = leader.repliesOf(follower).at(-1);
  if (last === undefined || isRefusal(last.reply)) return undefined;
  const { handler, request, reply } = last;
  if (request.type !== 'appendEntries') return undefined;
  const { commitIndex = Infinity } = leader.run.viewOf(follower)?.status ?? {};
  const known = leader.handlers.find(({ after }) => (after?.commitIndex ?? 0) >= index);
  if (commitIndex >= index || known === undefined || !leader.isOld(known, 3)) return undefined;
  if (Math.min(request.leaderCommit, reply.matchIndex) > commitIndex && handler.after?.commitIndex === commitIndex)
    return (
      `In #${handler.n}, ${follower} acknowledges index ${reply.matchIndex} for a request with leaderCommit ` +
      `${request.leaderCommit}${request.entries.length === 0 ? ' and no entries' : ''}, but its commitIndex stays ` +
      `at ${commitIndex}.`
    );
  const final = leader.requestsTo(follower).at(-1);
  if (reply.matchIndex < index || final?.message.type !== 'appendEntries' || final.message.leaderCommit >= index)
    return undefined;
  return (
    `${follower} has the entries, and ${leader.node} has committed index ${leader.commitIndex}. ` +
    `But its last request, in #${final.by.n}, has leaderCommit ${final.message.leaderCommit}.`
  );
}

const followerStuck = (leader: Leadership, follower: NodeId, index: number): string | undefined =>
  neverBacksUp(leader, follower) ?? notSent(leader, follower, index) ?? notCommitted(leader, follower, index);

// ── From the leader's log to a commit ───────────────────────────────────────────────────────────────────────────────

function notCounted(leader: Leadership, index: number): string | undefined {
  const { run, node, term, log, commitIndex, handlers } = leader;
  if (raft.termAt(log, index) !== term) return undefined;
  const enough = leader.isAlone
    ? handlers.find((it) => appendsIn(it).some((entry) => entry.index === index))
    : completesQuorum(run, node, leader.receipts(index));
  if (enough === undefined || !leader.isOld(enough)) return undefined;
  const has = leader.isAlone
    ? `${node} is a majority by itself, and appends index ${index} in #${enough.n}`
    : `By #${enough.n}, the replies to ${node} show that index ${index} is on a majority, counting itself`;
  const isBehindOld = (raft.termAt(log, commitIndex + 1) ?? term) < term;
  const older = isBehindOld ? ' Committing it would also commit the entries from earlier terms.' : '';
  return `${has}. The entry is from its own term, yet its commitIndex stays at ${commitIndex}.${older}`;
}

/** Why this index of the leader's log is not committed at the servers that the test waits for. */
export function entryStuck(leader: Leadership, index: number): string | undefined {
  const { run, node, commitIndex, log } = leader;
  if (index > raft.lastIndexOf(log)) return undefined;
  const others = run.nodes.map((it) => it.node).filter((id) => id !== node && raft.isMember(log.base, id));
  const isCommitted = index <= commitIndex;
  if (!isCommitted && (leader.isAlone || completesQuorum(run, node, leader.receipts(index))))
    return notCounted(leader, index);
  // A server that the test keeps cut off or silent is nobody's mistake.
  const isReached = (id: NodeId) => (leader.requestsTo(id).at(-1)?.fate ?? 'sent') === 'sent';
  const takesPart = (id: NodeId) => raft.isJudged(id) || leader.repliesOf(id).length > 0;
  const suspects = others.filter((id) => isRunning(run, id) && isReached(id) && takesPart(id));
  return suspects
    .filter((id) => !isCommitted || run.wait?.nodes.includes(id))
    .filter((id) => !isSilent(leader, id))
    .map((id) => followerStuck(leader, id, index))
    .find(Boolean);
}
