/** Part B: what holds of every site's copy, however entries travel. */
import { type Facts, type NodeId, type Ref, typed, Violation } from '#course';
import type { GossipOutput } from '../messages.ts';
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
import type { GossipTypes } from './protocols.ts';

const { property } = typed<GossipTypes>();

interface Asked extends Omit<Change, 'id'> {
  readonly site: NodeId;
  /** The same value may be given to a key several times. */
  times: number;
  /** Those it was seen with. */
  readonly stamps: string[];
}

interface Origins {
  /** By site, key and value. */
  readonly asked: { [what: string]: Asked };
  /** By site: the change that it has yet to report as done. */
  readonly open: { [site: NodeId]: Change };
  spread: boolean;
}

const originOf = (site: NodeId, { key, value }: Pick<Told, 'key' | 'value'>) => JSON.stringify([site, key, value]);

export const nothingInvented = property<Origins>({
  id: 'nothing-invented',
  rule: 'Whatever a site stores, sends or answers is an update that the application asked for, with its key, value, site and one stamp.',
  source: 'Demers et al. 1987, §1.1: only the site of an update changes the database of its own accord',
  cause:
    'An entry is stamped again where it arrives; or key, value and stamp of different entries are mixed, or changed on the way or in the storage; or an empty copy answers with a value.',
  lecture: 'the-database-and-its-stamps',
  kind: 'always',
  goal: 'a site stores what was updated at another',
  exercised: ({ spread }) => spread,
  initial: () => ({ asked: table(), open: table(), spread: false }),
  on: {
    request(state, fact) {
      const change = changeOf(fact.request, fact);
      if (change === undefined) return state;
      state.open[fact.node] = change;
      const { key, value, ref } = change;
      const origin = originOf(fact.node, change);
      state.asked[origin] ??= { site: fact.node, key, value, ref, times: 0, stamps: [] };
      (state.asked[origin] as Asked).times++; // just made, if it was not there
      return state;
    },
    send: (state, fact) => first(entriesOf(fact.message), (entry) => foreign(state, entry, fact)) ?? state,
    output(state, fact) {
      const { node } = fact;
      const output = fact.value;
      const change = state.open[node];
      if (output.type === 'updated') {
        delete state.open[node];
        // Whose stamp it is, is for `stamps-rise`.
        if (change?.id !== output.id || output.stamp.site !== node) return state;
        return foreign(state, { key: change.key, value: change.value, stamp: output.stamp }, fact) ?? state;
      }
      const told = toldBy(fact);
      if (told === undefined) return state;
      if (told.stamp.site !== node) state.spread = true;
      return foreign(state, told, fact) ?? state;
    },
  },
});

const first = (entries: readonly Told[], violationOf: (entry: Told) => Violation | undefined): Violation | undefined =>
  entries.map(violationOf).find((found) => found !== undefined);

function foreign(
  { asked }: Origins,
  told: Told,
  { node, ref }: Facts<GossipTypes>['output'] | Facts<GossipTypes>['send'],
) {
  const { value, stamp } = told;
  const origin = asked[originOf(stamp.site, told)];
  if (origin === undefined) {
    const because = `${node} has ${named(told)} with stamp ${show(stamp)}, but nobody asked ${stamp.site} for that.`;
    const like = Object.values(asked).find((it) => value !== null && it.value === value);
    return new Violation(because, like?.ref ?? ref, ref);
  }
  const { stamps, times } = origin;
  if (stamps.includes(show(stamp))) return undefined;
  if (stamps.length < times) {
    stamps.push(show(stamp));
    return undefined;
  }
  const because = `${named(told)} was updated ${times === 1 ? 'once' : `${times} times`}, and has ${times === 1 ? 'two' : times + 1} stamps: ${stamps.join(', ')}, and at ${node} ${show(stamp)}.`;
  return new Violation(because, origin.ref, ref);
}

