/**
 * Invariants of every site's copy, however entries travel. The safety rules accept any way to order equal times, as
 * long as all sites use the same one.
 */
import {
  causeOf,
  entry,
  type Facts,
  firstOf,
  type NodeId,
  type Ref,
  showName,
  typed,
  Violation,
  violationKind,
} from '#course';
import type { Stamp } from '../../messages.ts';
import { olderEntryWins, rolledBackByRestart, stampTooEarly, takesFromMessage } from '../causes/database.ts';
import type { Run } from '../causes/run.ts';
import { type GossipTypes, isScripted } from '../protocol.ts';
import {
  type Change,
  changeOf,
  described,
  type EntryAt,
  entriesOf,
  inRequestHandlers,
  isSame,
  type KeyAt,
  named,
  partOf,
  show,
  stamped,
  type Telling,
  type Told,
  table,
  toldBy,
} from './entries.ts';
import { nothingInvented } from './origins.ts';

const { property } = typed<GossipTypes>();

interface Held extends Told {
  readonly ref: Ref;
}

export const heldOf = ({ key, value, stamp }: Told, ref: Ref): Held => ({ key, value, stamp, ref });

export interface Copies {
  readonly nodes: readonly NodeId[];
  /** By site and key. */
  readonly held: { [site: NodeId]: { [key: string]: Held } };
  /** By site: the change that it has yet to report as done. */
  readonly owed: { [site: NodeId]: Change };
  replaced: boolean;
}

export const copies = ({ nodes }: { readonly nodes: readonly NodeId[] }): Copies => ({
  nodes,
  held: Object.fromEntries(nodes.map((node) => [node, table()])),
  owed: table(),
  replaced: false,
});

type Output = Facts<GossipTypes>['output'];

interface Outputs extends Copies {
  /** By the old and the new stamp: a site has replaced an entry with one that has the same time. */
  readonly ties: { [stamps: string]: { readonly node: NodeId; readonly ref: Ref } };
}

interface Replacement extends EntryAt {
  /** Whether the site answers a get with the entry, or stores it. */
  readonly isAnswer: boolean;
  readonly before: Told;
}

const replacing = ({ node, isAnswer, before, ...told }: Replacement): string =>
  `${node} ${isAnswer ? 'answers' : 'stores'} ${stamped(told)}; it already had ${named(before)} with`;

const entryForgotten = violationKind(
  ({ node, key, value }: Omit<EntryAt, 'stamp'>) =>
    `${node} answers that it has ${named({ key, value: null })}; it had stored ${named({ key, value })}.`,
);
const valueChanged = violationKind(
  (it: Replacement) => `${replacing(it)} the same stamp: two entries with one stamp, see \`stamps-rise\`.`,
);
const timeGoesBack = violationKind((it: Replacement) => `${replacing(it)} stamp ${show(it.before.stamp)}.`);
const tieBrokenBothWays = violationKind(
  (it: Replacement & { other: NodeId }) =>
    `${replacing(it)} stamp ${show(it.before.stamp)}, which ${it.other} took to be the later one.`,
);

const rollbacks = [entryForgotten, valueChanged, timeGoesBack, tieBrokenBothWays];

