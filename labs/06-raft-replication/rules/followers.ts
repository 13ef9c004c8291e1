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
} from '#lab/raft';
import { describeAt, describeEntry, sameEntry } from './entries.ts';
import { appended, logRule, type RaftFacts, truncated } from './log-rule.ts';

const gets = ({ node }: RaftFacts['handled'], { entries: { length }, prevLogIndex, prevLogTerm }: AppendEntries) =>
  `${node} gets ${length === 1 ? '1 entry' : `${length} entries`} after ${prevLogIndex}@${prevLogTerm}`;

export const consistencyCheck = logRule({
  id: 'consistency-check',
  rule: 'A follower accepts entries exactly if its log has the entry before them, and says up to where the logs agree.',
  source: 'Raft §5.3',
  cause:
    'Check prevLogIndex and prevLogTerm in every request, also in a heartbeat. matchIndex is prevLogIndex + entries.length: what you have after that may differ from the leader’s log.',
  lecture: 'the-consistency-check',
  goal: 'a follower refuses entries that do not fit its log',
  memory: (): { misfit: string | null; isCompacted: boolean } => ({ misfit: null, isCompacted: false }),
  on: {
    deliver({ message }, { log, memory }) {
      if (message.type !== 'appendEntries') return;
      const { prevLogIndex, prevLogTerm } = message;
      memory.misfit = holds(log, prevLogIndex, prevLogTerm) ? null : describeAt(log, prevLogIndex);
      memory.isCompacted = prevLogIndex < log.snapshotIndex;
    },
    handled(handler, { memory: { misfit, isCompacted } }) {
      const { node, from, message, before, after } = handler;
      if (message?.type !== 'appendEntries') return false;
      if (before?.role === 'leader' && before.term === message.term) return false; // election-safety is broken
      const reply = sentIn(handler, 'appendReply', from);
      if (reply === undefined) return `${gets(handler, message)} from ${from}, and does not answer.`;
      const { success, round, matchIndex } = reply;
      if (round !== message.round) return `${node} answers round ${message.round} with round ${round}.`;
      if (!success && matchIndex > 0) return `${node} refuses with matchIndex ${matchIndex} instead of 0.`;
      if (message.term < after.term) return false;
      if (misfit !== null) return !success || `${gets(handler, message)}. Its log ${misfit}, yet it accepts.`;
      if (!success) return !isCompacted && `${gets(handler, message)}. Its log matches there, yet it refuses.`;
      const end = message.prevLogIndex + message.entries.length;
      const isCommitted = message.prevLogIndex < matchIndex && matchIndex <= (before?.commitIndex ?? 0);
      if (matchIndex === end || isCommitted) return false;
      return `${gets(handler, message)}. It answers with matchIndex ${matchIndex} instead of ${end}.`;
    },
  },
});

export const entriesStored = logRule({
  id: 'entries-stored',
  rule: 'A follower stores the entries that it accepts, each at its index, and no others.',
  source: 'Raft §5.3',
  cause:
    'entries[i] belongs at prevLogIndex + 1 + i. Compare each with your own: skip it if the terms are equal, and otherwise cut your log there before you append.',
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
      return `${node} is ${after.role}, and appends at index ${last}. It has accepted no entry for this index.`;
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
  rule: 'A follower deletes entries only from a conflict with its leader on.',
  source: 'Raft §5.3',
  cause:
    'A message may be late or a copy, and the leader may have counted what you have acknowledged since. Truncate only at an index for which the message has another term.',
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
      if (isSuperseded(log)) memory.conflict = Math.min(memory.conflict, log.snapshotIndex); // at a boot, its own snapshot shows it
      const index = truncated(fact, log);
      // A lazy cut may become durable together with the snapshot that replaces the log.
      if (index === undefined || memory.leads || (memory.isReplaced && fact.lazy)) return false;
      if (index >= memory.conflict) return true;
      return `${fact.node} cuts its log where it ${describeAt(log, index)}. No current leader has shown it a conflict there.`;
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
  rule: 'A hint in a refusal is true, and leads backwards.',
  source: 'Raft §5.3',
  cause:
    'conflictTerm is the term of your own entry at prevLogIndex. With a conflictIndex after prevLogIndex, the leader would try the same again.',
  lecture: 'backing-up',
  goal: 'a follower refuses entries that do not fit its log',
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
        return `${gets(handler, message)}, and refuses with conflictIndex ${conflictIndex}.`;
      if (!conflictTerm || conflictTerm === memory.term) return true;
      const has = memory.term === undefined ? `ends at index ${lastIndexOf(log)}` : `has term ${memory.term} there`;
      return `${gets(handler, message)}. Its log ${has}, but it refuses with conflictTerm ${conflictTerm}.`;
    },
  },
});
