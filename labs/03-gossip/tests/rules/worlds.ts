/** Building blocks for the worlds of public and hidden tests: sites, requests, faults, and the final `get`s. */
import {
  type Draw,
  type Fault,
  type Instruction,
  type Json,
  type MessageFilter,
  type NodeId,
  type NodePlan,
  type PlannedWorld,
  script,
  textsOf,
  typed,
  type Watch,
  type Workload,
  type WorldPlan,
  within,
} from '#course';
import type { RumourOptions } from '../../messages.ts';
import { promises } from '../worlds/domain.ts';
import type { GossipTypes } from './protocols.ts';

const { workload } = typed<GossipTypes>();

export type Requests = NonNullable<WorldPlan['requests']>;
type Request = Requests[number];

export const sites = (ids: readonly NodeId[], options: Json = {}): NodePlan[] =>
  ids.map((id) => ({ id, role: 'site', options }));

// ── What storms draw from the domain ────────────────────────────────────────────────────────────────────────────────

/** Usually `from` to `to` sites. One run in eight has the maximum, which is slow, and some runs have only one. */
export function crowd(draw: Draw, from: number, to: number): NodeId[] {
  const size = draw.chance('crowd');
  const { sites, ids } = promises;
  const count = size < 0.05 ? sites.from : size < 0.17 ? sites.to : draw.integer(from, to, 'size');
  const drawn = textsOf(draw, ids, count, (place) => `n${place + 1}`, 'ids');
  return shuffled(draw, drawn);
}

/** In neither string order nor numeric order. */
export const shuffled = (draw: Draw, ids: readonly NodeId[], ...key: readonly number[]): NodeId[] =>
  draw.shuffleBy(ids, (id) => ['place', id, ...key]);

/** A few keys or, in one run in eight, forty. */
export function someKeys(draw: Draw): string[] {
  const { manyKeys, keys } = promises;
  const count = draw.chance('keys') < 0.12 ? 40 : draw.integer(manyKeys.from, 4, 'keys');
  return textsOf(draw, keys, count, (place) => `k${place}`, 'keys');
}

/** In half the runs all clocks agree. In a quarter of the runs they show a realistic date. */
export function withClocks(draw: Draw, nodes: readonly NodePlan[]): NodePlan[] {
  const { clock, difference, rate } = promises;
  const start = draw.chance('date') < 0.25 ? clock.to : clock.from;
  const differ = draw.chance('clocks') < 0.5;
  return nodes.map((node, i) => ({
    ...node,
    clock: {
      offset: start + (differ ? (i === 0 ? difference.from : within(draw, difference, 'offset', i)) : 0),
      rate: differ ? within(draw, rate, 'rate', i) / 1000 : 1,
    },
  }));
}

// ── What the application requests ───────────────────────────────────────────────────────────────────────────────────

export const update = (at: number, node: NodeId, key: string, value: string, id = `u-${value}`): Request => ({
  at,
  node,
  request: { type: 'update', id, key, value },
});

/** `count` updates of one key at one instant. Stamps that rise in steps of 1 end up that many ms ahead of the clock. */
export const burst = (at: number, node: NodeId, key: string, count: number): Requests =>
  Array.from({ length: count }, (_, i) => update(at, node, key, `v${i + 1}`, `u${i + 1}-${node}-${at}`));

export const deletion = (at: number, node: NodeId, key: string): Request => ({
  at,
  node,
  request: { type: 'delete', id: `d-${key}-${at}`, key },
});

export const cycle = (at: number, node: NodeId, n: number): Request => ({ at, node, request: { type: 'cycle', n } });

/** Every site is asked for every key. */
export const askAll = (at: number, nodes: readonly NodeId[], keys: readonly string[]): Requests =>
  nodes.flatMap((node) =>
    keys.map((key) => ({ at, node, request: { type: 'get', id: `g-${at}-${key}-${node}`, key } })),
  );

/**
 * Updates at random sites in [1, span). Every key is updated at least once, and some updates are simultaneous, so
 * stamps can tie. Values may repeat, and one run in four uses only two values.
 */
