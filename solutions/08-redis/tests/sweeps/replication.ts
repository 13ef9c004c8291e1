/** The sweeps in which replicas lag while the master changes. Times are in ms. */
import type { MessageFilter, MessageMatch, NodeId, NodePlan } from '#course';
import { disturbed, inTurn, type SweepStep, sequencesOf, times, typed } from '#course';
import * as redis from '#lab/08-redis';
import {
  allRulesOf,
  asks,
  convergingPlan,
  DELAY,
  IN_THE_END_OF_A,
  nothing,
  restarts,
  timePasses,
  writesTo,
} from './common.ts';

const { PERIOD, copiesTo } = redis;

const pace = { from: 0, gap: 0.1 * PERIOD };

/** In most designs, every replica reports in this time, and gets its answer. */
const aRound = timePasses(1.1 * PERIOD);

const order = (server: NodeId, master: NodeId | null) =>
  asks(master === null ? `${server} is promoted` : `${server} is told to follow ${master}`, {
    node: 'op',
    request: redis.replicaOf(server, master),
  });

/** From this step on, the network does this to these messages, unless a later step says otherwise. */
const fromNowOn = (match: MessageMatch, then: MessageFilter['then']): SweepStep => ({
  ...nothing,
  at: (at) => ({ filters: [{ ...match, window: [at, Infinity], then }] }),
});

const lost = { kind: 'drop' } as const;
const delivered = { kind: 'deliver', delay: DELAY } as const;
/** The healing releases them. */
const heldBack = { kind: 'hold', until: redis.IN_THE_END } as const;

/** The faults end with the last step. */
function worldOf(nodes: readonly NodePlan[], steps: readonly SweepStep[], patience = IN_THE_END_OF_A) {
  const { parts, end } = inTurn(steps, pace);
  // The first filter that matches wins.
  return { plan: disturbed(convergingPlan(nodes, end, patience), ...parts.toReversed()) };
}

const threeServers = (backlog: number) => [...redis.servers(['a', 'b', 'c'], { backlog }), redis.scripted('op')];

const playedReplicaSyncs = asks('op copies a', {
  node: 'op',
  request: redis.send('a', { type: 'psync', replId: null, offset: 0 }),
});

/** The played replica turns to b as soon as it has its snapshot, and so before b is a master. */
const playedReplica = typed<redis.RedisTypes>().workload<null>({
  init: () => ({ state: null }),
  onOutput(state, node, output) {
    if (output?.type !== 'received' || output.message.type !== 'fullResync') return { state };
    const { replId, offset } = output.message;
    return { state, requests: [{ node, after: 0, request: redis.send('b', { type: 'ack', replId, offset }) }] };
  },
});

const WRITES = 3;

const laggingReplicas = redis.partA.sweep({
  id: 'lagging-replicas',
  title: 'the replicas may miss the last few writes, b is promoted, and c follows it a little later',
  properties: allRulesOf('A'),
  dimensions: {
    'writes that b misses': [0, 1, 2],
    'writes that c misses': [0, 1, 2],
    'b catches up': [false, true],
    'ms until the promotion': [110, 3000],
    backlog: [1, 150],
  },
  // A long wait matters only if b could then continue c's history.
  skips: (it) => it['ms until the promotion'] > 2 * PERIOD && (it['writes that b misses'] > 0 || it['b catches up']),
  world(it) {
    const missed = { b: it['writes that b misses'], c: it['writes that c misses'] };
    const lagsBefore = (nth: number) =>
      Object.entries(missed).flatMap(([id, count]) => (nth === WRITES - count ? fromNowOn(copiesTo(id), lost) : []));
    const { plan } = worldOf(threeServers(it.backlog), [
      aRound,
      ...times(WRITES, (nth) => [...lagsBefore(nth), writesTo('a')]).flat(),
      playedReplicaSyncs,
      it['b catches up'] ? fromNowOn(copiesTo('b'), delivered) : nothing,
      timePasses(it['ms until the promotion']),
      order('b', null),
      aRound,
      order('c', 'b'),
    ]);
    return { plan, workload: playedReplica };
  },
});

