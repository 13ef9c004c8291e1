/** Lab 10's hidden storms. In a module of their own, they keep their cached results when a scenario changes. */
import { pinned, type Test } from '#course';
import { disturbedStorm, storeStorm } from '#lab/10-sharded-store';
import { bystanders } from './bystanders.ts';
import { lastingFaults } from './lasting-faults.ts';
import { stalledCommits } from './stalled-commits.ts';

const both = { hasMoves: true, crossesShards: true };
const commits = storeStorm('C', {
  id: 'more-commits',
  title: 'transactions compete across groups',
  seeds: 48,
  crossesShards: true,
});

export const storms: readonly Test[] = [
  storeStorm('A', { id: 'more-retries', title: 'lost, late and duplicated messages', seeds: 10 }),
  storeStorm('B', { id: 'more-moves', title: 'shards move under load', seeds: 28, hasMoves: true }),
  commits,
  pinned(commits, 37), // wound-sent-once: only a lost message turns its wait into a deadlock
  storeStorm('D', { id: 'commits-and-moves', title: 'shards move during commits', seeds: 68, ...both }),
  storeStorm('D', {
    id: 'more-of-everything',
    title: 'commits, moves and failovers at once',
    seeds: 20,
    ...both,
    hasFailovers: true,
  }),
  disturbedStorm('B', {
    id: 'disturbed-moves',
    title: 'two disturbances within one move or transaction',
    seeds: 10,
    hasMoves: true,
  }),
  disturbedStorm('C', {
    id: 'disturbed-commits',
    title: 'two disturbances within one commit',
    seeds: 10,
    crossesShards: true,
  }),
  disturbedStorm('D', {
    id: 'disturbed-twice',
    title: 'moves, failovers and deaths, two within one operation',
    seeds: 40,
    ...both,
    hasFailovers: true,
  }),
  stalledCommits,
  pinned(stalledCommits, 27), // release-by-directory: a shard leaves and returns while a lock is on its way
  storeStorm('E', {
    id: 'more-on-raft',
    title: 'commits and moves while servers crash',
    seeds: 8,
    ...both,
    hasFailovers: true,
  }),
  lastingFaults,
  bystanders,
];
