/**
 * The hidden tests of lab 06. Students may read their rules in `labs/06-raft-replication/rules/`; here are the schedules. A new
 * rule needs a history that it accepts and one that it rejects, in `rules.txt`.
 */
import type { Test } from '#course';
import { appendTests } from './appends.ts';
import { catchUpTests } from './catching-up.ts';
import { clientTests } from './clients.ts';
import { costTests } from './costs.ts';
import { deadlineTests } from './deadlines.ts';
import { explorations } from './explorations.ts';
import { sendingTests } from './sending-snapshots.ts';
import { snapshotTests } from './snapshots.ts';
import { storeTests } from './store.ts';

export const hiddenTests: readonly Test[] = [
  ...appendTests,
  ...catchUpTests,
  ...costTests,
  ...explorations,
  ...storeTests,
  ...deadlineTests,
  ...clientTests,
  ...snapshotTests,
  ...sendingTests,
];
