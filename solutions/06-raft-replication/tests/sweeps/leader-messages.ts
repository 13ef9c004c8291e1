/**
 * Sweeps in which s1 receives every short sequence of requests from the leaders of one history. The network may lose,
 * delay and duplicate any of them, so every sequence is legal. The history, among five servers:
 *
 * - p1 leads term 2. It has committed index 3, and its later entries reach only s1.
 * - s1 may campaign in term 3, and may win, but no server stores an entry of that term.
 * - p2 leads the next term, with the votes of p3 and p4. It commits its own entries with p1 and p3.
 * - p3 leads the term after that. Then p4, which is behind, campaigns in vain, and some terms later p3 leads again.
 */
import {
  type Disturbed,
  disturbed,
  type NodeId,
  type PlannedWorld,
  sequencesOf,
  type Test,
  times,
  typed,
} from '#course';
import * as raft from '#lab/06-raft-replication';

/** A played server outputs the messages that it receives. */
const { workload } = typed<Omit<raft.ReplicationTypes, 'output'> & { readonly output: raft.RaftMessage }>();

const IDS = ['s1', 'p1', 'p2', 'p3', 'p4'];
/** The time between two steps, in ms. */
const GAP = 10;
/** By this time even a slow s1 has timed out and asked for votes, and it has not timed out again. In ms. */
const CAMPAIGN = 3.6 * raft.INTERVAL;

const roles = ['follower', 'candidate', 'leader'] as const;
type Role = (typeof roles)[number];

function leadersOf(role: Role) {
  // Unless s1 wins term 3, p2 does.
  const term = role === 'leader' ? 4 : 3;
  const log = [1, 1, 2, term, term, term, term];
  return {
    p1: raft.messagesOf(2, [1, 1, 2, 2, 2, 2, 2], IDS),
    p2: raft.messagesOf(term, log, IDS),
    p3: raft.messagesOf(term + 1, log, IDS),
    candidate: { type: 'requestVote', term: term + 2, ...raft.endOf(log.slice(0, 4)) } as const,
    last: raft.messagesOf(term + 5, [...log, term + 5, term + 5], IDS),
  };
}
type Leaders = ReturnType<typeof leadersOf>;

interface Step {
  readonly name: string;
  /** In ms. */
  readonly lasts: number;
  readonly at: (at: number, leaders: Leaders) => Partial<Disturbed>;
}

const sends = (node: NodeId, what: string, messageOf: (leaders: Leaders) => raft.RaftMessage): Step => ({
  name: `${node} ${what}`,
  lasts: GAP,
  at: (at, leaders) => ({ requests: [{ at, node, request: { to: 's1', message: messageOf(leaders) } }] }),
});

function entries(leader: 'p1' | 'p2' | 'p3', after: number, last: number, commit: number): Step {
  const what = after === last ? `a heartbeat at index ${last}` : `entries ${after + 1} to ${last}`;
  return sends(leader, `sends ${what} with leaderCommit ${commit}`, (it) => it[leader].append(after, last, commit));
}

const snapshot = (leader: 'p1' | 'p2' | 'p3', last: number): Step =>
  sends(leader, `sends a snapshot up to index ${last}`, (it) => it[leader].snapshot(last));

const asksForVote = sends('p4', 'asks for a vote', (it) => it.candidate);
const timesOut: Step = { name: 's1 times out', lasts: CAMPAIGN, at: () => ({}) };
const restarts: Step = {
  name: 's1 restarts',
  lasts: GAP,
  at: (at) => ({ faults: [{ kind: 'crash', node: 's1', at, restartAfter: 1 }] }),
};

/** The same step, but s1 crashes after this share of the effects of its handler. */
const interrupted = (step: Step, u: number): Step => ({
  ...step,
  at: (at, leaders) => ({
    ...step.at(at, leaders),
    faults: [{ kind: 'crash', node: 's1', at, u, waitMs: GAP / 2, restartAfter: 1 }],
  }),
});

