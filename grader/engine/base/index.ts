/**
 * Small utilities that any module may use: random draws (`draw.ts`), binary encoding (`bytes.ts`, `base64.ts`), the
 * event heap, grouping by key, units of time, and the `Codec` interface. They know nothing about worlds, labs or the
 * machine, so they also run in a browser.
 *
 * Add a utility here, in its own file, once two modules need it.
 */
export { fromBase64, toBase64 } from './base64.ts';
export { Malformed, Reader, Writer } from './bytes.ts';
export { type Codec, REFUSED } from './codec.ts';
export { type Draw, type DrawKey, type DrawSequence, drawFrom, finish, mix, mixText, unit } from './draw.ts';
export { groupBy } from './groups.ts';
export { Heap, type HeapItem } from './heap.ts';
export { isIterator } from './iterators.ts';
export { didYouMean, nearest } from './nearest.ts';
export { noSubstitutes, type Offer, type Substitutes, substitutesOf, type UnusualValue } from './substitutes.ts';
export {
  type Micros,
  type Millis,
  micros,
  millis,
  millisBetween,
  type OrPlain,
  showMs,
  toMicros,
  toMillis,
} from './time.ts';
