/** Why an entry is acknowledged or committed too soon. */

import type { NodeId } from '#course';
import * as raft from '#lab/shared/raft';
import { type AtIndex, isCutOffBySnapshot } from '../rules/entries.ts';
import { acknowledged } from '../rules/stored-log.ts';
import {
  appendsIn,
  completesQuorum,
  endOf,
  inHandler,
  isRefusal,
  isReply,
  isRequest,
  logOf,
  snapshotIn,
  triggerOf,
} from './run.ts';

/** Whether the middle one of these indices is `index` if they are sorted as strings, in either direction. */
function isMiddleAsStrings(indices: readonly number[], index: number): boolean {
  const sorted = [...indices].sort();
  const middle = [sorted[Math.floor(sorted.length / 2)], sorted[Math.floor((sorted.length - 1) / 2)]];
  return middle.includes(index) && sorted.some((it, i) => it < (sorted[i - 1] ?? 0));
}

export const miscount = inHandler((handler, run) => {
  const { node, n, from, message, after } = handler;
  const { term = 0, commitIndex: index = 0 } = after ?? {};
  if (index > raft.lastIndexOf(logOf(run, node))) return undefined;
  if (isReply(message) && message.term < term)
    return `${node} commits in #${n}, on a reply from term ${message.term}. Ignore replies from earlier terms.`;
  const receipts = run.bootUpTo(handler).filter((it) => acknowledged(it.message ?? null) > 0);
  const matchOf = (id: NodeId) =>
    receipts.reduce((most, it) => {
      return it.from === id && it.message?.term === term ? Math.max(most, acknowledged(it.message)) : most;
    }, 0);
  const indices = run.nodes.map((it) => (it.node === node ? raft.lastIndexOf(logOf(run, node)) : matchOf(it.node)));
  if (isMiddleAsStrings(indices, index))
    return (
      `The indices to count are ${indices.join(', ')}. If you use a plain sort(), it compares these as ` +
      `strings, and puts ${index} in the middle.`
    );
  const having = receipts.filter((it) => acknowledged(it.message ?? null) >= index);
  const stale = having.filter((it) => it.message?.term !== term && it.from && matchOf(it.from) < index);
  const old = stale.find((it) => it.after?.term === term) ?? stale.at(-1);
  if (old !== undefined && completesQuorum(run, node, having)) {
    const remedy =
      old.after?.term === term
        ? 'Check that you ignore such replies.'
        : 'Check that you reset every matchIndex when you win.';
    const reply = `${old.from}’s reply in #${old.n}`;
    return `It would be a majority with ${reply}, but that is from term ${old.message?.term}. ${remedy}`;
  }
  if (!isReply(message)) return `${node} raises commitIndex in #${n}, on ${triggerOf(handler)}, without a new reply.`;
  if (isRefusal(message)) return `${node} commits in #${n}, on a refusal from ${from}, which acknowledges nothing.`;
  if (message.matchIndex >= index) return undefined;
  return (
    `${node} commits in #${n}, on a reply in which ${from} acknowledges only index ${message.matchIndex}. A follower ` +
    'counts only up to the matchIndex of its replies, however much you have sent it or have in your log.'
  );
});

export const lazyCopy = inHandler((handler, run, { index }: AtIndex) => {
  const own = run.bootUpTo(handler);
  const written = own.findLast((it) => appendsIn(it).some((entry) => entry.index === index && entry.lazy));
  if (written === undefined)
    return (
      `In #${handler.n}, ${handler.node} reveals the commit before it has written index ${index}. ` +
      'Write first, and then send, apply and reply.'
    );
  const earlier = own.find((it) => it.n < written.n && appendsIn(it).some((entry) => entry.index === index));
  const mark =
    earlier === undefined
      ? 'Flush first, or count yourself only as far as your log is durable.'
      : `It had also written that index in #${earlier.n}. If you remember how far your log is durable, lower that ` +
        'index whenever the log gets shorter.';
  return `${handler.node} writes index ${index} lazily in #${written.n}, and commits before it is durable. ${mark}`;
});

export const acknowledgedTooSoon = inHandler((handler, run, { index }: AtIndex) => {
  const { node, n, event } = handler;
  const replyAt = event.effects.findIndex((it) => it.kind === 'send' && Object(it.message).matchIndex === index);
  const stores = event.effects.findLastIndex(
    (it) => it.kind === 'write' && (Object(it.op).index === index || Object(it.op).key === 'snapshot'),
  );
  if (replyAt >= 0 && stores > replyAt) return `In #${n}, ${node} sends the reply before it stores index ${index}.`;
  const own = run.bootUpTo(handler);
  const written = own.findLast((it) => appendsIn(it).some((entry) => entry.index === index));
  if (written !== undefined && appendsIn(written).some((it) => it.index === index && it.lazy))
    return `${node} writes index ${index} lazily in #${written.n}, and replies before any later write makes it durable.`;
  const log = logOf(run, node);
  if (isCutOffBySnapshot(log, index))
    return (
      `${node} has a snapshot up to index ${log.snapshotIndex}, but has not discarded the log that it replaces. Do ` +
      'that before you append again, even if the log is empty. After a crash, finish it at boot.'
    );
  const isInSnapshot = own.some((it) => (snapshotIn(it)?.lastIncludedIndex ?? 0) >= index);
  if (written !== undefined || isInSnapshot || handler.isCutShort) return undefined;
  return `${node} has not written index ${index} since it booted. Acknowledge only what you have stored.`;
});

export const followerOvercommits = inHandler((handler, run) => {
  const { node, n, message, after } = handler;
  const led = run.bootUpTo(handler).findLast(({ before }) => before?.role === 'leader');
  if (!isRequest(message))
    return `${node} raises commitIndex in #${n}, on ${triggerOf(handler)}. Only its leader can raise it.`;
  if (message.type !== 'appendEntries') return undefined;
  const counts = led !== undefined && (after?.commitIndex ?? 0) > message.leaderCommit;
  return (
    `The request in #${n} has leaderCommit ${message.leaderCommit} and ends at index ${endOf(message)}. Commit up to ` +
    `the smaller of the two, and only if you accept it.` +
    (counts ? ` ${node} has led before, and must not go on counting replies as a follower.` : '')
  );
});
