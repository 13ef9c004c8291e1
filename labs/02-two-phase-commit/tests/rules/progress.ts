/** AC5, and what participants may and may not do while the coordinator is down. */

import {
  causeOf,
  entry,
  type Facts,
  type NodeId,
  Overdue,
  own,
  type PropertyContext,
  type Ref,
  type Rule,
  showName,
  typed,
  Violation,
  violationKind,
} from '#course';
import type { Outcome } from '../../messages.ts';
import { decidesAlone } from '../causes/atomic-commit.ts';
import { notAsked, whyUndecided } from '../causes/progress.ts';
import type { CommitTypes } from '../protocol.ts';
import { type ByTx, coordinatorIn, delayIn, done, newsIn, settle, type Tx, type Work, writersOf } from './ledger.ts';

const { property } = typed<CommitTypes>();

const book = 'Bernstein, Hadzilacos & Goodman 1987';

/** What is known about each transaction that a participant may be in doubt about. */
interface Doubts {
  /** Only for transactions that began long enough before the end. */
  readonly work: ByTx<Work>;
  /** The requests that began those. */
  readonly requests: ByTx<Ref>;
  readonly voted: ByTx<{ [node: NodeId]: true }>;
  /** Prepared, whether the vote was sent or interrupted by a crash. Such a node can no longer refuse. */
  readonly prepared: ByTx<{ [node: NodeId]: true }>;
  readonly decided: ByTx<{ [node: NodeId]: Outcome }>;
  /** Nodes whose decision was lost in a crash. */
  readonly lost: ByTx<{ [node: NodeId]: true }>;
  /** Begun, and the coordinator has not crashed since. */
  begun: ByTx<true>;
  readonly coordinator: NodeId;
  isCoordinatorUp: boolean;
  /** In µs. A transaction that begins later may not finish before the end of the run. */
  readonly lastBegin: number;
}

