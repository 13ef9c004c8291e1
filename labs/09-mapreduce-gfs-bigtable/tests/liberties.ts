/** What the scripted master does, although some designs never would. */
import { type Rule, testsOf, typed } from '#course';
import type { GfsMessage } from '../messages.ts';
import { oldWriteConfirmed, type Run } from './causes/gfs.ts';
import { chunkservers } from './protocol.ts';
import { PERIOD } from './worlds/faults.ts';

// `GfsTypes` is inferred from the protocol, which lists this liberty.
const { liberty } = typed<{
  message: GfsMessage;
  request: unknown;
  output: unknown;
  status: unknown;
  options: unknown;
}>();

/** The length of a lease in scenarios and model checks, in ms. */
export const LEASE = 6 * PERIOD;

export const interoperable: Rule = {
  id: 'interoperable',
  class: 'convention',
  rule: 'A chunkserver copes with the liberties of other designs.',
  source: 'GFS §4.5',
  cause: [(run: Run) => oldWriteConfirmed(run)],
  lecture: 'stale-replicas',
};

/**
 * If the master always waits for the lease to end, and a primary acknowledges nothing after that, no write of an old
 * version can be acknowledged once a new one exists. No time passes in a model check, so there a lease never ends, and
 * `replaced-primary` has no schedule without this liberty. A program that relies on that is left to the other tests.
 */
export const interruptsLease = liberty<{ endsAt: number }>({
  id: 'interrupts-lease',
  does: 'announces a new version while a lease is still running',
  convention: interoperable,
  watchedIn: ['primary-dies', 'stale-replica', 'idle-repair', 'master-restarts', 'replicas-restart'],
  memory: {
    initial: () => ({ endsAt: 0 }),
    note(lease, { message, at }) {
      if (message.type === 'lease') lease.endsAt = at + 1000 * LEASE;
    },
  },
  instead: ({ message, at }, { endsAt }) => (message.type === 'newVersion' && at < endsAt ? [] : undefined),
});

export const chunkserversOfB = testsOf('B', { ...chunkservers, liberties: [interruptsLease] });
