/**
 * The bank: intentions and money. A participant's balances are always the initial ones plus the work of every
 * transaction committed there.
 */
import { entry, type Facts, type Loose, type NodeId, own, type Ref, typed, Violation } from '#course';
import type { Balances, CommitMessage, Op } from '../../messages.ts';
import {
  type ByNode,
  type ByTx,
  coordinatorIn,
  learnWork,
  newsIn,
  openingIn,
  opsOf,
  type Tx,
  type Work,
} from './ledger.ts';
import type { CommitTypes } from './protocols.ts';

const { property } = typed<CommitTypes>();

interface Ledger {
  readonly work: ByTx<Work>;
  /** Transactions whose reads the coordinator must report, because it has not crashed since they began. */
  remembered: ByTx<Ref>;
  /** By participant: the transactions that it reports as committed. */
  readonly committed: ByNode<Ref>;
  readonly opening: { readonly [node: NodeId]: Balances };
  /** The opening balances plus the work of `committed`. */
  readonly due: { readonly [node: NodeId]: Balances };
  /** The balances in the latest status. */
  readonly balances: { [node: NodeId]: Balances };
  /** Every value that a vote has reported. A second vote may repeat the first one's values, or read again. */
  readonly voted: ByTx<{ [account: string]: number[] }>;
  readonly coordinator: NodeId;
  exercised: boolean;
}

export const trueBalances = property<Ledger>({
  id: 'true-balances',
  rule:
    'An account’s balance, and the result of a read, is the initial balance plus the work of every transaction ' +
    'committed there, and is never below 0. The coordinator reports the results of the reads.',
  source: 'Lampson & Sturgis 1979, §7: intentions are carried out when the transaction is committed, all of them, once',
  cause:
    'The work is applied at the vote rather than at the commit, or twice (after a duplicate decision or a ' +
    'restart), or is not redone after a restart; ' +
    'or the participant does not check before each add that there is enough money.',
  lecture: 'intentions-and-locks',
  kind: 'always',
  goal: 'a participant that has committed something reports its balances',
  exercised: ({ exercised }) => exercised,
  initial: (context) => ({
    work: {},
    remembered: {},
    committed: {},
    opening: openingIn(context),
    due: openingIn(context),
    balances: openingIn(context),
    voted: {},
    coordinator: coordinatorIn(context),
    exercised: false,
  }),
  on: {
    request(state, fact) {
      const { request } = fact;
      if (request.type === 'begin') entry(state.remembered, request.tx, fact.ref);
      return learnWork(state, fact);
    },
    crash(state, { node }) {
      if (node === state.coordinator) state.remembered = {};
      return state;
    },
    send(state, fact) {
      const { message } = fact;
      return message.type === 'vote' ? voted(state, fact.node, message, fact.ref) : state;
    },
    output(state, fact) {
      const { node, value, ref } = fact;
      const { tx, outcome } = value;
      if (outcome === 'commit') commit(state, node, tx, ref);
      if (node !== state.coordinator) return state;
      const { read }: Loose<CommitTypes['output']> = value;
      const reads = read ?? {};
      for (const [account, found] of Object.entries(reads)) {
        if (!own(own(state.voted, tx), account)?.includes(found))
          return new Violation(
            `${node} reports that ${tx} read ${found} in ${account}, but no vote reported that.`,
            ref,
            ref,
          );
      }
      const begun = own(state.remembered, tx);
      if (outcome === 'abort') return state;
      delete state.remembered[tx]; // it may report the commit again without the reads
      // After a crash it may leave them out; `{}` would say that nothing was read.
      if (begun === undefined && read === undefined) return state;
      const left = Object.keys(own(state.voted, tx) ?? {}).find((account) => own(reads, account) === undefined);
      if (left === undefined) return state;
      const because = `${node} reports the commit of ${tx}, but not the result of its read of ${left}.`;
      return new Violation(because, begun ?? ref, ref);
    },
    status: shown,
  },
});

/** Applies the work to the balances, or undoes it if `sign` is −1. */
function book(balances: Balances, ops: readonly Op[], sign: 1 | -1): void {
  for (const op of ops)
    if (op.type === 'add') balances[op.account] = (own(balances, op.account) ?? 0) + sign * op.amount;
}

function commit({ committed, due, work }: Ledger, node: NodeId, tx: Tx, ref: Ref): void {
  if (own(committed[node], tx) === undefined) book(due[node] ?? {}, opsOf(work, tx, node), 1);
  entry(entry(committed, node, {}), tx, ref);
}

