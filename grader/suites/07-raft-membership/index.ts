/**
 * The hidden tests of lab 07. Students may read their rules in `labs/07-raft-membership/rules/`; here are the schedules. A new
 * rule needs a history that it accepts and one that it rejects, in `rules.txt`.
 */
import type { Test } from '#course';
import { changeTests } from './changes.ts';
import { countingTests } from './counting.ts';
import { jointTests } from './joint.ts';
import { learnerTests } from './learners.ts';
import { leavingTests } from './leaving.ts';
import { mixedTests } from './mixed.ts';
import { rivalTests } from './rivals.ts';
import { snapshotTests } from './snapshots.ts';
import { transferTests } from './transfers.ts';

export const hiddenTests: readonly Test[] = [
  ...countingTests,
  ...changeTests,
  ...learnerTests,
  ...rivalTests,
  ...transferTests,
  ...leavingTests,
  ...mixedTests,
  ...jointTests,
  ...snapshotTests,
];
