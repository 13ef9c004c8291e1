/** What follows from the up-to-date rule while logs do not change. With replication, it becomes Leader Completeness. */
import { type NodeId, type Subject, typed, Violation, violationKind } from '#course';
import {
  describeEnd,
  isJudged,
  isUpToDate,
  type LogEnd,
  lastEntryOf,
  majorityOf,
  preparedLog,
  type RaftTypes,
  staleWinner,
} from '#lab/shared/raft';

const { property } = typed<RaftTypes>();

const winsWithStaleLog = violationKind(
  ({ node, own, ahead, servers }: { node: NodeId; own: LogEnd; ahead: readonly NodeId[]; servers: number }) =>
    `${node} becomes leader. Its log ${describeEnd(own)}, and is behind ${ahead.length} of the ${servers} ` +
    `logs (${ahead.join(', ')}).`,
);

export const leaderUpToDate = property<{ readonly logs: readonly (readonly [NodeId, LogEnd])[]; exercised: boolean }>({
  id: 'leader-up-to-date',
  class: 'safety',
  isGuarantee: true,
  rule: 'A leader’s log is at least as up-to-date as the logs of a majority.',
  source: 'Raft §5.4.1',
  cause: [staleWinner],
  lecture: 'the-up-to-date-rule',
  kind: 'always',
  initial: (context) => ({
    logs: context.nodes.map((node) => [node, lastEntryOf(preparedLog(context, node))]),
    exercised: false,
  }),
  on: {
    status(state, { node, after, ref }) {
      const { logs } = state;
      const own = after?.role === 'leader' ? logs.find(([id]) => id === node)?.[1] : undefined;
      if (own === undefined) return state;
      state.exercised = true;
      const ahead = logs.flatMap(([id, log]) => (isUpToDate(own, log) ? [] : id));
      if (logs.length - ahead.length >= majorityOf(logs)) return state;
      const subject: Subject = { kind: 'status', path: ['role'], expected: { isNot: 'leader' } };
      // Unless the winner has misreported its log or miscounted, a server that is ahead of it has voted for it.
      const nodes = [node, ...ahead.filter(isJudged)];
      return new Violation(
        { facts: [ref], subject, nodes },
        winsWithStaleLog({ node, own, ahead, servers: logs.length }),
      );
    },
  },
  goal: 'a server becomes leader',
  exercised: ({ exercised }) => exercised,
});
