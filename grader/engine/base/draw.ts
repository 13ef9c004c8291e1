/**
 * Stateless random draws. Each draw is a hash of (seed, purpose, identity), so adding a draw in one place does not
 * change any other. Uses only 32-bit arithmetic, which is identical on every JavaScript engine.
 */
import { noSubstitutes, type Substitutes } from './substitutes.ts';

/** Folds one integer (taken modulo 2³²) into a hash. Murmur3's mixing step. */
export function mix(hash: number, value: number): number {
  let k = Math.imul(value, 0xcc9e2d51);
  k = (k << 15) | (k >>> 17);
  const h = hash ^ Math.imul(k, 0x1b873593);
  return (Math.imul((h << 13) | (h >>> 19), 5) + 0xe6546b64) | 0;
}

/** Murmur3's finaliser: every input bit affects every output bit. Result: 0 … 2³²−1. */
export function finish(hash: number): number {
  let h = hash ^ (hash >>> 16);
  h = Math.imul(h, 0x85ebca6b);
  h ^= h >>> 13;
  h = Math.imul(h, 0xc2b2ae35);
  return (h ^ (h >>> 16)) >>> 0;
}

/** Folds a string, by UTF-16 code units. */
export function mixText(hash: number, text: string): number {
  let h = mix(hash, text.length);
  for (let i = 0; i < text.length; i++) h = mix(h, text.charCodeAt(i));
  return h;
}

/** A finished hash as a number in [0, 1). */
export const unit = (hash: number): number => hash / 0x1_0000_0000;

export type DrawKey = string | number;

/** The random draws that generate a suite's worlds. A draw's key names its purpose and, within a list, its index. */
export interface Draw extends Substitutes {
  /** In [0, 1). */
  chance(...key: DrawKey[]): number;
  /** An integer in [from, to]. */
  integer(from: number, to: number, ...key: DrawKey[]): number;
  /** In [from, to), a multiple of 0.001. */
  between(from: number, to: number, ...key: DrawKey[]): number;
  pick<const T>(list: readonly T[], ...key: DrawKey[]): T;
  /** True with this probability, 0 to 1. */
  happens(probability: number, ...key: DrawKey[]): boolean;
  /** True with probability 1 / n. */
  oneIn(n: number, ...key: DrawKey[]): boolean;
  /** A copy in random order. */
  shuffle<T>(list: readonly T[], ...key: DrawKey[]): T[];
  /** Like `shuffle`, with a key for each item. Adding an item then leaves the others in the same order. */
  shuffleBy<T>(list: readonly T[], keyOf: (item: T, index: number) => DrawKey[]): T[];
  /** Starts a sequence of draws under this key. */
  sequence(...key: DrawKey[]): DrawSequence;
}

/** Its draws are numbered, so they need no keys. In return, adding or moving a draw changes all that follow it. */
export interface DrawSequence extends Draw {
  /** Starts again under another key, so that what follows does not depend on how much was drawn before. */
  restart(...key: DrawKey[]): void;
}

/** Cached hashes of the few words that occur in keys. */
const words = new Map<string, number>();

function wordHash(word: string): number {
  let hash = words.get(word);
  if (hash === undefined) {
    hash = mixText(0, word);
    if (words.size < 10_000) words.set(word, hash);
  }
  return hash;
}

export function drawFrom(seed: number, substitutes = noSubstitutes): Draw {
  const root = mixText(mix(0, seed), 'suite');
  return drawOf(substitutes, (key) => {
    let h = root;
    for (let i = 0; i < key.length; i++) {
      const part = key[i] as DrawKey; // i < length
      // The salt distinguishes a number from a word that hashes to it.
      h = typeof part === 'string' ? mix(h, wordHash(part)) : mix(mix(h, part), 0x9e3779b9);
    }
    return unit(finish(h));
  });
}

/** Gives a key its number in [0, 1). */
type Source = (key: readonly DrawKey[]) => number;

/** No method uses `this`, so callers may destructure them. */
function drawOf(substitutes: Substitutes, draw: Source): Draw {
  const shuffleBy: Draw['shuffleBy'] = (list, keyOf) =>
    list
      .map((item, i) => ({ item, rank: draw(keyOf(item, i)) }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ item }) => item);
  return {
    unusual: substitutes.unusual,
    reducible: substitutes.reducible,
    chance: (...key) => draw(key),
    integer: (from, to, ...key) => from + Math.floor(draw(key) * (to - from + 1)),
    between: (from, to, ...key) => Math.floor((from + draw(key) * (to - from)) * 1000) / 1000,
    pick: (list, ...key) => {
      if (list.length === 0) throw new Error(`draw.pick(${key.join(', ')}): the list is empty.`);
      return list[Math.floor(draw(key) * list.length)]!; // the index is below the length
    },
    happens: (probability, ...key) => draw(key) < probability,
    oneIn: (n, ...key) => draw(key) < 1 / n,
    shuffle: (list, ...key) => shuffleBy(list, (_, i) => [...key, i]),
    shuffleBy,
    sequence: (...key) => sequenceOf(substitutes, draw, key),
  };
}

function sequenceOf(substitutes: Substitutes, draw: Source, firstKey: readonly DrawKey[]): DrawSequence {
  let prefix = firstKey;
  let count = 0;
  return {
    ...drawOf(substitutes, (key) => draw([...prefix, count++, ...key])),
    restart(...key) {
      prefix = key;
      count = 0;
    },
  };
}