export const nothingRolledBack = property<Outputs>({
  id: 'nothing-rolled-back',
  class: 'safety',
  isGuarantee: true,
  rule:
    "A site's outputs about a key (`stored`, `updated`, `value`) never go back to an earlier stamp, not even after " +
    'a crash.',
  source: 'Demers et al. 1987, §1.1 and §1.3: a pair with a larger timestamp supersedes one with a smaller',
  cause: [
    causeOf<KeyAt, Run>(rollbacks, stampTooEarly),
    causeOf(timeGoesBack, olderEntryWins),
    causeOf(
      tieBrokenBothWays,
      'The two times are equal. Every site must break such a tie in the same way, by position in `nodes`.',
      { if: takesFromMessage },
    ),
    causeOf<KeyAt, Run>(rollbacks, rolledBackByRestart),
  ],
  lecture: 'the-database-and-its-stamps',
  kind: 'always',
  goal: 'a site replaces its entry for a key with a later one',
  exercised: ({ replaced }) => replaced,
  initial: (context) => ({ ...copies(context), ties: table() }),
  on: {
    crash(state, fact) {
      delete state.owed[fact.node];
      return state;
    },
    request(state, fact) {
      const change = changeOf(fact.request, fact);
      if (change !== undefined) state.owed[fact.node] = change;
      return state;
    },
    output(state, fact) {
      const { node, ref, value: output } = fact;
      if (output.type === 'updated') {
        const change = state.owed[node];
        delete state.owed[node];
        if (change?.id !== output.id) return state;
        // Once a site has reported a change as complete, it must have that entry. `stamps-rise` judges its stamp.
        const { stamp } = output;
        const before = state.held[node]?.[change.key]?.stamp;
        if (before !== undefined && (stamp.time < before.time || isSame(stamp, before))) return state;
        return advance(state, { key: change.key, value: change.value, stamp }, fact);
      }
      const told = toldBy(fact);
      if (told !== undefined) return advance(state, told, fact);
      const held = state.held[node]?.[output.key];
      if (held === undefined) return state;
      return new Violation(
        { facts: [held.ref, ref], subject: { kind: 'output', path: ['stamp'], expected: { isNot: null } } },
        entryForgotten({ node, key: held.key, value: held.value }),
      );
    },
  },
});

const replacementOf = ({ node, value: output }: Output, told: Told, before: Told): Replacement => ({
  ...told,
  node,
  isAnswer: output.type === 'value',
  before,
});

/** The site reports that it has this entry now. */
function advance(state: Outputs, told: Told, fact: Output): Outputs | Violation {
  const { node, ref } = fact;
  const site = state.held[node] ?? {};
  const held = site[told.key];
  site[told.key] = heldOf(told, ref);
  if (held === undefined || (isSame(told.stamp, held.stamp) && told.value === held.value)) return state;
  if (isSame(told.stamp, held.stamp))
    return new Violation(
      { facts: [held.ref, ref], subject: { kind: 'output', path: ['stamp'], expected: { isNot: held.stamp } } },
      valueChanged(replacementOf(fact, told, held)),
    );
  if (told.stamp.time < held.stamp.time) {
    const expected = { atLeast: held.stamp.time };
    return new Violation(
      { facts: [held.ref, ref], subject: { kind: 'output', path: ['stamp', 'time'], expected } },
      timeGoesBack(replacementOf(fact, told, held)),
    );
  }
  // A design whose own stamps never tie need not break ties at all, so those of scripted sites are left to
  // `last-writer-wins`.
  if (told.stamp.time === held.stamp.time && !isScripted(told.stamp.site) && !isScripted(held.stamp.site)) {
    const old = show(held.stamp);
    const now = show(told.stamp);
    const other = state.ties[`${told.key} ${now} ${old}`];
    if (other !== undefined)
      return new Violation(
        { facts: [other.ref, ref], nodes: [...new Set([node, other.node])], effects: [held.ref] },
        tieBrokenBothWays({ ...replacementOf(fact, told, held), other: other.node }),
      );
    state.ties[`${told.key} ${old} ${now}`] ??= { node, ref };
  }
  state.replaced = true;
  return state;
}

interface Stamps extends Copies {
  /** By key and stamp: the first entry seen with them. */
  readonly used: { [stamp: string]: Held };
}

