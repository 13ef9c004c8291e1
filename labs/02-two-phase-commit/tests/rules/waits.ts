/** How long a process may wait before it acts. Only for worlds in which no node pauses. */

import { entry, type NodeId, Overdue, own, type Ref, type Rule, showName, typed } from '#course';
import { notAsked, whyUndecided } from '../causes/progress.ts';
import type { CommitTypes } from '../protocol.ts';
import {
  type ByTx,
  coordinatorIn,
  delayIn,
  deltas,
  learnWork,
  newsIn,
  patience,
  type Tx,
  type Work,
  writersOf,
} from './ledger.ts';

const { property } = typed<CommitTypes>();

/** A cost, because accounts stay locked in the meantime. */
export const noLongWaits: Rule = {
  id: 'no-long-waits',
  class: 'cost',
  rule:
    'In the absence of faults, a commit takes at most 5Δ. The coordinator waits at most 15Δ for the votes. ' +
    'A participant in doubt asks every process that may know at least once every 15Δ.',
  source: 'the handout',
  cause: [whyUndecided],
  lecture: 'in-doubt',
};

interface Collecting {
  /** The transactions that the coordinator has begun since its last crash and has not decided. `at` is in µs. */
  open: ByTx<{ readonly at: number; readonly ref: Ref }>;
  readonly coordinator: NodeId;
  /** Δ, µs */
  readonly delay: number;
  exercised: boolean;
}

/** A transaction that is never decided violates AC5 instead. */
export const decidesInTime = property<Collecting>({
  ...noLongWaits,
  kind: 'always',
  goal: 'the coordinator decides a transaction',
  exercised: ({ exercised }) => exercised,
  initial: (context) => ({ open: {}, coordinator: coordinatorIn(context), delay: delayIn(context), exercised: false }),
  on: {
    request(state, { request, at, ref }) {
      if (request.type === 'begin') entry(state.open, request.tx, { at, ref });
      return state;
    },
    crash: (state, { node }) => (node === state.coordinator ? Object.assign(state, { open: {} }) : state),
    output(state, { node, value: { tx }, at, ref }) {
      const begun = own(state.open, tx);
      if (node !== state.coordinator || begun === undefined) return state;
      delete state.open[tx];
      state.exercised = true;
      if (at <= begun.at + (patience + 0.5) * state.delay) return state;
      const because = `${node} takes more than ${deltas(patience, state.delay)} to decide ${showName(tx)}.`;
      const absent = { kind: 'output', pattern: { type: 'outcome', tx } } as const;
      return new Overdue(
        { nodes: [node], must: `decide ${showName(tx)}`, absent, since: begun.ref, until: ref },
        because,
      );
    },
  },
});

interface Question {
  readonly to: NodeId;
  /** When the last inquiry was sent, or else when the node became in doubt or booted, in µs. */
  at: number;
  ref: Ref;
}

interface Asking {
  readonly work: ByTx<Work>;
  readonly coordinator: NodeId;
  /** Δ, µs */
  readonly delay: number;
  /** By participant and transaction. */
  readonly owed: { [node: NodeId]: ByTx<Question[]> };
  exercised: boolean;
}

/** `fellowsOf`: the participants that must be asked, besides the coordinator. */
const asks = (fellowsOf: (work: Work) => NodeId[]) =>
  property<Asking>({
    ...noLongWaits,
    cause: [notAsked],
    kind: 'always',
    goal: 'a participant in doubt inquires',
    exercised: ({ exercised }) => exercised,
    initial: (context) => ({
      work: {},
      coordinator: coordinatorIn(context),
      delay: delayIn(context),
      owed: {},
      exercised: false,
    }),
    on: {
      request: learnWork,
      status(state, fact) {
        const { node, at, ref } = fact;
        const before = state.owed[node] ?? {};
        const now: ByTx<Question[]> = {};
        const whom = (tx: Tx) =>
          [state.coordinator, ...fellowsOf(own(state.work, tx) ?? {})].filter((to) => to !== node);
        for (const [tx, word] of newsIn(fact))
          if (word === 'prepared') entry(now, tx, own(before, tx) ?? whom(tx).map((to) => ({ to, at, ref })));
        state.owed[node] = now;
        return state;
      },
      crash(state, { node }) {
        delete state.owed[node];
        return state;
      },
      send(state, { node, to, at, ref, message: { type, tx } }) {
        const questions = own(state.owed[node], tx) ?? [];
        const late = questions.find((it) => at > it.at + (patience + 0.5) * state.delay);
        if (late !== undefined) {
          const limit = deltas(patience, state.delay);
          const because = `${node} is in doubt about ${showName(tx)}, but has not asked ${late.to} for ${limit}.`;
          const absent = { kind: 'send', pattern: { type: 'inquire', tx }, to: [late.to] } as const;
          return new Overdue(
            { nodes: [node], must: `ask ${late.to} about ${showName(tx)}`, absent, since: late.ref },
            because,
          );
        }
        const asked = questions.find((it) => it.to === to);
        if (type !== 'inquire' || asked === undefined) return state;
        Object.assign(asked, { at, ref });
        state.exercised = true;
        return state;
      },
    },
  });

/** Part B. */
export const asksCoordinator = asks(() => []);
/** Part C. */
export const asksWriters = asks(writersOf);
