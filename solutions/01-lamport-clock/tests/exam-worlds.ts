/** The worlds of lab 01's exam. Students get this code, so no id or text in it may hint at an answer. */

import { type ChallengeWorld, type NodeId, type Ref, showName, typed, Violation } from '#course';
import * as clocks from '#lab/01-lamport-clock';

const { property, prune } = typed<clocks.MutexTypes>();

/** The lab's workload promises this, but in a challenge the player decides when each request arrives. */
const onlyHoldersRelease = prune<{ holder: NodeId | null; isOver: boolean }>({
  initial: () => ({ holder: null, isOver: false }),
  on: {
    output: (state, { node }) => ({ ...state, holder: node }),
    request: (state, { node, request }) =>
      request.type === 'release' ? { holder: null, isOver: state.holder !== node } : state,
  },
  when: ({ isOver }) => isOver,
});

interface RequestOrder {
  /** By process: the ids of the requests that happened before its next event. */
  readonly past: { [node: NodeId]: readonly string[] };
  /** By link: the sender's `past` for each message in flight, oldest first. */
  readonly inFlight: { [link: string]: (readonly string[])[] };
  readonly waiting: { [node: NodeId]: { readonly id: string; readonly past: readonly string[]; readonly ref: Ref } };
}

const union = (some: readonly string[] = [], others: readonly string[] = []) =>
  [...new Set([...some, ...others])].sort();

/**
 * `gc2-request-order` needs to know which send each delivery belongs to, and a model check does not say. On FIFO links
 * their order tells us.
 */
const requestOrder = property<RequestOrder>({
  id: clocks.gc2RequestOrder.id,
  class: 'safety',
  rule: clocks.gc2RequestOrder.rule,
  source: clocks.gc2RequestOrder.source,
  cause: 'Compare the two requests.',
  lecture: 'mutual-exclusion',
  kind: 'always',
  goal: 'a process requests the resource',
  exercised: ({ past }) => Object.keys(past).length > 0,
  initial: () => ({ past: {}, inFlight: {}, waiting: {} }),
  on: {
    request(state, { node, request: { type, id }, ref }) {
      if (type !== 'request') return state;
      state.waiting[node] = { id, past: state.past[node] ?? [], ref };
      state.past[node] = union(state.past[node], [id]);
      return state;
    },
    send(state, { node, to }) {
      const link = `${node} ${to}`;
      state.inFlight[link] = [...(state.inFlight[link] ?? []), state.past[node] ?? []];
      return state;
    },
    deliver(state, { node, from }) {
      state.past[node] = union(state.past[node], state.inFlight[`${from} ${node}`]?.shift());
      return state;
    },
    output(state, { node, value, ref }) {
      const past = state.waiting[node]?.past ?? [];
      delete state.waiting[node];
      for (const [other, earlier] of Object.entries(state.waiting)) {
        if (!past.includes(earlier.id)) continue;
        const because =
          `${node} is granted ${showName(value.id)} while ${other} still waits for ${showName(earlier.id)}, ` +
          `although request ${showName(earlier.id)} happened before request ${showName(value.id)}.`;
        return new Violation({ facts: [earlier.ref, ref] }, because);
      }
      return state;
    },
  },
});

/** For each id, a request and then its release. */
const turns = (node: NodeId, ...ids: string[]) =>
  ids.flatMap((id, turn) => [
    { at: 2 * turn, node, request: { type: 'request', id } },
    { at: 2 * turn + 1, node, request: { type: 'release', id } },
  ]);

/** A request that comes after the process's turns, and is never released. */
const lastRequest = (node: NodeId, id: string) => ({ at: 100, node, request: { type: 'request', id } });

/** The process requests the resource, and all the others acknowledge. */
const acquires = (node: NodeId, ...others: NodeId[]): string[] => [
  `request ${node}`,
  ...others.flatMap((other) => [`deliver ${node} ${other} request`, `deliver ${other} ${node} acknowledge`]),
];

const worldOf = (processes: number) =>
  ({
    protocol: clocks.mutexProtocol,
    nodes: clocks.processes(clocks.named(processes)),
    network: 'fifo',
    prunes: [onlyHoldersRelease],
    limits: 'a release only by a process that holds the resource',
  }) as const;

export const worlds: ChallengeWorld[] = [
  {
    ...worldOf(4),
    id: 'four-first-waits',
    requests: [...turns('p1', 'a'), lastRequest('p2', 'b')],
    opening: ['request p1', 'deliver p1 p3 request', 'deliver p1 p4 request'],
    goal: clocks.gc1OneHolder,
  },
  {
    ...worldOf(3),
    id: 'three-first-waits',
    requests: [...turns('p1', 'a'), ...turns('p3', 'b')],
    opening: ['request p1'],
    goal: clocks.gc1OneHolder,
  },
  {
    ...worldOf(2),
    id: 'two-first-holds',
    requests: [...turns('p1', 'a', 'c'), ...turns('p2', 'b', 'd')],
    opening: acquires('p1', 'p2'),
    goal: clocks.gc1OneHolder,
  },
  {
    ...worldOf(2),
    id: 'two-second-holds',
    requests: [...turns('p2', 'a', 'c'), ...turns('p1', 'b', 'd')],
    opening: [...acquires('p2', 'p1'), 'request p1'],
    goal: clocks.gc1OneHolder,
  },
  {
    ...worldOf(3),
    id: 'three-first-holds',
    requests: [...turns('p1', 'a', 'c'), ...turns('p2', 'b')],
    opening: acquires('p1', 'p2', 'p3'),
    goal: clocks.gc1OneHolder,
  },
  {
    ...worldOf(3),
    id: 'one-turn-each',
    requests: [...turns('p1', 'a'), ...turns('p2', 'b'), ...turns('p3', 'c')],
    opening: acquires('p1', 'p2', 'p3'),
    goal: clocks.gc1OneHolder,
  },
  {
    ...worldOf(3),
    id: 'three-idle',
    requests: [...turns('p1', 'a', 'c'), ...turns('p2', 'b')],
    goal: requestOrder,
  },
  {
    ...worldOf(3),
    id: 'three-after-a-turn',
    requests: [...turns('p3', 'a'), lastRequest('p3', 'b'), lastRequest('p1', 'c'), lastRequest('p2', 'd')],
    opening: [...acquires('p3', 'p1', 'p2'), 'request p3', 'deliver p3 p1 release'],
    limits: 'one request from each process, and no more releases',
    goal: requestOrder,
  },
];
