/** Lab 10's hidden storms. In a module of their own, they keep their cached results when a scenario changes. */
import { pinned, type Test } from '#course';
import { disturbedStorm, storeStorm } from '#lab/10-sharded-store';
import { stalledCommits } from './stalled-commits.ts';

const both = { hasMoves: true, crossesShards: true };
const commits = storeStorm('C', 'more-commits', 'transactions compete across groups', 70, { crossesShards: true });

export const storms: readonly Test[] = [
  storeStorm('A', 'more-retries', 'lost, late and duplicated messages', 10, {}),
  storeStorm('B', 'more-moves', 'shards move under load', 40, { hasMoves: true }),
  commits,
  pinned(commits, 37), // wound-sent-once: only a lost message turns its wait into a deadlock
  storeStorm('D', 'commits-and-moves', 'shards move during commits', 100, both),
  storeStorm('D', 'more-of-everything', 'commits, moves and failovers at once', 30, { ...both, hasFailovers: true }),
  disturbedStorm('B', 'disturbed-moves', 'two disturbances within one move or transaction', 10, { hasMoves: true }),
  disturbedStorm('C', 'disturbed-commits', 'two disturbances within one commit', 10, { crossesShards: true }),
  disturbedStorm('D', 'disturbed-twice', 'moves, failovers and deaths, two within one operation', 40, {
    ...both,
    hasFailovers: true,
  }),
  stalledCommits,
  pinned(stalledCommits, 27), // release-by-directory: a shard leaves and returns while a lock is on its way
  storeStorm('E', 'more-on-raft', 'commits and moves while servers crash', 8, { ...both, hasFailovers: true }),
];
