/**
 * Units of time, as types. Facts count in microseconds, but plans, options and sentences in milliseconds. At run time
 * both are plain numbers.
 *
 * Arithmetic drops the unit: `a.at - b.at` is a `number`. So whatever wants a unit refuses plain numbers too, and
 * `millisBetween` subtracts without losing it.
 */
declare const unit: unique symbol;

export type Micros = number & { readonly [unit]: 'microseconds' };
export type Millis = number & { readonly [unit]: 'milliseconds' };

/** A `T` or a plain number, but not the other unit: for times that come as JSON, such as options and saved events. */
export type OrPlain<T extends Micros | Millis> = number & { readonly [unit]?: T[typeof unit] };

/** Declares that a plain number, such as an option, is in milliseconds. */
export const millis = (time: OrPlain<Millis>): Millis => time as Millis;

/** Declares that a plain number, such as a sum of times of facts, is in microseconds. */
export const micros = (time: OrPlain<Micros>): Micros => time as Micros;

export const toMillis = (time: Micros): Millis => (time / 1000) as Millis;

/** Rounds to a whole microsecond. */
export const toMicros = (time: OrPlain<Millis>): Micros => Math.round(time * 1000) as Micros;

/** The time from one fact to another. */
export const millisBetween = (from: Micros, to: Micros): Millis => ((to - from) / 1000) as Millis;

/** Rounds to a whole millisecond, unless the time is shorter than that: `1239 ms`, `0.25 ms`. */
export const showMs = (time: Millis): string => `${time < 1 ? toMillis(toMicros(time)) : Math.round(time)} ms`;
