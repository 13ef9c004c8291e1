/** Every short transaction and every short sequence of moves, and the largest and smallest stores. */
import { conditions, endsOf, numbered, sequencesOf, times } from '#course';
import * as store from '#lab/10-sharded-store';
import { bystanderRules, bystanderWorld } from '../storms/bystanders.ts';
import { groups, Timeline } from '../timeline.ts';
import { failover, HOP, moves, perform, runs, smallStore, sweepsOf } from './steps.ts';

const { append, get, PERIOD, promises, remove, transaction } = store;

const [B, D] = [sweepsOf('B'), sweepsOf('D')];

const opsOn = (...keys: readonly string[]) =>
  keys.flatMap((key) => [get(key), append(key), remove(key)]).map((op) => ({ name: `${op.type} ${op.key}`, op }));

const shortTransactions = store.parts.C.sweep({
  id: 'each-short-transaction',
  title: 'a transaction of up to three ops has two shards to itself',
  properties: [...store.rulesFor('C', {}, false), store.noNeedlessAborts],
  dimensions: { ops: sequencesOf(opsOn('a/x', 'b/x'), 2, 3), 'owner of b': ['g1', 'g2'] },
  // Swapping the shards makes no difference, and one shard alone belongs to part A.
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

const moveSequences = B.tests.sweep({
  id: 'each-sequence-of-moves',
  title: 'shard a moves up to three times, with a write after each move',
  properties: B.properties,
  dimensions: {
    destinations: sequencesOf(groups, 1, 3),
    operators: [1, 2],
    condition: [conditions.idle, conditions.cut({ from: 'g2', to: 'g1' }, 'late')],
  },
  world({ destinations, operators, condition }) {
    const timeline = smallStore();
    const start = timeline.time;
    for (const [i, to] of destinations.entries()) {
      timeline.startMove('a', to, `o${1 + (i % operators)}`);
      timeline.time += 2;
      perform(timeline, runs('c1', append('a/x')));
    }
    timeline.impose(condition, start);
    timeline.replay(start, timeline.time);
    return B.finish(timeline);
  },
});

/** The specification's limits. */
const OPS_MAX = 30;
const CLIENTS_MAX = 40;

const limits = D.tests.sweep({
  id: 'each-limit',
  title: 'in the smallest and the largest stores, replies are lost, all shards move, and the groups fail over',
  properties: D.properties,
  dimensions: {
    period: endsOf(promises.period),
    groups: endsOf(promises.groups),
    shards: endsOf(promises.shards),
    load: ['the longest transaction', 'the most clients'],
  },
  world(it) {
    const shards = [...'abcd'].slice(0, it.shards);
    const owners = Object.fromEntries(shards.map((shard, i) => [shard, `g${1 + (i % it.groups)}`]));
    const timeline = new Timeline(store.storeOptions(owners, it.groups, it.period), HOP);
    const longest = times(OPS_MAX, (i) => append(`${shards[i % shards.length]}/${i % 7}`));
    // The operators count as clients too.
    const clients = numbered('c', it.load === 'the most clients' ? CLIENTS_MAX - shards.length : 1);
    for (const client of clients) timeline.start(client, clients.length === 1 ? longest : [append('a/x')]);
    timeline.time += 0.1;
    perform(timeline, ...shards.map((shard) => moves(shard, `g${it.groups}`)), failover);
    timeline.cut({ to: clients }, 'lost', 0);
    return D.finish(timeline);
  },
});

const stuckRequests = [
  { name: 'a commit', node: 'c2', request: transaction(1, [append('a/x'), append('b/x')]) },
  { name: 'a move to g2', node: 'o1', request: store.move(9, 'a', 'g2') },
  { name: 'a move from g2', node: 'o1', request: store.move(9, 'b', 'g1') },
];

const journeys = [['g1'], ['g3'], ['g2', 'g1'], ['g1', 'g2', 'g3']];

const formerOwners = store.parts.D.sweep({
  id: 'each-former-owner',
  title: 'g2 is cut off, while a client uses shards c and d, which may have been there',
  properties: bystanderRules,
  dimensions: { 'owners of c': journeys, 'owners of d': journeys, stuck: stuckRequests, 'from hop': [2, 4] },
  world(it) {
    const [[c = '', ...laterOfC], [d = '', ...laterOfD]] = [it['owners of c'], it['owners of d']];
    const planned = [...laterOfC.map((to) => ({ shard: 'c', to })), ...laterOfD.map((to) => ({ shard: 'd', to }))];
    return bystanderWorld({
      options: store.storeOptions({ a: 'g1', b: 'g2', c, d }, groups.length),
      warmUp: planned.map(({ shard, to }, i) => ({ node: 'o1', request: store.move(i + 1, shard, to) })),
      ops: [append('c/x'), append('d/x')],
      stuck: [{ node: it.stuck.node, request: it.stuck.request, delay: 0 }],
      hop: it['from hop'],
    });
  },
});

export const requests = [moveSequences, shortTransactions, limits, formerOwners];
