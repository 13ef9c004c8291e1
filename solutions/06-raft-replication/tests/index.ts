/**
 * The hidden schedules of lab 06. Their rules are in `labs/06-raft-replication/tests/rules/`, where students can read
 * them. A new rule needs one history that it accepts and one that it rejects, in `../evidence/rules.txt`.
 */
import type { Test } from '#course';
import { appendTests } from './appends.ts';
import { askedOnceTests } from './asked-once.ts';
import { catchUpTests } from './catching-up.ts';
import { clientTests } from './clients.ts';
import { cornerTests } from './corners.ts';
import { costTests } from './costs.ts';
import { deadlineTests } from './deadlines.ts';
import { disturbedTests } from './disturbed.ts';
import { dutyTests } from './duties.ts';
import { modelChecks } from './model-checks.ts';
import { playedTests } from './played.ts';
import { sendingTests } from './sending-snapshots.ts';
import { shortAnswer } from './short-answer.ts';
import { sizeTests } from './sizes.ts';
import { snapshotTests } from './snapshots.ts';
import { storeTests } from './store.ts';
import { loadTests } from './under-load.ts';

export const hiddenTests: readonly Test[] = [
  ...appendTests,
  shortAnswer,
  ...catchUpTests,
  ...costTests,
  ...modelChecks,
  ...storeTests,
  ...deadlineTests,
  ...clientTests,
  ...snapshotTests,
  ...sendingTests,
  ...sizeTests,
  ...playedTests,
  ...loadTests,
  ...cornerTests,
  ...dutyTests,
  ...askedOnceTests,
  ...disturbedTests,
];
