/** Lab 09's hidden tests: more seeds of the public storms, storms with another focus, and rare situations. */
import { pinned, type Test } from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';
import { scenarios } from './scenarios/chunks.ts';
import { leaseScenarios } from './scenarios/leases.ts';
import { specialCases } from './scenarios/tablets.ts';
import { takeoverScenarios } from './scenarios/takeovers.ts';
import { disturbedAppends, waitingOperations } from './storms/disturbed-appends.ts';
import { handOvers, interruptedRepairs } from './storms/hand-overs.ts';
import { reExecutions, repeatedCrashes } from './storms/re-executions.ts';
import {
  firstCompactions,
  interruptedReplays,
  interruptedSplits,
  recoveries,
  splitRecoveries,
} from './storms/recoveries.ts';

const shuffles = lab.jobStorm('shuffles', 'shuffles', 80);
const largeJobs = lab.jobStorm('large-jobs', 'large', 30);
const replicas = lab.gfsStorm('replicas', 'replicas', 65);
const repairs = lab.gfsStorm('repairs', 'repairs', 65);
const takeovers = lab.tabletStorm('more-takeovers', 'takeovers', 80);
const crashes = lab.tabletStorm('crashes', 'crashes', 60);
const splits = lab.tabletStorm('more-splits', 'splits', 60);

/**
 * Each pinned world exposes a rare mistake, and is listed with one variant that makes it. `evidence/variants.diff`
 * depends on some of them, and the mutation score on the others, so choose them again if a generator changes.
 */
export const hiddenTests: readonly Test[] = [
  ...scenarios,
  ...specialCases,
  ...repeatedCrashes,
  ...leaseScenarios,
  ...interruptedRepairs,
  ...waitingOperations,
  ...takeoverScenarios,
  ...interruptedReplays,
  ...interruptedSplits,
  ...firstCompactions,
  lab.jobStorm('more-jobs', 'small', 70),
  shuffles,
  pinned(shuffles, 300), // part-of-another-task: accepts a late part that was fetched for another reduce task
  largeJobs,
  pinned(largeJobs, 327), // temporary-per-worker: a restarted worker appends to its own leftovers
  reExecutions,
  lab.gfsStorm('more-leases', 'leases', 50),
  replicas,
  pinned(replicas, 371), // restart-wait-too-short: after a restart, the master does not allow for a fast clock
  repairs,
  pinned(repairs, 395), // leased-not-stored: forgets in a crash which versions have had a primary
  pinned(repairs, 458), // any-version-cloned: a late clone order copies a newer version
  handOvers,
  disturbedAppends,
  takeovers,
  pinned(takeovers, 171), // unlogged-write-read: a get sees a write that is still in flight
  pinned(takeovers, 197), // no-backpressure: accepts any number of writes while the file system is slow
  crashes,
  pinned(crashes, 8), // sequence-restarts: starts its sequence numbers again if the log is empty
  recoveries,
  splits,
  pinned(splits, 229), // split-waits-for-puts: waits for the puts in flight, but not for the deletions
  splitRecoveries,
];
