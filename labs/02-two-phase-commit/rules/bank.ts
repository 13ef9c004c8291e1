/**
 * The bank: locks, intentions, money. At any moment a participant holds what it held in the beginning plus the work of every
 * transaction that is committed here. What a prepared transaction touches is locked until it is decided.
 */
import { entry, type Facts, type Loose, type NodeId, own, type Ref, typed, Violation } from '#course';
import type { Balances, CommitMessage, Op } from '../messages.ts';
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

interface Locks {
  readonly work: ByTx<Work>;
  /** Transactions that the participant voted yes to and has not decided. */
  readonly open: ByNode<Ref>;
  /** The reads of its read-only votes. It may repeat such a vote when others have locked the accounts. */
  readonly readOnly: ByNode<string>;
  exercised: boolean;
}

const accountsOf = ({ work }: Locks, node: NodeId, tx: Tx): string[] =>
  opsOf(work, tx, node).map(({ account }) => account);

export const locksUntilDecided = property<Locks>({
  id: 'locks-until-decided',
  rule: 'A prepared transaction locks every account that it touches until it is decided. Meanwhile another transaction that touches one of them gets a no. A second prepare of the same transaction gets a yes again.',
  source: 'Lampson & Sturgis 1979, §7: locks are held until the intentions are carried out',
  cause:
    'Locks are taken when the work is done, or not taken again after a restart, or checked for writes only; or a prepare that comes again is refused because of its own transaction’s locks.',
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
        const because = `${node} votes no to ${tx}, although it has voted yes to it and has not decided it.`;
        return new Violation(because, since, ref);
      }
      const read = JSON.stringify(Object.entries(message.read).sort());
      if (vote === 'read-only' && own(state.readOnly[node], tx) === read) return state;
      const accounts = accountsOf(state, node, tx);
      for (const [other, since] of Object.entries(open)) {
        const common = accountsOf(state, node, other).find((account) => accounts.includes(account));
        if (other === tx || common === undefined) continue;
        const because = `${node} votes ${vote} to ${tx}, which touches ${common}; ${other}, which touches it too, is prepared here and not decided.`;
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
        const because = `The locks of ${node} say that ${idle[1]} holds ${idle[0]}, which no prepared transaction of that name touches.`;
        return new Violation(because, ref, ref);
      }
      const forgotten = Object.entries(open).find(([id]) => own(tx, id) !== 'prepared');
      if (forgotten === undefined) return state;
      const because = `${node} has voted yes to ${forgotten[0]} and has not decided it; its status does not say that it is prepared.`;
      return new Violation(because, forgotten[1], ref);
    },
  },
});

interface Ledger {
  readonly work: ByTx<Work>;
  /** Transactions whose reads the coordinator must report: it has not crashed since they began. */
  remembered: ByTx<Ref>;
  /** By participant: the transactions that it reports as committed. */
  readonly committed: ByNode<Ref>;
  readonly opening: { readonly [node: NodeId]: Balances };
  /** The opening balances plus the work of `committed`. */
  readonly due: { readonly [node: NodeId]: Balances };
  /** As the status showed them last. */
  readonly balances: { [node: NodeId]: Balances };
  /** All values that participants have voted with: a second vote may repeat the first one's, or read again. */
  readonly voted: ByTx<{ [account: string]: number[] }>;
  readonly coordinator: NodeId;
  exercised: boolean;
}

export const trueBalances = property<Ledger>({
  id: 'true-balances',
  rule: 'An account holds, and a read finds, what the account held in the beginning plus the work of every transaction that is committed there; never less than 0. The coordinator reports what the reads found.',
  source: 'Lampson & Sturgis 1979, §7: intentions are carried out when the transaction is committed, all of them, once',
  cause:
    'The work is done at the vote and not at the commit, or twice (a decision that comes again, a restart), or not again after a restart; or the participant does not check before each add that there is enough money.',
  lecture: 'intentions-and-locks',
  kind: 'always',
  goal: 'a participant that has committed something shows its accounts',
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
          return new Violation(`${node} reports that ${tx} read ${found} in ${account}; no vote says so.`, ref, ref);
      }
      const begun = own(state.remembered, tx);
      if (outcome === 'abort') return state;
      delete state.remembered[tx]; // it may report it again without them
      // After a crash it may leave them out; `{}` would say that nothing was read.
      if (begun === undefined && read === undefined) return state;
      const left = Object.keys(own(state.voted, tx) ?? {}).find((account) => own(reads, account) === undefined);
      if (left === undefined) return state;
      const because = `${node} reports the commit of ${tx}, and not what its read of ${left} found.`;
      return new Violation(because, begun ?? ref, ref);
    },
    status: shown,
  },
});

