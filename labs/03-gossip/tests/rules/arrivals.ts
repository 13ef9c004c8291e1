/** Mail and rumours may come only once, so a site cannot afford to ignore them. Contents come again. */
import { type NodeId, type Ref, type Rule, typed, Violation, violationKind } from '#course';
import type { GossipOutput } from '../../messages.ts';
import type { GossipTypes } from '../protocol.ts';
import { type EntryAt, entriesOf, named, ruleOf, show, stamped, type Told, table } from './entries.ts';

/** How long a site may take to store what has arrived, in µs. */
const delayMax = 10_000;

interface Arrivals {
  /** By site and key: the latest entry that has arrived. */
  readonly sites: { readonly [site: NodeId]: { [key: string]: Told & { readonly at: number; readonly ref: Ref } } };
  /** By key and site: the latest time that it has output. Losing that entry again is left to `nothing-rolled-back`. */
  readonly reached: { [where: string]: number };
  exercised: boolean;
}

type Answer = Extract<GossipOutput, { type: 'value' }>;

/** The entry is the one that arrived, and `answer` is what the site has instead. */
export const newsIgnored = violationKind(({ node, answer, ...arrived }: EntryAt & { answer: Answer }) => {
  const has = `${named(answer)}${answer.stamp === null ? '' : ` with stamp ${show(answer.stamp)}`}`;
  return `${node} received ${stamped(arrived)}, but now has ${has}.`;
});

/** The argument is the liveness rule that depends on this. */
export const newsIsStored = (rule: Rule) =>
  typed<GossipTypes>().property<Arrivals>({
    ...ruleOf(rule),
    kind: 'always',
    goal: 'a site answers a get for a key that it has been sent',
    exercised: ({ exercised }) => exercised,
    initial: ({ nodes }) => ({
      sites: Object.fromEntries(nodes.map((node) => [node, table()])),
      reached: table(),
      exercised: false,
    }),
    on: {
      deliver(state, { node, message, at, ref }) {
        const site = state.sites[node] ?? {};
        for (const { key, value, stamp } of message.type === 'contents' ? [] : entriesOf(message))
          if (stamp.time > (site[key]?.stamp.time ?? -1)) site[key] = { key, value, stamp, at, ref };
        return state;
      },
      crash(state, { node, at }) {
        const site = state.sites[node] ?? {};
        for (const arrived of Object.values(site)) if (at - arrived.at <= delayMax) delete site[arrived.key];
        return state;
      },
      output(state, { node, value: output, at, ref }) {
        if (output.type === 'updated') return state;
        const where = `${output.key} ${node}`;
        const reached = Math.max(state.reached[where] ?? -1, output.stamp?.time ?? -1);
        state.reached[where] = reached;
        if (output.type === 'stored') return state;
        const arrived = state.sites[node]?.[output.key];
        if (arrived === undefined || at - arrived.at <= delayMax) return state;
        state.exercised = true;
        if (reached >= arrived.stamp.time) return state;
        const { key, value, stamp } = arrived;
        const expected = { atLeast: stamp.time };
        return new Violation(
          { facts: [arrived.ref, ref], subject: { kind: 'output', path: ['stamp', 'time'], expected } },
          newsIgnored({ node, key, value, stamp, answer: output }),
        );
      },
    },
  });
