/** Lab 09's sweeps: every combination of a few requests, conditions and options, in small and calm clusters. */
import type { Test } from '#course';
import { oldHeartbeats, oldMessages, repairSteps, slowNode, unequalReplicas } from './chunks.ts';
import { heldCommits, jobSizes, lateShuffle, slowHeartbeats } from './jobs.ts';
import {
  movesBack,
  repeatedRestarts,
  slowServices,
  slowSplit,
  splitConditions,
  tabletConditions,
} from './tablet-conditions.ts';
import { requestSequences, splitSteps } from './tablets.ts';

export const sweeps: readonly Test[] = [
  jobSizes,
  slowHeartbeats,
  lateShuffle,
  heldCommits,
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
  slowSplit,
  slowServices,
];
