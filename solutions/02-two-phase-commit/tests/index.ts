/**
 * The hidden tests of lab 02. Only the schedules are hidden: the rules are in `labs/02-two-phase-commit/tests/rules/`,
 * where students can read them. Add a new rule there, and give it one accepted and one rejected history in `rules.txt`.
 */
import type { Test } from '#course';
import { largeScenarios } from './large.ts';
import { modelChecks } from './model-checks.ts';
import { commitScenarios } from './scenarios-commit.ts';
import { costScenarios } from './scenarios-cost.ts';
import { dutyScenarios } from './scenarios-duties.ts';
import { playedScenarios } from './scenarios-played.ts';
import { recordScenarios } from './scenarios-records.ts';
import { recoveryScenarios } from './scenarios-recovery.ts';
import { stableScenarios } from './stable-scenarios.ts';
import { stableStorms } from './stable-storms.ts';
import { storms } from './storms.ts';

export const hiddenTests: readonly Test[] = [
  ...stableScenarios,
  ...stableStorms,
  ...costScenarios,
  ...commitScenarios,
  ...playedScenarios,
  ...recordScenarios,
  ...recoveryScenarios,
  ...dutyScenarios,
  ...largeScenarios,
  ...modelChecks,
  ...storms,
];
