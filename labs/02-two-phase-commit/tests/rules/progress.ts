/** AC4 and AC5, and what participants may and may not do while the coordinator is down. */
import { entry, type Facts, type NodeId, own, type PropertyContext, type Rule, typed, Violation } from '#course';
import type { Outcome } from '../../messages.ts';
import { type ByTx, coordinatorIn, delayIn, done, newsIn, settle, type Work, writersOf } from './ledger.ts';
import type { CommitTypes } from './protocols.ts';

const { property } = typed<CommitTypes>();

const book = 'Bernstein, Hadzilacos & Goodman 1987';

interface NoFailures {
  /** Transactions that begin long after the last fault, on accounts that no other transaction has touched recently. */
  readonly late: ByTx<{ readonly work: Work; readonly at: number }>;
  /** Account → when a transaction last touched it, µs. */
  readonly wanted: { [account: string]: number };
  /** When each node first committed it, µs. */
  readonly committed: ByTx<{ [node: NodeId]: number }>;
  readonly coordinator: NodeId;
  /** Δ, µs */
  readonly delay: number;
  /** µs */
  readonly lateFrom: number;
  /** µs */
  readonly until: number;
}

export const ac4NoFailuresCommit = property<NoFailures>({
  id: 'ac4-no-failures-commit',
  rule: 'If there are no faults and no participant has a reason to vote no, the transaction is committed within 5Δ.',
  source: `${book}, §7.3, AC4`,
  cause:
    'A lock is never released, so a participant votes no; the coordinator does not wait for a round trip (2Δ); ' +
    'or a process waits for a timer although the message it needs has arrived.',
  lecture: 'atomic-commitment',
  kind: 'eventually',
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
      if (free && fact.at >= lateFrom && fact.at + 5 * delay < until) entry(late, tx, { work, at: fact.at });
      return state;
    },
    output(state, fact) {
      const { tx, outcome } = fact.value;
      if (outcome === 'commit') entry(entry(state.committed, tx, {}), fact.node, fact.at);
      return state;
    },
  },
  missing({ late, committed, coordinator, delay }) {
    for (const [tx, { work, at }] of Object.entries(late)) {
      const missing = [coordinator, ...writersOf(work)].filter(
        (node) => (own(committed, tx)?.[node] ?? Infinity) > at + 5 * delay,
      );
      if (missing.length > 0)
        return (
          `${tx} began long after the last fault, on accounts that no other transaction needs, but ` +
          `${missing.join(', ')} did not commit it within 5Δ.`
        );
    }
    return undefined;
  },
});

/** What is known about each transaction that a participant may be in doubt about. */
interface Doubts {
  /** Only for transactions that began long enough before the end. */
  readonly work: ByTx<Work>;
  readonly voted: ByTx<{ [node: NodeId]: true }>;
  /** Prepared, whether the vote was sent or interrupted by a crash. Such a node can no longer refuse. */
  readonly prepared: ByTx<{ [node: NodeId]: true }>;
  readonly decided: ByTx<{ [node: NodeId]: Outcome }>;
  /** Nodes whose decision was lost in a crash. */
  readonly lost: ByTx<{ [node: NodeId]: true }>;
  /** Begun, and the coordinator has not crashed since. */
  begun: ByTx<true>;
  readonly coordinator: NodeId;
  /** In µs. A transaction that begins later may not finish before the end of the run. */
  readonly lastBegin: number;
}

const doubts = {
  initial: (context: PropertyContext<CommitTypes>): Doubts => ({
    work: {},
    voted: {},
    prepared: {},
    decided: {},
    lost: {},
    begun: {},
    coordinator: coordinatorIn(context),
    lastBegin: context.until * 1000 - settle * delayIn(context),
  }),
  on: {
    request(state: Doubts, fact: Facts<CommitTypes>['request']) {
      const { request } = fact;
      if (request.type !== 'begin' || fact.at > state.lastBegin) return state;
      entry(state.begun, request.tx, true);
      entry(state.work, request.tx, request.work);
      return state;
    },
    crash(state: Doubts, { node }: Facts['crash']) {
      if (node === state.coordinator) state.begun = {};
      return state;
    },
    send(state: Doubts, fact: Facts<CommitTypes>['send']) {
      const { message } = fact;
      if (message.type === 'vote' && message.vote === 'yes') entry(state.voted, message.tx, {})[fact.node] = true;
      return state;
    },
    output(state: Doubts, fact: Facts<CommitTypes>['output']) {
      const { tx, outcome } = fact.value;
      entry(state.decided, tx, {})[fact.node] = outcome;
      return state;
    },
    status(state: Doubts, fact: Facts<CommitTypes>['status']) {
      const { node } = fact;
      for (const [tx, word] of newsIn(fact)) {
        if (word !== 'prepared') continue;
        entry(state.prepared, tx, {})[node] = true;
        const decided = own(state.decided, tx);
        // A crash may lose an outcome that was recorded lazily, and the transaction must then be decided again.
        if (decided?.[node] !== undefined) entry(state.lost, tx, {})[node] = true;
        delete decided?.[node];
      }
      return state;
    },
  },
};

