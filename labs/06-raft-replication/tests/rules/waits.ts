/** The missed deadlines whose details tell a likely cause which entry or command to follow. Scripts use them too. */

import { type Absence, type DetailedViolation, firstOf, type NodeId, violationKind } from '#course';
import type { AtIndex } from './entries.ts';

/** The client that starts once a storm's faults have healed. */
export const LATECOMER = 'zoe';

// ── A follower has not caught up ────────────────────────────────────────────────────────────────────────────────────

/** `index` is committed, but `node` has only this commitIndex. */
export interface Behind extends AtIndex {
  readonly commitIndex: number;
}

const atTheEnd = ({ node, commitIndex }: Behind) => `At the end of the run, ${node} has commitIndex ${commitIndex}.`;

export const behindLeader = violationKind(
  (it: Behind) => `The leader has committed index ${it.index}. ${atTheEnd(it)}`,
);

export const behindLatecomer = violationKind(
  (it: Behind) => `A command from ${LATECOMER} is committed at index ${it.index}. ${atTheEnd(it)}`,
);

type Late = Behind & { readonly ms: number };

const afterHealing = ({ node, index, commitIndex, ms }: Late) =>
  `After the network healed, the leader had committed index ${index}. ` +
  `${ms} ms later, ${node} has commitIndex ${commitIndex}`;

export const repairStuck = violationKind((it: Late) => `${afterHealing(it)}.`);
export const repairSlow = violationKind((it: Late) => `${afterHealing(it)}, although it makes steady progress.`);

export const stillCatchingUp = violationKind(
  ({ node }: { node: NodeId }) => `${node} makes steady progress, but is still catching up at the end of the run.`,
);

export const neverAcknowledges = violationKind(
  ({ node, index, leaderTerm }: AtIndex & { leaderTerm: number }) =>
    `The leader has committed index ${index}. ${node} never acknowledges it in term ${leaderTerm}.`,
);

export const doesNotCommit = violationKind(
  ({ node, index, within }: AtIndex & { within: number }) =>
    `After ${within} ms, ${node} has still not committed index ${index}.`,
);

/** The committed index that a follower has failed to reach, if that is what the violation is about. */
export const awaitedIndexOf = (violation: DetailedViolation): number | undefined =>
  firstOf(
    [behindLeader, behindLatecomer, repairStuck, repairSlow, neverAcknowledges, doesNotCommit],
    (kind) => kind.detailsOf(violation)?.index,
  );

// ── A client is not served ──────────────────────────────────────────────────────────────────────────────────────────

/** A client's operation, or without `seq` any of its operations. */
export interface OperationId {
  readonly client: string;
  readonly seq?: number;
}

export const replyTo = ({ client, seq }: OperationId): Absence => ({
  kind: 'output',
  pattern: { type: 'reply', client, seq },
});

export const applicationOf = ({ client, seq }: OperationId): Absence => ({
  kind: 'output',
  pattern: { type: 'applied', command: { client, seq } },
});

/** The inverse of these two, for a script's `expect` too. */
export function awaitedOperationOf({ absent }: DetailedViolation): (OperationId & { isReply: boolean }) | undefined {
  const pattern = Object(absent?.pattern);
  const { client, seq } = pattern.command ?? pattern;
  return client === undefined ? undefined : { client, seq, isReply: pattern.type === 'reply' };
}

interface Unapplied {
  readonly node: NodeId;
  readonly client: string;
  readonly seq: number;
  /** In ms. */
  readonly within: number;
}

const notApplied = ({ client, seq, within }: Unapplied) =>
  `does not apply command ${seq} from ${client} within ${within} ms`;

export const doesNotApply = violationKind((it: Unapplied) => `${it.node} ${notApplied(it)}.`);

export const catchesUpSlowly = violationKind(
  (it: Unapplied) => `${it.node} takes too long to catch up: it ${notApplied(it)}.`,
);
