/** A participant holds its locks until it knows the decision. */
import { entry, type NodeId, own, type Ref, typed, Violation } from '#course';
import { type ByNode, type ByTx, learnWork, newsIn, opsOf, type Tx, type Work } from './ledger.ts';
import type { CommitTypes } from './protocols.ts';

const { property } = typed<CommitTypes>();

interface Locks {
  readonly work: ByTx<Work>;
  /** Transactions that the participant has voted yes on and has not decided. */
  readonly open: ByNode<Ref>;
  /** The reads in its read-only votes, which it may repeat even after others have locked the accounts. */
  readonly readOnly: ByNode<string>;
  exercised: boolean;
}

const accountsOf = ({ work }: Locks, node: NodeId, tx: Tx): string[] =>
  opsOf(work, tx, node).map(({ account }) => account);

export const locksUntilDecided = property<Locks>({
  id: 'locks-until-decided',
  rule:
    'Until it is decided, a prepared transaction locks every account that it touches. Any other transaction that ' +
    'touches one of them receives a no vote. A second prepare of the same transaction receives a yes again.',
  source: 'Lampson & Sturgis 1979, §7: locks are held until the intentions are carried out',
  cause:
    'Locks are taken only when the work is applied, or are not retaken after a restart, or are checked only for ' +
    'writes; or a duplicate prepare is refused because of its own transaction’s locks.',
  lecture: 'intentions-and-locks',
  kind: 'always',
  goal: 'a participant has a prepared transaction and its locks',
  exercised: ({ exercised }) => exercised,
  initial: () => ({ work: {}, open: {}, readOnly: {}, exercised: false }),
  on: {
    request: learnWork,
    send(state, fact) {
      const { node, ref, message } = fact;
      if (message.type !== 'vote') return state;
      const { tx, vote } = message;
      const open = entry(state.open, node, {});
      if (vote === 'no') {
        const since = own(open, tx);
        if (since === undefined) return state;
        const because = `${node} votes no on ${tx}, although it has voted yes on it and has not decided it.`;
        return new Violation(because, since, ref);
      }
      const read = JSON.stringify(Object.entries(message.read).sort());
      if (vote === 'read-only' && own(state.readOnly[node], tx) === read) return state;
      const accounts = accountsOf(state, node, tx);
      for (const [other, since] of Object.entries(open)) {
        const common = accountsOf(state, node, other).find((account) => accounts.includes(account));
        if (other === tx || common === undefined) continue;
        const because =
          `${node} votes ${vote} on ${tx}, which touches ${common}, but ${other} touches it too and is prepared ` +
          'here and undecided.';
        return new Violation(because, since, ref);
      }
      if (vote === 'yes') entry(open, tx, ref);
      else entry(entry(state.readOnly, node, {}), tx, read);
      return state;
    },
    output(state, fact) {
      delete state.open[fact.node]?.[fact.value.tx];
      return state;
    },
    status(state, fact) {
      const { node, after, ref } = fact;
      const { tx, locks } = after;
      if (tx === undefined || locks === undefined) return state; // the coordinator's
      const open = state.open[node] ?? {};
      for (const id of Object.keys(open)) if ((own(tx, id) ?? 'prepared') !== 'prepared') delete open[id];
      for (const [id, word] of newsIn(fact)) {
        if (word !== 'prepared') continue;
        state.exercised = true;
        const free = accountsOf(state, node, id).find((account) => own(locks, account) !== id);
        if (free === undefined) continue;
        const because = `The status of ${node} says that ${id} is prepared, but its locks do not say that ${id} holds ${free}.`;
        return new Violation(because, own(open, id) ?? ref, ref);
      }
      const idle = Object.entries(locks).find(
        ([account, id]) => own(tx, id) !== 'prepared' || !accountsOf(state, node, id).includes(account),
      );
      if (idle !== undefined) {
        const because =
          `The locks of ${node} say that ${idle[1]} holds ${idle[0]}, but no prepared transaction with ` +
          'that id touches it.';
        return new Violation(because, ref, ref);
      }
      const forgotten = Object.entries(open).find(([id]) => own(tx, id) !== 'prepared');
      if (forgotten === undefined) return state;
      const because =
        `${node} has voted yes on ${forgotten[0]} and has not decided it, but its status does not say that ` +
        'it is prepared.';
      return new Violation(because, forgotten[1], ref);
    },
  },
});
