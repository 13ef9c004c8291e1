/** Why a follower keeps or deletes the wrong entries. */

import type { InLog } from '../rules/entries.ts';
import { appendsIn, endOf, inHandler, isRefusal, isRequest, truncates } from './run.ts';

export const conflictKept = inHandler((handler) => {
  const { node, n, message } = handler;
  if (message?.type !== 'appendEntries' || truncates(handler)) return undefined;
  const does = appendsIn(handler).length > 0 ? 'appends without truncating' : 'neither truncates nor appends';
  return (
    `In #${n}, ${node} ${does}. Compare every entry of a request with your own at the same index: skip it if the ` +
    'terms are equal, and otherwise truncate your log there before you append.'
  );
});

export const needlessTruncation = inHandler(({ node, n, message, sends, before }, _, { index, term }: InLog) => {
  if (isRequest(message) && message.term < (before?.term ?? 0))
    return `The request in #${n} is from term ${message.term}, which is over, so it must change nothing.`;
  if (message?.type === 'installSnapshot')
    return `In #${n}, ${node} handles a snapshot. If your log has its last entry, keep the entries after that one.`;
  if (message?.type !== 'appendEntries') return undefined;
  if (sends.some((it) => isRefusal(it.message)))
    return `In #${n}, ${node} truncates for a request that it refuses. Entries before prevLogIndex may still match.`;
  const request = `The request in #${n}`;
  const remedy = 'Truncate only at the first index where its entry has a different term from yours.';
  if (index <= message.prevLogIndex) return `${request} starts after index ${message.prevLogIndex}. ${remedy}`;
  if (index > endOf(message))
    return `${request} ends at index ${endOf(message)}, and says nothing about index ${index}. ${remedy}`;
  if (message.entries[index - message.prevLogIndex - 1]?.term !== term) return undefined;
  return `${request} repeats the entry at index ${index}, which ${node} already has. ${remedy}`;
});
