/**
 * Sweeps in which s1 receives requests from the leaders of one history. The network may lose, delay and duplicate any
 * of them, so every sequence is legal. The history:
 *
 * - p1 leads term 2. It knows that index 3 is committed, and its own entries reach only s1.
 * - s1 may campaign from term 3 on, and may win term 3, but its entries reach no other server.
 * - p2 leads term 3 or 4, with the votes of p3 and p4. It has one more entry of term 1, and commits that and its own
 *   entries with p1 and p3.
 * - p3 leads the next term. Then p4, which is behind, campaigns in vain.
 * - p1 leads again, now with the log of p2, and some terms later so does p3.
 */
import {
  crashOf,
  type Disturbed,
  disturbed,
  endsOf,
  inTurn,
  type NodeId,
  type PlannedWorld,
  type SweepStep,
  sequencesOf,
  type Test,
  times,
} from '#course';
import * as raft from '#lab/06-raft-replication';
import { CAMPAIGN, GAP, IDS, playedWorkload, withFourPlayed } from './five-servers.ts';

const OLD_LOG = [1, 1, 1, 2, 2, 2, 2, 2];

/** `term` is that of p2. */
function historyOf(term: number) {
  const log = [1, 1, 1, 1, term, term, term, term];
  return {
    p1: raft.messagesOf(2, OLD_LOG, IDS),
    p2: raft.messagesOf(term, log, IDS),
    p3: raft.messagesOf(term + 1, log, IDS),
    candidate: { type: 'requestVote', term: term + 2, ...raft.endOf(log.slice(0, 5)) } as const,
    p1Stands: { type: 'requestVote', term: term + 3, ...raft.endOf(log) } as const,
    p1Again: raft.messagesOf(term + 3, log, IDS),
    last: raft.messagesOf(term + 5, [...log, term + 5, term + 5], IDS),
  };
}
type History = ReturnType<typeof historyOf>;
type Leader = 'p1' | 'p2' | 'p3' | 'p1Again';

// ── Steps ───────────────────────────────────────────────────────────────────────────────────────────────────────────

interface Step extends Omit<SweepStep, 'at'> {
  readonly at: (at: number, history: History) => Partial<Disturbed>;
}

const sends = (node: NodeId, what: string, messageOf: (history: History) => raft.RaftMessage): Step => ({
  name: `${node} ${what}`,
  at: (at, history) => ({ requests: [{ at, node, request: { to: 's1', message: messageOf(history) } }] }),
});

function entries(sender: Leader, after: number, last: number, commit: number): Step {
  const what = after === last ? `a heartbeat at index ${last}` : `entries ${after + 1} to ${last}`;
  const node = sender === 'p1Again' ? 'p1' : sender;
  return sends(node, `sends ${what} with leaderCommit ${commit}`, (it) => it[sender].append(after, last, commit));
}

const snapshot = (sender: Leader, last: number): Step =>
  sends(sender, `sends a snapshot up to index ${last}`, (it) => it[sender].snapshot(last));

const asksForVote = sends('p4', 'asks for a vote', (it) => it.candidate);
const timesOut: Step = { name: 's1 times out', lasts: CAMPAIGN, at: () => ({}) };
const restarts: Step = { name: 's1 restarts', at: crashOf(['s1'], 1) };

/** The same step, but s1 crashes after this share of the effects of its handler. */
const interrupted = (step: Step, u: number): Step => ({
  ...step,
  at: (at, history) => ({
    ...step.at(at, history),
    faults: [{ kind: 'crash', node: 's1', at, u, waitMs: GAP / 2, restartAfter: 1 }],
  }),
});

const crashPoints = times(8, (i) => ({ name: `after ${i}/7 of the handler’s effects`, u: (i + 0.5) / 8 }));

const appends = [
  entries('p2', 0, 2, 8),
  entries('p2', 2, 6, 2),
  entries('p2', 3, 3, 6),
  entries('p2', 3, 8, 5),
  entries('p2', 5, 5, 5),
  entries('p2', 8, 8, 8),
  entries('p3', 4, 7, 0),
];
/** The entry of s1 has a later term, an earlier term, or does not exist. */
const conflictingSnapshots = [4, 5, 8].map((last) => snapshot('p2', last));
const snapshots = [...[1, 2, 3].map((last) => snapshot('p2', last)), ...conflictingSnapshots];

const oldRequests = [
  entries('p1', 1, 4, 1),
  entries('p1', 7, 8, 2),
  entries('p1', 8, 8, 3),
  ...[1, 2, 3].map((last) => snapshot('p1', last)),
];

/** p1 sends the same ranges in both of its terms. Its two logs agree up to index 3. */
const rangesFrom = (sender: Leader, commit: number): Step[] => [
  entries(sender, 3, 3, commit),
  entries(sender, 3, 4, commit),
  entries(sender, 2, 6, commit),
  entries(sender, 6, 6, commit),
  entries(sender, 6, 7, commit),
];
const p1AsksForVote = sends('p1', 'asks for a vote', (it) => it.p1Stands);

