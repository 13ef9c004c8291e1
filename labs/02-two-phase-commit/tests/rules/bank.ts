/**
 * The bank: intentions and money. A participant's balances are always the initial ones plus the work of every
 * transaction committed there.
 */

import {
  causeOf,
  entry,
  type Facts,
  type Loose,
  listOf,
  type NodeId,
  own,
  type Ref,
  showName,
  typed,
  Violation,
  violationKind,
} from '#course';
import type { Balances, CommitMessage, Op } from '../../messages.ts';
import { wrongBalance } from '../causes/bank.ts';
import type { CommitTypes } from '../protocol.ts';
import {
  type AboutAccount,
  type AboutTx,
  type ByNode,
  type ByTx,
  coordinatorIn,
  isPlayed,
  learnWork,
  newsIn,
  openingIn,
  opsOf,
  type Tx,
  type Work,
} from './ledger.ts';

const { property } = typed<CommitTypes>();

interface Misread {
  readonly node: NodeId;
  readonly account: string;
  readonly value: number;
  /** Absent if the transaction does not read that account. */
  readonly due?: number;
  readonly ref: Ref;
}

/** An add that takes its account below 0. */
interface Overdraft {
  readonly account: string;
  readonly amount: number;
  readonly balance: number;
}

interface Ledger {
  readonly work: ByTx<Work>;
  /** By participant: the transactions that it reports as committed. */
  readonly committed: ByNode<Ref>;
  readonly opening: { readonly [node: NodeId]: Balances };
  /** The opening balances plus the work of `committed`. */
  readonly due: { readonly [node: NodeId]: Balances };
  /** The correct balances at the time of the latest status. */
  readonly balances: { [node: NodeId]: Balances };
  /** Every correct value that a vote has reported. A second vote may repeat the first one's values, or read again. */
  readonly voted: ByTx<{ [account: string]: number[] }>;
  /** The wrong values. Like a yes without funds, they do no harm unless the coordinator counts that vote. */
  readonly misread: ByTx<Misread[]>;
  /** By participant: its first yes to work that would have overdrawn an account at that time. */
  readonly unfunded: ByNode<Ref>;
  readonly coordinator: NodeId;
  exercised: boolean;
}

const overdraws = violationKind(
  ({ node, tx, account, amount, balance }: AboutTx & Overdraft & { wasFunded: boolean }) =>
    `${node} commits ${showName(tx)}, which adds ${amount} to ${showName(account)} when its balance is ${balance}.`,
);
const votesWrongRead = violationKind(
  ({ node, tx, account, value, due }: AboutAccount & { value: number; due: number | undefined }) =>
    `${showName(tx)} is committed with the ${value} that ${node} read in ${showName(account)}, ` +
    `but the committed work and the earlier ops of ${showName(tx)} give ${due ?? 'no read of that account'}.`,
);
const inventsRead = violationKind(
  ({ node, tx, account, value }: AboutAccount & { value: number }) =>
    `${node} reports that ${showName(tx)} read ${value} in ${showName(account)}, but no vote reported that.`,
);

interface WrongBalance {
  readonly account: string;
  readonly balance: number;
  readonly due: number | undefined;
  readonly opening: number | undefined;
  /** What committed transactions have added to the account. */
  readonly added: readonly { readonly id: Tx; readonly amount: number }[];
  /** Those that the status lists as prepared again. */
  readonly undone: readonly Tx[];
}

const showsWrongBalance = violationKind(({ account, balance, due, opening, added, undone }: WrongBalance) => {
  const parts = added.map(({ id, amount }) => `${amount} by ${showName(id)}`).join(', ');
  const work = parts === '' ? 'no change to it has been committed since' : `the work committed here is ${parts}`;
  const except =
    undone.length === 0 ? '' : `, apart from ${listOf(undone.map(showName))}, which the status lists as prepared`;
  return `The balance of ${showName(account)} is ${balance}, not ${due}: it started at ${opening}, and ${work}${except}.`;
});

