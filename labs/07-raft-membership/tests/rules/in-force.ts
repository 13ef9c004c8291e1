/**
 * A server's configuration is the latest one in its log (thesis §4.1). Three rules cover the three ways in which it can
 * change.
 */
import { causeOf, type NodeId, type Rule, typed, Violation, violationKind } from '#course';
import * as raft from '#lab/06-raft-replication';
import { configurationTaken, holdsEveryServer, holdsLatest } from '../causes/in-force.ts';
import type { MembershipTypes } from '../protocol.ts';
import { differingList, type MembershipFacts } from './requests.ts';

const { nodeRule } = typed<MembershipTypes>();

/** How a server's configuration has come about. */
type Origin = 'append' | 'truncation' | 'snapshot';

interface Showing {
  readonly node: NodeId;
  readonly isBoot: boolean;
  readonly shown: raft.Configuration;
  readonly expected: raft.Configuration;
}

const shows = ({ node, isBoot, shown }: Showing) =>
  `${node} ${isBoot ? 'boots with' : 'has'} the configuration ${raft.describeConfiguration(shown)}.`;

const ignoresLog = violationKind(
  (it: Showing & raft.AtIndex) =>
    `${shows(it)} The latest in its log, at index ${it.index}, is ${raft.describeConfiguration(it.expected)}.`,
);

const ignoresBase = violationKind(
  (it: Showing & { isInSnapshot: boolean }) =>
    `${shows(it)} Its log has none, and its ${it.isInSnapshot ? 'snapshot has' : 'options have'} ` +
    `${raft.describeConfiguration(it.expected)}.`,
);

/** What a server's status and log said when they were last compared, and what it has written since. */
interface Compared {
  shown: raft.Configuration | null;
  expected: raft.Configuration | null;
  index: number;
  hasWritten: boolean;
  isCut: boolean;
}

const inForce = (judged: Origin, rule: Rule & { readonly goal: string }) =>
  nodeRule({
    ...rule,
    perNode: raft.unwritten,
    memory: (): Compared => ({
      shown: null,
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
      handled(handler, server) {
        const { node, ref, before, after } = handler;
        const { log, memory } = server;
        const shown = after.configuration;
        const isAsBefore = memory.shown !== null && raft.sameConfiguration(memory.shown, shown);
        if (isAsBefore && !memory.hasWritten) return false;
        const expected = raft.configurationOf(log);
        const isSame = raft.sameConfiguration(shown, expected);
        if (!isSame && before !== null && raft.isSilent(handler, server)) return false;
        const index = raft.configurationIndexOf(log);
        const hasChanged = !raft.sameConfiguration(memory.expected ?? expected, expected);
        const isInSnapshot = index > 0 && index === log.snapshotIndex;
        const origin: Origin = isInSnapshot ? 'snapshot' : memory.isCut ? 'truncation' : 'append';
        Object.assign(memory, { shown, expected, index, hasWritten: false, isCut: false });
        if (origin !== judged || (isAsBefore && !hasChanged)) return false;
        if (isSame) return hasChanged || (before === null && isInSnapshot);
        const showing = { node, isBoot: before === null, shown, expected };
        return new Violation(
          { facts: [ref], subject: { kind: 'status', ...differingList(shown, expected, 'configuration') } },
          index > log.snapshotIndex ? ignoresLog({ ...showing, index }) : ignoresBase({ ...showing, isInSnapshot }),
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

const snapshotsOtherConfiguration = violationKind(
  (it: raft.AtIndex & { isSent: boolean; held: raft.Configuration; expected: raft.Configuration }) =>
    `${it.node} ${it.isSent ? 'sends' : 'stores'} a snapshot up to index ${it.index} with ` +
    `${raft.describeConfiguration(it.held)}. The configuration at that index is ` +
    `${raft.describeConfiguration(it.expected)}.`,
);

const ofSnapshots: Rule = {
  id: 'snapshot-configuration',
  class: 'safety',
  rule: 'A snapshot contains the configuration at its last entry, which is in force unless the log has a later one.',
  source: 'thesis §5.1',
  cause: [
    causeOf(
      snapshotsOtherConfiguration,
      'The snapshot has your latest configuration, but that comes from an entry that the snapshot does not cover.',
      { if: holdsLatest },
    ),
    causeOf(
      snapshotsOtherConfiguration,
      'The snapshot has every server as a voter. If you take them from this.nodes as in lab 06, use the log instead.',
      { if: holdsEveryServer },
    ),
    causeOf(snapshotsOtherConfiguration, 'The snapshot leaves out `next`, the new voters of a joint configuration.', {
      if: (_, { held, expected }) =>
        held.next === null && expected.next !== null && raft.sameServers(held.voters, expected.voters),
    }),
    configurationTaken,
  ],
  lecture: 'in-force-when-appended',
};

export const snapshotInForce = inForce('snapshot', {
  ...ofSnapshots,
  goal: 'a server takes its configuration from a snapshot',
});

function flawOf(
  fact: MembershipFacts['send' | 'write'],
  snapshot: raft.Snapshot | null,
  applied: ReadonlyMap<number, raft.Configuration>,
) {
  const last = snapshot?.lastIncludedIndex ?? 0;
  const expected = applied.get(Math.max(0, ...[...applied.keys()].filter((index) => index <= last)));
  const held = raft.configurationFrom(snapshot?.configuration);
  if (expected === undefined || raft.sameConfiguration(held, expected)) return undefined;
  const { path, expected: list } = differingList(held, expected, 'configuration');
  return new Violation(
    raft.inSnapshot(fact, path, list),
    snapshotsOtherConfiguration({ node: fact.node, index: last, isSent: 'message' in fact, held, expected }),
  );
}

export const snapshotConfiguration = nodeRule({
  ...ofSnapshots,
  goal: 'a server stores a snapshot',
  watches: raft.isJudged,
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
    send: (fact, _, applied) => fact.message.type === 'installSnapshot' && flawOf(fact, fact.message, applied),
    write(fact, _, applied) {
      const { op } = fact;
      if (op.kind !== 'set' || op.key !== 'snapshot') return false;
      return flawOf(fact, op.value as raft.Snapshot | null, applied) ?? true; // snapshot-complete judges its layout
    },
  },
});
