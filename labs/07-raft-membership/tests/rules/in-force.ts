/**
 * A server's configuration is the latest one in its log (thesis §4.1). Three rules cover the three ways in which it can
 * change.
 */
import type { Rule } from '#course';
import * as raft from '#lab/06-raft-replication';
import { configurationTaken, snapshotTaken } from '../causes/safety.ts';
import { statusIn } from './requests.ts';

type Cause = 'append' | 'truncation' | 'snapshot';

const inForce = (judged: Cause, rule: Rule & { readonly goal: string }) =>
  raft.logRule({
    ...rule,
    /** `expected` and its `index` are as of the end of the last handler. */
    memory: (): { expected: raft.Configuration | null; index: number; hasWritten: boolean; isCut: boolean } => ({
      expected: null,
      index: 0,
      hasWritten: false,
      isCut: false,
    }),
    on: {
      write(fact, { log, memory }) {
        memory.hasWritten = true;
        memory.isCut ||= (raft.truncated(fact, log) ?? Infinity) <= memory.index;
      },
      handled({ node, before, after }, { log, memory }) {
        const shown = statusIn(after).configuration;
        const isAsBefore = before !== null && raft.sameConfiguration(statusIn(before).configuration, shown);
        if (isAsBefore && !memory.hasWritten) return false;
        const expected = raft.configurationOf(log);
        const index = raft.configurationIndexOf(log);
        const hasChanged = !raft.sameConfiguration(memory.expected ?? expected, expected);
        const isInSnapshot = index > 0 && index === log.snapshotIndex;
        const cause: Cause = isInSnapshot ? 'snapshot' : memory.isCut ? 'truncation' : 'append';
        Object.assign(memory, { expected, index, hasWritten: false, isCut: false });
        if (cause !== judged || (isAsBefore && !hasChanged)) return false;
        if (raft.sameConfiguration(shown, expected)) return hasChanged || (before === null && isInSnapshot);
        const where =
          index > log.snapshotIndex
            ? `The latest in its log, at index ${index}, is`
            : `Its log has none, and its ${isInSnapshot ? 'snapshot has' : 'options have'}`;
        return (
          `${node} ${before === null ? 'boots with' : 'has'} the configuration ` +
          `${raft.describeConfiguration(shown)}. ${where} ${raft.describeConfiguration(expected)}.`
        );
      },
    },
  });

export const inForceWhenAppended = inForce('append', {
  id: 'in-force-when-appended',
  class: 'safety',
  rule: 'A server’s configuration is the latest one in its log, committed or not.',
  source: 'thesis §4.1',
  cause: [configurationTaken],
  lecture: 'in-force-when-appended',
  goal: 'a server appends a configuration',
});

export const rolledBack = inForce('truncation', {
  id: 'rolled-back',
  class: 'safety',
  rule: 'When its configuration entry is deleted, a server falls back to the latest remaining configuration.',
  source: 'thesis §4.1',
  cause: [configurationTaken],
  lecture: 'in-force-when-appended',
  goal: 'a server deletes its configuration entry',
});

const ofSnapshots: Rule = {
  id: 'snapshot-configuration',
  class: 'safety',
  rule: 'A snapshot contains the configuration at its last entry, which is in force unless the log has a later one.',
  source: 'thesis §5.1',
  cause: [...snapshotTaken.map((it) => ({ ...it, saying: ['The configuration at that index'] })), configurationTaken],
  lecture: 'in-force-when-appended',
};

export const snapshotInForce = inForce('snapshot', {
  ...ofSnapshots,
  goal: 'a server takes its configuration from a snapshot',
});

function flawOf(snapshot: raft.Snapshot | null, applied: ReadonlyMap<number, raft.Configuration>) {
  const last = snapshot?.lastIncludedIndex ?? 0;
  const expected = applied.get(Math.max(0, ...[...applied.keys()].filter((index) => index <= last)));
  const held = raft.configurationFrom(snapshot?.configuration);
  if (expected === undefined || raft.sameConfiguration(held, expected)) return undefined;
  return (
    `a snapshot up to index ${last} with ${raft.describeConfiguration(held)}. ` +
    `The configuration at that index is ${raft.describeConfiguration(expected)}.`
  );
}

export const snapshotConfiguration = raft.logRule({
  ...ofSnapshots,
  goal: 'a server stores a snapshot',
  /** By index. A snapshot covers only what some server has applied. */
  shared: (context) => new Map(context.nodes.slice(0, 1).map((node) => [0, raft.firstConfiguration(context, node)])),
  on: {
    output(fact, _, applied) {
      const { value } = fact;
      if (value.type === 'applied' && value.command.type === 'configuration') applied.set(value.index, value.command);
    },
    deliver({ from, message }, _, applied) {
      if (message.type === 'installSnapshot' && !raft.isJudged(from))
        applied.set(message.lastIncludedIndex, message.configuration);
    },
    send({ node, message }, _, applied) {
      const flaw = message.type === 'installSnapshot' && flawOf(message, applied);
      return flaw && `${node} sends ${flaw}`;
    },
    write({ node, op }, _, applied) {
      if (op.kind !== 'set' || op.key !== 'snapshot') return false;
      const flaw = flawOf(op.value as raft.Snapshot | null, applied); // snapshot-complete judges its layout
      return flaw === undefined || `${node} stores ${flaw}`;
    },
  },
});
