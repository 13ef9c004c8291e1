/** The convention that lets different designs work together. `interoperable.ts` and scenarios check it. */
import { causeOf, type NodeId, type Rule, showName, violationKind } from '#course';

interface SharedNumber {
  readonly nodes: readonly [NodeId, NodeId];
  readonly n: number;
}

const bothUse = ({ nodes, n }: SharedNumber) => `${nodes.join(' and ')} both use the number ${n}`;

export const sharesNumber = violationKind((shared: SharedNumber) => `${bothUse(shared)}.`);
export const sharesPromisedNumber = violationKind(
  (shared: SharedNumber) => `${bothUse(shared)}, and your acceptor promises the same number to two proposers.`,
);
export const sharesNumberForTwoValues = violationKind(
  (shared: SharedNumber & { values: readonly string[] }) =>
    `${bothUse(shared)}, for different values: ${shared.values.map((it) => showName(it)).join(', then ')}.`,
);

export const disjointNumbers = causeOf(
  [sharesNumber, sharesPromisedNumber, sharesNumberForTwoValues],
  'Each proposer needs its own numbers, however many proposers there are. ' +
    'Derive them from its position in this.options.proposers and from the length of that list.',
);

/** For scenarios with four acceptors. */
export const proposesWithHalf = violationKind(
  ({ node }: { node: NodeId }) =>
    `${node} sent its proposal, but only two of four acceptors are up, which is not a majority.`,
);
export const announcesWithHalf = violationKind(
  ({ node, to }: { node: NodeId; to: NodeId }) =>
    `${node} told ${to} that a value is chosen, but its accepts reach only two of four acceptors, which is not a ` +
    'majority.',
);
export const learnsFromHalf = violationKind(
  ({ node, value }: { node: NodeId; value: string }) =>
    `${node} learned ${value}, but only two of four acceptors accepted it, which is not a majority.`,
);

export const ofInteroperable: Rule = {
  id: 'interoperable',
  class: 'convention',
  rule:
    'No two proposers use the same number, no agent takes exactly half of the acceptors for a majority, and each ' +
    'copes with the liberties of other designs.',
  source: 'Lamport 2001, §2.2 and §2.5',
  cause: [
    disjointNumbers,
    causeOf(
      [proposesWithHalf, announcesWithHalf, learnsFromHalf],
      'A majority is more than half of the acceptors. With an even number of them, ' +
        'check the rounding and the comparison.',
    ),
  ],
  lecture: 'proposers',
};
