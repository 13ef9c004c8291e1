/** Lab 10's hidden tests: more storms and model checks, sweeps, and situations that a storm is too small for. */
import type { Test } from '#course';
import { modelChecks } from './model-checks.ts';
import { isolation } from './scenarios/isolation.ts';
import { disturbedMoves, moves } from './scenarios/moves.ts';
import { oldMessages } from './scenarios/old-messages.ts';
import { outages } from './scenarios/outages.ts';
import { silence } from './scenarios/silence.ts';
import { sizes } from './scenarios/sizes.ts';
import { storms } from './storms/index.ts';
import { sweeps } from './sweeps/index.ts';

export const hiddenTests: readonly Test[] = [
  ...moves,
  ...isolation,
  ...disturbedMoves,
  ...outages,
  ...oldMessages,
  ...silence,
  ...sizes,
  ...modelChecks,
  ...storms,
  ...sweeps,
];
