/**
 * Part C: a participant in doubt asks the other writers about each transaction. Only for worlds in which no node
 * pauses.
 */
import { type NodeId, type Ref, typed, Violation } from '#course';
import { type ByTx, delayIn, learnWork, newsIn, type Tx, type Work, writersOf } from './ledger.ts';
import { cooperativeTermination } from './progress.ts';
import type { CommitTypes } from './protocols.ts';

const { property } = typed<CommitTypes>();

/** The longest allowed time between two inquiries, in Δ. */
const patience = 15;

interface Question {
  readonly node: NodeId;
  readonly tx: Tx;
  readonly to: NodeId;
  /** When the last inquiry was sent, or else when the node became in doubt or booted, in µs. */
  at: number;
  ref: Ref;
}

interface Asking {
  readonly work: ByTx<Work>;
  /** Δ, µs */
  readonly delay: number;
  owed: Question[];
  exercised: boolean;
}

const { id, rule, source, lecture } = cooperativeTermination;

export const asksInDoubt = property<Asking>({
  ...{ id, rule, source, lecture },
  cause:
    'Only the coordinator is asked, or only one process at a time; ' +
    'or several transactions in doubt share one timer or one list of writers; or no timer is set after a restart.',
  kind: 'always',
  goal: 'a participant in doubt asks another writer',
  exercised: ({ exercised }) => exercised,
  initial: (context) => ({ work: {}, delay: delayIn(context), owed: [], exercised: false }),
  on: {
    request: learnWork,
    status(state, fact) {
      const { node, at, ref } = fact;
      const prepared = newsIn(fact).flatMap(([tx, word]) => (word === 'prepared' ? [tx] : []));
      state.owed = state.owed.filter((it) => it.node !== node || prepared.includes(it.tx));
      for (const tx of prepared) {
        if (state.owed.some((it) => it.node === node && it.tx === tx)) continue;
        for (const to of writersOf(state.work[tx] ?? {})) if (to !== node) state.owed.push({ node, tx, to, at, ref });
      }
      return state;
    },
    crash(state, { node }) {
      state.owed = state.owed.filter((it) => it.node !== node);
      return state;
    },
    send(state, fact) {
      const { node, to, at, ref } = fact;
      const late = state.owed.find((it) => at > it.at + (patience + 0.5) * state.delay);
      if (late !== undefined) {
        const because = `${late.node} is in doubt about ${late.tx}, but has not asked ${late.to} for ${patience}Δ.`;
        return new Violation(because, late.ref, ref);
      }
      const { type, tx } = fact.message;
      const asked = state.owed.find((it) => it.node === node && it.tx === tx && it.to === to);
      if (type !== 'inquire' || asked === undefined) return state;
      Object.assign(asked, { at, ref });
      state.exercised = true;
      return state;
    },
  },
});
