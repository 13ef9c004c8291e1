/** Building blocks for the worlds of parts B and C: the bank and its transactions. */
import { type NodeId, type NodePlan, type PlannedWorld, times, typed } from '#course';
import type { Balances, CommitOptions, CoordinatorRequest, Op } from '../../messages.ts';
import type { CommitTypes } from '../protocol.ts';
import type { Tx, Work } from '../rules/ledger.ts';

const { whereMessage } = typed<CommitTypes>();

/** Δ in scenario scripts, in ms. */
export const delay = 10;
/**
 * The message delay in scripts, in ms. It is less than Δ, so a timer of exactly 2Δ fires after the reply that it is
 * waiting for.
 */
export const brisk = 0.9 * delay;

/** A coordinator `c` and participants `p1 … pN` with these accounts. */
export function bankOf(accounts: readonly Balances[], delta: number): NodePlan[] {
  const participants = accounts.map((_, i) => `p${i + 1}`);
  const plan = (id: NodeId, role: string, held: Balances): NodePlan => {
    const options: CommitOptions = { coordinator: 'c', participants, accounts: held, delay: delta };
    return { id, role, options };
  };
  return [plan('c', 'coordinator', {}), ...accounts.map((held, i) => plan(`p${i + 1}`, 'participant', held))];
}

/** The bank used in scripts: `p1` has the accounts `p1.a`, `p1.b` and `p1`, each with 100, and so on. */
export function bank(size: number): NodePlan[] {
  const held = (id: string) => ({ [`${id}.a`]: 100, [`${id}.b`]: 100, [id]: 100 });
  return bankOf(
    times(size, (i) => held(`p${i + 1}`)),
    delay,
  );
}

/** A world for scripts that lasts `delays` × Δ. */
export const calm = (size: number, delays: number, more: Partial<PlannedWorld['plan']> = {}): PlannedWorld => ({
  plan: { nodes: bank(size), network: { delay: brisk }, until: delays * delay, ...more },
});

export const add = (account: string, amount: number): Op => ({ type: 'add', account, amount });
export const read = (account: string): Op => ({ type: 'read', account });

/** `{ p1: [add('p1.a', -5)] }` and so on. */
export const begin = (tx: Tx, work: Work): CoordinatorRequest => ({ type: 'begin', tx, work });

/** Moves `amount` from the first account to the last, and adds 0 to those in between. */
export function transfer(amount: number, ...accounts: readonly string[]): Work {
  const last = accounts.length - 1;
  const gets = (i: number) => (i === 0 ? -amount : i === last ? amount : 0);
  return Object.fromEntries(accounts.map((account, i) => [account.replace(/\..*/, ''), [add(account, gets(i))]]));
}

/** For `where`. */
export const isOf = (tx: Tx) => whereMessage((message) => message.tx === tx);
