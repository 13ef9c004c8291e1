/**
 * The hidden tests of lab 05. Students may read their rules in `labs/raft/rules/`; here are the schedules. A new rule needs a
 * history that it accepts and one that it rejects, in `rules.txt`.
 */
import type { Test } from '#course';
import { everyCase } from './every-case.ts';
import { explorations } from './explorations.ts';
import { figure16 } from './figure-16.ts';
import { logTests } from './logs.ts';
import { stableLeaderTests } from './stable-leader.ts';
import { timerTests } from './timers.ts';
import { voteScenarios } from './votes.ts';

export const hiddenTests: readonly Test[] = [
  ...voteScenarios,
  ...explorations,
  ...timerTests,
  ...logTests,
  ...stableLeaderTests,
  ...everyCase,
  ...figure16,
];
