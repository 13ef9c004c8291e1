/**
 * One hop of a transaction or a move stalls, and other things happen meanwhile. Students design their own messages, so
 * a stall names only links and a time.
 */
import { type NodeId, sequencesOf, times } from '#course';
import * as store from '#lab/10-sharded-store';
import { groups, type Match, type Timeline } from '../timeline.ts';
import {
  clientDies,
  commit,
  failover,
  leavesAndReturns,
  moves,
  perform,
  rivals,
  runs,
  type Step,
  smallStore,
  steadyLoad,
  sweepsOf,
  timePasses,
} from './steps.ts';

const { append, get, remove } = store;

interface Stall {
  readonly name: string;
  /** Adds the stall of an operation that began at `start`. It ends now. */
  readonly plan: (timeline: Timeline, start: number) => void;
}

function stallsAt(hop: number, links: string, match: Match): Stall[] {
  const sent = (timeline: Timeline, start: number) =>
    [start + (hop - 1.5) * timeline.hop, start + (hop - 0.5) * timeline.hop] as const;
  const messages = `the messages ${links} in hop ${hop}`;
  return [
    { name: `${messages} are late`, plan: (timeline, start) => timeline.hold(...sent(timeline, start), match) },
    { name: `${messages} arrive again`, plan: (timeline, start) => timeline.replay(...sent(timeline, start), match) },
  ];
}

const repliesLost = (client: NodeId): Stall => ({
  name: `the messages to ${client} are lost`,
  plan: (timeline, start) => timeline.cut({ to: client }, 'lost', start),
});

const toGroups = (hops: number): Stall[] => [
  ...times(hops, (i) => stallsAt(i + 1, 'to groups', { to: groups })).flat(),
  repliesLost('c1'),
];

function stalledDuring(operation: Step, stall: Stall, meanwhile: readonly Step[]): Timeline {
  const timeline = smallStore();
  const start = timeline.time;
  perform(timeline, operation, ...meanwhile);
  stall.plan(timeline, start);
  return timeline;
}

/** Up to two different steps, in either order. */
const upToTwoOf = (steps: readonly Step[]) =>
  sequencesOf(steps, 0, 2).filter(([first, next]) => !next || first !== next);

/** Longer than any deadline, so a group that forgets things after a while has done so. */
const longWait = timePasses(store.DEADLINE + 20);

const [A, B, C, D] = [sweepsOf('A'), sweepsOf('B'), sweepsOf('C'), sweepsOf('D')];

const stalledRequests = A.tests.sweep({
  id: 'each-stalled-request',
  title: 'a transaction on one shard stalls, and other things happen meanwhile',
  properties: A.properties,
  dimensions: {
    request: [get, append, remove].map((kind) => runs('c1', kind('a/x'))),
    stall: toGroups(1),
    meanwhile: [
      ...upToTwoOf([runs('c2', append('a/x')), runs('c1', append('a/y')), failover, longWait]),
      [steadyLoad('c1', 'a')],
    ],
  },
  world: ({ request, stall, meanwhile }) => A.finish(stalledDuring(request, stall, meanwhile)),
});

// ── Commits ─────────────────────────────────────────────────────────────────────────────────────────────────────────

const withoutChanges = [clientDies, runs('c1', append('a/w'), append('b/w')), longWait];
const changes = [moves('a', 'g3'), moves('b', 'g1'), leavesAndReturns('a'), leavesAndReturns('b'), failover];

/** A client that has died gets no more requests. */
const asksTheDead = ([first, next]: readonly Step[]) => first === clientDies && next === withoutChanges[1];

const stalledCommits = C.tests.sweep({
  id: 'each-stalled-commit',
  title: 'one hop of a commit stalls, and other clients use its keys',
  properties: C.properties,
  dimensions: { stall: toGroups(5), meanwhile: [...upToTwoOf(withoutChanges), [steadyLoad('c1', 'a', 'b')]] },
  skips: ({ meanwhile }) => asksTheDead(meanwhile),
  world: ({ stall, meanwhile }) => C.finish(stalledDuring(commit, stall, [...meanwhile, rivals])),
});

const changesInCommits = D.tests.sweep({
  id: 'each-change-in-commit',
  title: 'one hop of a commit stalls, shards move or groups fail over, and other clients use its keys',
  properties: D.properties,
  dimensions: { stall: toGroups(5), meanwhile: upToTwoOf([...changes, clientDies]) },
  skips: ({ meanwhile }) => !meanwhile.some((step) => changes.includes(step)),
  world: ({ stall, meanwhile }) => D.finish(stalledDuring(commit, stall, [...meanwhile, rivals])),
});

// ── Moves ───────────────────────────────────────────────────────────────────────────────────────────────────────────

const moveStalls = [
  ...[1, 3].flatMap((hop) => stallsAt(hop, 'from o1', { from: 'o1' })),
  ...[2, 3, 4].flatMap((hop) => stallsAt(hop, 'between groups', { from: groups, to: groups })),
  repliesLost('o1'),
];

const duringMove = [moves('a', 'g1'), moves('a', 'g2'), moves('a', 'g3'), moves('b', 'g1'), longWait];

/** A write follows each step, so that an old copy of the shard differs from the current one. */
function stalledMove(stall: Stall, meanwhile: readonly Step[]): Timeline {
  const steps = meanwhile.flatMap((step) => [step, runs('c1', append('a/x'))]);
  return stalledDuring(moves('a', 'g2'), stall, steps);
}

const stalledMoves = B.tests.sweep({
  id: 'each-stalled-move',
  title: 'one hop of a move of shard a to g2 stalls, and more moves are requested',
  properties: B.properties,
  dimensions: { stall: moveStalls, meanwhile: upToTwoOf(duringMove) },
  world: ({ stall, meanwhile }) => B.finish(stalledMove(stall, meanwhile)),
});

const failoversInMoves = D.tests.sweep({
  id: 'each-failover-in-move',
  title: 'one hop of a move of shard a to g2 stalls, and the groups fail over',
  properties: D.properties,
  dimensions: { stall: moveStalls, meanwhile: upToTwoOf([...duringMove, failover]) },
  skips: ({ meanwhile }) => !meanwhile.includes(failover),
  world: ({ stall, meanwhile }) => D.finish(stalledMove(stall, meanwhile)),
});

export const stalls = [stalledRequests, stalledMoves, stalledCommits, changesInCommits, failoversInMoves];
