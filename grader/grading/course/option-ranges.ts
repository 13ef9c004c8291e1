/** The values that an option of a real cluster may take, so that a program never gets one that it cannot work with. */
import type { Json } from '#contract';
import type { Range } from './domain.ts';

type Options = { readonly [name: string]: Json };

export interface OptionRange {
  /** Completes "It must be …". */
  readonly allowed: string;
  /** `options`: all options of the node, after the user's changes. */
  readonly accepts: (value: Json, options: Options) => boolean;
}

/** They are checked in order, so list an option before those whose range depends on it. */
export type OptionRanges = { readonly [name: string]: OptionRange };

type Bounds = Pick<Range, 'from' | 'to' | 'unit'>;

const isWithin = (value: Json, from: number, to: number): boolean =>
  typeof value === 'number' && value >= from && value <= to;

/** The usual kinds of range. An entry of the lab's domain will do as `Bounds`. */
export const allow = {
  /** As in a domain, the range contains only integers if both of its ends are integers. */
  between({ from, to, unit }: Bounds): OptionRange {
    const isWhole = Number.isInteger(from) && Number.isInteger(to);
    return {
      allowed: `${isWhole ? 'a whole number' : 'a number'} from ${from} to ${to}${unit ? ` (${unit})` : ''}`,
      accepts: (value) => isWithin(value, from, to) && (!isWhole || Number.isInteger(value)),
    };
  },

  /** A multiple of another option, such as 2 to 5 times `period`. */
  times: (name: string, { from, to }: Bounds): OptionRange => ({
    allowed: `${from} to ${to} times ${name}`,
    accepts: (value, options) => isWithin(value, from * Number(options[name]), to * Number(options[name])),
  }),

  oneOf: (...values: readonly (string | boolean)[]): OptionRange => ({
    allowed: `one of ${values.join(', ')}`,
    accepts: (value) => values.some((it) => it === value),
  }),

  orNull: ({ allowed, accepts }: OptionRange): OptionRange => ({
    allowed: `${allowed}, or null`,
    accepts: (value, options) => value === null || accepts(value, options),
  }),

  /** Narrows a range. `also` describes the condition, as in "at most half of the timeout". */
  where: ({ allowed, accepts }: OptionRange, also: string, holds: (value: number, options: Options) => boolean) => ({
    allowed: `${allowed}, and ${also}`,
    accepts: (value: Json, options: Options) => accepts(value, options) && holds(Number(value), options),
  }),
};