export function updates(
  draw: Draw,
  nodes: readonly NodeId[],
  keys: readonly string[],
  count: number,
  span: number,
): Requests {
  const odd = Object.values(promises.values.forms).map((it, i) => draw.unusual('value', it, `w${i + 1}`));
  const few = draw.chance('few values') < 0.25;
  let at = 1;
  return Array.from({ length: Math.max(count, keys.length) }, (_, i) => {
    if (draw.chance('twin', i) >= 0.3) at = draw.integer(1, span - 1, 'at', i);
    const isOdd = !few && draw.chance('odd', i) < 0.3;
    const value = isOdd ? draw.pick(odd, 'value', i) : `v${few ? draw.integer(1, 2, 'value', i) : i + 1}`;
    return update(at, draw.pick(nodes, 'site', i), keys[i] ?? draw.pick(keys, 'key', i), value, `u${i + 1}`);
  });
}

/** Updates of one key at each of these sites, every `each` ms, until the end. */
export const busy = (nodes: readonly NodeId[], each: number, until: number, key = 'x'): Requests =>
  Array.from({ length: Math.floor(until / each) - 1 }, (_, i) =>
    nodes.map((node) => update((i + 1) * each, node, key, `${node}-${i}`)),
  ).flat();

// ── The same, for scripts ───────────────────────────────────────────────────────────────────────────────────────────

/** Makes the request now, ignoring its `at`. */
export const ask = ({ node, request }: Request): Instruction => script.ask(node, request);

/** `value` null: a death certificate. */
export const stores = (node: NodeId, value: string | null): Watch => script.output(node, { type: 'stored', value });

export const storesItsOwn = (node: NodeId, value: string): Instruction =>
  script.expect(stores(node, value), 10, `${node} received an update with value ${value}, but did not output stored.`);

// ── Worlds ──────────────────────────────────────────────────────────────────────────────────────────────────────────

/**
 * Requests that a test depends on, such as the final `get`s and the world's cycles. Shrinking may remove a plan's
 * requests, but never these.
 */
export const owed = (requests: Requests): Workload<null> => ({
  init: () => ({ state: null, requests: requests.map(({ at, node, request }) => ({ node, after: at, request })) }),
});

/** Sites that exchange when the world says so, and a network that loses nothing. */
export const calm = (
  ids: readonly NodeId[],
  options: { readonly [name: string]: Json },
  plan: Partial<WorldPlan> & Pick<WorldPlan, 'until'>,
  requests: Requests = [],
): PlannedWorld => ({
  plan: { nodes: sites(ids, { cycles: 'world', period: 10, ...options }), network: { delay: 5 }, ...plan },
  workload: owed(requests),
});

interface FaultMix {
  /** The length of a cycle in ms. All other fault timings are proportional to it. */
  readonly period: number;
  /** Upper bounds. */
  readonly crashes: number;
  readonly partitions: number;
  /** Faults start before this time, in ms. */
  readonly before: number;
  /** What every site is asked for at the end, and when. */
  readonly keys: readonly string[];
  readonly askedAt: number;
}

/**
 * Each run has its own mix of lost, duplicated and reordered messages, crashes and cut links, until the world heals.
 */
export function faulty(draw: Draw, plan: Omit<WorldPlan, 'network'>, mix: FaultMix): PlannedWorld {
  const { period, keys, askedAt } = mix;
  const ids = plan.nodes.map(({ id }) => id);
  const has = (kind: string) => draw.chance('has', kind) < 0.7;
  const filters: MessageFilter[] = [
    { chance: has('loss') ? draw.between(0.05, 0.3, 'loss') : 0, then: { kind: 'drop' } },
    { chance: has('doubles') ? 0.1 : 0, then: { kind: 'duplicate', copies: 1, spread: [0, 8 * period] } },
    { chance: has('overtaking') ? 0.1 : 0, then: { kind: 'reorder', by: [period / 2, 10 * period] } },
  ];
  // A status is read only after a handler, and a site's last one may be a whole cycle ago, so wake it before observing
  // it.
  const wakeUps = (plan.observe ?? []).flatMap((at) => askAll(at - 1, ids, keys.slice(0, 1)));
  const times = (kind: string, most: number) => Array.from({ length: has(kind) ? most : 0 }, (_, i) => i);
  return {
    plan: {
      ...plan,
      network: {
        delay: [period / 20, (period * 2) / 5],
        filters: filters.filter(({ chance }) => chance !== 0),
      },
      faults: [
        ...times('crashes', mix.crashes).map((i) => crash(draw, ids, i, mix)),
        ...times('partitions', mix.partitions).flatMap((i) => partition(draw, ids, i, mix)),
      ],
    },
    workload: owed([...askAll(askedAt, ids, keys), ...wakeUps]),
  };
}

