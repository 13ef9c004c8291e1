/** What the application requests of the sites. Times are in ms. */
import type { Draw, NodeId, Workload, WorldPlan } from '#course';
import { promises } from './domain.ts';

export type Requests = NonNullable<WorldPlan['requests']>;
type Request = Requests[number];

export const update = (at: number, node: NodeId, key: string, value: string, id = `u-${value}`): Request => ({
  at,
  node,
  request: { type: 'update', id, key, value },
});

/** `count` updates of one key at one instant. Stamps that each rise by 1 end up that many ms ahead of the clock. */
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

/**
 * Requests that a test depends on, such as the final `get`s and the world's cycles. Shrinking may remove a plan's
 * requests, but never these.
 */
export const owed = (requests: Requests): Workload<null> => ({
  init: () => ({ state: null, requests: requests.map(({ at, node, request }) => ({ node, after: at, request })) }),
});
