/**
 * The hidden schedules of lab 06. Their rules are in `labs/06-raft-replication/tests/rules/`, where students can read
 * them. A new rule needs one history that it accepts and one that it rejects, in `../evidence/rules.txt`.
 */
import type { Test } from '#course';
import { modelChecks } from './model-checks.ts';
import { appendTests } from './scenarios/appends.ts';
import { askedOnceTests } from './scenarios/asked-once.ts';
import { catchUpTests } from './scenarios/catching-up.ts';
import { clientTests } from './scenarios/clients.ts';
import { costTests } from './scenarios/costs.ts';
import { deadlineTests } from './scenarios/deadlines.ts';
import { dutyTests } from './scenarios/duties.ts';
import { sendingTests } from './scenarios/sending-snapshots.ts';
import { shortAnswer } from './scenarios/short-answer.ts';
import { sizeTests } from './scenarios/sizes.ts';
import { snapshotTests } from './scenarios/snapshots.ts';
import { storeTests } from './scenarios/store.ts';
import { randomLoads } from './statistical-tests/random-loads.ts';
import { randomLogs } from './statistical-tests/random-logs.ts';
import { clusterStorms } from './storms/clusters.ts';
import { disturbedTests } from './storms/disturbed.ts';
import { playedTests } from './storms/played.ts';
import { loadTests } from './storms/under-load.ts';
import { conditionSweeps } from './sweeps/lasting-conditions.ts';
import { lateReplySweep } from './sweeps/late-replies.ts';
import { messageSweeps } from './sweeps/leader-messages.ts';
import { longLogSweep } from './sweeps/long-logs.ts';
import { stallSweep } from './sweeps/stalls.ts';

export const hiddenTests: readonly Test[] = [
  ...appendTests,
  shortAnswer,
  ...catchUpTests,
  ...costTests,
  ...storeTests,
  ...deadlineTests,
  ...clientTests,
  ...snapshotTests,
  ...sendingTests,
  ...sizeTests,
  ...dutyTests,
  ...askedOnceTests,
  ...modelChecks,
  ...clusterStorms,
  ...playedTests,
  ...loadTests,
  ...disturbedTests,
  ...messageSweeps,
  lateReplySweep,
  ...conditionSweeps,
  longLogSweep,
  stallSweep,
  randomLogs,
  ...randomLoads,
];
