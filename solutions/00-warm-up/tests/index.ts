/**
 * The hidden tests of lab 00. Their rules are in `labs/00-warm-up/tests/rules/`, where students can read them. Add a
 * new rule there, and give it one accepted and one rejected history in `rules.txt`.
 */
import type { Test } from '#course';
import { modelChecks } from './model-checks.ts';
import { classification } from './property-tests.ts';
import { retryScenarios } from './scenarios/retries.ts';
import { ticketScenarios } from './scenarios/tickets.ts';
import { cost } from './statistical-tests.ts';
import { burstStorm, crashesInBursts, crashStorm, manyQuestions, partitionStorm } from './storms.ts';
import { oldAnswer, oldAsk } from './sweeps.ts';

export const hiddenTests: readonly Test[] = [
  manyQuestions,
  ...retryScenarios,
  partitionStorm,
  burstStorm,
  oldAnswer,
  cost,
  ...classification,
  crashStorm,
  crashesInBursts,
  oldAsk,
  ...modelChecks,
  ...ticketScenarios,
];
