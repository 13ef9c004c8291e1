/** Part B: which entries one exchange must deliver, and which it must not. */
import { type NodeId, Overdue, type Ref, sharedOptions, showName, typed, Violation, violationKind } from '#course';
import type { Exchange } from '../../messages.ts';
import type { ExchangeTypes } from '../protocol.ts';
import { compare, type EntryAt, stamped, type Told, table } from './entries.ts';
import { exchangeDirection } from './exchanges.ts';

interface Started {
  readonly starter: NodeId;
  readonly ref: Ref;
}

interface Directions {
  readonly nodes: readonly NodeId[];
  readonly exchange: Exchange;
  /** By site and key: what it last stored. */
  readonly held: { readonly [site: NodeId]: { [key: string]: Told } };
  started: Started | null;
}

interface Travel extends EntryAt {
  readonly starter: NodeId;
  readonly exchange: Exchange;
}

const travelsBackwards = violationKind(
  ({ starter, exchange, node, ...told }: Travel) =>
    `${starter} was asked to ${exchange}, but ${stamped(told)} travelled to ${node}.`,
);
const differenceRemains = violationKind(
  ({ starter, exchange, node, ...told }: Travel) =>
    `${starter} was asked to start an exchange (${exchange}), but ${node} did not store ${stamped(told)}.`,
);

const receives = (exchange: Exchange, { starter }: Started, node: NodeId): boolean =>
  exchange !== (node === starter ? 'push' : 'pull');

/** An entry that the other site has, and that this one should have taken. */
function missingAt({ nodes, exchange, held }: Directions, node: NodeId): Told | undefined {
  const offered = nodes.flatMap((site) => Object.values(held[site] ?? {}));
  return offered.find(({ key, stamp }) => {
    const own = held[node]?.[key]?.stamp;
    if (own === undefined || own.time < stamp.time) return true;
    // A design may break ties in its own way, so only an exchange in both directions is sure to carry the winner.
    return exchange === 'push-pull' && compare(stamp, own, nodes) > 0;
  });
}

/** For calm worlds of two sites, in which the updates come first, then one exchange, and gets when that is over. */
export const oneExchangeResolves = typed<ExchangeTypes>().property<Directions>({
  ...exchangeDirection,
  kind: 'always',
  goal: 'a site starts an exchange',
  exercised: ({ started }) => started !== null,
  initial: (context) => ({
    nodes: context.nodes,
    exchange: sharedOptions(context).exchange,
    held: Object.fromEntries(context.nodes.map((node) => [node, table<Told>()])),
    started: null,
  }),
  on: {
    request(state, { node, request, ref }) {
      if (request.type === 'cycle') state.started = { starter: node, ref };
      const { exchange, started } = state;
      if (request.type !== 'get' || started === null || !receives(exchange, started, node)) return state;
      const missing = missingAt(state, node);
      if (missing === undefined) return state;
      return new Overdue(
        {
          nodes: [node],
          must: `learn the latest entry for ${showName(missing.key)}`,
          absent: { kind: 'output', pattern: { type: 'stored', ...missing } },
          since: started.ref,
        },
        differenceRemains({ ...missing, node, exchange, starter: started.starter }),
      );
    },
    output(state, { node, value: output, ref }) {
      if (output.type !== 'stored') return state;
      const { exchange, held, nodes, started } = state;
      const told = { key: output.key, value: output.value, stamp: output.stamp };
      (held[node] ?? {})[told.key] = told;
      // A site's own entry has not travelled, even if the site reports it late or again.
      if (started === null || receives(exchange, started, node) || told.stamp.site === node) return state;
      // One site sends the entry and the other stores it, so either can be at fault.
      return new Violation(
        { facts: [started.ref, ref], nodes },
        travelsBackwards({ ...told, node, exchange, starter: started.starter }),
      );
    },
  },
});
