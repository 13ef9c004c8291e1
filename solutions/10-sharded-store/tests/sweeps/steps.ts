/** What the sweeps are made of: a small store, and things that happen in it one after another. Times are in periods. */
import type { NodeId } from '#course';
import * as store from '#lab/10-sharded-store';
import type { Op, StoreOptions } from '../../../../labs/10-sharded-store/messages.ts';
import { Timeline } from '../timeline.ts';

const { append, get } = store;

/** With this delay, several steps fit in before the first retry. */
export const FAST = 1 / 60;
/** The delay for long faults. A client may chase a shard back and forth meanwhile, which must not become a flood. */
export const SLOW = 1 / 10;

/** Enough for most designs to finish a transaction or a move. */
const HOPS_PER_STEP = 10;

/** Nothing is requested for this long before the final transactions, which might repair what a group has forgotten. */
const QUIET = 3;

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

/** Just before the messages of this hop are sent, in an operation that begins now. The first hop is 1. */
export const startOfHop = (hop: number, timeline: Timeline): number => timeline.time + (hop - 1.5) * timeline.hop;

/** Three groups. Shards a and b each have a value from the start, which a lost or older copy would lack. */
export function smallStore(hop: number, owners: StoreOptions['owners'] = { a: 'g1', b: 'g2' }): Timeline {
  const timeline = new Timeline(store.storeOptions(owners, 3), hop);
  timeline.start('c2', [append('a/z')]);
  timeline.startNext('c2', [append('b/z')]);
  timeline.time += QUIET;
  return timeline;
}

/** The sweeps of this part, with its rules. Groups take snapshots wherever the specification lets them. */
function sweepsOf(part: 'B' | 'C' | 'D') {
  const hasMoves = part !== 'C';
  return {
    tests: store.testsFor(part, hasMoves),
    properties: store.rulesFor(part, { hasMoves }, hasMoves),
    finish(timeline: Timeline) {
      timeline.time += QUIET;
      return timeline.sweepWorld(hasMoves);
    },
  };
}

export const [B, C, D] = [sweepsOf('B'), sweepsOf('C'), sweepsOf('D')];

export const runs = (client: NodeId, ...ops: readonly Op[]): Step => ({
  name: `${client} asks to ${ops.map(({ type, key }) => `${type} ${key}`).join(' and ')}`,
  plan: (timeline) => timeline.start(client, ops),
});

/** It reads one key of each shard and writes another, so that `rivals` can test each kind of lock on its own. */
export const commit = runs('c1', get('a/x'), append('a/y'), get('b/x'), append('b/y'));

export const rivals: Step = {
  name: 'others write the keys of c1',
  plan(timeline) {
    timeline.start('c2', [append('a/x'), append('b/x')]);
    timeline.start('c3', [append('b/y')]);
    timeline.startNext('c3', [append('a/y')]);
  },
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

export const nothing: Step = { name: 'nothing', plan() {} };
