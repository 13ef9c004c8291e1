import { entryAt, type StoredLog } from '#lab/shared/raft';
import { describeAt, describeEntry, isNoop, sameEntry } from './entries.ts';
import { logRule } from './log-rule.ts';

/** The first command after `applied`, up to `last`, that its snapshot does not cover. */
function skipped(log: StoredLog, applied: number, last: number): string | undefined {
  for (let index = Math.max(applied, log.snapshotIndex) + 1; index <= last; index++) {
    const entry = entryAt(log, index);
    if (!isNoop(entry)) return entry && describeEntry(index, entry);
  }
  return undefined;
}

export const appliedInOrder = logRule({
  id: 'applied-in-order',
  class: 'safety',
  rule: 'A server applies committed entries immediately, in order, and once per boot.',
  source: 'Raft §5.3',
  cause:
    'commitIndex may rise by more than 1: loop from lastApplied + 1 up to it, both as leader and as follower. ' +
    'Do not persist lastApplied, because the store is not persistent.',
  lecture: 'applying',
  goal: 'a server applies a second entry',
  memory: () => ({ applied: 0 }),
  on: {
    output({ node, value }, { log, memory }) {
      if (value.type !== 'applied') return false;
      const { index } = value;
      const { applied } = memory;
      memory.applied = index;
      if (index <= applied) return `${node} applies index ${index} after index ${applied}.`;
      if (index > log.snapshotIndex && !sameEntry(entryAt(log, index), value))
        return `${node} applies ${describeEntry(index, value)}. Its log ${describeAt(log, index)}.`;
      const gap = skipped(log, applied, index - 1);
      return gap === undefined
        ? applied > 0
        : `${node} applies index ${index}, but has not applied ${gap} since it booted.`;
    },
    handled({ node, after: { commitIndex } }, { log, memory: { applied } }) {
      if (applied === commitIndex) return false;
      if (applied > commitIndex) return `${node} has applied index ${applied}, but its commitIndex is ${commitIndex}.`;
      const gap = skipped(log, applied, commitIndex);
      return gap !== undefined && `${node} has commitIndex ${commitIndex}, but has not applied ${gap} since it booted.`;
    },
  },
});
