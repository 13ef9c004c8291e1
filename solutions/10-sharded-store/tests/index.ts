/** Lab 10's hidden tests: more storms and model checks, and situations that a storm is too short or too small for. */
import type { Test } from '#course';
import { modelChecks } from './model-checks.ts';
import { specialCases } from './scenarios/isolation.ts';
import { oldMessages } from './scenarios/old-messages.ts';
import { outages } from './scenarios/outages.ts';
import { silence } from './scenarios/silence.ts';
import { sizes } from './scenarios/sizes.ts';
import { bystanders } from './storms/bystanders.ts';
import { storms } from './storms/index.ts';
import { lastingFaults } from './storms/lasting-faults.ts';

export const hiddenTests: readonly Test[] = [
  ...specialCases,
  ...outages,
  ...oldMessages,
  ...silence,
  ...sizes,
  ...modelChecks,
  ...storms,
  lastingFaults,
  bystanders,
];
