/** Lab 10's hidden tests: more storms and model checks, and situations that a storm is too short or too small for. */
import type { Test } from '#course';
import { bystanders } from './bystanders.ts';
import { lastingFaults } from './episodes.ts';
import { modelChecks } from './model-checks.ts';
import { oldMessages } from './old-messages.ts';
import { outages } from './outages.ts';
import { silence } from './silence.ts';
import { sizes } from './sizes.ts';
import { specialCases } from './special-cases.ts';
import { storms } from './storms.ts';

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