/** In the end p3 sends its log and commits it, which reveals what the steps have done to that of s1. */
const closing = [
  sends('p3', 'repairs the log', ({ last }) => last.append(2, 9, 9)),
  sends('p3', 'sends one more entry', ({ last }) => last.append(8, 10, 10)),
];

// ── Roles ───────────────────────────────────────────────────────────────────────────────────────────────────────────

interface Role {
  readonly name: string;
  /** How s1 gets there. */
  readonly steps: readonly Step[];
  readonly termOfP2: number;
  readonly wins?: boolean;
}

const follower: Role = { name: 'follower', steps: [], termOfP2: 3 };
const ahead: readonly Role[] = [
  { name: 'follower in a later term', steps: [asksForVote], termOfP2: 3 },
  { name: 'candidate in a later term', steps: [timesOut, timesOut], termOfP2: 3 },
];
const leader: Role = { name: 'leader', steps: [timesOut], termOfP2: 4, wins: true };
const rival: Role = { name: 'candidate in the same term', steps: [timesOut], termOfP2: 3 };
const candidate: Role = { name: 'candidate in an earlier term', steps: [timesOut], termOfP2: 4 };

/** p3 and p4 vote for s1 in term 3. */
const voters = playedWorkload<null>({
  init: () => ({ state: null }),
  onOutput(state, node, { type, term }) {
    if (type !== 'requestVote' || term !== 3 || (node !== 'p3' && node !== 'p4')) return { state };
    const message = { type: 'voteReply', term, granted: true };
    return { state, requests: [{ node, after: 0, request: { to: 's1', message } }] };
  },
});

interface Start {
  readonly role?: Role;
  readonly commitIndex?: number;
  readonly compactAfter?: number | null;
}

/** s1 starts with six entries of p1. */
function world(
  steps: readonly Step[],
  { role = follower, commitIndex = 2, compactAfter = null }: Start = {},
): PlannedWorld {
  const history = historyOf(role.termOfP2);
  const all = [entries('p1', 6, 6, commitIndex), ...role.steps, ...steps, ...closing];
  const inHistory = all.map((step) => ({ ...step, at: (at: number) => step.at(at, history) }));
  const { parts, end } = inTurn(inHistory, { from: GAP, gap: GAP });
  const nodes = withFourPlayed({ term: 2, log: OLD_LOG.slice(0, 6), compactAfter });
  // On other links, a leader that forgoes batches would send only the first entry of each.
  const plan = disturbed({ nodes, network: { delay: raft.DELAY, fifo: true }, until: end }, ...parts);
  return { plan, ...(role.wins && { workload: voters }) };
}

export const messageSweeps: readonly Test[] = [
  // What a follower remembers about its leader's requests is only true of one term. In the storms, it has nearly always
  // accepted another leader's request in between.
  raft.partA.sweep({
    id: 'same-leader-sweep',
    title: 'a follower misses some terms, and then its old leader leads again with a different log',
    properties: raft.stormRules.scriptedA,
    dimensions: {
      before: rangesFrom('p1', 3),
      election: ['missed', 'heard'],
      after: [...rangesFrom('p1Again', 3), ...rangesFrom('p1Again', 8)],
    },
    world: ({ before, election, after }) => world([before, ...(election === 'heard' ? [p1AsksForVote] : []), after]),
  }),

  raft.partB.sweep({
    id: 'two-request-sweep',
    title:
      'a follower receives requests from leaders whose logs conflict with its own, or times out, and then restarts',
    properties: raft.stormRules.scriptedB,
    dimensions: { steps: sequencesOf([...appends, timesOut], 2, 2) },
    world: ({ steps }) => world([...steps, restarts]),
  }),

  raft.partD.sweep({
    id: 'role-sweep',
    title: 'a candidate or a leader receives a snapshot or entries from another leader',
    properties: raft.stormRules.scriptedD,
    dimensions: {
      role: [rival, candidate, leader],
      request: [...snapshots, ...appends],
      commitIndex: [1, 2, 3],
      compactAfter: endsOf(raft.promises.compactAfter),
    },
    // The storms often send entries to a candidate.
    skips: ({ role, request, commitIndex }) =>
      appends.includes(request) && (role === rival || (role === candidate && commitIndex !== 2)),
    world: ({ request, ...start }) => world([request], start),
  }),

  raft.partD.sweep({
    id: 'old-request-sweep',
    title: 'a server receives each kind of request from an earlier term',
    properties: raft.stormRules.scriptedD,
    dimensions: {
      role: [...ahead, leader],
      commitIndex: [0, 1, 2, 3],
      compactAfter: [2, ...endsOf(raft.promises.compactAfter)],
    },
    world: (start) =>
      world([...oldRequests, ...(start.role === leader ? [asksForVote] : [...appends, ...snapshots])], start),
  }),

  raft.partD.sweep({
    id: 'install-sweep',
    title: 'a follower crashes before, while or after it installs a snapshot',
    properties: raft.stormRules.scriptedD,
    dimensions: {
      request: conflictingSnapshots,
      crash: crashPoints,
      next: [asksForVote, timesOut],
    },
    world: ({ request, crash, next }) =>
      world([interrupted(request, crash.u), next], { commitIndex: 3, compactAfter: 1 }),
  }),
];
