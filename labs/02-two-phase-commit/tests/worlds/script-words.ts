/** This lab's own words for scripts. */
import { type Instruction, type NodeId, script, typed, type Watch } from '#course';
import type { Outcome, StableRequest } from '../../messages.ts';
import type { CommitTypes } from '../protocol.ts';
import type { Tx, Work } from '../rules/ledger.ts';
import { begin, delay } from './bank.ts';

const { whereMessage } = typed<CommitTypes>();

// ── A. Stable storage ────────────────────────────────────────────────────────────────────────────────────────────────

/** Sends a request and waits for its answer. */
export const ask = (request: StableRequest): Instruction[] => [
  script.ask('d1', request),
  script.expect(
    script.output('d1', { id: request.id }),
    10,
    `The request ${request.id} was not answered within 10 ms.`,
  ),
];

// ── B, C. Commit and recovery ────────────────────────────────────────────────────────────────────────────────────────

/** The application begins a transaction. */
export const begins = (tx: Tx, work: Work): Instruction => script.ask('c', begin(tx, work));

/** The node outputs this outcome for the transaction, or any outcome if none is given. */
export const decides = (node: NodeId, tx: Tx, outcome?: Outcome): Watch =>
  script.output(node, { type: node === 'c' ? 'outcome' : 'decided', tx, ...(outcome !== undefined && { outcome }) });

/** Each node must decide within `delays` × Δ. `why` starts the violation, so it must hold for any program. */
export const expectDecided = (
  why: string,
  nodes: readonly NodeId[],
  tx: Tx,
  delays: number,
  outcome?: Outcome,
): Instruction[] =>
  nodes.map((node) => {
    const limit = `${delays}Δ (${delays * delay} ms)`;
    const sentence = `${why}, but ${node} did not report the ${outcome ?? 'outcome'} of ${tx} within ${limit}.`;
    return script.expect(decides(node, tx, outcome), delays * delay, sentence);
  });

/** A precondition: the test needs a commit before it can start. */
export const givenCommit = (node: NodeId, tx: Tx, delays: number): Instruction =>
  script.assume(decides(node, tx, 'commit'), delays * delay, `${node} did not report the commit of ${tx} in time.`);

/** For `where`. */
export const isYes = whereMessage(({ vote }) => vote === 'yes');

/** A precondition: the node's yes reaches the coordinator. */
export const givenYes = (node: NodeId): Instruction => {
  const sentence = `No yes from ${node} reached c in time.`;
  return script.assume(script.delivered({ from: node, to: 'c', type: 'vote', where: isYes }), 20 * delay, sentence);
};
