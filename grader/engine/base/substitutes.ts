/**
 * Lets a test say which of its values have simpler substitutes. A graded run always gets the value itself. The shrinker
 * asks for a substitute with a choice, and the test then builds its world from that:
 *
 *     unusual key "__proto__"   'ordinary'   the test's ordinary value stands in for this one
 *     size servers              3            one of the smaller sizes that the test lists
 *
 * A choice can only select what the test offers, so every world is one that the test's author has allowed.
 */
import type { Json } from '#contract';

/** Neither method draws anything, so adding a call changes no graded run. */
export interface Substitutes {
  /**
   * Returns `value`, or `ordinary` in a shrunk run. `what` is a noun for the report: "key", "first term". The world
   * must be legal whichever values are replaced, and should otherwise stay the same.
   */
  unusual<T extends string | number>(what: string, value: T, ordinary: T): T;
  /** Returns `size`, or in a shrunk run a smaller one of `allowed`. `what` must be unique among a world's sizes. */
  reducible(what: string, size: number, allowed: readonly number[]): number;
}

export type UnusualValue = { readonly what: string; readonly value: string | number };

/** A value that a run has used although it has a substitute. */
export type Offer = { readonly identity: string } & (
  | ({ readonly kind: 'unusual' } & UnusualValue)
  /** In increasing order. */
  | { readonly kind: 'size'; readonly smaller: readonly number[] }
);

export const noSubstitutes: Substitutes = { unusual: (_, value) => value, reducible: (_, size) => size };

/** `onOffer` may be called many times for the same value. */
export function substitutesOf(
  choices: readonly { readonly identity: string; readonly deviation: Json }[],
  onOffer?: (offer: Offer) => void,
): Substitutes {
  if (choices.length === 0 && onOffer === undefined) return noSubstitutes;
  const chosen = new Map(choices.map(({ identity, deviation }) => [identity, deviation]));
  return {
    unusual(what, value, ordinary) {
      const identity = `unusual ${what} ${JSON.stringify(value)}`;
      if (value === ordinary || chosen.get(identity) === 'ordinary') return ordinary;
      onOffer?.({ kind: 'unusual', identity, what, value });
      return value;
    },
    reducible(what, size, allowed) {
      const identity = `size ${what}`;
      const smaller = [...new Set(allowed)].filter((it) => it < size).sort((a, b) => a - b);
      const wanted = smaller.find((it) => it === chosen.get(identity));
      if (wanted === undefined && smaller.length > 0) onOffer?.({ kind: 'size', identity, smaller });
      return wanted ?? size;
    },
  };
}
