/** A server's stored log as the replication rules track it, and what a write or a message means for it. */
import type { Absence, Facts, Rule, Tracker } from '#course';
import * as raft from '#lab/shared/raft';
import type { ReplicationTypes } from '../protocol.ts';
import { sameEntry } from './entries.ts';

export type RaftFacts = Facts<ReplicationTypes>;
/** The fields common to all facts about a server. */
export type OfNode = Pick<Facts['output'], 'node' | 'ref'>;

/** A rule's `on.write` sees the log as it was before the write. Played servers are not judged. */
export const storedLog = {
  watches: raft.isJudged,
  initial: (node, context): raft.Stored => ({ log: raft.preparedLog(context, node), durable: null }),
  after: {
    write: (fact, stored) => void raft.followWrite(stored, fact),
    crash: (_, stored) => void raft.followCrash(stored),
  },
} satisfies Tracker<raft.Stored, raft.RaftTypes>;

/** The rule of which this property is one form. */
export const ruleOf = ({ id, class: ruleClass, rule, source, cause, lecture }: Rule) =>
  ({ id, class: ruleClass, rule, source, cause, lecture }) as Rule; // the fields come from a rule

/** A copy that later writes do not change. */
export const copyOf = (log: raft.StoredLog): raft.StoredLog => ({ ...log, entries: log.entries.slice() });

/** The entry that this write appends to the log, if it does. */
export const appended = ({ op }: Facts['write']) =>
  op.kind === 'append' && op.log === 'log' ? { index: op.index, entry: raft.entryOf(op.value) } : undefined;

/**
 * The same, unless a lazy truncation has removed this very entry and the write only puts it back. A server that saves
 * its log by rewriting it does that, and no crash can tell.
 */
export function newlyAppended(fact: Facts['write'], { durable }: raft.Stored) {
  const added = appended(fact);
  return added && durable !== null && sameEntry(raft.entryAt(durable, added.index), added.entry) ? undefined : added;
}

/** The first index that this write removes from the end of the log, if it does. */
export function truncated({ op }: Facts['write'], log: raft.StoredLog): number | undefined {
  if (op.kind !== 'truncate' || op.log !== 'log') return undefined;
  const index = Math.max(op.from, log.first, log.snapshotIndex + 1);
  return index <= raft.lastIndexOf(log) ? index : undefined;
}

/** The index up to which this message acknowledges its sender's log; 0 if it does not. */
export const acknowledged = (message: raft.RaftMessage | null): number =>
  message?.type === 'snapshotReply' || (message?.type === 'appendReply' && message.success) ? message.matchIndex : 0;

/** What is absent while a follower does not answer its leader, or does not acknowledge enough. */
export const acknowledgement: Absence = { kind: 'send', types: ['appendReply', 'snapshotReply'] };

/** A handler, as far as `termLed` needs to know it. */
interface Steps extends Pick<Facts<raft.RaftTypes>['status'], 'before' | 'after'> {
  readonly message: { readonly term: number } | null;
}

/**
 * The term in which the server acts as leader in this handler, if it does. One handler may take several steps: a leader
 * may commit, step down voluntarily, and even move to the next term, as in LogCabin. What it did is still judged in the
 * term that it led. A leader that adopts a message's newer term is deposed first, so it handles that one as a follower.
 */
export function termLed({ before, after, message }: Steps): number | undefined {
  if (after?.role === 'leader') return after.term;
  if (before?.role !== 'leader') return undefined;
  const isDeposed = message !== null && message.term > before.term && after?.term !== before.term;
  return isDeposed ? undefined : before.term;
}

interface Leading extends raft.Stored {
  /** The term that it led when this handler started. */
  leads: number | null;
  /** Its latest message, if that has a newer term than the one that it leads. No other matters to `termLed`. */
  newer: Steps['message'];
}

/** As `storedLog`, for a rule that needs `termLed` in model checks, where it sees a status but no whole handler. */
export const leadingLog: Tracker<Leading, raft.RaftTypes> = {
  watches: raft.isJudged,
  initial: (node, context) => ({ ...storedLog.initial(node, context), leads: null, newer: null }),
  after: {
    write: storedLog.after.write,
    deliver({ message: { term } }, server) {
      server.newer = term > (server.leads ?? Infinity) ? { term } : null;
    },
    status({ after }, server) {
      server.leads = after?.role === 'leader' ? after.term : null;
      server.newer = null;
    },
    crash(_, server) {
      raft.followCrash(server);
      server.leads = null;
      server.newer = null;
    },
  },
};

/** A configuration, and the index and term of the entry that has replaced it. */
export interface Replaced {
  readonly cluster: raft.Cluster;
  readonly index: number;
  readonly term: number;
}

/** The configuration that this write replaces, if it does. `stored` is as it was before. */
export function replacedBy(fact: Facts['write'], stored: raft.Stored): Replaced | undefined {
  const added = newlyAppended(fact, stored);
  if (added?.entry.command?.type !== 'configuration') return undefined;
  return { cluster: raft.configurationOf(stored.log), index: added.index, term: added.entry.term };
}

/**
 * Until a leader has committed its own change, a quorum of the old configuration is safe too, and etcd counts that way.
 * This does not hold for an inherited change, which may be committed and already have a successor.
 */
export const stillCounts = (
  old: Replaced,
  { term, commitIndex }: Pick<raft.ReplicationStatus, 'term' | 'commitIndex'>,
): boolean => old.term === term && old.index > commitIndex;

/** The configuration that this write appends to the log, if it does. */
export function appendedConfiguration(fact: Facts['write']): raft.Configuration | undefined {
  const command = appended(fact)?.entry.command;
  return command?.type === 'configuration' ? raft.configurationFrom(command) : undefined;
}
