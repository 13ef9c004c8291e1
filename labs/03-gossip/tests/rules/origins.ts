/** Every entry that a site stores or sends comes from a real update. */
import { entry, type Facts, type NodeId, type Ref, showName, typed, Violation } from '#course';
import { entryAltered } from '../causes/database.ts';
import { finding } from '../causes/run.ts';
import { type GossipTypes, isScripted } from '../protocol.ts';
import { type Change, changeOf, entriesOf, named, show, type Told, table, toldBy } from './entries.ts';

const { property } = typed<GossipTypes>();

interface Asked extends Omit<Change, 'id'> {
  readonly site: NodeId;
  /** The same value may be assigned to a key several times. */
  times: number;
  /** The stamps that it has been seen with. */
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

const askedOf = ({ asked }: Origins, site: NodeId, { key, value }: Pick<Told, 'key' | 'value'>, ref: Ref): Asked =>
  entry(asked, originOf(site, { key, value }), { site, key, value, ref, times: 0, stamps: [] });

export const nothingInvented = property<Origins>({
  id: 'nothing-invented',
  class: 'safety',
  isGuarantee: true,
  rule:
    'A site stores, sends and returns only updates that the application requested, each with its key, value, site ' +
    'and a single stamp.',
  source: 'Demers et al. 1987, §1.1: only the site where an update is made initiates a change to the database',
  cause: [finding(entryAltered)],
  lecture: 'the-database-and-its-stamps',
  kind: 'always',
  goal: 'a site stores an update that was made at another',
  exercised: ({ spread }) => spread,
  initial: () => ({ asked: table(), open: table(), spread: false }),
  on: {
    request(state, fact) {
      const change = changeOf(fact.request, fact);
      if (change === undefined) return state;
      state.open[fact.node] = change;
      askedOf(state, fact.node, change, change.ref).times++;
      return state;
    },
    deliver(state, { from, message, ref }) {
      // What a scripted site sends stands for an update that was requested there.
      for (const told of isScripted(from) ? entriesOf(message) : []) {
        const asked = askedOf(state, told.stamp.site, told, ref);
        if (!asked.stamps.includes(show(told.stamp))) asked.times = asked.stamps.push(show(told.stamp));
      }
      return state;
    },
    send: (state, fact) => first(entriesOf(fact.message), (told) => foreign(state, told, fact)) ?? state,
    output(state, fact) {
      const { node } = fact;
      const output = fact.value;
      const change = state.open[node];
      if (output.type === 'updated') {
        delete state.open[node];
        // `stamps-rise` checks which site the stamp names.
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

export const first = (
  entries: readonly Told[],
  violationOf: (told: Told) => Violation | undefined,
): Violation | undefined => entries.map(violationOf).find((found) => found !== undefined);

function foreign(
  { asked }: Origins,
  told: Told,
  { node, ref }: Facts<GossipTypes>['output'] | Facts<GossipTypes>['send'],
) {
  const { value, stamp } = told;
  const origin = asked[originOf(stamp.site, told)];
  if (origin === undefined) {
    const has = `${node} has ${named(told)} with stamp ${show(stamp)}`;
    const because = `${has}, but no such update was requested at ${stamp.site}.`;
    const like = Object.values(asked).find((it) => value !== null && it.value === value);
    return new Violation({ facts: [like?.ref ?? ref, ref] }, because);
  }
  const { stamps, times } = origin;
  if (stamps.includes(show(stamp))) return undefined;
  if (stamps.length < times) {
    stamps.push(show(stamp));
    return undefined;
  }
  const made = told.value === null ? `${showName(told.key)} was deleted` : `${named(told)} was updated`;
  const because =
    `${made} ${times === 1 ? 'once' : `${times} times`} at ${stamp.site}, but has ` +
    `${times === 1 ? 'two' : times + 1} stamps: ${stamps.join(', ')}, and at ${node} ${show(stamp)}.`;
  return new Violation({ facts: [origin.ref, ref] }, because);
}
