/**
 * Lab 06, every schedule of three servers, in stages: the first search finds a shortest way to make s1 leader, and the second goes
 * on from there until s3 has won the next term. A message may arrive any number of times or never, and a timer may fire at any time.
 */
import { type AnyProperty, inPassing, type Test, typed } from '#course';
import * as raft from '#lab/06-raft-replication';

const { property, prune } = typed<raft.RaftTypes>();

const firstLeader = property<boolean>({
  id: 'first-leader',
  rule: 's1 becomes leader.',
  source: 'the test',
  cause: 'The elections of lab 05 no longer work.',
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

/** A path ends when anybody stands but s1 in `term`, and s3 in that or the next. */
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

/** The different requests to s2, by their JSON. */
type Sent = { readonly [request: string]: { readonly term: number; readonly round: number } };

/** A leader may number its requests without end, and each multiplies the states. So a path ends after five, or three if their rounds differ. */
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

/** The shortest times, so that a server which counts ticks has few of them to count. */
const quick = { electionTimeoutMin: 60, electionTimeoutMax: 90, heartbeatInterval: 30 };

function staged(logs: readonly number[][], maxEntries: number, ...more: AnyProperty[]) {
  const term = Math.max(0, ...logs.flat());
  return {
    nodes: raft.servers(logs.map((log) => ({ term, log, maxEntries, ...quick }))),
    network: 'set',
    // So s2 is the one server that their majorities have in common, and all depends on it.
    partition: [['s1'], ['s3']],
    // Without a no-op, a leader may commit nothing here.
    properties: [
      raft.logMatching,
      ...[raft.leaderCompleteness, raft.stateMachineSafety].map(inPassing),
      ...more,
      firstLeader,
    ],
    prunes: [twoLeaders(term + 1), fewRequests],
    stages: [{ goal: firstLeader.id, crashes: 0 }],
    bounds: { states: 80_000 },
  } as const;
}

export const explorations: readonly Test[] = [
  raft.partA.exploration({
    id: 'two-leaders',
    title: 'a leader gets a command, and another server wins the next term: every short schedule',
    ...staged([[1], [], [1]], 1),
    requests: [{ at: 0, node: 's1', request: raft.put('ann', 1, 'a') }],
  }),

  raft.partA.exploration({
    id: 'rival-logs',
    title: 'two servers with conflicting entries lead one after the other: every short schedule',
    ...staged([[1], [], [2]], 1),
  }),

  raft.partB.exploration({
    id: 'follower-crashes',
    title: 'a follower crashes between any two effects, and another server wins the next term: every short schedule',
    ...staged([[1], [], []], 2, raft.durableBeforeReply),
    crashes: { most: 1, nodes: ['s2'] },
  }),
];