interface Held extends Told {
  readonly ref: Ref;
  /** Only `updated` has told of it so far. */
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
  rule: 'What a site outputs about a key (`stored`, `updated`, `value`) never has an earlier stamp than before, not even after a crash; and it outputs every change.',
  source: 'Demers et al. 1987, §1.1 and §1.3: a pair with a larger timestamp supersedes one with a smaller',
  cause:
    '`stored` or `updated` is output before the entry is in `storage`, or the entries are not read again after a crash; or an older entry overwrites a newer one that came before it; or two entries were given one stamp.',
  lecture: 'the-database-and-its-stamps',
  kind: 'always',
  goal: 'a site stores a later entry of a key in place of an earlier one',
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
      const broken = (because: string) => new Violation(`${node} ${because}`, held?.ref ?? ref, ref);
      if (told === undefined)
        return held === undefined
          ? state
          : broken(`answers that it has no ${output.key}; it had stored ${named(held)}.`);
      const order = held === undefined ? 1 : compare(told.stamp, held.stamp, state.nodes);
      if (held !== undefined && (order < 0 || (order === 0 && told.value !== held.value))) {
        const verb = output.type === 'stored' ? 'stores' : 'answers';
        const stamp =
          order < 0 ? `stamp ${show(held.stamp)}` : 'the same stamp: two entries with one stamp, see `stamps-rise`';
        return broken(
          `${verb} ${named(told)} with stamp ${show(told.stamp)}; it already had ${named(held)} with ${stamp}.`,
        );
      }
      if ((order > 0 || held?.silent === true) && output.type === 'value' && state.crashed[node] !== true)
        return broken(`answers ${named(told)}, and never output that it stored it.`);
      if (order > 0 && held !== undefined) state.replaced = true;
      site[told.key] = { key: told.key, value: told.value, stamp: told.stamp, ref };
      return state;
    },
  },
});

/** What a site has reported as done, it has from then on. */
function reported(state: Outputs, { node, ref }: Facts<GossipTypes>['output'], { id, stamp }: Updated): Outputs {
  const change = state.owed[node];
  const site = state.held[node];
  delete state.owed[node];
  if (change?.id !== id || site === undefined) return state; // see `stamps-rise`
  const { key, value } = change;
  const held = site[key];
  if (held !== undefined && compare(stamp, held.stamp, state.nodes) <= 0) return state; // there too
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
  rule: 'A site outputs `updated` in the handler of an update. The stamp names the site, was never given before, and is later than that of the entry that the site had for the key.',
  source: 'Demers et al. 1987, §1.1: a globally unique timestamp for every update',
  cause:
    'The stamp is `now()` alone, though the clock stands still between two updates, or is behind that of the site whose entry is replaced; or a counter begins again after a crash.',
  lecture: 'the-database-and-its-stamps',
  kind: 'always',
  goal: 'a site updates a key that it had from another site',
  exercised: ({ replaced }) => replaced,
  initial: (context) => ({ ...copies(context), used: table(), given: table() }),
  on: {
    ...handlers<Change, Stamps>(
      (request, fact) => changeOf(request, fact),
      ({ id, ref }, fact) => {
        const because = `${fact.node} was asked for update ${id}, and never output that it is done: its handler is over.`;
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
        const broken = (because: string, before = change?.ref ?? ref) => new Violation(because, before, ref);
        if (change?.id !== id)
          return broken(`${node} reports update ${id} as done; the application has not just asked for it.`);
        if (stamp.site !== node)
          return broken(`${node} gives its update ${id} the stamp ${show(stamp)}, of another site.`);
        const other = state.given[show(stamp)];
        if (other !== undefined)
          return broken(`The stamp ${show(stamp)} is given twice: to the updates ${other.id} and ${id}.`, other.ref);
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

/** Held in every storm of parts A to C. */
export const databaseRules = [nothingInvented, nothingRolledBack, stampsRise];

/** An update whose stamp comes before that of the entry which it replaces. */
function notLater(
  { held, nodes }: Stamps,
  told: Told,
  { node, ref }: Facts<GossipTypes>['output'],
): Violation | undefined {
  const before = held[node]?.[told.key];
  if (before === undefined || compare(told.stamp, before.stamp, nodes) >= 0) return undefined;
  const because = `${node} gives ${named(told)} the stamp ${show(told.stamp)}, which is not later than ${show(before.stamp)} of ${named(before)}, which it had: the update is lost.`;
  return new Violation(because, before.ref, ref);
}

/** By the words of the site that gives the stamp: others may have changed the entry, see `nothing-invented`. */
function usedTwice(
  { used }: Stamps,
  { key, value, stamp }: Told,
  { node, ref }: Facts<GossipTypes>['output'] | Facts<GossipTypes>['send'],
): Violation | undefined {
  if (stamp.site !== node) return undefined;
  used[show(stamp)] ??= { key, value, stamp, ref };
  const before = used[show(stamp)] as Held; // just made, if it was not there
  if (before.key === key && before.value === value) return undefined;
  const because = `The stamp ${show(stamp)} is given twice: to ${named(before)} and to ${named({ key, value })}.`;
  return new Violation(because, before.ref, ref);
}