/** When b has got its answers and everything has changed, and when it has handled its first snapshot again. */
const REPLAY = { first: 5.5 * PERIOD, others: 6 * PERIOD };

const oldAnswers = redis.partA.sweep({
  id: 'old-answers',
  title: "a replica's earlier resynchronisations all arrive again after a restart or an order",
  properties: allRulesOf('A'),
  dimensions: {
    'first at b': [nothing, restarts('b')],
    'its first snapshot arrives again': [false, true],
    'then at b': [nothing, order('b', 'c'), order('b', null)],
    'at the master': [nothing, writesTo('a'), restarts('a'), order('a', 'c')],
    // The backlog has room for one entry.
    'writes that b misses': [
      [1, 2, 1],
      [2, 1, 2],
    ],
  },
  // Only a replica that has lost its data can use that snapshot.
  skips: (it) => it['first at b'] === nothing && it['its first snapshot arrives again'],
  world({ 'its first snapshot arrives again': isReplayed, ...it }) {
    const again = (notBefore: number) => ({ kind: 'duplicate', copies: 1, spread: 0, notBefore }) as const;
    const resyncs = { to: 'b', type: ['partialResync', 'fullResync'] };
    const misses = (count: number) => [
      fromNowOn({ to: 'b', type: 'stream' }, lost),
      ...times(count, () => writesTo('a')),
      aRound,
      fromNowOn({ to: 'b', type: 'stream' }, delivered),
      writesTo('a'),
    ];
    const before = [
      isReplayed ? fromNowOn(resyncs, again(REPLAY.first)) : nothing,
      aRound,
      fromNowOn(resyncs, again(REPLAY.others)),
      ...it['writes that b misses'].flatMap(misses),
      fromNowOn(copiesTo('b'), lost),
      it['first at b'],
    ];
    const untilReplay = timePasses(REPLAY.first + 0.1 * PERIOD - inTurn(before, pace).end);
    const after = [it['then at b'], it['at the master'], timePasses(0.5 * PERIOD)];
    return worldOf(threeServers(1), [...before, untilReplay, ...after]);
  },
});

const takesOver = (node: NodeId) => asks(`${node} takes over`, { node, request: { type: 'takeover' } });

const takeovers = redis.partC.sweep({
  id: 'takeovers-in-replication',
  title: "a shard's master changes while its stream, its resynchronisations and the reports to it are held back",
  properties: allRulesOf('C'),
  dimensions: {
    changes: sequencesOf([takesOver('a1'), takesOver('a2'), takesOver('a3'), restarts('a1')], 1, 2),
    'a new master can resynchronise the others': [true, false],
  },
  skips({ changes, 'a new master can resynchronise the others': canResynchronise }) {
    // A master may ignore the command, and a restart is combined with only one kind of network.
    const names = changes.map(({ name }) => name);
    return names[0] === 'a1 takes over' || (canResynchronise && names.includes('a1 restarts'));
  },
  world: ({ changes, 'a new master can resynchronise the others': canResynchronise }) =>
    worldOf(
      redis.clusterOf([3, 1, 1], { backlog: 1 }),
      [
        timePasses(4 * PERIOD),
        fromNowOn({ to: 'a1', type: 'ack' }, heldBack),
        writesTo('a1'),
        canResynchronise ? nothing : fromNowOn(copiesTo('a1', 'a2', 'a3'), lost),
        fromNowOn({ ...copiesTo('a2', 'a3'), from: 'a1' }, heldBack),
        // The replicas first fall behind by a whole backlog, and then by more.
        ...times(2, () => [writesTo('a1'), aRound]).flat(),
        fromNowOn({ to: 'a1', type: 'psync' }, heldBack),
        aRound,
        ...changes,
      ],
      redis.IN_THE_END,
    ),
});

export const replicationSweeps = [laggingReplicas, oldAnswers, takeovers];
