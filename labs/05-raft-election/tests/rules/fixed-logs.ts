/** What follows from the up-to-date rule while logs do not change. With replication, it becomes Leader Completeness. */
import { type NodeId, typed, Violation } from '#course';
import {
  describeEnd,
  isUpToDate,
  type LogEnd,
  lastEntryOf,
  majorityOf,
  preparedLog,
  type RaftTypes,
  staleWinner,
} from '#lab/shared/raft';

const { cause, property } = typed<RaftTypes>();

export const leaderUpToDate = property<{ readonly logs: readonly (readonly [NodeId, LogEnd])[]; exercised: boolean }>({
  id: 'leader-up-to-date',
  class: 'safety',
  isGuarantee: true,
  rule: 'A leader’s log is at least as up-to-date as the logs of a majority.',
  source: 'Raft §5.4.1',
  cause: [cause({ text: staleWinner })],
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
      const because =
        `${node} becomes leader. Its log ${describeEnd(own)}, and is behind ${ahead.length} of the ${logs.length} ` +
        `logs (${ahead.join(', ')}).`;
      return new Violation({ facts: [ref] }, because);
    },
  },
  goal: 'a server becomes leader',
  exercised: ({ exercised }) => exercised,
});
