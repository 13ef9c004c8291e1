/**
 * The hidden tests of lab 00. Their rules are in `labs/00-warm-up/tests/rules/`, where students can read them. Add a
 * new rule there, and give it one accepted and one rejected history in `rules.txt`.
 */
import type { Test } from '#course';
import { answerScenarios } from './answers.ts';
import { burstStorm, crashesInBursts } from './bursts.ts';
import { classification } from './classification.ts';
import { longIdle } from './long-idle.ts';
import { longOutage } from './long-outage.ts';
import { lostAnswer } from './lost-answer.ts';
import { modelChecks } from './model-checks.ts';
import { neverQuiet } from './never-quiet.ts';
import { cost, crashStorm, manyQuestions, partitionStorm } from './storms.ts';

export const hiddenTests: readonly Test[] = [
  manyQuestions,
  lostAnswer,
  longOutage,
  longIdle,
  neverQuiet,
  partitionStorm,
  burstStorm,
  cost,
  ...classification,
  crashStorm,
  crashesInBursts,
  ...modelChecks,
  ...answerScenarios,
];
