/**
 * Invariants of every site's copy, however entries travel. The safety rules accept any way to order equal times, as
 * long as all sites use the same one.
 */
import { entry, type Facts, type NodeId, type Ref, showName, typed, Violation } from '#course';
import { olderEntryWins, rolledBackByRestart, stampTooEarly } from '../causes/database.ts';
import { finding } from '../causes/run.ts';
import type { GossipTypes } from '../protocol.ts';
import {
  type Change,
  changeOf,
  described,
  entriesOf,
  handlers,
  isSame,
  named,
  show,
  type Told,
  table,
  toldBy,
} from './entries.ts';
import { first, nothingInvented } from './origins.ts';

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

export const nothingRolledBack = property<Outputs>({
  id: 'nothing-rolled-back',
  class: 'safety',
  isGuarantee: true,
  rule:
    "A site's outputs about a key (`stored`, `updated`, `value`) never go back to an earlier stamp, not even after " +
    'a crash.',
  source: 'Demers et al. 1987, §1.1 and §1.3: a pair with a larger timestamp supersedes one with a smaller',
  cause: [finding(stampTooEarly, olderEntryWins, rolledBackByRestart)],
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
      const none = named({ key: output.key, value: null });
      return new Violation(
        { facts: [held.ref, ref] },
        `${node} answers that it has ${none}; it had stored ${named(held)}.`,
      );
    },
  },
});

/** The site reports that it has this entry now. */
function advance(state: Outputs, told: Told, { node, ref, value: output }: Output): Outputs | Violation {
  const site = state.held[node] ?? {};
  const held = site[told.key];
  site[told.key] = heldOf(told, ref);
  if (held === undefined || (isSame(told.stamp, held.stamp) && told.value === held.value)) return state;
  const old = show(held.stamp);
  const now = show(told.stamp);
  const violation = (rest: string, before = held.ref) => {
    const has = `${node} ${output.type === 'value' ? 'answers' : 'stores'} ${named(told)} with stamp ${now}`;
    return new Violation({ facts: [before, ref] }, `${has}; it already had ${named(held)} with ${rest}.`);
  };
  if (old === now) return violation('the same stamp: two entries with one stamp, see `stamps-rise`');
  if (told.stamp.time < held.stamp.time) return violation(`stamp ${old}`);
  if (told.stamp.time === held.stamp.time) {
    const other = state.ties[`${told.key} ${now} ${old}`];
    if (other !== undefined) return violation(`stamp ${old}, which ${other.node} took to be the later one`, other.ref);
    state.ties[`${told.key} ${old} ${now}`] ??= { node, ref };
  }
  state.replaced = true;
  return state;
}

interface Stamps extends Copies {
  /** By key and stamp: the first entry seen with them. */
  readonly used: { [stamp: string]: Held };
}

export const stampsRise = property<Stamps>({
  id: 'stamps-rise',
  class: 'safety',
  isGuarantee: true,
  rule:
    'An update replaces the entry that its site had for the key. Its stamp names the site, is later than the stamp ' +
    'of that entry, and has never been issued for another value of the key.',
  source: 'Demers et al. 1987, §1.1: a globally unique timestamp for every update',
  cause: [
    {
      saying: ['names another site'],
      text: 'The `site` of a new stamp must be `this.self`, whichever site made the entry that it replaces.',
    },
    finding(stampTooEarly),
  ],
  lecture: 'the-database-and-its-stamps',
  kind: 'always',
  goal: 'a site updates a key whose entry came from another site',
  exercised: ({ replaced }) => replaced,
  initial: (context) => ({ ...copies(context), used: table() }),
  on: {
    ...handlers<Change, Stamps>(changeOf, () => undefined),
    send: (state, fact) => first(entriesOf(fact.message), (told) => usedTwice(state, told, fact)) ?? state,
    output(state, fact) {
      const { node, ref, value: output } = fact;
      const change = state.owed[node];
      if (output.type === 'updated') {
        const { id, stamp } = output;
        if (change?.id !== id) return state;
        delete state.owed[node];
        if (stamp.site !== node) {
          const name = showName(id);
          const because = `${node} gives its update ${name} the stamp ${show(stamp)}, which names another site.`;
          return new Violation({ facts: [change.ref, ref] }, because);
        }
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
  const because =
    `${node} gives ${named(told)} the stamp ${show(told.stamp)}, which is not later than ${show(before.stamp)} of ` +
    `its previous entry (${described(before)}).`;
  return new Violation({ facts: [before.ref, ref] }, because);
}

/** Looks only at the site that issued the stamp, because others may have altered the entry (see `nothing-invented`). */
function usedTwice(
  { used }: Stamps,
  { key, value, stamp }: Told,
  { node, ref }: Output | Facts<GossipTypes>['send'],
): Violation | undefined {
  if (stamp.site !== node) return undefined;
  const before = entry(used, `${key} ${show(stamp)}`, { key, value, stamp, ref });
  if (before.value === value) return undefined;
  const because = `The stamp ${show(stamp)} is assigned twice: to ${named(before)} and to ${named({ key, value })}.`;
  return new Violation({ facts: [before.ref, ref] }, because);
}
