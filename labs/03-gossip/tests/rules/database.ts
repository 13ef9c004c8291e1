/** Part B: invariants of every site's copy, however entries travel. */

import { type Facts, type NodeId, type Ref, typed, Violation } from '#course';
import type { GossipOutput } from '../../messages.ts';
import {
  type Change,
  changeOf,
  compare,
  entriesOf,
  handlers,
  named,
  show,
  type Told,
  table,
  toldBy,
} from './entries.ts';
import { first, nothingInvented } from './origins.ts';
import type { GossipTypes } from './protocols.ts';

const { property } = typed<GossipTypes>();

interface Held extends Told {
  readonly ref: Ref;
  /** So far it has appeared only in an `updated` output. */
  readonly silent?: boolean;
}

interface Copies {
  readonly nodes: readonly NodeId[];
  /** By site and key. */
  readonly held: { [site: NodeId]: { [key: string]: Held } };
  /** By site: the change that it has yet to report as done. */
  readonly owed: { [site: NodeId]: Change };
  replaced: boolean;
}

const copies = ({ nodes }: { readonly nodes: readonly NodeId[] }): Copies => ({
  nodes,
  held: Object.fromEntries(nodes.map((node) => [node, table()])),
  owed: table(),
  replaced: false,
});

interface Outputs extends Copies {
  /** A site that crashed may have stored something without an output. */
  readonly crashed: { [site: NodeId]: boolean };
}

export const nothingRolledBack = property<Outputs>({
  id: 'nothing-rolled-back',
  rule:
    "A site's outputs about a key (`stored`, `updated`, `value`) never go back to an earlier stamp, not even after " +
    'a crash. The site outputs every change.',
  source: 'Demers et al. 1987, §1.1 and §1.3: a pair with a larger timestamp supersedes one with a smaller',
  cause:
    '`stored` or `updated` is output before the entry is in `storage`; or the entries are not reloaded after a ' +
    'crash; or an older entry overwrites a newer one that arrived first; ' +
    'or two entries were given the same stamp.',
  lecture: 'the-database-and-its-stamps',
  kind: 'always',
  goal: 'a site replaces its entry for a key with a later one',
  exercised: ({ replaced }) => replaced,
  initial: (context) => ({ ...copies(context), crashed: table() }),
  on: {
    crash(state, fact) {
      state.crashed[fact.node] = true;
      delete state.owed[fact.node];
      return state;
    },
    request(state, fact) {
      const change = changeOf(fact.request, fact);
      if (change !== undefined) state.owed[fact.node] = change;
      return state;
    },
    output(state, fact) {
      const { node, ref } = fact;
      const output = fact.value;
      if (output.type === 'updated') return reported(state, fact, output);
      const site = state.held[node] ?? {};
      const held = site[output.key];
      const told = toldBy(fact);
      const violation = (because: string) => new Violation(`${node} ${because}`, held?.ref ?? ref, ref);
      if (told === undefined)
        return held === undefined
          ? state
          : violation(`answers that it has no ${output.key}; it had stored ${named(held)}.`);
      const order = held === undefined ? 1 : compare(told.stamp, held.stamp, state.nodes);
      if (held !== undefined && (order < 0 || (order === 0 && told.value !== held.value))) {
        const verb = output.type === 'stored' ? 'stores' : 'answers';
        const stamp =
          order < 0 ? `stamp ${show(held.stamp)}` : 'the same stamp: two entries with one stamp, see `stamps-rise`';
        return violation(
          `${verb} ${named(told)} with stamp ${show(told.stamp)}; it already had ${named(held)} with ${stamp}.`,
        );
      }
      if ((order > 0 || held?.silent === true) && output.type === 'value' && state.crashed[node] !== true)
        return violation(`answers ${named(told)}, but never output stored for it.`);
      if (order > 0 && held !== undefined) state.replaced = true;
      site[told.key] = { key: told.key, value: told.value, stamp: told.stamp, ref };
      return state;
    },
  },
});

/** Once a site has reported a change as complete, it must have that entry from then on. */
function reported(state: Outputs, { node, ref }: Facts<GossipTypes>['output'], { id, stamp }: Updated): Outputs {
  const change = state.owed[node];
  const site = state.held[node];
  delete state.owed[node];
  if (change?.id !== id || site === undefined) return state; // see `stamps-rise`
  const { key, value } = change;
  const held = site[key];
  if (held !== undefined && compare(stamp, held.stamp, state.nodes) <= 0) return state; // also left to `stamps-rise`
  if (held !== undefined) state.replaced = true;
  site[key] = { key, value, stamp, ref, silent: true };
  return state;
}

