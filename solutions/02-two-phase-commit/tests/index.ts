/**
 * The hidden tests of lab 02. Only the schedules are hidden: the rules are in `labs/02-two-phase-commit/tests/rules/`,
 * where students can read them. Add a new rule there, and give it one accepted and one rejected history in `rules.txt`.
 */
import type { Test } from '#course';
import { modelChecks } from './model-checks.ts';
import { commitScenarios } from './scenarios/commit.ts';
import { costScenarios } from './scenarios/costs.ts';
import { dutyScenarios } from './scenarios/duties.ts';
import { largeScenarios } from './scenarios/large.ts';
import { recordScenarios } from './scenarios/records.ts';
import { recoveryScenarios } from './scenarios/recovery.ts';
import { stableScenarios } from './scenarios/stable-storage.ts';
import { bankStorms, diskStorm } from './storms.ts';
import { bankSweeps } from './sweeps/bank.ts';
import { diskSweep } from './sweeps/stable-storage.ts';

export const hiddenTests: readonly Test[] = [
  ...stableScenarios,
  diskStorm,
  ...costScenarios,
  ...commitScenarios,
  ...recordScenarios,
  ...recoveryScenarios,
  ...dutyScenarios,
  ...largeScenarios,
  ...modelChecks,
  ...bankStorms,
  diskSweep,
  ...bankSweeps,
];
