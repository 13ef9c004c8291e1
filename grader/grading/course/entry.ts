/**
 * Safe access to records whose keys may come from a program, since every object inherits `toString` and `__proto__`.
 */
import { put } from '../../engine/base/key-order.ts';

/** `entries[key]`; undefined for inherited properties. */
export const own = <V>(
  entries: { readonly [key: string | number]: V } | undefined,
  key: string | number,
): V | undefined => (entries !== undefined && Object.hasOwn(entries, key) ? entries[key] : undefined);

/** The entry for this key. If there is none yet, `first` becomes the entry. For the states of properties. */
export function entry<V>(entries: { [key: string | number]: V }, key: string | number, first: V): V {
  if (!Object.hasOwn(entries, key)) put(entries, `${key}`, first);
  return entries[key] as V; // just found or created
}
