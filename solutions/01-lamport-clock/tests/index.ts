/**
 * The hidden tests of lab 01. Only the schedules are hidden: the rules are in `labs/01-lamport-clock/tests/rules/`,
 * where students can read them. Add a new rule there, and give it one accepted and one rejected history in `rules.txt`.
 */
import type { Test } from '#course';
import { modelChecks } from './model-checks.ts';
import { propertyTests } from './property-tests.ts';
import { broadcastScenarios } from './scenarios/causal-broadcast.ts';
import { dutyScenarios } from './scenarios/duties.ts';
import { clockScenarios } from './scenarios/lamport-clock.ts';
import { mutexScenarios } from './scenarios/mutual-exclusion.ts';
import { burstStorms } from './storms/bursts.ts';
import { storms } from './storms/parts.ts';

export const hiddenTests: readonly Test[] = [
  ...propertyTests,
  ...clockScenarios,
  ...mutexScenarios,
  ...broadcastScenarios,
  ...dutyScenarios,
  ...modelChecks,
  ...storms,
  ...burstStorms,
];
