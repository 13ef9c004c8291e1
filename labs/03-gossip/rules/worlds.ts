/** What the worlds of public and hidden tests are made of: sites, requests, troubles, and the questions at the end. */
import {
  type Draw,
  type Environment,
  type Fault,
  type Json,
  type MessageFilter,
  type NodeId,
  type NodePlan,
  type PlannedWorld,
  type Step,
  steps,
  textsOf,
  typed,
  type Watch,
  type WorldPlan,
  within,
} from '#course';
import type { RumourOptions } from '../messages.ts';
import { promises } from './domain.ts';
import type { GossipTypes } from './protocols.ts';

const { environment } = typed<GossipTypes>();

export type Requests = NonNullable<WorldPlan['requests']>;
type Request = Requests[number];

export const sites = (ids: readonly NodeId[], options: Json = {}): NodePlan[] =>
  ids.map((id) => ({ id, role: 'site', options }));

// ── What a storm draws of the domain ────────────────────────────────────────────────────────────────────────────────

/** Mostly so many sites; but one run in eight has as many as there may be, which takes long, and some have only one. */
export function crowd(draw: Draw, from: number, to: number): NodeId[] {
  const size = draw.chance('crowd');
  const { sites, ids } = promises;
  const count = size < 0.05 ? sites.from : size < 0.17 ? sites.to : draw.integer(from, to, 'size');
  const drawn = textsOf(draw, ids, count, (place) => `n${place + 1}`, 'ids');
  // Their order is neither that of strings nor that of numbers.
  return drawn.sort((a, b) => draw.chance('place', a) - draw.chance('place', b));
}

/** A few keys; in one run of eight as many as there may be. */
export function someKeys(draw: Draw): string[] {
  const { manyKeys, keys } = promises;
  const count = draw.chance('keys') < 0.12 ? manyKeys.to : draw.integer(manyKeys.from, 4, 'keys');
  return textsOf(draw, keys, count, (place) => `k${place}`, 'keys');
}

/** One run in two has clocks that all show the same, and one in four a date. */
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

// ── What the application asks ───────────────────────────────────────────────────────────────────────────────────────

export const update = (at: number, node: NodeId, key: string, value: string, id = `u-${value}`): Request => ({
  at,
  node,
  request: { type: 'update', id, key, value },
});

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
 * Updates at random sites in [1, span): of every key at least one, and some at the same instant, so that stamps may be equal.
 * Values may come twice; one run in four has only two of them.
 */
export function updates(
  draw: Draw,
  nodes: readonly NodeId[],
  keys: readonly string[],
  count: number,
  span: number,
): Requests {
  const odd = Object.values(promises.values.forms);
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

// ── The same in scripts ─────────────────────────────────────────────────────────────────────────────────────────────

/** Now, whatever time the request names. */
export const ask = ({ node, request }: Request): Step => steps.ask(node, request);

/** `value` null: a death certificate. */
export const stores = (node: NodeId, value: string | null): Watch => steps.output(node, { type: 'stored', value });

export const storesItsOwn = (node: NodeId, value: string): Step =>
  steps.expect(stores(node, value), 10, `${node} was given ${value}, and did not output stored.`);

// ── Worlds ──────────────────────────────────────────────────────────────────────────────────────────────────────────

/**
 * What the application owes: questions at the end, cycles of the world, whatever a schedule depends on. A shrunk run leaves
 * out what a plan asks for, never this.
 */
export const owed = (requests: Requests): Environment<null> => ({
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
  environment: owed(requests),
});

interface Troubles {
  /** The length of a cycle, ms: all other times of the troubles are in proportion to it. */
  readonly period: number;
  /** At most so many. */
  readonly crashes: number;
  readonly partitions: number;
  /** They begin before this time, ms. */
  readonly before: number;
  /** What every site is asked for in the end, and when. */
  readonly keys: readonly string[];
  readonly askedAt: number;
}

/** Each run has its own mixture of lost, doubled and overtaken messages, crashes and cut links, until the world heals. */
export function troubled(draw: Draw, plan: Omit<WorldPlan, 'network'>, troubles: Troubles): PlannedWorld {
  const { period, keys, askedAt } = troubles;
  const ids = plan.nodes.map(({ id }) => id);
  const has = (kind: string) => draw.chance('has', kind) < 0.7;
  const filters: MessageFilter[] = [
    { chance: has('loss') ? draw.between(0.05, 0.3, 'loss') : 0, then: { kind: 'drop' } },
    { chance: has('doubles') ? 0.1 : 0, then: { kind: 'duplicate', copies: 1, spread: [0, 8 * period] } },
    { chance: has('overtaking') ? 0.1 : 0, then: { kind: 'reorder', by: [period / 2, 10 * period] } },
  ];
  // A status is read after a handler only, so a site needs one before it is observed: its last may be a whole cycle ago.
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
        ...times('crashes', troubles.crashes).map((i) => crash(draw, ids, i, troubles)),
        ...times('partitions', troubles.partitions).flatMap((i) => partition(draw, ids, i, troubles)),
      ],
    },
    environment: owed([...askAll(askedAt, ids, keys), ...wakeUps]),
  };
}

/** Inside a handler or between two. */
const crash = (draw: Draw, nodes: readonly NodeId[], i: number, { period, before }: Troubles): Fault => ({
  kind: 'crash',
  node: draw.pick(nodes, 'crash', i),
  at: draw.between(1, before, 'crash-at', i),
  ...(draw.chance('inside', i) < 0.7 ? { u: draw.chance('effects', i), waitMs: 6 * period } : {}),
  restartAfter: draw.between(period / 2, 15 * period, 'restart', i),
});

/** Into two sides, some of them one-way; none if all are on one side. */
function partition(draw: Draw, nodes: readonly NodeId[], i: number, { before }: Troubles): readonly Fault[] {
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

// ── Part C: worlds of rounds, where the messages of a cycle arrive before the next begins ───────────────────────────

/** One cycle, ms, where nothing else is said. */
export const period = 100;

/** A cycle has at most three messages in a row: pull, rumours, feedback. */
export const hop = (cycle: number) => [cycle / 100, cycle / 4] as const;

/** Push, feedback, counter, as in the paper's Table 1; cycles begun by the world. */
export const table1 = (k: number, changes: Partial<RumourOptions> = {}): RumourOptions => ({
  exchange: 'push',
  lose: { feedback: true, by: 'counter', k },
  cycles: 'world',
  period,
  antiEntropy: null,
  ...changes,
});

interface Rounds {
  /** The cycle under way. */
  readonly n: number;
  /** The last one with news. */
  readonly news: number;
  /** The sites that have stored something, the last one first. A chain, since arrays would be copied. */
  readonly storing: Chain;
}

type Chain = { readonly node: NodeId; readonly before: Chain } | null;

interface Cycles {
  readonly most: number;
  /** Cycles without news after which there are no more: by then nothing is hot. Default: any number. */
  readonly quiet?: number;
  /** A cycle begins at all sites, or only at those that store something: where sites push, the others have nothing to do. */
  readonly at?: 'all' | 'storing';
  /** One cycle, ms. */
  readonly each?: number;
}

/** Begins a cycle at all sites at one instant, again and again. */
export function rounds(
  nodes: readonly NodeId[],
  { most, quiet = most, at = 'all', each = period }: Cycles,
): Environment<Rounds> {
  const wake = [{ after: each, key: 'cycle' }];
  return environment<Rounds>({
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
