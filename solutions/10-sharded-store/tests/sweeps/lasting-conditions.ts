/** One condition begins during a commit or a move, and lasts. All times are in periods. */
import { conditions } from '#course';
import * as store from '#lab/10-sharded-store';
import { betweenGroups } from '../timeline.ts';
import {
  B,
  C,
  commit,
  D,
  FAST,
  failover,
  moves,
  perform,
  rivals,
  runs,
  SLOW,
  smallStore,
  startOfHop,
} from './steps.ts';

const { append, DEADLINE, PERIOD } = store;

/** A few retries, enough for a client to give up, and longer than any deadline. */
const SHORT = 3;
const LONG = 25;
const VERY_LONG = DEADLINE + 20;

const slowOwner = conditions.slow('g2', 1.5 * PERIOD);

const outageInMove = B.tests.sweep({
  id: 'each-outage-in-move',
  title: 'a node or a link is slow or silent from one hop of a move of shard a to g2',
  properties: B.properties,
  dimensions: {
    condition: [conditions.cut({ from: 'g1', to: 'g2' }), conditions.cut({ from: 'g2', to: 'g1' }), slowOwner],
    'from hop': [2, 3],
    'for how many periods': [SHORT, LONG, 3 * DEADLINE],
  },
  // The messages of a slow link all arrive, which makes a long case too costly.
  skips: ({ condition, 'for how many periods': periods }) => periods > LONG && condition === slowOwner,
  world(it) {
    const timeline = smallStore(SLOW);
    const from = startOfHop(it['from hop'], timeline);
    perform(timeline, moves('a', 'g2'));
    timeline.time += it['for how many periods'];
    perform(timeline, runs('c1', append('a/x')), moves('a', 'g1'));
    timeline.impose(it.condition, from);
    return B.finish(timeline);
  },
});

const slowNodeInMove = store.testsFor('B', false).sweep({
  id: 'each-slow-node-in-move',
  title: 'one node is slow but steady while shard a moves to g2 and back, and a client writes to it',
  properties: store.rulesFor('B', { hasMoves: true }, false),
  dimensions: { 'slow node': ['g1', 'g2', 'o1', 'c1'], 'its delay in periods': [0.4, 1.5] },
  world(it) {
    const timeline = smallStore(SLOW);
    const from = timeline.time;
    perform(timeline, moves('a', 'g2'), runs('c1', append('a/x')));
    timeline.startNextMove('a', 'g1');
    timeline.startNext('c1', [append('a/y')]);
    timeline.time += 12 * it['its delay in periods'];
    timeline.impose(conditions.slow(it['slow node'], it['its delay in periods'] * PERIOD), from);
    return timeline.sweepWorld(false);
  },
});

/** After `unknown`, a client has two transactions under way. One that never gives up gets no second one here. */
const abandonedCommits = C.tests.sweep({
  id: 'each-abandoned-commit',
  title: 'the groups lose contact until a client may have given up, and the replies to its next transaction are lost',
  properties: C.properties,
  dimensions: {
    'periods without contact': [LONG, DEADLINE],
    next: ['a/x', 'a/w', 'b/x', 'b/w'].map((key) => runs('c1', append(key))),
    // A design may take one round trip to read before it commits.
    'replies lost from hop': [2, 4],
  },
  world(it) {
    const timeline = smallStore(SLOW);
    const start = timeline.time;
    perform(timeline, runs('c1', append('a/x'), append('b/x')));
    timeline.time += it['periods without contact'];
    const repliesLost = startOfHop(it['replies lost from hop'], timeline);
    perform(timeline, it.next);
    timeline.cut(betweenGroups, 'lost', start);
    timeline.time += SHORT;
    timeline.cut({ to: 'c1' }, 'lost', repliesLost);
    return C.finish(timeline);
  },
});

const changeInOutage = D.tests.sweep({
  id: 'each-change-in-outage',
  title: 'the groups lose contact during a commit, a shard moves or they fail over, and the outage goes on',
  properties: D.properties,
  dimensions: { 'from hop': [3, 4, 5], change: [moves('b', 'g3'), failover] },
  world(it) {
    const timeline = smallStore(SLOW);
    const from = startOfHop(it['from hop'], timeline);
    perform(timeline, commit, it.change);
    timeline.time += VERY_LONG;
    perform(timeline, rivals);
    timeline.cut(betweenGroups, 'lost', from);
    return D.finish(timeline);
  },
});

/** A design that lets a shard leave only when it has no locks may have several waiting for one decision. */
const waitingMoves = D.tests.sweep({
  id: 'each-waiting-move',
  title: 'the groups lose contact during a commit, and several of its shards are asked to move to g3 at once',
  properties: D.properties,
  dimensions: { 'shards of the commit': ['abc', 'bca'], 'from hop': [2, 3, 4, 5], 'shards that move': ['bc', 'abc'] },
  world(it) {
    const timeline = smallStore(FAST, { a: 'g1', b: 'g2', c: 'g2' });
    const from = startOfHop(it['from hop'], timeline);
    perform(timeline, runs('c1', ...[...it['shards of the commit']].map((shard) => append(`${shard}/x`))));
    for (const shard of it['shards that move']) timeline.startMove(shard, 'g3');
    timeline.time += 0.5;
    timeline.cut(betweenGroups, 'late', from);
    return D.finish(timeline);
  },
});

export const lastingConditions = [outageInMove, slowNodeInMove, abandonedCommits, changeInOutage, waitingMoves];