function shown(state: Ledger, fact: Facts<CommitTypes>['status']): Ledger | Violation {
  const { node, after, ref } = fact;
  const { tx, balances } = after;
  if (tx === undefined || balances === undefined) return state; // the coordinator's
  const committed = entry(state.committed, node, {});
  for (const [id, word] of newsIn(fact)) if (word === 'committed') commit(state, node, id, ref);
  // If a crash lost a lazy outcome, the transaction may be prepared again, with its work not yet applied.
  const expected = { ...state.due[node] };
  for (const [id, word] of newsIn(fact))
    if (word === 'prepared' && own(committed, id) !== undefined) book(expected, opsOf(state.work, id, node), -1);
  const here = () => Object.keys(committed).filter((id) => own(tx, id) !== 'prepared');
  state.exercised ||= here().length > 0;
  const opening = state.opening[node] ?? {};
  for (const [account, sum] of Object.entries(expected)) {
    const balance = own(balances, account);
    if (balance === undefined)
      return new Violation(`The status of ${node} does not show the balance of ${account}.`, ref, ref);
    if (balance === sum) continue;
    const added = here().flatMap((id) =>
      opsOf(state.work, id, node).flatMap((op) =>
        op.type === 'add' && op.account === account && op.amount !== 0 ? [{ id, amount: op.amount }] : [],
      ),
    );
    const parts = added.map(({ id, amount }) => `${amount} by ${id}`).join(', ');
    const work = parts === '' ? 'nothing has been committed here since' : `the work committed here is ${parts}`;
    const because = `The balance of ${account} is ${balance}, not ${sum}: it started at ${own(opening, account)}, and ${work}.`;
    return new Violation(because, own(committed, added.at(-1)?.id ?? '') ?? ref, ref);
  }
  const foreign = Object.keys(balances).find((account) => own(state.opening[node], account) === undefined);
  if (foreign !== undefined)
    return new Violation(`The status of ${node} lists ${foreign}, which is not one of its accounts.`, ref, ref);
  state.balances[node] = balances;
  return state;
}

type VoteMessage = Extract<CommitMessage, { type: 'vote' }>;

function voted(state: Ledger, node: NodeId, { tx, vote, read }: VoteMessage, ref: Ref): Ledger | Violation {
  const balances = { ...state.balances[node] };
  const now = new Map<string, number>(); // what each read returns now, after the transaction's earlier ops
  for (const op of opsOf(state.work, tx, node)) {
    const balance = own(balances, op.account) ?? 0;
    if (op.type === 'read') now.set(op.account, balance);
    else balances[op.account] = balance + op.amount;
    if (vote === 'no' || op.type === 'read' || balance + op.amount >= 0) continue;
    const because = `${node} votes ${vote} on ${tx}, which adds ${op.amount} to ${op.account} when its balance is ${balance}.`;
    return new Violation(because, ref, ref);
  }
  const left = [...now.keys()].find((account) => own(read, account) === undefined);
  if (vote !== 'no' && left !== undefined)
    return new Violation(
      `${node} votes ${vote} on ${tx}, but does not report the result of its read of ${left}.`,
      ref,
      ref,
    );
  for (const [account, value] of Object.entries(read)) {
    const values = entry(entry(state.voted, tx, {}), account, []);
    if (values.includes(value)) continue;
    if (value !== now.get(account)) {
      const because =
        `${node} votes on ${tx} and reports ${value} for ${account}, but the committed work and the earlier ops of ` +
        `${tx} give ${now.get(account) ?? 'no read of that account'}.`;
      return new Violation(because, ref, ref);
    }
    values.push(value);
  }
  return state;
}

interface Money {
  readonly opening: { readonly [node: NodeId]: Balances };
  readonly balances: { [node: NodeId]: Balances };
}

const sumOf = (all: { readonly [node: NodeId]: Balances }): number =>
  Object.values(all)
    .flatMap((held) => Object.values(held))
    .reduce((sum, balance) => sum + balance, 0);

/** In these worlds the work of each transaction sums to 0, so money moves but is never created or destroyed. */
export const moneyConserved = property<Money>({
  id: 'money-conserved',
  rule: 'Once everything is decided, the total amount of money is the same as at the start.',
  source: 'Lampson & Sturgis 1979, §1: all of a transaction’s updates are made, or none',
  cause: 'One participant did its part of a transfer and another did not, or did it twice.',
  lecture: 'intentions-and-locks',
  kind: 'eventually',
  initial: (context) => ({ opening: openingIn(context), balances: openingIn(context) }),
  on: {
    status(state, { node, after }) {
      const { balances } = after;
      if (balances !== undefined) state.balances[node] = balances;
      return state;
    },
  },
  missing({ opening, balances }) {
    const [now, then] = [sumOf(balances), sumOf(opening)];
    return now === then ? undefined : `The bank now has ${now} in total, but it started with ${then}.`;
  },
});
