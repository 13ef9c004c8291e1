/**
 * Lab 06: model checks of three servers, in stages. The first search finds a shortest way to make s1 leader, and the
 * second continues from there until s3 has won the next term. A message may arrive any number of times or never, and a
 * timer may fire at any time.
 */
import { type AnyProperty, type Test, typed, unscored } from '#course';
import * as raft from '#lab/06-raft-replication';

const { property, prune } = typed<raft.RaftTypes>();

const firstLeader = property<boolean>({
  id: 'first-leader',
  class: 'liveness',
  rule: 's1 becomes leader.',
  source: 'the test',
  cause: 'The elections from lab 05 no longer work.',
  lecture: 'earlier-rules',
  kind: 'sometimes',
  initial: () => false,
  on: { status: (leads, { node, after }) => leads || (node === 's1' && after?.role === 'leader') },
  reached: (leads) => leads,
});

interface Path {
  over: boolean;
  succeeded: boolean;
}

/** A path ends when any server campaigns, other than s1 in `term` and s3 in that term or the next. */
const twoLeaders = (term: number) =>
  prune({
    initial: (): Path => ({ over: false, succeeded: false }),
    on: {
      write(path: Path, { node, op }) {
        const { currentTerm, votedFor } = raft.hardStateOf(op.kind === 'set' ? op.value : undefined);
        path.over ||= votedFor === node && currentTerm > (node === 's1' ? term : node === 's3' ? term + 1 : 0);
        return path;
      },
      status(path: Path, { node, after: status }) {
        path.over ||= (status?.term ?? 0) > term + 1;
        path.succeeded ||= node === 's3' && status?.role === 'leader';
        return path;
      },
    },
    when: ({ over }: Path) => over,
    goal: { what: 's3 succeeds s1 as leader', reached: ({ succeeded }: Path) => succeeded },
  });

/** The distinct requests to s2, by their JSON. */
type Sent = { readonly [request: string]: { readonly term: number; readonly round: number } };

/**
 * A leader may number its requests indefinitely, and each one multiplies the states. A path therefore ends after five,
 * or three if their rounds differ.
 */
const fewRequests = prune({
  initial: (): Sent => ({}),
  on: {
    send(sent: Sent, fact) {
      const { message } = fact;
      if (fact.to !== 's2' || message.type !== 'appendEntries') return sent;
      return { ...sent, [JSON.stringify(message)]: { term: message.term, round: message.round } };
    },
  },
  when(sent: Sent) {
    const all = Object.values(sent);
    const isNumbered = all.some((one) => all.some((other) => one.term === other.term && one.round !== other.round));
    return all.length > (isNumbered ? 3 : 5);
  },
});

/** The shortest allowed timeouts, so that a server that counts ticks has few to count. */
const quick = { electionTimeoutMin: 60, electionTimeoutMax: 90, heartbeatInterval: 30 };

function staged(logs: readonly number[][], maxEntries: number, ...more: AnyProperty[]) {
  const term = Math.max(0, ...logs.flat());
  return {
    nodes: raft.servers(logs.map((log) => ({ term, log, maxEntries, ...quick }))),
    network: 'set',
    // So s2 is the only server that their majorities have in common, and everything depends on it.
    partition: [['s1'], ['s3']],
    // Without a no-op, a leader may commit nothing here.
    properties: [
      raft.logMatching,
      ...[raft.leaderCompleteness, raft.stateMachineSafety].map(unscored),
      ...more,
      firstLeader,
    ],
    prunes: [twoLeaders(term + 1), fewRequests],
    stages: [{ goal: firstLeader.id, crashes: 0 }],
    bounds: { states: 80_000 },
  } as const;
}

export const modelChecks: readonly Test[] = [
  raft.partA.modelCheck({
    id: 'two-leaders',
    title: 'a leader receives a command, and another server wins the next term (every short schedule)',
    ...staged([[1], [], [1]], 1),
    requests: [{ at: 0, node: 's1', request: raft.put('ann', 1, 'a') }],
  }),

  raft.partA.modelCheck({
    id: 'rival-logs',
    title: 'two servers with conflicting entries lead one after the other (every short schedule)',
    ...staged([[1], [], [2]], 1),
  }),

  raft.partB.modelCheck({
    id: 'follower-crashes',
    title: 'a follower crashes between any two effects, and another server wins the next term (every short schedule)',
    ...staged([[1], [], []], 2, raft.durableBeforeReply),
    crashes: { most: 1, among: ['s2'] },
  }),
];
