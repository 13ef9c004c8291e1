/** What the sweeps are made of: a small store, and things that happen in it one after another. Times are in periods. */
import type { NodeId } from '#course';
import * as store from '#lab/10-sharded-store';
import type { Op } from '../../../../labs/10-sharded-store/messages.ts';
import { Timeline } from '../timeline.ts';

const { append, get } = store;

/** Messages are so fast that several steps fit in before the first retry. */
export const HOP = 1 / 60;

/** Enough for most designs to finish a transaction or a move. */
const HOPS_PER_STEP = 10;

/** Nothing is requested for this long before the final transactions, which might repair what a group has forgotten. */
const QUIET = 3;

const LOAD = 20;

export interface Step {
  readonly name: string;
  /** Adds the step to the timeline, which is then at the moment when the step's last request begins. */
  readonly plan: (timeline: Timeline) => void;
}

export function perform(timeline: Timeline, ...steps: readonly Step[]): void {
  for (const { plan } of steps) {
    plan(timeline);
    timeline.time += HOPS_PER_STEP * timeline.hop;
  }
}

/** Shard a is at g1, shard b is at g2, and g3 has none. Each shard has a value that nobody reads until the end. */
export function smallStore(): Timeline {
  const timeline = new Timeline(store.storeOptions({ a: 'g1', b: 'g2' }, 3), HOP);
  timeline.start('c2', [append('a/z')]);
  timeline.startNext('c2', [append('b/z')]);
  timeline.time += QUIET;
  return timeline;
}

/** The sweeps of this part, with its rules. As in the storms, groups take snapshots wherever the part has any. */
export function sweepsOf(part: Exclude<store.Part, 'E'>) {
  const takesSnapshots = part !== 'C';
  const tests = store.testsFor(part, takesSnapshots);
  return {
    tests,
    properties: store.rulesFor(part, { hasMoves: part === 'B' || part === 'D' }, takesSnapshots),
    finish(timeline: Timeline) {
      timeline.time += QUIET;
      return timeline.sweepWorld(takesSnapshots);
    },
  };
}

/** As in "get a/x + append b/x". */
export const showOps = (ops: readonly Op[]): string => ops.map(({ type, key }) => `${type} ${key}`).join(' + ');

export const runs = (client: NodeId, ...ops: readonly Op[]): Step => ({
  name: `${client} asks for ${showOps(ops)}`,
  plan: (timeline) => timeline.start(client, ops),
});

/** It reads one key of each shard and writes another, so that a rival can test each kind of lock on its own. */
export const commit: Step = {
  ...runs('c1', get('a/x'), append('a/y'), get('b/x'), append('b/y')),
  name: 'c1 reads and writes in shards a and b',
};

export const moves = (shard: string, to: NodeId): Step => ({
  name: `shard ${shard} is asked to move to ${to}`,
  plan: (timeline) => timeline.startMove(shard, to),
});

export const leavesAndReturns = (shard: string): Step => ({
  name: `shard ${shard} is asked to move to g3 and back`,
  plan(timeline) {
    const owner = timeline.ownerOf(shard);
    perform(timeline, moves(shard, 'g3'));
    timeline.startMove(shard, owner);
  },
});

export const failover: Step = { name: 'all groups fail over', plan: (timeline) => timeline.failOver() };

export const clientDies: Step = { name: 'c1 dies', plan: (timeline) => timeline.kill('c1') };

export const timePasses = (periods: number): Step => ({
  name: `${periods} periods pass`,
  plan(timeline) {
    timeline.time += periods;
  },
});

/** Enough transactions to overflow a short list of recent ones. */
export const steadyLoad = (client: NodeId, ...shards: readonly string[]): Step => ({
  name: `${client} runs ${LOAD} transactions`,
  plan(timeline) {
    const reads = shards.map((shard) => get(`${shard}/l`));
    for (let count = 0; count < LOAD; count++) {
      timeline.time += 1;
      timeline.start(client, reads);
    }
  },
});

/** Each conflicts with `commit` in only one way, so that one lock cannot make up for the loss of another. */
export const rivals: Step = {
  name: 'others write the keys of c1',
  plan(timeline) {
    timeline.start('c2', [append('a/x'), append('b/x')]);
    timeline.start('c3', [append('b/y')]);
    timeline.startNext('c3', [append('a/y')]);
  },
};
