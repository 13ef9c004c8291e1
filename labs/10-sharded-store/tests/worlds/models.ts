/** The small worlds of the model checks. Timers and ticks come at any time in them, so they judge only safety. */
import { type Fallback, type ModelCheck, type NodeId, typed, unscored } from '#course';
import type { ClientRequest } from '../../messages.ts';
import { type Part, type StoreTypes, testsFor } from '../protocol.ts';
import { strictlySerializable } from '../rules/safety.ts';
import { storeNodes, storeOptions } from './nodes.ts';
import { inPhases } from './workload.ts';

interface StoreModel extends Pick<ModelCheck, 'id' | 'title'> {
  /** Each client's requests, in order. Shard a starts at g1, and b at g2. */
  readonly requests: { readonly [client: NodeId]: readonly ClientRequest[] };
  readonly hasFailover?: boolean;
}

type Counted = { readonly count: number; readonly hasCommitted: boolean };

/** Ends a path after this many facts of one kind. If a design cannot commit with so few, the search shows nothing. */
const atMost = (most: number, kind: 'timer' | 'deliver') =>
  typed<StoreTypes>().prune<Counted>({
    initial: () => ({ count: 0, hasCommitted: false }),
    on: {
      [kind]: (state: Counted) => ({ ...state, count: state.count + 1 }),
      output: (state, { value }) => (value.type === 'committed' ? { ...state, hasCommitted: true } : state),
    },
    when: ({ count }) => count > most,
    goal: { what: 'a transaction commits', reached: ({ hasCommitted }) => hasCommitted },
  });

/** In turn, they bound the states of designs with timestamps, with Lamport clocks, and with retried aborts. */
const fallbacks: readonly Fallback[] = [
  { restriction: 'with at most one timeout or tick', prunes: [atMost(1, 'timer')] },
  { restriction: 'without timeouts, ticks or duplicates', network: 'multiset', prunes: [atMost(0, 'timer')] },
  ...[14, 8].map(
    (messages): Fallback => ({
      restriction: `of up to ${messages} messages without timeouts, ticks or duplicates`,
      network: 'multiset',
      prunes: [atMost(0, 'timer'), atMost(messages, 'deliver')],
      bounds: { states: 80_000 },
    }),
  ),
];

export function storeModel(part: Part, { id, title, requests, hasFailover = false }: StoreModel): ModelCheck {
  const options = storeOptions({ a: 'g1', b: 'g2' }, 2);
  const phase = Object.entries(requests).flatMap(([node, list]) => list.map((request) => ({ node, request })));
  return testsFor(part, hasFailover).modelCheck({
    id,
    title: `${title}: every schedule`,
    nodes: storeNodes(options, Object.keys(requests), hasFailover),
    network: 'set',
    workload: inPhases([phase]),
    ...(hasFailover && { crashes: { most: 1, among: options.groups, betweenHandlers: true } }),
    properties: [unscored(strictlySerializable)],
    bounds: { states: 40_000 },
    fallbacks,
  });
}