const namesAnotherSite = violationKind(
  ({ node, id, stamp }: { node: NodeId; id: string; stamp: Stamp }) =>
    `${node} gives its update ${showName(id)} the stamp ${show(stamp)}, which names another site.`,
);
export const stampNotLater = violationKind(
  ({ node, before, ...told }: EntryAt & { before: Told }) =>
    `${node} gives ${named(told)} the stamp ${show(told.stamp)}, which is not later than ${show(before.stamp)} of ` +
    `its previous entry (${described(before)}).`,
);
const stampUsedTwice = violationKind(
  ({ before, ...told }: Told & { before: Told }) =>
    `The stamp ${show(told.stamp)} is assigned twice: to ${named(before)} and to ${named(told)}.`,
);

export const stampsRise = property<Stamps>({
  id: 'stamps-rise',
  class: 'safety',
  isGuarantee: true,
  rule:
    'An update replaces the entry that its site had for the key. Its stamp names the site, is later than the stamp ' +
    'of that entry, and has never been issued for another value of the key.',
  source: 'Demers et al. 1987, §1.1: a globally unique timestamp for every update',
  cause: [
    causeOf(
      namesAnotherSite,
      'The `site` of a new stamp must be `this.self`, whichever site made the entry that it replaces.',
    ),
    stampTooEarly,
  ],
  lecture: 'the-database-and-its-stamps',
  kind: 'always',
  goal: 'a site updates a key whose entry came from another site',
  exercised: ({ replaced }) => replaced,
  initial: (context) => ({ ...copies(context), used: table() }),
  on: {
    ...inRequestHandlers<Change, Stamps>(changeOf, () => undefined),
    send: (state, fact) => firstOf(entriesOf(fact.message), (told) => usedTwice(state, told, fact)) ?? state,
    output(state, fact) {
      const { node, ref, value: output } = fact;
      const change = state.owed[node];
      if (output.type === 'updated') {
        const { id, stamp } = output;
        if (change?.id !== id) return state;
        delete state.owed[node];
        if (stamp.site !== node)
          return new Violation(
            { facts: [change.ref, ref], subject: { kind: 'output', path: ['stamp', 'site'], expected: { is: node } } },
            namesAnotherSite({ node, id, stamp }),
          );
        const told = { key: change.key, value: change.value, stamp };
        return usedTwice(state, told, fact) ?? notLater(state, told, fact) ?? state;
      }
      const told = toldBy(fact);
      if (told === undefined) return state;
      const site = state.held[node] ?? {};
      const held = site[told.key];
      const own = told.stamp.site === node && change?.key === told.key && change.value === told.value;
      if (own && held !== undefined && held.stamp.site !== node) state.replaced = true;
      const violation = usedTwice(state, told, fact) ?? (own ? notLater(state, told, fact) : undefined);
      site[told.key] = heldOf(told, ref);
      return violation ?? state;
    },
  },
});

/** Checked in every storm of parts A to C. */
export const databaseRules = [nothingInvented, nothingRolledBack, stampsRise];

/** An update that loses a tie against the entry that it replaces is left to `nothing-rolled-back`. */
function notLater({ held }: Stamps, told: Told, { node, ref }: Output): Violation | undefined {
  const before = held[node]?.[told.key];
  if (before === undefined || told.stamp.time >= before.stamp.time) return undefined;
  const expected = { atLeast: before.stamp.time };
  return new Violation(
    { facts: [before.ref, ref], subject: { kind: 'output', path: ['stamp', 'time'], expected } },
    stampNotLater({ ...told, node, before }),
  );
}

/** Looks only at the site that issued the stamp, because others may have altered the entry (see `nothing-invented`). */
function usedTwice({ used }: Stamps, told: Told, fact: Telling): Violation | undefined {
  const { key, value, stamp } = told;
  const { node, ref } = fact;
  if (stamp.site !== node) return undefined;
  const before = entry(used, `${key} ${show(stamp)}`, { key, value, stamp, ref });
  if (before.value === value) return undefined;
  return new Violation(
    { facts: [before.ref, ref], subject: { ...partOf(fact, told, 'stamp'), expected: { isNot: stamp } } },
    stampUsedTwice({ key, value, stamp, before }),
  );
}
