/** Lab 09's sweeps: every combination of a few requests, conditions and options, in small and calm clusters. */
import type { Test } from '#course';
import { chunkConditions, repairSteps } from './chunks.ts';
import { jobSizes, jobSteps } from './jobs.ts';
import { splitConditions, tabletConditions } from './tablet-conditions.ts';
import { interruptedWork, requestSequences, splitSteps } from './tablets.ts';

export const sweeps: readonly Test[] = [
  jobSizes,
  jobSteps,
  chunkConditions,
  repairSteps,
  requestSequences,
  interruptedWork,
  tabletConditions,
  splitSteps,
  splitConditions,
];
