/**
 * A promotion or a transfer has to wait until a follower has caught up. If the leader is steadily working through that
 * backlog, a missed deadline is only a cost.
 */
import { type AnyProperty, type Facts, Overdue, type Rule, typed, Violation } from '#course';
import * as raft from '#lab/06-raft-replication';
import { waitsForHeartbeat } from '../causes/progress.ts';

const { property } = typed<raft.ReplicationTypes>();

export const replicationKeepsUp: Rule = {
  id: 'replication-keeps-up',
  class: 'cost',
  rule: 'A leader sends entries fast enough for its changes and transfers to meet their deadlines.',
  source: 'thesis §4.2.1',
  cause: [
    {
      if: waitsForHeartbeat,
      text: 'The next entries wait for a heartbeat. Send them as soon as a reply arrives, or send full batches.',
    },
  ],
  lecture: 'learners',
};

interface Split {
  /** The deadline's own state. */
  inner: unknown;
  readonly backlog: raft.Backlog;
  /** Whether the deadline was missed in a way that is for the other property to report. */
  isOver: boolean;
}

type Handlers = { readonly [kind: string]: (state: unknown, fact: unknown) => unknown };

/** The deadline, but it reports only a leader that is slow, or only one that is stuck. */
function reporting(reports: 'slow' | 'stuck', deadline: AnyProperty): AnyProperty {
  if (deadline.kind !== 'always') throw new Error(`"${deadline.id}" must be an invariant.`);
  const handlers = deadline.on as Handlers; // each is called only with its own kind of fact

  function follow(kind: string, state: Split, fact: { readonly at: number }): Split | Violation {
    const handler = handlers[kind];
    if (handler === undefined || state.isOver) return state;
    const found = handler(state.inner, fact);
    if (!(found instanceof Violation)) {
      state.inner = found;
      return state;
    }
    state.isOver = true;
    const latest = state.backlog.progressBefore(fact.at);
    if (latest === undefined || latest.ref < found.first) return reports === 'stuck' ? found : state;
    if (reports === 'stuck') return state;
    const { leader, follower } = latest;
    const because = `${found.because} ${follower} makes steady progress, but is still catching up.`;
    return new Overdue(
      {
        nodes: [follower],
        blames: [leader, follower],
        must: 'catch up',
        absent: raft.acknowledgement,
        since: found.first,
      },
      because,
    );
  }

  return property<Split>({
    ...deadline,
    ...(reports === 'slow' && replicationKeepsUp),
    initial: (context) => ({
      inner: deadline.initial(context),
      backlog: new raft.Backlog(context, 1000 * (context.healAt ?? 0)),
      isOver: false,
    }),
    exercised: ({ inner }) => deadline.exercised(inner),
    on: {
      ...Object.fromEntries(
        Object.keys(handlers).map((kind) => [kind, (state: Split, fact: Facts['send']) => follow(kind, state, fact)]),
      ),
      write(state, fact) {
        state.backlog.write(fact);
        return follow('write', state, fact);
      },
      send(state, fact) {
        state.backlog.send(fact);
        return follow('send', state, fact);
      },
    },
  });
}

/** Splits a deadline, whose violations must be `Overdue`, into its own rule and `replication-keeps-up`. */
export const slowOrStuck = (deadline: AnyProperty) => ({
  slow: reporting('slow', deadline),
  stuck: reporting('stuck', deadline),
});
