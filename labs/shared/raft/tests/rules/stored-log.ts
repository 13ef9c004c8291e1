/**
 * A server's log and snapshot, as the rules reconstruct them from its writes. Data only, so that model checks can store
 * it too.
 */
import type { Facts, Json, NodeId, PropertyContext } from '#course';
import type { Entry } from '../../messages.ts';
import { fieldsOf, type LogEnd, type RaftTypes } from '../protocol.ts';
import { type Cluster, configurationFrom, firstConfiguration } from './configurations.ts';

export interface StoredLog {
  /** The index of `entries[0]`. */
  first: number;
  /** No schema has checked their commands. */
  readonly entries: Entry[];
  /** The index and term of the last entry that the snapshot includes, or 0 without a snapshot. */
  snapshotIndex: number;
  snapshotTerm: number;
  /** The snapshot's configuration, or else the one at index 0. */
  base: Cluster;
}

export interface Stored {
  /** What the server reads. */
  log: StoredLog;
  /** What a crash would leave after a lazy write, or null if it is the same as `log`. */
  durable: StoredLog | null;
}

/** A program may store anything, so whatever is not a positive integer counts as 0. */
function countIn(stored: Json, field: string): number {
  const value = fieldsOf(stored)[field];
  return typeof value === 'number' && Number.isSafeInteger(value) && value > 0 ? value : 0;
}

export const entryOf = (stored: Json) => (countIn(stored, 'term') > 0 ? stored : { term: 0, command: null }) as Entry;

export function preparedLog(context: PropertyContext<RaftTypes>, node: NodeId): StoredLog {
  const entries = context.storage(node)?.logs.find(([name]) => name === 'log')?.[2] ?? [];
  return {
    first: 1,
    entries: entries.map(entryOf),
    snapshotIndex: 0,
    snapshotTerm: 0,
    base: firstConfiguration(context, node),
  };
}

export function followWrite(stored: Stored, { op, lazy }: Facts['write']): void {
  const { log } = stored;
  const { first, entries, snapshotIndex, snapshotTerm, base } = log;
  if (lazy) stored.durable ??= { first, entries: entries.slice(), snapshotIndex, snapshotTerm, base };
  else stored.durable = null;
  if (op.kind === 'set' || op.kind === 'delete') {
    if (op.key !== 'snapshot') return;
    const snapshot = op.kind === 'set' ? op.value : null;
    log.snapshotIndex = countIn(snapshot, 'lastIncludedIndex');
    log.snapshotTerm = countIn(snapshot, 'lastIncludedTerm');
    if (!base.isFixed && log.snapshotIndex > 0) log.base = configurationFrom(fieldsOf(snapshot).configuration);
  } else if (op.log === 'log') {
    if (op.kind === 'append') entries.push(entryOf(op.value));
    else if (op.kind === 'truncate') entries.splice(Math.max(0, op.from - first));
    else if (op.before > first) {
      entries.splice(0, op.before - first);
      log.first = op.before;
    }
  }
}

export function followCrash(stored: Stored): void {
  stored.log = stored.durable ?? stored.log;
  stored.durable = null;
}

/** Entries that do not lead up to the snapshot's last entry are ignored, even before they are removed (§7). */
export const isSuperseded = ({ first, entries, snapshotIndex, snapshotTerm }: StoredLog): boolean =>
  first <= snapshotIndex && entries[snapshotIndex - first]?.term !== snapshotTerm;

export const lastIndexOf = (log: StoredLog): number =>
  isSuperseded(log) ? log.snapshotIndex : log.first + log.entries.length - 1;

export const entryAt = (log: StoredLog, index: number): Entry | undefined =>
  index < log.first || isSuperseded(log) ? undefined : log.entries[index - log.first];

/** 0 at index 0. Undefined beyond the end, and where the entry is discarded. */
export const termAt = (log: StoredLog, index: number): number | undefined =>
  index === log.snapshotIndex ? log.snapshotTerm : entryAt(log, index)?.term;

/**
 * Whether the log has this entry. Everything inside its snapshot is committed, and so agrees with every later leader.
 */
export const holds = (log: StoredLog, index: number, term: number): boolean =>
  index < log.snapshotIndex || termAt(log, index) === term;

export function lastEntryOf(log: StoredLog): LogEnd {
  const lastLogIndex = lastIndexOf(log);
  return { lastLogIndex, lastLogTerm: termAt(log, lastLogIndex) ?? 0 };
}

/** The index of the latest configuration up to `last`; the snapshot's, or 0, if no entry after it contains one. */
export function configurationIndexOf(log: StoredLog, last = lastIndexOf(log)): number {
  if (log.base.isFixed) return log.snapshotIndex;
  let index = Math.min(last, lastIndexOf(log));
  while (index >= log.first && index > log.snapshotIndex && entryAt(log, index)?.command?.type !== 'configuration')
    index--;
  return index < log.first ? log.snapshotIndex : Math.max(index, log.snapshotIndex);
}

/** The latest configuration up to `last`. Without `last`, the one that is in force (thesis §4.1). */
export function configurationOf(log: StoredLog, last?: number): Cluster {
  const index = configurationIndexOf(log, last);
  return index === log.snapshotIndex ? log.base : configurationFrom(entryAt(log, index)?.command);
}
