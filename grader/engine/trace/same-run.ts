/** Checks that a traced run is the one that was graded, without sending all of that to the guest. */
import { mixText } from '../base/draw.ts';
import type { HandlerEvent, TraceEvent } from './events.ts';
import { valueOfEffect } from './violation-data.ts';

/** For each handler: the number of its event, a hash of its node and its cause, and one of each of its effects. */
export type RunHashes = readonly (readonly [event: number, ...hashes: number[]])[];

/** The order of keys is no part of a value, and a transcript does not keep it. */
function hashOf(value: unknown): number {
  if (typeof value !== 'object' || value === null) return mixText(0, `${typeof value} ${value}`);
  return Object.entries(value).reduce(
    (sum, [key, it]) => (it === undefined ? sum : (sum + mixText(hashOf(it), key)) | 0),
    1,
  );
}

const hashesOfHandler = ({ node, cause, effects }: HandlerEvent): number[] => [
  hashOf([node, cause.kind]),
  ...effects.map((it) => hashOf([it.kind, 'to' in it && it.to, valueOfEffect(it)])),
];

export const hashesOf = (events: readonly TraceEvent[]): RunHashes =>
  events.flatMap((it) => (it.kind === 'handler' ? [[it.n, ...hashesOfHandler(it)] as const] : []));

/**
 * The number of the first event at which the traced run differs from the graded one; infinite if there is none. Either
 * run may end while a node waits for a slow write, so the last handler of a node need not have all of its effects.
 */
export function firstDifference(graded: RunHashes, traced: readonly HandlerEvent[]): number {
  const byNumber = new Map(traced.map((it) => [it.n, it]));
  const lastOfNodes = new Set(new Map(traced.map((it) => [it.node, it])).values());
  const differs = ([n, ...expected]: RunHashes[number]) => {
    const handler = byNumber.get(n);
    if (handler === undefined) return true;
    const found = hashesOfHandler(handler);
    if (found.length !== expected.length && !lastOfNodes.has(handler)) return true;
    return found.some((hash, place) => place < expected.length && hash !== expected[place]);
  };
  return graded.find(differs)?.[0] ?? Number.POSITIVE_INFINITY;
}
