/** Lab 09's hidden storms: more seeds of the public ones, and storms with another focus. */

import { pinned, type Test } from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';
import { disturbedAppends } from './disturbed-appends.ts';
import { handOvers } from './hand-overs.ts';
import { reExecutions } from './re-executions.ts';
import { recoveries, splitRecoveries } from './recoveries.ts';
import { slowLinks } from './slow-links.ts';

const shuffles = lab.jobStorm({ id: 'shuffles', focus: 'shuffles', seeds: 60 });
const largeJobs = lab.jobStorm({ id: 'large-jobs', focus: 'large', seeds: 20 });
const replicas = lab.gfsStorm({ id: 'replicas', focus: 'replicas', seeds: 50 });
const repairs = lab.gfsStorm({ id: 'repairs', focus: 'repairs', seeds: 50 });
const takeovers = lab.tabletStorm({ id: 'more-takeovers', focus: 'takeovers', seeds: 54 });
const crashes = lab.tabletStorm({ id: 'crashes', focus: 'crashes', seeds: 60 });
const splits = lab.tabletStorm({ id: 'more-splits', focus: 'splits', seeds: 40 });

/**
 * Each pinned world exposes a rare mistake, and is listed with one variant that makes it. `evidence/variants.diff`
 * depends on some of them, and the mutation score on the others, so choose them again if a generator changes.
 */
export const storms: readonly Test[] = [
  lab.jobStorm({ id: 'more-jobs', focus: 'small', seeds: 47 }),
  shuffles,
  pinned(shuffles, 300), // part-of-another-task: accepts a late part that was fetched for another reduce task
  largeJobs,
  pinned(largeJobs, 327), // temporary-per-worker: a restarted worker appends to its own leftovers
  reExecutions,
  slowLinks,
  lab.gfsStorm({ id: 'more-leases', focus: 'leases', seeds: 34 }),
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
