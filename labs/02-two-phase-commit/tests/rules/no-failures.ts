/** AC4: in the absence of faults, a transaction is committed. */

import { entry, type Fold, type NodeId, Overdue, own, type Ref, showName, showValue, typed } from '#course';
import { abortedNeedlessly, whyUndecided } from '../causes/progress.ts';
import type { CommitTypes } from '../protocol.ts';
import { type ByTx, coordinatorIn, delayIn, deltas, patience, settle, type Work, writersOf } from './ledger.ts';
import { noLongWaits } from './waits.ts';

const { property } = typed<CommitTypes>();

interface NoFailures {
  /** Transactions that begin long after the last fault, on accounts that no other transaction has touched recently. */
  readonly late: ByTx<{ readonly work: Work; readonly at: number; readonly ref: Ref }>;
  /** Account → when a transaction last touched it, µs. */
  readonly wanted: { [account: string]: number };
  /** When each node first committed it (µs), and with which output. */
  readonly committed: ByTx<{ [node: NodeId]: { readonly at: number; readonly ref: Ref } }>;
  readonly coordinator: NodeId;
  /** Δ, µs */
  readonly delay: number;
  /** µs */
  readonly lateFrom: number;
  /** µs */
  readonly until: number;
}

const noFailures: Fold<NoFailures, CommitTypes> = {
  initial(context) {
    const delay = delayIn(context);
    return {
      late: {},
      wanted: {},
      committed: {},
      coordinator: coordinatorIn(context),
      delay,
      lateFrom: (context.healAt ?? 0) * 1000 + settle * delay,
      until: context.until * 1000,
    };
  },
  on: {
    request(state, fact) {
      const { late, wanted, delay, lateFrom, until } = state;
      const { request } = fact;
      if (request.type !== 'begin') return state;
      const { tx, work } = request;
      const accounts = new Set(
        Object.values(work)
          .flat()
          .map(({ account }) => account),
      );
      const free = [...accounts].every((account) => fact.at >= (own(wanted, account) ?? -Infinity) + 9 * delay);
      for (const account of accounts) {
        entry(wanted, account, fact.at);
        wanted[account] = fact.at;
      }
      if (free && fact.at >= lateFrom && fact.at + patience * delay < until)
        entry(late, tx, { work, at: fact.at, ref: fact.ref });
      return state;
    },
    output(state, fact) {
      const { tx, outcome } = fact.value;
      if (outcome === 'commit') entry(entry(state.committed, tx, {}), fact.node, { at: fact.at, ref: fact.ref });
      return state;
    },
  },
};

/** Describes the first of the late transactions at which some node's time to commit, in Δ, is too long. */
function tooSlow(state: NoFailures, isTooLong: (time: number) => boolean, words: string): Overdue | undefined {
  const { late, committed, coordinator, delay } = state;
  for (const [tx, { work, at, ref }] of Object.entries(late)) {
    const commitAt = (node: NodeId) => own(committed, tx)?.[node];
    const timeAt = (node: NodeId) => ((commitAt(node)?.at ?? Infinity) - at) / delay;
    const slow = [coordinator, ...writersOf(work)].filter((node) => isTooLong(timeAt(node)));
    if (slow.length === 0) continue;
    const because =
      `Transaction ${showValue(tx)} began long after the last fault, on accounts that no other transaction needs, ` +
      `but ${slow.join(', ')} ${words}.`;
    const absent = { kind: 'output', pattern: { tx, outcome: 'commit' } } as const;
    const commits = slow.flatMap((node) => commitAt(node)?.ref ?? []);
    const ended = commits.length > 0 && { until: Math.min(...commits) };
    return new Overdue({ nodes: slow, must: `commit ${showName(tx)}`, absent, since: ref, ...ended }, because);
  }
  return undefined;
}

export const ac4NoFailuresCommit = property<NoFailures>({
  id: 'ac4-no-failures-commit',
  class: 'liveness',
  rule: 'If there are no faults and no participant has a reason to vote no, the transaction is committed.',
  source: 'Bernstein, Hadzilacos & Goodman 1987, §7.3, AC4',
  cause: [abortedNeedlessly, whyUndecided],
  lecture: 'atomic-commitment',
  kind: 'eventually',
  ...noFailures,
  missing: (state) => tooSlow(state, (time) => time === Infinity, 'did not commit it'),
});

export const commitsInTime = property<NoFailures>({
  ...noLongWaits,
  cause: 'Without faults, no step needs a timer. Look in the diagram for a message that waits for one.',
  kind: 'eventually',
  ...noFailures,
  missing: (state) =>
    tooSlow(state, (time) => time > 5 && time < Infinity, `took more than ${deltas(5, state.delay)} to commit it`),
});