/** Adds the work to the balances, or with `sign` −1 takes it back. */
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
  // After a crash that lost a lazy outcome, a transaction may be prepared again: its work is not done yet.
  const right = { ...state.due[node] };
  for (const [id, word] of newsIn(fact))
    if (word === 'prepared' && own(committed, id) !== undefined) book(right, opsOf(state.work, id, node), -1);
  const here = () => Object.keys(committed).filter((id) => own(tx, id) !== 'prepared');
  state.exercised ||= here().length > 0;
  const opening = state.opening[node] ?? {};
  for (const [account, sum] of Object.entries(right)) {
    const balance = own(balances, account);
    if (balance === undefined)
      return new Violation(`The status of ${node} does not say what ${account} holds.`, ref, ref);
    if (balance === sum) continue;
    const added = here().flatMap((id) =>
      opsOf(state.work, id, node).flatMap((op) =>
        op.type === 'add' && op.account === account && op.amount !== 0 ? [{ id, amount: op.amount }] : [],
      ),
    );
    const parts = added.map(({ id, amount }) => `${amount} by ${id}`).join(', ');
    const work = parts === '' ? 'nothing has been committed here since' : `the work committed here is ${parts}`;
    const because = `${account} holds ${balance}, not ${sum}: it held ${own(opening, account)} in the beginning, and ${work}.`;
    return new Violation(because, own(committed, added.at(-1)?.id ?? '') ?? ref, ref);
  }
  const foreign = Object.keys(balances).find((account) => own(state.opening[node], account) === undefined);
  if (foreign !== undefined)
    return new Violation(`The status of ${node} lists ${foreign}, which is no account of ${node}.`, ref, ref);
  state.balances[node] = balances;
  return state;
}

type VoteMessage = Extract<CommitMessage, { type: 'vote' }>;

function voted(state: Ledger, node: NodeId, { tx, vote, read }: VoteMessage, ref: Ref): Ledger | Violation {
  const balances = { ...state.balances[node] };
  const now = new Map<string, number>(); // what the reads find now, after the work before them in the same transaction
  for (const op of opsOf(state.work, tx, node)) {
    const balance = own(balances, op.account) ?? 0;
    if (op.type === 'read') now.set(op.account, balance);
    else balances[op.account] = balance + op.amount;
    if (vote === 'no' || op.type === 'read' || balance + op.amount >= 0) continue;
    const because = `${node} votes ${vote} to ${tx}, which adds ${op.amount} to ${op.account} when that holds ${balance}.`;
    return new Violation(because, ref, ref);
  }
  const left = [...now.keys()].find((account) => own(read, account) === undefined);
  if (vote !== 'no' && left !== undefined)
    return new Violation(`${node} votes ${vote} to ${tx}, but does not say what its read of ${left} found.`, ref, ref);
  for (const [account, value] of Object.entries(read)) {
    const values = entry(entry(state.voted, tx, {}), account, []);
    if (values.includes(value)) continue;
    if (value !== now.get(account)) {
      const because = `${node} votes on ${tx} and says that ${account} holds ${value}; what is committed there, and the work of ${tx} before the read, make ${now.get(account) ?? 'no account that it reads'}.`;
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

/** The work of each transaction sums to 0 in these worlds: money moves, and none is made or lost. */
export const moneyConserved = property<Money>({
  id: 'money-conserved',
  rule: 'When all is decided, there is as much money in the bank as in the beginning.',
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
    return now === then ? undefined : `There are ${now} in the bank now; in the beginning there were ${then}.`;
  },
});
