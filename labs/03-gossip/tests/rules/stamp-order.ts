/** The order of stamps, as `newer` computes it and as a run shows it. */
import { entry, type Json, type NodeId, type Ref, type Rule, showName, typed, Violation } from '#course';
import type { Stamp } from '../../messages.ts';
import type { GossipTypes } from '../protocol.ts';
import { type Copies, copies, heldOf } from './database.ts';
import { compare, show, table } from './entries.ts';

export const lastWriterWins: Rule = {
  id: 'last-writer-wins',
  class: 'convention',
  rule:
    'Stamps are ordered by time, with ties broken by the order of `nodes`, both in `newer` and when a site replaces ' +
    'an entry. No two updates have the same stamp, even if their keys differ.',
  source: 'Demers et al. 1987, §1.1: timestamps are totally ordered',
  cause: [
    {
      saying: ['is assigned twice'],
      text: 'A site’s times must keep rising across all keys, for as long as it has its storage.',
    },
    { saying: ['not newer than itself'], text: 'Check whether a comparison uses ≥ where it needs >.' },
    { saying: ['the times differ'], text: 'The times come first: a is newer if its time is the greater number.' },
    {
      saying: ['the times are equal'],
      text: 'In a tie, the site that comes later in `nodes` wins. If you compare ids as strings, the order may differ.',
    },
  ],
  lecture: 'the-database-and-its-stamps',
};

/** What is wrong with the answer of newer(a, b, nodes). */
export function checkNewer(args: readonly Json[], answer: Json): string | undefined {
  // The property test generates its cases in this shape.
  const [a, b, nodes] = args as unknown as [Stamp, Stamp, NodeId[]];
  const expected = compare(a, b, nodes) > 0;
  if (answer === expected) return undefined;
  if (a.time !== b.time) return `the times differ, so they determine the result: ${expected}.`;
  if (a.site === b.site) return `${show(a)} is not newer than itself: false.`;
  return (
    `the times are equal, so the order of nodes breaks the tie, and ${expected ? a.site : b.site} comes last: ` +
    `${expected}.`
  );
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
        const updates = `updates ${showName(other.id)} and ${showName(output.id)}`;
        const because = `The stamp ${show(stamp)} is assigned twice: to ${updates}.`;
        return new Violation({ facts: [other.ref, ref] }, because);
      }
      const site = state.held[node] ?? {};
      const held = site[output.key];
      site[output.key] = heldOf(output, ref);
      state.replaced ||= held !== undefined;
      if (held?.stamp.time !== stamp.time || compare(stamp, held.stamp, state.nodes) >= 0) return state;
      const because =
        `${node} replaces the stamp ${show(held.stamp)} with ${show(stamp)}, but the times are equal, and ` +
        `${held.stamp.site} comes later in \`nodes\`.`;
      return new Violation({ facts: [held.ref, ref] }, because);
    },
  },
});
