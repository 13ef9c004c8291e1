/** The sites of a world, and what storms draw about them: their ids, their clocks and their keys. */
import { type Draw, type Json, type NodeId, type NodePlan, textsOf, within } from '#course';
import { promises } from './domain.ts';

export const sites = (ids: readonly NodeId[], options: Json = {}): NodePlan[] =>
  ids.map((id) => ({ id, role: 'site', options }));

/** Usually `from` to `to` sites. One run in eight has the maximum, which is slow, and some runs have only one. */
export function crowd(draw: Draw, from: number, to: number): NodeId[] {
  const size = draw.chance('crowd');
  const { sites, ids } = promises;
  const count = size < 0.05 ? sites.from : size < 0.17 ? sites.to : draw.integer(from, to, 'size');
  const drawn = textsOf(draw, ids, count, (index) => `n${index + 1}`, 'ids');
  return shuffled(draw, drawn);
}

/** In neither string order nor numeric order. */
export const shuffled = (draw: Draw, ids: readonly NodeId[], ...key: readonly number[]): NodeId[] =>
  draw.shuffleBy(ids, (id) => ['place', id, ...key]);

/** A few keys or, in one run in eight, forty. */
export function someKeys(draw: Draw): string[] {
  const { manyKeys, keys } = promises;
  const count = draw.chance('keys') < 0.12 ? 40 : draw.integer(manyKeys.from, 4, 'keys');
  return textsOf(draw, keys, count, (index) => `k${index}`, 'keys');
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