/** For each transaction, the first node that voted yes and has not decided, with a description for the report. */
const inDoubt = ({ work, voted, decided, lost }: Doubts) =>
  Object.entries(work).flatMap(([tx, of]) => {
    const node = Object.keys(own(voted, tx) ?? {}).find((voter) => own(decided, tx)?.[voter] === undefined);
    if (node === undefined) return [];
    const because = own(lost, tx)?.[node]
      ? `${node} lost its record of the outcome of ${tx} in a crash, is prepared again, and never output ` +
        `"decided" again`
      : `${node} voted yes on ${tx} and never output "decided"`;
    return [{ tx, writers: writersOf(of), because }];
  });

/** The coordinator need not report a transaction if it crashed before anything was recorded. */
export const ac5EverybodyDecides = property<Doubts>({
  id: 'ac5-everybody-decides',
  rule:
    'Long enough after the repair, every participant that voted yes has decided, and so has the coordinator if it ' +
    'has not crashed since the transaction began. The coordinator reports a commit regardless.',
  source: `${book}, §7.3, AC5`,
  cause:
    'A message was lost, and no process resends it or inquires; ' +
    'a timer is not set again, or not set after a restart; a restarted coordinator does not finish what is in ' +
    'its log; or a restarted participant does not output the outcomes in its log again.',
  lecture: 'recovery',
  kind: 'eventually',
  ...doubts,
  missing(state) {
    const { work, begun, decided, coordinator } = state;
    const [first] = inDoubt(state);
    if (first !== undefined) return `${first.because}, although all faults have been repaired.`;
    for (const tx of Object.keys(begun))
      if (own(decided, tx)?.[coordinator] === undefined) return `${coordinator} never reported the outcome of ${tx}.`;
    for (const tx of Object.keys(work)) {
      const by = own(decided, tx) ?? {};
      const node = Object.keys(by).find((node) => by[node] === 'commit');
      if (node !== undefined && by[coordinator] === undefined)
        return `${node} has committed ${tx}, but ${coordinator} never reported its outcome.`;
    }
    return undefined;
  },
});

/** Checks the prepare itself, because few runs have a participant that needs this particular writer. */
function unnamedWriter({ work }: Doubts, fact: Facts<CommitTypes>['send']): Violation | undefined {
  const { to, ref, message } = fact;
  if (message.type !== 'prepare') return undefined;
  const writers = writersOf(own(work, message.tx) ?? {});
  const unnamed = writers.find((writer) => writer !== to && !message.writers.includes(writer));
  if (unnamed === undefined || !writers.includes(to)) return undefined;
  const because =
    `${unnamed} has an add in ${message.tx}, but the prepare does not list it among the writers, so ${to} cannot ` +
    'ask it when in doubt.';
  return new Violation(because, ref, ref);
}

/** For worlds in which the coordinator never restarts, and all participants are up at the end. */
export const cooperativeTermination = property<Doubts>({
  id: 'cooperative-termination',
  rule:
    'A participant in doubt decides without the coordinator if it can reach a writer that has decided or has not ' +
    'voted yes. A prepare therefore lists all writers, and a participant in doubt asks each of them at least ' +
    'once every 15Δ.',
  source: `${book}, §7.4, cooperative termination protocol`,
  cause:
    'Only the coordinator is asked, or only one process at a time, or new work keeps postponing the inquiry; ' +
    'or the others say nothing, or "uncertain", although they know the outcome or have not voted (in which case ' +
    'they may record a refusal); or the outcome in the log is not output again after a restart; ' +
    'or a prepare omits a writer (even an add of 0 counts as a write).',
  lecture: 'in-doubt',
  kind: 'eventually',
  ...doubts,
  on: { ...doubts.on, send: (state, fact) => unnamedWriter(state, fact) ?? doubts.on.send(state, fact) },
  missing(state) {
    const { voted, decided, prepared } = state;
    for (const { tx, writers, because } of inDoubt(state)) {
      for (const other of writers) {
        const outcome = own(decided, tx)?.[other];
        if (outcome !== undefined) return `${because}; ${other}, which it can reach, has ${done(outcome)} it.`;
        if (!own(voted, tx)?.[other] && !own(prepared, tx)?.[other])
          return `${because}; ${other}, which it can reach, did not vote yes, so it can answer abort.`;
      }
    }
    return undefined;
  },
});

/** Checked by scenario scripts. */
export const waitsInDoubt: Rule = {
  id: 'waits-in-doubt',
  rule:
    'A participant in doubt does not decide while every process it can reach is also in doubt. ' +
    'After the repair, it reaches the correct decision.',
  source: `${book}, §7.4: two-phase commit is blocking`,
  cause:
    'A timeout is treated as an abort, but a participant that voted yes no longer has a choice, and an ' +
    'unreachable process may have committed. ' +
    'Or a participant that restarts in doubt sets no timer, and never inquires.',
  lecture: 'in-doubt',
};