const doubts = {
  initial: (context: PropertyContext<CommitTypes>): Doubts => ({
    work: {},
    requests: {},
    voted: {},
    prepared: {},
    decided: {},
    lost: {},
    begun: {},
    coordinator: coordinatorIn(context),
    isCoordinatorUp: true,
    lastBegin: context.until * 1000 - settle * delayIn(context),
  }),
  on: {
    request(state: Doubts, fact: Facts<CommitTypes>['request']) {
      const { request } = fact;
      if (request.type !== 'begin' || fact.at > state.lastBegin) return state;
      entry(state.begun, request.tx, true);
      entry(state.work, request.tx, request.work);
      entry(state.requests, request.tx, fact.ref);
      return state;
    },
    crash(state: Doubts, { node }: Facts['crash']) {
      return node === state.coordinator ? Object.assign(state, { begun: {}, isCoordinatorUp: false }) : state;
    },
    boot(state: Doubts, { node }: Facts['boot']) {
      return node === state.coordinator ? Object.assign(state, { isCoordinatorUp: true }) : state;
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
      ? `${node} decided ${showName(tx)}, but later listed it as prepared and has not output "decided" since`
      : `${node} voted yes on ${showName(tx)} and never output "decided"`;
    return [{ tx, node, writers: writersOf(of), because }];
  });

const undecided = ({ requests, coordinator }: Doubts, node: NodeId, tx: string, because: string) =>
  new Overdue(
    {
      nodes: [node],
      must: `report the outcome of ${showName(tx)}`,
      absent: { kind: 'output', pattern: { type: node === coordinator ? 'outcome' : 'decided', tx } },
      since: own(requests, tx) ?? 'start',
    },
    because,
  );

/** The coordinator need not report a transaction if it crashed before anything was recorded. */
export const ac5EverybodyDecides = property<Doubts>({
  id: 'ac5-everybody-decides',
  class: 'liveness',
  rule:
    'Long enough after the repair, every participant that voted yes has decided, and so has the coordinator if it ' +
    'has not crashed since the transaction began. The coordinator reports a commit regardless.',
  source: `${book}, §7.3, AC5`,
  cause: [whyUndecided],
  lecture: 'recovery',
  kind: 'eventually',
  ...doubts,
  missing(state) {
    const { work, begun, decided, coordinator } = state;
    if (!state.isCoordinatorUp) return undefined; // `cooperative-termination` applies instead
    const [first] = inDoubt(state);
    if (first !== undefined)
      return undecided(state, first.node, first.tx, `${first.because}, although all faults have been repaired.`);
    for (const tx of Object.keys(begun))
      if (own(decided, tx)?.[coordinator] === undefined)
        return undecided(state, coordinator, tx, `${coordinator} never reported the outcome of ${showName(tx)}.`);
    for (const tx of Object.keys(work)) {
      const by = own(decided, tx) ?? {};
      const node = Object.keys(by).find((node) => by[node] === 'commit');
      if (node !== undefined && by[coordinator] === undefined)
        return undecided(
          state,
          coordinator,
          tx,
          `${node} has committed ${showName(tx)}, but ${coordinator} never reported its outcome.`,
        );
    }
    return undefined;
  },
});

const omitsWriter = violationKind(
  ({ tx, writer, to }: { tx: Tx; writer: NodeId; to: NodeId }) =>
    `${writer} has an add in ${showName(tx)}, but the prepare for ${to} does not list it among the writers.`,
);

/** Checks the prepare itself, because few runs have a participant that needs this particular writer. */
function unnamedWriter({ work }: Doubts, fact: Facts<CommitTypes>['send']): Violation | undefined {
  const { to, ref, message } = fact;
  if (message.type !== 'prepare') return undefined;
  const writers = writersOf(own(work, message.tx) ?? {});
  const unnamed = writers.find((writer) => writer !== to && !message.writers.includes(writer));
  if (unnamed === undefined || !writers.includes(to)) return undefined;
  return new Violation(
    { facts: [ref], subject: { kind: 'send', path: ['writers'] } },
    omitsWriter({ tx: message.tx, writer: unnamed, to }),
  );
}

/** For worlds in which all participants are up at the end, and the coordinator may never restart. */
export const cooperativeTermination = property<Doubts>({
  id: 'cooperative-termination',
  class: 'liveness',
  rule:
    'A participant in doubt decides without the coordinator if it can reach a writer that has decided or has not ' +
    'voted yes. A prepare therefore lists all writers, and a participant in doubt keeps asking each of them.',
  source: `${book}, §7.4, cooperative termination protocol`,
  cause: [
    causeOf(omitsWriter, 'Every participant whose work includes an add is a writer, even if it adds 0.'),
    notAsked,
    whyUndecided,
  ],
  lecture: 'in-doubt',
  kind: 'eventually',
  ...doubts,
  on: { ...doubts.on, send: (state, fact) => unnamedWriter(state, fact) ?? doubts.on.send(state, fact) },
  missing(state) {
    const { voted, decided, prepared } = state;
    for (const { tx, node, writers, because } of inDoubt(state)) {
      for (const other of writers) {
        const outcome = own(decided, tx)?.[other];
        if (outcome !== undefined)
          return undecided(state, node, tx, `${because}; ${other}, which it can reach, has ${done(outcome)} it.`);
        if (!own(voted, tx)?.[other] && !own(prepared, tx)?.[other])
          return undecided(
            state,
            node,
            tx,
            `${because}; ${other}, which it can reach, did not vote yes, so it can answer abort.`,
          );
      }
    }
    return undefined;
  },
});

/** Checked by scenario scripts. */
export const waitsInDoubt: Rule = {
  id: 'waits-in-doubt',
  class: 'safety',
  rule: 'A participant in doubt does not decide while every process it can reach is also in doubt.',
  source: `${book}, §7.4: two-phase commit is blocking`,
  cause: [decidesAlone],
  lecture: 'in-doubt',
};

/** Checked by a scenario script. */
export const presumedAbort: Rule = {
  id: 'presumed-abort',
  class: 'liveness',
  rule: 'The coordinator answers "abort" for a transaction that it has no record of and is not collecting votes for.',
  source: 'Mohan & Lindsay 1983, §3: presumed abort',
  cause: [whyUndecided],
  lecture: 'presumed-abort',
};
