/**
 * The hidden tests of lab 01. Only the schedules are hidden: the rules are in `labs/01-lamport-clock/tests/rules/`,
 * where students can read them. Add a new rule there, and give it one accepted and one rejected history in `rules.txt`.
 */
import type { Test } from '#course';
import { burstStorms } from './burst-storms.ts';
import { modelChecks } from './model-checks.ts';
import { propertyTests } from './property-tests.ts';
import { scenarios } from './scenarios.ts';
import { storms } from './storms.ts';

export const hiddenTests: readonly Test[] = [...propertyTests, ...scenarios, ...modelChecks, ...storms, ...burstStorms];
