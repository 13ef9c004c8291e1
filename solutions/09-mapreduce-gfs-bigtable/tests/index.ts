/** Lab 09's hidden tests: scenarios for situations that a storm draws too rarely, more storms, and sweeps. */
import type { Test } from '#course';
import { emptyChunk, lateMessages, waitingOperations } from './scenarios/chunks.ts';
import { repeatedCrashes, smallestJobs, workerCrashes } from './scenarios/jobs.ts';
import { leaseScenarios } from './scenarios/leases.ts';
import { firstCompactions, interruptedReplays, interruptedSplits } from './scenarios/recoveries.ts';
import { interruptedRepairs } from './scenarios/repairs.ts';
import { lateFirstCompaction, lookalikeCells, smallestTablets } from './scenarios/tablets.ts';
import { takeoverScenarios } from './scenarios/takeovers.ts';
import { storms } from './storms/index.ts';
import { sweeps } from './sweeps/index.ts';

export const hiddenTests: readonly Test[] = [
  ...workerCrashes,
  ...lateMessages,
  lateFirstCompaction,
  lookalikeCells,
  ...smallestJobs,
  emptyChunk,
  ...smallestTablets,
  ...repeatedCrashes,
  ...leaseScenarios,
  ...interruptedRepairs,
  ...waitingOperations,
  ...takeoverScenarios,
  ...interruptedReplays,
  ...interruptedSplits,
  ...firstCompactions,
  ...storms,
  ...sweeps,
];
