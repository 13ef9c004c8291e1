/** The writes, entries and snapshots that violations of the replication rules are about. */
import type { Evidence, ExpectedValue, Subject } from '#course';
import type { Entry } from '#lab/shared/raft';
import type { RaftFacts } from './stored-log.ts';

/** The handler's write of the entry at this index. */
export const appendAt = (index: number): Subject => ({
  kind: 'write',
  matching: { kind: 'append', log: 'log', index },
});

/** The field in which an entry differs from the one that it should be. `path` leads to the entry. */
export function differenceOf(
  entry: Entry,
  expected: Entry | undefined,
  ...path: (string | number)[]
): Pick<Subject, 'path' | 'expected'> {
  if (expected === undefined) return { path };
  const field = entry.term === expected.term ? 'command' : 'term';
  return { path: [...path, field], expected: { is: expected[field] } };
}

/** A field of the snapshot that this effect sends or stores. */
export function inSnapshot(
  fact: RaftFacts['send' | 'write'],
  path: readonly string[],
  expected?: ExpectedValue,
): Evidence {
  const field =
    'message' in fact ? ({ kind: 'send', path } as const) : ({ kind: 'write', path: ['value', ...path] } as const);
  return { facts: [fact.ref], subject: { ...field, ...(expected && { expected }) } };
}