type Updated = Extract<GossipOutput, { type: 'updated' }>;

interface Stamps extends Copies {
  /** By stamp: the first entry seen with it. */
  readonly used: { [stamp: string]: Held };
  /** By stamp: the update that was reported with it. */
  readonly given: { [stamp: string]: { readonly id: string; readonly ref: Ref } };
}

export const stampsRise = property<Stamps>({
  id: 'stamps-rise',
  rule:
    'A site outputs `updated` from the handler of an update. The stamp names the site, has never been issued ' +
    'before, and is later than the stamp of the entry that the site had for that key.',
  source: 'Demers et al. 1987, §1.1: a globally unique timestamp for every update',
  cause:
    'The stamp is just `now()`, although the clock may not advance between two updates, or may be behind the ' +
    'clock of the site whose entry is replaced; or a counter restarts after a crash.',
  lecture: 'the-database-and-its-stamps',
  kind: 'always',
  goal: 'a site updates a key whose entry came from another site',
  exercised: ({ replaced }) => replaced,
  initial: (context) => ({ ...copies(context), used: table(), given: table() }),
  on: {
    ...handlers<Change, Stamps>(
      (request, fact) => changeOf(request, fact),
      ({ id, ref }, fact) => {
        const because = `${fact.node} received update ${id}, but its handler returned without outputting updated.`;
        return new Violation(because, ref, fact.ref);
      },
    ),
    send: (state, fact) => first(entriesOf(fact.message), (entry) => usedTwice(state, entry, fact)) ?? state,
    output(state, fact) {
      const { node, ref } = fact;
      const output = fact.value;
      const change = state.owed[node];
      if (output.type === 'updated') {
        const { id, stamp } = output;
        delete state.owed[node];
        const violation = (because: string, before = change?.ref ?? ref) => new Violation(because, before, ref);
        if (change?.id !== id)
          return violation(
            `${node} reports update ${id} as complete, but that is not the request that it is handling.`,
          );
        if (stamp.site !== node)
          return violation(`${node} gives its update ${id} the stamp ${show(stamp)}, which names another site.`);
        const other = state.given[show(stamp)];
        if (other !== undefined)
          return violation(`The stamp ${show(stamp)} is assigned twice: to updates ${other.id} and ${id}.`, other.ref);
        state.given[show(stamp)] = { id, ref };
        return notLater(state, { key: change.key, value: change.value, stamp }, fact) ?? state;
      }
      const told = toldBy(fact);
      if (told === undefined) return state;
      const twice = usedTwice(state, told, fact);
      if (twice !== undefined) return twice;
      const site = state.held[node] ?? {};
      const held = site[told.key];
      const own = told.stamp.site === node && change?.key === told.key && change.value === told.value;
      if (own && held !== undefined && held.stamp.site !== node) state.replaced = true;
      const late = own ? notLater(state, told, fact) : undefined;
      site[told.key] = { key: told.key, value: told.value, stamp: told.stamp, ref };
      return late ?? state;
    },
  },
});

/** Checked in every storm of parts A to C. */
export const databaseRules = [nothingInvented, nothingRolledBack, stampsRise];

/** An update whose stamp comes before that of the entry it replaces. */
function notLater(
  { held, nodes }: Stamps,
  told: Told,
  { node, ref }: Facts<GossipTypes>['output'],
): Violation | undefined {
  const before = held[node]?.[told.key];
  if (before === undefined || compare(told.stamp, before.stamp, nodes) >= 0) return undefined;
  const because =
    `${node} gives ${named(told)} the stamp ${show(told.stamp)}, which is not later than ${show(before.stamp)} of ` +
    `its previous entry, ${named(before)}, so the update is lost.`;
  return new Violation(because, before.ref, ref);
}

/** Looks only at the site that issued the stamp, because others may have altered the entry (see `nothing-invented`). */
function usedTwice(
  { used }: Stamps,
  { key, value, stamp }: Told,
  { node, ref }: Facts<GossipTypes>['output'] | Facts<GossipTypes>['send'],
): Violation | undefined {
  if (stamp.site !== node) return undefined;
  used[show(stamp)] ??= { key, value, stamp, ref };
  const before = used[show(stamp)] as Held; // created above if it was missing
  if (before.key === key && before.value === value) return undefined;
  const because = `The stamp ${show(stamp)} is assigned twice: to ${named(before)} and to ${named({ key, value })}.`;
  return new Violation(because, before.ref, ref);
}