const appends = [
  entries('p1', 1, 4, 1),
  entries('p1', 5, 7, 3),
  entries('p2', 0, 2, 7),
  entries('p2', 2, 5, 2),
  entries('p2', 3, 3, 6),
  entries('p2', 3, 7, 5),
  entries('p2', 5, 5, 5),
  entries('p2', 6, 7, 7),
  entries('p3', 4, 6, 0),
];
const snapshots = [snapshot('p1', 3), ...[1, 2, 3, 4, 7].map((last) => snapshot('p2', last))];

const closing = [
  sends('p3', 'repairs the log', ({ last }) => last.append(2, 8, 8)),
  sends('p3', 'sends one more entry', ({ last }) => last.append(7, 9, 9)),
];

/** p3 and p4 vote for s1 in term 3. */
const voters = workload<null>({
  init: () => ({ state: null }),
  onOutput(state, node, { type, term }) {
    if (type !== 'requestVote' || term !== 3 || (node !== 'p3' && node !== 'p4')) return { state };
    const message = { type: 'voteReply', term, granted: true };
    return { state, requests: [{ node, after: 0, request: { to: 's1', message } }] };
  },
});

/**
 * s1 starts with five entries of p1, and knows that two are committed. In the end it must apply the log of p3, which
 * reveals what the steps have done to its own.
 */
function world(role: Role, steps: readonly Step[], compactAfter: number | null): PlannedWorld {
  // The shrinker removes no server that another's options name. In a smaller cluster, the history is not legal.
  const nodes = raft
    .servers([{ term: 2, log: [1, 1, 2, 2, 2], compactAfter }], IDS.length - 1)
    .map((node) => (node.id === 's1' ? node : raft.listening(node, IDS)));
  const opening = [entries('p1', 2, 2, 2), ...(role === 'follower' ? [] : [timesOut])];
  const leaders = leadersOf(role);
  const parts: Partial<Disturbed>[] = [];
  let at = GAP;
  for (const step of [...opening, ...steps, ...closing]) {
    parts.push(step.at(at, leaders));
    at += step.lasts;
  }
  const plan = disturbed({ nodes, network: { delay: raft.DELAY }, until: at }, ...parts);
  return { plan, ...(role === 'leader' && { workload: voters }) };
}

/** After its first request, s1 is usually a follower anyway. */
const isRedundant = ({ role, steps }: { role: Role; steps: readonly Step[] }) =>
  role !== 'follower' && steps.length > 1;

const crashPoints = times(8, (i) => ({ name: `after ${i}/7 of the handler’s effects`, u: (i + 0.5) / 8 }));

export const messageSweeps: readonly Test[] = [
  raft.partA.sweep({
    id: 'entries-sweep',
    title: 'a server receives one or two requests from leaders whose logs conflict',
    properties: raft.stormRules.scriptedA,
    dimensions: { role: roles, steps: sequencesOf([...appends, asksForVote, timesOut], 1, 2) },
    skips: isRedundant,
    world: ({ role, steps }) => world(role, steps, null),
  }),

  raft.partB.sweep({
    id: 'crash-sweep',
    title: 'a follower crashes at each point of handling a request',
    properties: raft.stormRules.scriptedB,
    dimensions: { request: appends, crash: crashPoints },
    world: ({ request, crash }) => world('follower', [interrupted(request, crash.u), asksForVote], null),
  }),

  raft.partD.sweep({
    id: 'install-sweep',
    title: 'a server receives a snapshot before or after another request, a restart or a timeout',
    properties: raft.stormRules.scriptedD,
    dimensions: {
      role: roles,
      steps: sequencesOf([...snapshots, ...appends, asksForVote, timesOut, restarts], 1, 2),
      compactAfter: [1, 30],
    },
    skips: (it) => isRedundant(it) || (it.steps.length > 1 && !it.steps.some((step) => snapshots.includes(step))),
    world: ({ role, steps, compactAfter }) => world(role, steps, compactAfter),
  }),

  raft.partD.sweep({
    id: 'install-crash-sweep',
    title: 'a follower crashes at each point of installing a snapshot',
    properties: raft.stormRules.scriptedD,
    dimensions: { request: snapshots.slice(3), crash: crashPoints, next: [asksForVote, timesOut, restarts] },
    world: ({ request, crash, next }) => world('follower', [interrupted(request, crash.u), next], 2),
  }),
];
