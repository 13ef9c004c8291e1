/** Why a snapshot is missing, wrong, or not taken into account. */

import * as raft from '#lab/shared/raft';
import { appliedIn, type Handler, inHandler, logOf, type Run, snapshotIn } from './run.ts';

export const olderSnapshotInstalled = inHandler((handler, run) => {
  const installs = (it: Handler) =>
    it.message?.type === 'installSnapshot' && it.message.lastIncludedIndex === snapshotIn(it)?.lastIncludedIndex;
  const old = run.bootUpTo(handler).findLast(installs);
  const index = (old && snapshotIn(old)?.lastIncludedIndex) ?? 0;
  const committed = old?.before?.commitIndex ?? 0;
  if (old === undefined || index >= committed) return undefined;
  return (
    `In #${old.n}, ${old.node} installs a snapshot up to index ${index}, although it has committed index ` +
    `${committed}. Skip a snapshot that ends at or before your commitIndex.`
  );
});

/** For lab 05's rules about the last entry, which by part D have held without snapshots. */
export const lastEntryInSnapshot = inHandler(({ node, message, sends }, run) => {
  if (![message, ...sends.map((it) => it.message)].some((it) => it?.type === 'requestVote')) return undefined;
  const log = logOf(run, node);
  const { snapshotIndex, snapshotTerm } = log;
  if (snapshotIndex === 0 || raft.lastIndexOf(log) > snapshotIndex) return undefined;
  const ends = `The log of ${node} ends with its snapshot, at index ${snapshotIndex} with term ${snapshotTerm}.`;
  if (raft.isSuperseded(log))
    return `${ends} It still stores entries that conflict with the snapshot. Remove them, at boot too.`;
  return `${ends} Elections must use that as the last entry, also just after an installation or a boot.`;
});

export const notDiscarded = inHandler(({ node }, run) => {
  const { first, snapshotIndex } = logOf(run, node);
  if (snapshotIndex < first) return undefined;
  return `${node} has a snapshot up to index ${snapshotIndex}, but has not discarded the entries that it covers.`;
});

const upTo = (run: Run, { node, n }: Handler): Handler[] => run.handlersOf(node).filter((it) => it.n <= n);

export const flawedSnapshot = inHandler((handler, run, { index, isSent }: { index: number; isSent: boolean }) => {
  const { node, n, message } = handler;
  if (isSent) {
    const stored = upTo(run, handler).findLast((it) => snapshotIn(it)?.lastIncludedIndex === index);
    return (
      stored &&
      `${node} stored a snapshot for this index in #${stored.n}, and now sends something else. If the ` +
        'message is built from your store or sessions, or shares objects with them, note that they go on changing.'
    );
  }
  if (message?.type === 'installSnapshot' && appliedIn(handler).length > 0)
    return `In #${n}, ${node} applies its own entries when a snapshot arrives. They may conflict with the snapshot.`;
  return undefined;
});

/** For a stored snapshot with wrong data. */
export const badlyLoaded = inHandler((handler, run, { isSent }: { isSent: boolean }) => {
  const { node, n } = handler;
  const own = upTo(run, handler);
  // The rule has accepted every earlier snapshot, so a load before one of its own was correct.
  const previous = own.findLast((it) => it.n < n && snapshotIn(it));
  if (isSent || previous === undefined) return undefined;
  const restart = own.findLast((it) => it.n > previous.n && it.isBoot);
  if (restart === undefined && previous.message?.type !== 'installSnapshot') return undefined;
  const load = restart ? `restarted in #${restart.n} with a correct one` : `installed a correct one in #${previous.n}`;
  return (
    `This is the first snapshot that ${node} takes since it ${load}. Loading a snapshot must replace the whole store ` +
    'and all the sessions.'
  );
});
