/** The printer cannot read an iterator without using it up, so `console.log(map.keys())` gets an array instead. */

const prototypes: ReadonlySet<unknown> = new Set([Array.prototype, Map.prototype, Set.prototype]);

/** Stands in for `collection` in that call. Only a built-in method is certain to return an iterator that is new. */
export function listable(collection: unknown, method: 'entries' | 'keys' | 'values'): unknown {
  if (!collection || !prototypes.has(Object.getPrototypeOf(collection)) || Object.hasOwn(collection, method))
    return collection;
  return { [method]: () => [...(collection as Set<unknown>)[method]()] };
}