export const trueBalances = property<Ledger>({
  id: 'true-balances',
  class: 'safety',
  isGuarantee: true,
  rule:
    'An account’s balance, and the result of a read, is the initial balance plus the work of every transaction ' +
    'committed there, and is never below 0.',
  source: 'Lampson & Sturgis 1979, §7: intentions are carried out when the transaction is committed, all of them, once',
  cause: [
    causeOf(overdraws, (_, { wasFunded }) =>
      wasFunded
        ? 'The funds were there at the vote. A lock must keep other transactions from spending them until the decision.'
        : 'Each add must be checked against the balance that the earlier ops of the transaction leave.',
    ),
    causeOf(
      votesWrongRead,
      'A read must see the balance at its own place among the ops: after the earlier ones, before the later.',
    ),
    causeOf(inventsRead, 'The coordinator must pass on the reads from the votes on this transaction, unchanged.'),
    causeOf(showsWrongBalance, wrongBalance),
  ],
  lecture: 'intentions-and-locks',
  kind: 'always',
  goal: 'a participant that has committed something reports its balances',
  exercised: ({ exercised }) => exercised,
  initial: (context) => ({
    work: {},
    committed: {},
    opening: openingIn(context),
    due: openingIn(context),
    balances: openingIn(context),
    voted: {},
    misread: {},
    unfunded: {},
    coordinator: coordinatorIn(context),
    exercised: false,
  }),
  on: {
    request: learnWork,
    send(state, fact) {
      const { message } = fact;
      return message.type === 'vote' ? noteVote(state, fact.node, message, fact.ref) : state;
    },
    output(state, fact) {
      const { node, ref } = fact;
      const { tx, outcome, read }: Loose<CommitTypes['output']> = fact.value;
      if (node === state.coordinator) return wrongRead(state, tx, read ?? {}, ref) ?? state;
      return (outcome === 'commit' ? commit(state, node, tx, ref) : undefined) ?? state;
    },
    status: shown,
  },
});

/** Applies the work to the balances, or undoes it if `sign` is −1. */
function book(balances: Balances, ops: readonly Op[], sign: 1 | -1): void {
  for (const op of ops)
    if (op.type === 'add') balances[op.account] = (own(balances, op.account) ?? 0) + sign * op.amount;
}

/** What the reads return if the ops are executed on these balances, and the first add that overdraws. */
function execute(
  before: Balances,
  ops: readonly Op[],
): { read: Map<string, number>; overdraft: Overdraft | undefined } {
  const changed: Balances = {};
  const read = new Map<string, number>();
  let overdraft: Overdraft | undefined;
  for (const op of ops) {
    const { account } = op;
    const balance = own(changed, account) ?? own(before, account) ?? 0;
    if (op.type === 'read') read.set(account, balance);
    else {
      changed[account] = balance + op.amount;
      if (balance + op.amount < 0) overdraft ??= { account, amount: op.amount, balance };
    }
  }
  return { read, overdraft };
}

/** Books the transaction, unless the participant has committed it before. */
function commit({ committed, due, work, unfunded }: Ledger, node: NodeId, tx: Tx, ref: Ref): Violation | undefined {
  if (own(committed[node], tx) !== undefined) return undefined;
  const balances = due[node] ?? {};
  const ops = opsOf(work, tx, node);
  const { overdraft } = execute(balances, ops);
  book(balances, ops, 1);
  entry(entry(committed, node, {}), tx, ref);
  if (overdraft === undefined) return undefined;
  const vote = own(unfunded[node], tx);
  return new Violation(
    vote === undefined
      ? { facts: [ref] }
      : { facts: [vote, ref], subject: { kind: 'send', in: vote, path: ['vote'], expected: { is: 'no' } } },
    overdraws({ node, tx, ...overdraft, wasFunded: vote === undefined }),
  );
}

/** Judges the results that the coordinator gives to the application. */
function wrongRead({ voted, misread, coordinator }: Ledger, tx: Tx, read: Balances, ref: Ref): Violation | undefined {
  for (const [account, value] of Object.entries(read)) {
    const oneOf = own(own(voted, tx), account);
    if (oneOf?.includes(value)) continue;
    const vote = own(misread, tx)?.find((it) => it.account === account && it.value === value);
    if (vote === undefined)
      return new Violation(
        { facts: [ref], subject: { kind: 'output', path: ['read', account], ...(oneOf && { expected: { oneOf } }) } },
        inventsRead({ node: coordinator, tx, account, value }),
      );
    const { node, due } = vote;
    const field = { path: ['read', account], ...(due !== undefined && { expected: { is: due } }) };
    return new Violation(
      { facts: [vote.ref, ref], subject: { kind: 'send', in: vote.ref, ...field } },
      votesWrongRead({ node, tx, account, value, due }),
    );
  }
  return undefined;
}

