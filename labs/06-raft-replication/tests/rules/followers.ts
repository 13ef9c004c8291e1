/** The receiver's side of AppendEntries (§5.3, Figure 2). */
import {
  type AppendEntries,
  entryAt,
  holds,
  isSuperseded,
  lastIndexOf,
  type RaftMessage,
  type StoredLog,
  sentIn,
  termAt,
} from '#lab/shared/raft';
import { describeAt, describeEntry, sameEntry } from './entries.ts';
import { appended, logRule, type RaftFacts, truncated } from './log-rule.ts';

const receives = ({ node }: RaftFacts['handled'], { entries: { length }, prevLogIndex, prevLogTerm }: AppendEntries) =>
  `${node} receives ${length === 1 ? '1 entry' : `${length} entries`} after ${prevLogIndex}@${prevLogTerm}`;

export const consistencyCheck = logRule({
  id: 'consistency-check',
  class: 'safety',
  rule:
    'A follower accepts entries exactly when its log contains the preceding entry, and reports how far ' +
    'the logs agree.',
  source: 'Raft §5.3',
  cause:
    'Check prevLogIndex and prevLogTerm in every request, including heartbeats. ' +
    'matchIndex is prevLogIndex + entries.length, because your later entries may differ from the leader’s.',
  lecture: 'the-consistency-check',
  goal: 'a follower refuses entries that do not match its log',
  memory: (): { mismatch: string | null; isCompacted: boolean } => ({ mismatch: null, isCompacted: false }),
  on: {
    deliver({ message }, { log, memory }) {
      if (message.type !== 'appendEntries') return;
      const { prevLogIndex, prevLogTerm } = message;
      memory.mismatch = holds(log, prevLogIndex, prevLogTerm) ? null : describeAt(log, prevLogIndex);
      memory.isCompacted = prevLogIndex < log.snapshotIndex;
    },
    handled(handler, { memory: { mismatch, isCompacted } }) {
      const { node, from, message, before, after } = handler;
      if (message?.type !== 'appendEntries') return false;
      if (before?.role === 'leader' && before.term === message.term) return false; // election-safety is violated
      const reply = sentIn(handler, 'appendReply', from);
      if (reply === undefined) return `${receives(handler, message)} from ${from}, but does not answer.`;
      const { success, round, matchIndex } = reply;
      if (round !== message.round) return `${node} answers round ${message.round} with round ${round}.`;
      if (!success && matchIndex > 0) return `${node} refuses with matchIndex ${matchIndex} instead of 0.`;
      if (message.term < after.term) return false;
      if (mismatch !== null) return !success || `${receives(handler, message)}. Its log ${mismatch}, yet it accepts.`;
      if (!success) return !isCompacted && `${receives(handler, message)}. Its log matches there, yet it refuses.`;
      const end = message.prevLogIndex + message.entries.length;
      const isCommitted = message.prevLogIndex < matchIndex && matchIndex <= (before?.commitIndex ?? 0);
      if (matchIndex === end || isCommitted) return false;
      return `${receives(handler, message)}. It answers with matchIndex ${matchIndex} instead of ${end}.`;
    },
  },
});

export const entriesStored = logRule({
  id: 'entries-stored',
  class: 'safety',
  rule: 'A follower stores the entries that it accepts, each at its index, and no others.',
  source: 'Raft §5.3',
  cause:
    'entries[i] belongs at prevLogIndex + 1 + i. Compare each with your own: ' +
    'skip it if the terms are equal, and otherwise truncate your log there before you append.',
  lecture: 'conflicts',
  goal: 'a follower stores an entry',
  memory: () => ({ last: 0 }),
  on: {
    write(fact, { memory }) {
      memory.last = appended(fact)?.index ?? memory.last;
    },
    handled(handler, { log, memory }) {
      const { node, from, message, before, after } = handler;
      const { last } = memory;
      memory.last = 0;
      if (after.role === 'leader') return false;
      let accepted = 0;
      const reply = sentIn(handler, 'appendReply', from);
      if (message?.type === 'appendEntries' && reply?.success) {
        accepted = message.prevLogIndex;
        for (const entry of message.entries) {
          const isOwed = ++accepted > log.snapshotIndex && accepted <= reply.matchIndex;
          if (isOwed && !sameEntry(entryAt(log, accepted), entry))
            return `${node} accepts ${describeEntry(accepted, entry)}. Afterwards its log ${describeAt(log, accepted)}.`;
        }
      }
      if (last <= accepted || before?.role === 'leader') return last > 0;
      return `${node} is a ${after.role} and appends at index ${last}, but has not accepted an entry for that index.`;
    },
  },
});

