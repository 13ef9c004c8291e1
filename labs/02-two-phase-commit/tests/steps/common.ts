/** The world, transactions and expectations that the checks of parts B and C share. */
import { type AnyProperty, filters, type MessageFilter, type NodePlan, type Script, typed, withHint } from '#course';
import * as lab from '../index.ts';

const { ask, expect, hold, sends, status, wait } = typed<lab.CommitTypes>().script;
const { add, begins, decides, delay, read } = lab;

/** In ms. A message takes 1 ms, so this is enough for several of them, but not for a timeout. */
export const SOON = 6;
/** Enough for the longest timeout that is allowed. */
export const LATER = 16 * delay;

interface Setting {
  /** Default: your coordinator c, and your participants p1 to p4. */
  readonly nodes?: readonly NodePlan[];
  readonly filters?: readonly MessageFilter[];
  readonly properties?: readonly AnyProperty[];
}

const protocol = { ...lab.commitProtocol, roles: lab.playedProtocol.roles };
/** `hint`: the title of the hint that a student gets if the check fails. */
export const bank = (
  hint: string,
  instructions: Script,
  { nodes = lab.bank(4), filters = [], properties = [] }: Setting = {},
) =>
  withHint(hint, {
    protocol,
    world: { plan: { nodes, network: { delay: 1, filters }, until: 300 * delay } },
    properties,
    script: instructions,
  });

export const both = ['p1', 'p2'];
export const transfer = begins('t1', lab.transfer(30, 'p1.a', 'p2.a'));
/** p1 votes yes, and p2 votes no. */
export const overdraft = begins('t1', lab.transfer(500, 'p2.a', 'p1.a'));
export const atP1 = (tx: string, ...ops: lab.Op[]) => begins(tx, { p1: ops });
export const payAndRead = [add('p1.a', -30), read('p1.b')];
/** p1 and p2 write, and p1 and p3 read. */
export const mixed = begins('t1', { p1: payAndRead, p2: [add('p2.a', 30)], p3: [read('p3.a')] });

export const votes = (tx: string, vote: lab.Vote, why: string, reads: lab.Balances = {}) =>
  expect(
    sends('p1', 'c', { type: 'vote', tx, vote, read: reads }),
    SOON,
    `${why}, so p1 should vote ${vote} on ${tx}.`,
  );
export const reports = (node: string, outcome: lab.Outcome, why: string, within = SOON, tx = 't1') =>
  expect(decides(node, tx, outcome), within, `${why}, so ${node} should output the ${outcome} of ${tx}.`);
export const inquires = (to: string, tx = 't1') =>
  expect(
    sends('p1', to, { type: 'inquire', tx }),
    LATER,
    `p1 is in doubt about ${tx}, so it should keep asking ${to}.`,
  );
export const answers = (from: string, outcome: string, why: string) =>
  expect(
    sends(from, 'p1', { type: 'answer', tx: 't1', outcome }),
    2 * LATER,
    `${why}, so ${from} should answer p1's inquiry with \`${outcome}\`.`,
  );
export const hasBalance = (account: string, amount: number) =>
  expect(status('p1', { balances: { [account]: amount } }), SOON, `p1's status should show ${amount} in ${account}.`);
export const refuse = (node: string, tx = 't1') => [ask(node, { type: 'refuse', tx }), wait(1)];
export const noVotes = hold({ type: 'vote' });
export const noDecisions = filters.drop({ type: 'decision' });
export const noInquiries = filters.drop({ type: 'inquire' });
/** From step C2 on, a participant could learn the outcome from another. */
export const onlyAsksCoordinator = filters.drop({ type: 'inquire', to: [...both, 's1'] });