function shown(state: Ledger, fact: Facts<CommitTypes>['status']): Ledger | Violation {
  const { node, after, ref } = fact;
  const { tx, balances } = after;
  if (tx === undefined || balances === undefined) return state; // the coordinator's
  const committed = entry(state.committed, node, {});
  for (const [id, word] of newsIn(fact)) {
    const overdrawn = word === 'committed' ? commit(state, node, id, ref) : undefined;
    if (overdrawn !== undefined) return overdrawn;
  }
  // If a crash lost a lazy outcome, the transaction may be prepared again, with its work not yet applied.
  const expected = { ...state.due[node] };
  for (const [id, word] of newsIn(fact))
    if (word === 'prepared' && own(committed, id) !== undefined) book(expected, opsOf(state.work, id, node), -1);
  const here = () => Object.keys(committed).filter((id) => own(tx, id) !== 'prepared');
  state.exercised ||= here().length > 0;
  const opening = state.opening[node] ?? {};
  for (const account in expected) {
    const balance = own(balances, account);
    const sum = expected[account];
    if (balance === undefined || balance === sum) continue;
    const addedBy = (id: Tx) =>
      opsOf(state.work, id, node).flatMap((op) =>
        op.type === 'add' && op.account === account && op.amount !== 0 ? [{ id, amount: op.amount }] : [],
      );
    const added = here().flatMap(addedBy);
    const undone = Object.keys(committed).filter((id) => own(tx, id) === 'prepared' && addedBy(id).length > 0);
    return new Violation(
      {
        facts: [own(committed, added.at(-1)?.id ?? '') ?? ref, ref],
        subject: { kind: 'status', path: ['balances', account], expected: { is: sum } },
      },
      showsWrongBalance({ account, balance, due: sum, opening: own(opening, account), added, undone }),
    );
  }
  state.balances[node] = expected;
  return state;
}

type VoteMessage = Extract<CommitMessage, { type: 'vote' }>;

function noteVote(state: Ledger, node: NodeId, { tx, vote, read }: VoteMessage, ref: Ref): Ledger {
  const correct = execute(state.balances[node] ?? {}, opsOf(state.work, tx, node));
  if (vote !== 'no' && correct.overdraft !== undefined) entry(entry(state.unfunded, node, {}), tx, ref);
  for (const [account, value] of Object.entries(read)) {
    if (own(own(state.voted, tx), account)?.includes(value)) continue;
    const due = correct.read.get(account);
    if (value === due || isPlayed(node)) entry(entry(state.voted, tx, {}), account, []).push(value);
    else if (!own(state.misread, tx)?.some((it) => it.account === account && it.value === value))
      entry(state.misread, tx, []).push({ node, account, value, ...(due !== undefined && { due }), ref });
  }
  return state;
}

interface Money {
  readonly opening: { readonly [node: NodeId]: Balances };
  readonly balances: { [node: NodeId]: Balances };
  /** While a participant is in doubt, a transfer may be half done. */
  readonly isInDoubt: { [node: NodeId]: boolean };
  /** The last change of a balance. */
  changed: Ref;
}

const sumOf = (all: { readonly [node: NodeId]: Balances }): number =>
  Object.values(all)
    .flatMap((held) => Object.values(held))
    .reduce((sum, balance) => sum + balance, 0);

/** In these worlds the work of each transaction sums to 0, so money moves but is never created or destroyed. */
export const moneyConserved = property<Money>({
  id: 'money-conserved',
  class: 'safety',
  isGuarantee: true,
  rule: 'Once everything is decided, the total amount of money is the same as at the start.',
  source: 'Lampson & Sturgis 1979, §1: all of a transaction’s updates are made, or none',
  cause: [],
  lecture: 'intentions-and-locks',
  kind: 'eventually',
  initial: (context) => ({ opening: openingIn(context), balances: openingIn(context), isInDoubt: {}, changed: 0 }),
  on: {
    status(state, fact) {
      const { node, after } = fact;
      const held = state.balances[node] ?? {};
      for (const account in after.balances) if (held[account] !== after.balances[account]) state.changed = fact.ref;
      Object.assign(held, after.balances);
      state.isInDoubt[node] = newsIn(fact).some(([, word]) => word === 'prepared');
      return state;
    },
  },
  missing({ opening, balances, isInDoubt, changed }) {
    if (Object.values(isInDoubt).includes(true)) return undefined;
    const now = sumOf(balances);
    const then = sumOf(opening);
    if (now === then) return undefined;
    // The last change need not be the wrong one.
    const nodes = Object.keys(opening).filter((node) => Object.keys(opening[node] ?? {}).length > 0);
    return new Violation(
      { facts: [changed], subject: { kind: 'status', path: ['balances'] }, nodes },
      `The bank now has ${now} in total, but it started with ${then}.`,
    );
  },
});