/** The first index at which the message shows the log to differ from the leader's. */
function conflictWith(message: RaftMessage | null, log: StoredLog): number {
  if (message?.type === 'installSnapshot')
    return holds(log, message.lastIncludedIndex, message.lastIncludedTerm) ? Infinity : message.lastIncludedIndex;
  if (message?.type !== 'appendEntries') return Infinity;
  let index = message.prevLogIndex;
  if (!holds(log, index, message.prevLogTerm)) return index;
  for (const { term } of message.entries) if (!holds(log, ++index, term)) return index;
  return Infinity;
}

export const matchingEntriesKept = logRule({
  id: 'matching-entries-kept',
  class: 'safety',
  rule: 'A follower deletes entries only from the point where its log conflicts with its leader’s.',
  source: 'Raft §5.3',
  cause:
    'A message may be delayed or duplicated, and the leader may already have counted what you acknowledged ' +
    'since. Truncate only at an index where the message has a different term.',
  lecture: 'conflicts',
  goal: 'a follower deletes a conflicting entry',
  memory: () => ({ term: 0, leads: false, conflict: Infinity, isReplaced: false }),
  on: {
    deliver({ message }, { log, memory }) {
      if (message.term > memory.term) memory.leads = false;
      if (message.term >= memory.term) memory.conflict = conflictWith(message, log);
      memory.isReplaced = message.type === 'installSnapshot' && memory.conflict < Infinity;
    },
    write(fact, { log, memory }) {
      // At boot, its own snapshot reveals the conflict.
      if (isSuperseded(log)) memory.conflict = Math.min(memory.conflict, log.snapshotIndex);
      const index = truncated(fact, log);
      // A lazy truncation may become durable together with the snapshot that replaces the log.
      if (index === undefined || memory.leads || (memory.isReplaced && fact.lazy)) return false;
      if (index >= memory.conflict) return true;
      return (
        `${fact.node} truncates its log where it ${describeAt(log, index)}. ` +
        'No current leader has shown it a conflict there.'
      );
    },
    handled({ after }, { memory }) {
      memory.term = after.term;
      memory.leads = after.role === 'leader';
      memory.conflict = Infinity;
      memory.isReplaced = false;
    },
  },
});

export const conflictHints = logRule({
  id: 'conflict-hints',
  class: 'convention',
  rule: 'The hint in a refusal is accurate and points backwards.',
  source: 'Raft §5.3',
  cause:
    'conflictTerm is the term of your own entry at prevLogIndex. ' +
    'If conflictIndex is greater than prevLogIndex, the leader just repeats its request.',
  lecture: 'backing-up',
  goal: 'a follower refuses entries that do not match its log',
  memory: (): { term: number | undefined } => ({ term: undefined }),
  on: {
    deliver({ message }, { log, memory }) {
      if (message.type === 'appendEntries') memory.term = termAt(log, message.prevLogIndex);
    },
    handled(handler, { log, memory }) {
      const { from, message, after } = handler;
      if (message?.type !== 'appendEntries' || message.term < after.term) return false;
      const reply = sentIn(handler, 'appendReply', from);
      if (reply === undefined || reply.success || message.prevLogIndex < log.snapshotIndex) return false;
      const { conflictIndex = 0, conflictTerm } = reply;
      if (conflictIndex > message.prevLogIndex)
        return `${receives(handler, message)}, and refuses with conflictIndex ${conflictIndex}.`;
      if (!conflictTerm || conflictTerm === memory.term) return true;
      const has = memory.term === undefined ? `ends at index ${lastIndexOf(log)}` : `has term ${memory.term} there`;
      return `${receives(handler, message)}. Its log ${has}, but it refuses with conflictTerm ${conflictTerm}.`;
    },
  },
});