/** Inside a handler or between two. */
const crash = (draw: Draw, nodes: readonly NodeId[], i: number, { period, before }: FaultMix): Fault => ({
  kind: 'crash',
  node: draw.pick(nodes, 'crash', i),
  at: draw.between(1, before, 'crash-at', i),
  ...(draw.chance('inside', i) < 0.7 ? { u: draw.chance('effects', i), waitMs: 6 * period } : {}),
  restartAfter: draw.between(period / 2, 15 * period, 'restart', i),
});

/** A partition into two sides, sometimes one-way. Returns none if all sites fall on one side. */
function partition(draw: Draw, nodes: readonly NodeId[], i: number, { before }: FaultMix): readonly Fault[] {
  const left = nodes.filter((node) => draw.chance('side', i, node) < 0.5);
  const right = nodes.filter((node) => !left.includes(node));
  if (left.length === 0 || right.length === 0) return [];
  return [
    {
      kind: 'partition',
      at: draw.between(1, before, 'cut-at', i),
      for: draw.between(before / 10, before / 2, 'cut-for', i),
      sides: [left, right],
      oneWay: draw.chance('one-way', i) < 0.4,
    },
  ];
}

// ── Part C: worlds of rounds, where the messages of a cycle arrive before the next starts ───────────────────────────

/** The default length of a cycle, in ms. */
export const period = 100;

/** A cycle has at most three messages in a row: pull, rumours, feedback. */
export const hop = (cycle: number) => [cycle / 100, cycle / 4] as const;

/** A network in which only anti-entropy can spread an update. */
export const rumoursLost = { delay: 5, filters: [{ type: 'rumours', then: { kind: 'drop' } }] } as const;

/** Push, feedback, counter, as in the paper's Table 1; the world starts the cycles. */
export const table1 = (k: number, changes: Partial<RumourOptions> = {}): RumourOptions => ({
  exchange: 'push',
  lose: { feedback: true, by: 'counter', k },
  cycles: 'world',
  period,
  antiEntropy: null,
  ...changes,
});

interface Rounds {
  /** The current cycle. */
  readonly n: number;
  /** The last one with news. */
  readonly news: number;
  /** The sites that have stored something, latest first. A linked list, because an array would have to be copied. */
  readonly storing: Chain;
}

type Chain = { readonly node: NodeId; readonly before: Chain } | null;

interface Cycles {
  readonly most: number;
  /** Stop after this many cycles without news, by which time nothing is hot. Default: no limit. */
  readonly quiet?: number;
  /**
   * Whether a cycle starts at all sites, or only at those that have stored something. In push the others have nothing
   * to do.
   */
  readonly at?: 'all' | 'storing';
  /** One cycle, ms. */
  readonly each?: number;
}

/** Repeatedly starts a cycle, at the same instant at all sites. */
export function rounds(
  nodes: readonly NodeId[],
  { most, quiet = most, at = 'all', each = period }: Cycles,
): Workload<Rounds> {
  const wake = [{ after: each, key: 'cycle' }];
  return workload<Rounds>({
    init: () => ({ state: { n: 0, news: 0, storing: null }, wake }),
    onOutput(state, node, output) {
      if (output.type !== 'stored') return { state };
      return { state: { ...state, news: state.n, storing: { node, before: state.storing } } };
    },
    onTime(state) {
      if (state.n >= most || state.n - state.news > quiet) return { state };
      const n = state.n + 1;
      const storing = new Set<NodeId>();
      for (let link = state.storing; link !== null; link = link.before) storing.add(link.node);
      const beginning = at === 'all' ? nodes : [...storing];
      const requests = beginning.map((node) => ({ node, after: 0, request: { type: 'cycle', n } }));
      return { state: { ...state, n }, requests, wake };
    },
  });
}
