/**
 * The hidden tests of lab 05. Only the schedules are secret: the rules are in `labs/shared/raft/tests/rules/`, where
 * students can read them. A new rule needs one accepted and one violating history in `rules.txt`.
 */
import type { Test } from '#course';
import { modelChecks } from './model-checks.ts';
import { dutyTests } from './scenarios/duties.ts';
import { everyMessageTests } from './scenarios/every-message.ts';
import { logTests } from './scenarios/logs.ts';
import { stableLeaderTests } from './scenarios/stable-leader.ts';
import { tieTests } from './scenarios/ties.ts';
import { timerTests } from './scenarios/timers.ts';
import { voteScenarios } from './scenarios/votes.ts';
import { figure16 } from './statistical-tests/figure-16.ts';
import { timeoutTests } from './statistical-tests/timeouts.ts';
import { clusterStorms } from './storms/clusters.ts';
import { playedStorms } from './storms/played.ts';
import { clusterSweeps } from './sweeps/clusters.ts';
import { playedSweeps } from './sweeps/played.ts';

export const hiddenTests: readonly Test[] = [
  ...voteScenarios,
  ...timerTests,
  ...logTests,
  ...stableLeaderTests,
  ...everyMessageTests,
  ...tieTests,
  ...dutyTests,
  ...modelChecks,
  ...playedSweeps,
  ...clusterSweeps,
  ...clusterStorms,
  ...playedStorms,
  ...timeoutTests,
  ...figure16,
];
