/**
 * The hidden tests of lab 05. Only the schedules are secret: the rules are in `labs/shared/raft/tests/rules/`, where
 * students can read them. A new rule needs one accepted and one violating history in `rules.txt`.
 */
import type { Test } from '#course';
import { dutyTests } from './duties.ts';
import { everyCase } from './every-case.ts';
import { figure16 } from './figure-16.ts';
import { logTests } from './logs.ts';
import { modelChecks } from './model-checks.ts';
import { playedStorms } from './played-storms.ts';
import { stableLeaderTests } from './stable-leader.ts';
import { tieTests } from './ties.ts';
import { timerTests } from './timers.ts';
import { voteScenarios } from './votes.ts';

export const hiddenTests: readonly Test[] = [
  ...voteScenarios,
  ...modelChecks,
  ...timerTests,
  ...logTests,
  ...stableLeaderTests,
  ...everyCase,
  ...playedStorms,
  ...figure16,
  ...tieTests,
  ...dutyTests,
];
