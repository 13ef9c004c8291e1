/** Every short transaction, and the largest and smallest stores. */
import { type CaseOf, conditions, endsOf, numbered, sequencesOf, times } from '#course';
import * as store from '#lab/10-sharded-store';
import { Timeline } from '../timeline.ts';
import { C, D, SLOW } from './steps.ts';

const { append, get, PERIOD, promises, remove, transaction } = store;

const opsOn = (...keys: readonly string[]) =>
  keys.flatMap((key) => [get(key), append(key), remove(key)]).map((op) => ({ name: `${op.type} ${op.key}`, op }));

const shortTransactions = C.tests.sweep({
  id: 'each-short-transaction',
  title: 'a transaction of two or three ops has two shards to itself',
  properties: [...C.properties, store.noNeedlessAborts],
  dimensions: { ops: sequencesOf(opsOn('a/x', 'b/x'), 2, 3), 'owner of b': ['g1', 'g2'] },
  // To save time, all begin on the same shard. One shard alone belongs to part A.
  skips: ({ ops }) => ops[0]?.op.key !== 'a/x' || ops.every(({ op }) => op.key === 'a/x'),
  world(it) {
    const both = [append('a/x'), append('b/x')];
    const phases = [both, it.ops.map(({ op }) => op), both].map((ops, i) => [
      { node: 'c1', request: transaction(i + 1, ops), after: (store.SETTLING + 1) * PERIOD },
    ]);
    const nodes = store.storeNodes(store.storeOptions({ a: 'g1', b: it['owner of b'] }, 2), ['c1'], false);
    return {
      plan: { nodes, network: { delay: store.DELAY }, ...store.endingOf(0, PERIOD, 1) },
      workload: store.inPhases([[], ...phases], { healAt: 0, period: PERIOD, dead: [] }),
    };
  },
});

/** The specification's limits. */
const OPS_MAX = 30;
const CLIENTS_MAX = 40;

const ends = { period: endsOf(promises.period), groups: endsOf(promises.groups), shards: endsOf(promises.shards) };

interface Limits extends CaseOf<typeof ends> {
  readonly ops: number;
  readonly clients: number;
}

/**
 * c2 dies during a commit. The other clients hear nothing until the `changes` are over, and c1 for much longer.
 * The links of g2 are slow, and the other messages arrive twice.
 */
function atLimits(it: Limits, changes?: (timeline: Timeline, shards: readonly string[]) => void): Timeline {
  const shards = [...'abcd'].slice(0, it.shards);
  const owners = Object.fromEntries(shards.map((shard, i) => [shard, `g${1 + (i % it.groups)}`]));
  const timeline = new Timeline(store.storeOptions(owners, it.groups, it.period), SLOW);
  const clients = numbered('c', it.clients);
  const ops = times(it.ops, (i) => append(`${shards[i % shards.length]}/${i % 7}`));
  timeline.start('c1', ops);
  timeline.start('c2', [append('a/y'), append('b/y')]);
  for (const client of clients.slice(2)) timeline.start(client, [append('a/x')]);
  timeline.time += 2.5 * SLOW;
  timeline.kill('c2');
  changes?.(timeline, shards);
  timeline.time += 0.2;
  timeline.cut({ to: clients.slice(1) }, 'lost', 0);
  const replayedUntil = timeline.time;
  timeline.time += store.SETTLING + 1;
  timeline.cut({ to: 'c1' }, 'lost', 0);
  timeline.impose(conditions.slow('g2', 0.3 * it.period), 0);
  timeline.replay(0, replayedUntil);
  return timeline;
}

const limits = C.tests.sweep({
  id: 'each-limit',
  title: 'in the smallest and the largest stores, a client dies, and messages are lost, slow and repeated',
  properties: C.properties,
  dimensions: { ...ends, ops: [1, OPS_MAX] },
  world: (it) => C.finish(atLimits({ ...it, clients: 2 })),
});

const limitsWithChanges = D.tests.sweep({
  id: 'each-limit-with-moves',
  title: 'in the smallest and the largest stores, replies are lost, all shards move, and the groups fail over',
  properties: D.properties,
  dimensions: {
    ...ends,
    load: [
      { name: 'the shortest transaction', ops: 1, clients: 2 },
      { name: 'the longest transaction', ops: OPS_MAX, clients: 2 },
      // The operators count as clients too.
      { name: 'the most clients', ops: 1, clients: CLIENTS_MAX - promises.shards.to },
    ],
  },
  // Such a case is costly, and the number of shards makes no difference to clients that all use the same one.
  skips: ({ load, shards }) => load.clients > 2 && shards < promises.shards.to,
  world(it) {
    const changes = (timeline: Timeline, shards: readonly string[]) => {
      for (const shard of shards) timeline.startMove(shard, `g${it.groups}`);
      timeline.time += 0.5;
      timeline.failOver();
    };
    return D.finish(atLimits({ ...it, ...it.load }, changes));
  },
});

export const sizes = [shortTransactions, limits, limitsWithChanges];
