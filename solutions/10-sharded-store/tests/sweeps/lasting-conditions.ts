/** One condition begins during a transaction or a move, and lasts. All times are in periods. */
import { type Condition, conditions } from '#course';
import * as store from '#lab/10-sharded-store';
import type { Timeline } from '../timeline.ts';
import { commit, failover, moves, perform, rivals, runs, type Step, smallStore, sweepsOf } from './steps.ts';

const { append, PERIOD } = store;

const [B, C, D] = [sweepsOf('B'), sweepsOf('C'), sweepsOf('D')];

const oneWayCuts = [conditions.cut({ from: 'g1', to: 'g2' }), conditions.cut({ from: 'g2', to: 'g1' })];

const conditionsFor = (client: string) => [
  ...oneWayCuts,
  conditions.silent(client),
  conditions.slow('g2', 1.5 * PERIOD),
  conditions.paused('g1'),
];

/** A few retries, more than a client has to wait before it gives up, and far more than any deadline. */
const [SHORT, LONG, VERY_LONG] = [3, 25, 3 * store.DEADLINE];

interface Lasting {
  readonly condition: Condition;
  readonly 'from hop': number;
  readonly periods: number;
}

/** Such a case takes as long as twenty others, so only the conditions that leave one group waiting get it. */
const isTooCostly = ({ condition, periods }: Lasting) => periods === VERY_LONG && !oneWayCuts.includes(condition);

function lastingDuring(operation: Step, it: Lasting, atItsEnd: readonly Step[]): Timeline {
  const timeline = smallStore();
  operation.plan(timeline);
  const from = timeline.time + (it['from hop'] - 1.5) * timeline.hop;
  timeline.time += it.periods;
  perform(timeline, ...atItsEnd);
  timeline.impose(it.condition, from);
  return timeline;
}

/** If c1 gives up, its next transaction meets what is left of this one. */
const twoCommits: Step = {
  name: commit.name,
  plan(timeline) {
    commit.plan(timeline);
    timeline.startNext('c1', [append('a/w')]);
  },
};

const inMove = B.tests.sweep({
  id: 'each-outage-in-move',
  title: 'a node or a link is slow or silent from one hop of a move of shard a to g2',
  properties: B.properties,
  dimensions: { condition: conditionsFor('o1'), 'from hop': [2, 3, 4], periods: [SHORT, LONG, VERY_LONG] },
  skips: isTooCostly,
  world: (it) => B.finish(lastingDuring(moves('a', 'g2'), it, [runs('c1', append('a/x')), moves('a', 'g1')])),
});

const inCommit = C.tests.sweep({
  id: 'each-outage-in-commit',
  title: 'a node or a link is slow or silent from one hop of a commit',
  properties: C.properties,
  dimensions: { condition: conditionsFor('c1'), 'from hop': [2, 3, 4, 5], periods: [SHORT, LONG, VERY_LONG] },
  skips: isTooCostly,
  world: (it) => C.finish(lastingDuring(twoCommits, it, [rivals])),
});

const changeInOutage = D.tests.sweep({
  id: 'each-change-in-outage',
  title: 'a link is cut from one hop of a commit, and much later a shard moves or the groups fail over',
  properties: D.properties,
  dimensions: {
    condition: oneWayCuts,
    'from hop': [2, 4],
    periods: [LONG, store.DEADLINE + 20],
    change: [moves('a', 'g3'), moves('b', 'g3'), failover],
  },
  world: (it) => D.finish(lastingDuring(twoCommits, it, [it.change, rivals])),
});

export const lastingConditions = [inMove, inCommit, changeInOutage];
