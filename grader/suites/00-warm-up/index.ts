/**
 * The hidden tests of lab 00. Their rules are in `labs/00-warm-up/rules/`, for students to read. A new rule begins there,
 * with a history that it accepts and one that it rejects in `rules.txt`.
 */
import type { Test } from '#course';
import { classification } from './classification.ts';
import { explorations } from './explorations.ts';
import { longOutage } from './long-outage.ts';
import { cost, crashStorm, manyQuestions, partitionStorm } from './storms.ts';

export const hiddenTests: readonly Test[] = [
  manyQuestions,
  longOutage,
  partitionStorm,
  cost,
  ...classification,
  crashStorm,
  ...explorations,
];
