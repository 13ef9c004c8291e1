/** Lab 09's sweeps: every combination of a few requests, conditions and options, in small and calm clusters. */
import type { Test } from '#course';
import { oldHeartbeats, oldMessages, repairSteps, slowNode, unequalReplicas } from './chunks.ts';
import { jobSizes, lateShuffle, slowHeartbeats } from './jobs.ts';
import { movesBack, repeatedRestarts, slowServices, splitConditions, tabletConditions } from './tablet-conditions.ts';
import { requestSequences, splitSteps } from './tablets.ts';

export const sweeps: readonly Test[] = [
  jobSizes,
  slowHeartbeats,
  lateShuffle,
  slowNode,
  repairSteps,
  oldMessages,
  oldHeartbeats,
  unequalReplicas,
  requestSequences,
  tabletConditions,
  repeatedRestarts,
  movesBack,
  splitSteps,
  splitConditions,
  slowServices,
];
