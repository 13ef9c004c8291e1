/** Every entry that a site stores or sends comes from a real update. */
import { causeOf, entry, firstOf, type NodeId, type Ref, showName, typed, Violation, violationKind } from '#course';
import type { Stamp } from '../../messages.ts';
import { entryAltered } from '../causes/database.ts';
import type { Run } from '../causes/run.ts';
import { type GossipTypes, isScripted } from '../protocol.ts';
import {
  type Change,
  changeOf,
  type EntryAt,
  entriesOf,
  isSame,
  named,
  partOf,
  show,
  stamped,
  type Telling,
  type Told,
  table,
  toldBy,
} from './entries.ts';

const { property } = typed<GossipTypes>();

interface Asked extends Omit<Change, 'id'> {
  readonly site: NodeId;
  /** The same value may be assigned to a key several times. */
  times: number;
  /** The stamps that it has been seen with. */
  readonly stamps: Stamp[];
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

const hasStamp = ({ stamps }: Asked, stamp: Stamp): boolean => stamps.some((it) => isSame(it, stamp));

const neverRequested = violationKind(
  (it: EntryAt) => `${it.node} has ${stamped(it)}, but no such update was requested at ${it.stamp.site}.`,
);

/** `stamps`: one for each time that the change was requested. */
const restamped = violationKind(({ node, key, value, stamp, stamps }: EntryAt & { stamps: readonly Stamp[] }) => {
  const made = value === null ? `${showName(key)} was deleted` : `${named({ key, value })} was updated`;
  const [often, count] = stamps.length === 1 ? ['once', 'two'] : [`${stamps.length} times`, stamps.length + 1];
  return (
    `${made} ${often} at ${stamp.site}, but has ${count} stamps: ` +
    `${stamps.map(show).join(', ')}, and at ${node} ${show(stamp)}.`
  );
});

export const nothingInvented = property<Origins>({
  id: 'nothing-invented',
  class: 'safety',
  isGuarantee: true,
  rule:
    'A site stores, sends and returns only updates that the application requested, each with its key, value, site ' +
    'and a single stamp.',
  source: 'Demers et al. 1987, §1.1: only the site where an update is made initiates a change to the database',
  cause: [causeOf<EntryAt, Run>([neverRequested, restamped], entryAltered)],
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
        if (!hasStamp(asked, told.stamp)) asked.times = asked.stamps.push(told.stamp);
      }
      return state;
    },
    send: (state, fact) => firstOf(entriesOf(fact.message), (told) => foreign(state, told, fact)) ?? state,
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

function foreign({ asked }: Origins, told: Told, fact: Telling): Violation | undefined {
  const { key, value, stamp } = told;
  const { node, ref } = fact;
  const origin = asked[originOf(stamp.site, told)];
  if (origin === undefined) {
    const like = Object.values(asked).find((it) => value !== null && it.value === value);
    // Any of the key, the value and the site may be the field that is wrong.
    return new Violation(
      { facts: [like?.ref ?? ref, ref], subject: partOf(fact, told) },
      neverRequested({ node, key, value, stamp }),
    );
  }
  const { stamps, times } = origin;
  if (hasStamp(origin, stamp)) return undefined;
  if (stamps.length < times) {
    // A copy, so that the order of the program's fields does not tell two states apart.
    stamps.push({ time: stamp.time, site: stamp.site });
    return undefined;
  }
  return new Violation(
    { facts: [origin.ref, ref], subject: { ...partOf(fact, told, 'stamp'), expected: { oneOf: stamps } } },
    restamped({ node, key, value, stamp, stamps }),
  );
}
