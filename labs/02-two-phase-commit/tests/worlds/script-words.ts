/** This lab's own words for scripts. */
import { type Instruction, type NodeId, type Script, script, typed, type Watch } from '#course';
import type { Outcome, StableRequest } from '../../messages.ts';
import type { CommitTypes } from '../protocol.ts';
import type { Tx, Work } from '../rules/ledger.ts';
import { begin, delay } from './bank.ts';

const { ask, assume, delivered, expect, output } = script;
const { whereMessage } = typed<CommitTypes>();

// ── A. Stable storage ────────────────────────────────────────────────────────────────────────────────────────────────

/** Sends a request and waits for its answer. */
export const roundTrip = (request: StableRequest): Script => [
  ask('d1', request),
  expect(output('d1', { id: request.id }), 10, `The request ${request.id} was not answered within 10 ms.`),
];

/** One copy of a page becomes bad, even if the other is bad too … */
export const decay = (copy: 0 | 1, page: number): Instruction => ({ kind: 'decay', node: 'd1', copy, page });
/** … or good again. */
export const revive = (copy: 0 | 1, page: number): Instruction => ({ kind: 'revive', node: 'd1', copy, page });

/** What the next puts do, and which of the next gets of a good copy look bad. */
export const diskOutcomes = (next: {
  readonly puts?: readonly ('good' | 'null' | 'bad')[];
  readonly softGets?: readonly boolean[];
}): Instruction => ({ kind: 'disk-outcomes', node: 'd1', ...next });

// ── B, C. Commit and recovery ────────────────────────────────────────────────────────────────────────────────────────

/** The application begins a transaction. */
export const begins = (tx: Tx, work: Work): Instruction => ask('c', begin(tx, work));

/** The node outputs this outcome for the transaction, or by default any outcome. */
export const decides = (node: NodeId, tx: Tx, outcome?: Outcome): Watch =>
  output(node, { type: node === 'c' ? 'outcome' : 'decided', tx, ...(outcome !== undefined && { outcome }) });

/** Each node must decide within `delays` × Δ. `why` starts the violation, so it must hold for any program. */
export const expectDecided = (
  why: string,
  nodes: readonly NodeId[],
  tx: Tx,
  delays: number,
  outcome?: Outcome,
): Script =>
  nodes.map((node) => {
    const limit = `${delays}Δ (${delays * delay} ms)`;
    const sentence = `${why}, but ${node} did not report the ${outcome ?? 'outcome'} of ${tx} within ${limit}.`;
    return expect(decides(node, tx, outcome), delays * delay, sentence);
  });

/** A precondition: the test needs a commit before it can start. */
export const assumeCommit = (node: NodeId, tx: Tx, delays: number): Instruction =>
  assume(decides(node, tx, 'commit'), delays * delay, `${node} did not report the commit of ${tx} in time.`);

/** For `where`. */
export const isYes = whereMessage(({ vote }) => vote === 'yes');

/** A precondition: the node's yes reaches the coordinator. */
export const assumeYes = (node: NodeId): Instruction => {
  const sentence = `No yes from ${node} reached c in time.`;
  return assume(delivered({ from: node, to: 'c', type: 'vote', where: isYes }), 20 * delay, sentence);
};
