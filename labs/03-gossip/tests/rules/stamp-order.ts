/** The order of stamps, as `newer` computes it and as a run shows it. */

import {
  causeOf,
  type Description,
  entry,
  type Json,
  type NodeId,
  type Ref,
  type Rule,
  showName,
  typed,
  Violation,
  violationKind,
} from '#course';
import type { Stamp } from '../../messages.ts';
import type { GossipTypes } from '../protocol.ts';
import { type Copies, copies, heldOf } from './database.ts';
import { compare, show, table } from './entries.ts';

interface Reuse {
  readonly stamp: Stamp;
  readonly ids: readonly string[];
}

const stampReused = violationKind(
  ({ stamp, ids }: Reuse) =>
    `The stamp ${show(stamp)} is assigned twice: to updates ${ids.map((id) => showName(id)).join(' and ')}.`,
);
const tieLost = violationKind(
  ({ node, stamp, before }: { node: NodeId; stamp: Stamp; before: Stamp }) =>
    `${node} replaces the stamp ${show(before)} with ${show(stamp)}, but the times are equal, and ` +
    `${before.site} comes later in \`nodes\`.`,
);

const timesMisordered = violationKind(
  ({ expected }: { expected: boolean }) => `the times differ, so they determine the result: ${expected}.`,
);
const newerThanItself = violationKind(
  ({ stamp }: { stamp: Stamp }) => `${show(stamp)} is not newer than itself: false.`,
);
const tieMisordered = violationKind(
  ({ last, expected }: { last: NodeId; expected: boolean }) =>
    `the times are equal, so the order of nodes breaks the tie, and ${last} comes last: ${expected}.`,
);

export const lastWriterWins: Rule = {
  id: 'last-writer-wins',
  class: 'convention',
  rule:
    'Stamps are ordered by time, with ties broken by the order of `nodes`, both in `newer` and when a site replaces ' +
    'an entry. No two updates have the same stamp, even if their keys differ.',
  source: 'Demers et al. 1987, §1.1: timestamps are totally ordered',
  cause: [
    causeOf(stampReused, 'A site’s times must keep rising across all keys, for as long as it has its storage.'),
    causeOf(newerThanItself, 'Check whether a comparison uses ≥ where it needs >.'),
    causeOf(timesMisordered, 'The times come first: a is newer if its time is the greater number.'),
    causeOf<object>(
      [tieMisordered, tieLost],
      'In a tie, the site that comes later in `nodes` wins. If you compare ids as strings, the order may differ.',
    ),
  ],
  lecture: 'the-database-and-its-stamps',
};

/** What is wrong with the answer of newer(a, b, nodes). */
export function checkNewer(args: readonly Json[], answer: Json): Description | undefined {
  // The property test generates its cases in this shape.
  const [a, b, nodes] = args as unknown as [Stamp, Stamp, NodeId[]];
  const expected = compare(a, b, nodes) > 0;
  if (answer === expected) return undefined;
  if (a.time !== b.time) return timesMisordered({ expected });
  if (a.site === b.site) return newerThanItself({ stamp: a });
  return tieMisordered({ last: expected ? a.site : b.site, expected });
}

interface Order extends Copies {
  /** By stamp: the update that was reported with it. */
  readonly issued: { [stamp: string]: { readonly id: string; readonly ref: Ref } };
}

/** What `last-writer-wins` says about a run. */
export const stampsInOrder = typed<GossipTypes>().property<Order>({
  ...lastWriterWins,
  kind: 'always',
  goal: 'a site replaces an entry',
  exercised: ({ replaced }) => replaced,
  initial: (context) => ({ ...copies(context), issued: table() }),
  on: {
    output(state, { node, ref, value: output }) {
      if (output.type === 'value') return state;
      const { stamp } = output;
      if (output.type === 'updated') {
        const other = entry(state.issued, show(stamp), { id: output.id, ref });
        if (other.id === output.id) return state;
        return new Violation(
          { facts: [other.ref, ref], subject: { kind: 'output', path: ['stamp'], expected: { isNot: stamp } } },
          stampReused({ stamp, ids: [other.id, output.id] }),
        );
      }
      const site = state.held[node] ?? {};
      const held = site[output.key];
      site[output.key] = heldOf(output, ref);
      state.replaced ||= held !== undefined;
      if (held?.stamp.time !== stamp.time || compare(stamp, held.stamp, state.nodes) >= 0) return state;
      // The site should have kept its entry, so the whole output is wrong.
      return new Violation({ facts: [held.ref, ref] }, tieLost({ node, stamp, before: held.stamp }));
    },
  },
});
