/**
 * What a lab promises about its worlds, as data. The tests draw from it, the handout's table is generated from it, and
 * `check` fails if the tests never reach an end of a range.
 */
import type { Draw, DrawKey } from '../../engine/base/draw.ts';
import type { WorkloadRequest, WorldPlan } from '../../engine/simulator/plan.ts';
import type { JsonTypes, ProtocolTypes } from '../../engine/trace/facts.ts';
import type { PlannedWorld } from './suite.ts';

/** The part of a `PlannedWorld` that shows which requests its workload starts with. */
export interface FirstRequests<T extends ProtocolTypes = JsonTypes> {
  readonly workload?: { readonly init: () => { readonly requests?: readonly WorkloadRequest<T['request']>[] } };
}

/** An inclusive range. If both ends are integers, it contains only integers. */
export interface Range<T extends ProtocolTypes = JsonTypes> {
  /** For the handout: "Δ, the longest time a message can take". */
  readonly what: string;
  readonly from: number;
  readonly to: number;
  /** "ms". Default: a count. */
  readonly unit?: string;
  /** The values that occur in this world. Empty if the entry does not apply to it. */
  readonly seen: (plan: WorldPlan<T>, world: FirstRequests<T>) => readonly number[];
}

/** Arbitrary strings. The worlds use an example of each form that a program could easily mishandle. */
export interface Texts<T extends ProtocolTypes = JsonTypes> {
  /** For the handout: "keys". */
  readonly what: string;
  /** "with a slash" → "user/7" */
  readonly forms: { readonly [form: string]: string };
  readonly seen: (plan: WorldPlan<T>, world: FirstRequests<T>) => readonly string[];
}

export interface Domain<T extends ProtocolTypes = JsonTypes> {
  readonly [name: string]: Range<T> | Texts<T>;
}

/** An identity function that preserves the type of each entry. */
export const domain = <D extends Domain>(entries: D): D => entries;

/** A value from the range. Each end comes up one time in four, since wrong programs fail there first. */
export function within(draw: Draw, { from, to }: Pick<Range, 'from' | 'to'>, ...key: DrawKey[]): number {
  const place = draw.chance('end', ...key);
  if (place < 0.25) return from;
  if (place < 0.5) return to;
  if (Number.isInteger(from) && Number.isInteger(to)) return draw.integer(from, to, 'within', ...key);
  return from + ((to - from) * draw.integer(1, 9, 'within', ...key)) / 10;
}

/**
 * Includes these faults in 70 % of runs, so that some runs have every kind of fault, some have one, and some have none.
 */
export const maybe = <T>(draw: Draw, kind: string, faults: readonly T[]): readonly T[] =>
  draw.chance('trouble', kind) < 0.7 ? faults : [];

/**
 * Like `maybe`, for amounts: how much of each kind of fault a run has. Either 0, or `most` times a factor from `least`
 * to 1.
 */
export function sharesOf<K extends string>(
  draw: Draw,
  most: { readonly [kind in K]?: number },
  least: number,
): (kind: K) => number {
  const kinds = draw.chance('how many kinds');
  return (kind) =>
    draw.chance('has', kind) < kinds ? (most[kind] ?? 0) * draw.between(least, 1, 'how much', kind) : 0;
}

/**
 * `count` distinct strings: first some of the unusual forms, in an order that the draw picks, then ones made by
 * `ordinary`. The shrinker may replace the unusual ones with further ordinary ones.
 */
export function textsOf(
  draw: Draw,
  { forms }: Pick<Texts, 'forms'>,
  count: number,
  ordinary: (place: number) => string,
  ...key: DrawKey[]
): string[] {
  const examples = Object.values(forms);
  const start = draw.integer(0, examples.length - 1, 'forms', ...key);
  const unusual = [...examples.slice(start), ...examples.slice(0, start)].slice(0, Math.ceil(count / 2));
  const usual = Array.from({ length: count - unusual.length }, (_, place) => ordinary(place));
  // Twice as many as needed, because an unusual form may look like an ordinary string.
  const further = Array.from({ length: 2 * unusual.length }, (_, place) => ordinary(usual.length + place));
  const spare = further.filter((it) => !unusual.includes(it));
  return [...unusual.map((it, place) => draw.unusual('string', it, spare[place] ?? it)), ...usual];
}

/** Like `draw.pick`, but the shrinker may take a smaller one of `sizes`. */
export const pickSize = (draw: Draw, sizes: readonly number[], key: string): number =>
  draw.reducible(key, draw.pick(sizes, key), sizes);

const describeRange = ({ from, to, unit = '' }: Range): string =>
  `${from === to ? from : `${from} to ${to}`}${unit === '' ? '' : ` ${unit}`}`;

/** The handout's table. */
export const domainTable = (entries: Domain): string =>
  [
    '| what to expect | range |',
    '| --- | --- |',
    ...Object.values(entries).map((entry) => {
      const values =
        'forms' in entry ? `any string, for example ${Object.keys(entry.forms).join(', ')}` : describeRange(entry);
      return `| ${entry.what} | ${values} |`;
    }),
  ].join('\n');

/** Which values of one entry occur in the worlds of one part. */
export interface Coverage {
  readonly part: string;
  readonly name: string;
  /** "5 to 50 ms", "12 strings" */
  readonly seen: string;
  /** The endpoints or forms that occur in no world, and the extremes that lie outside the range. */
  readonly missing: readonly string[];
}

/** Grouped by part and entry, for the entries that occur in the part's worlds. */
export function coverageOf(
  entries: Domain,
  worlds: Iterable<{ readonly part: string; readonly world: PlannedWorld }>,
): Coverage[] {
  const seen = new Map<string, Set<number | string>>();
  const keyOf = (part: string, name: string) => `${part} ${name}`;
  const parts = new Set<string>();
  for (const { part, world } of worlds) {
    parts.add(part);
    for (const [name, entry] of Object.entries(entries)) {
      const values = seen.get(keyOf(part, name)) ?? new Set();
      seen.set(keyOf(part, name), values);
      for (const value of entry.seen(world.plan, world)) values.add(value);
    }
  }
  return [...parts].sort().flatMap((part) =>
    Object.entries(entries).flatMap(([name, entry]) => {
      const values = seen.get(keyOf(part, name)) ?? new Set();
      return values.size === 0 ? [] : [{ part, name, ...coverageOfEntry(entry, values) }];
    }),
  );
}

function coverageOfEntry(
  entry: Range | Texts,
  values: ReadonlySet<number | string>,
): Pick<Coverage, 'seen' | 'missing'> {
  if ('forms' in entry) {
    const missing = Object.entries(entry.forms).flatMap(([form, example]) => (values.has(example) ? [] : [form]));
    return { seen: `${values.size} strings`, missing };
  }
  const numbers = [...values].filter((value) => typeof value === 'number');
  const least = Math.min(...numbers);
  const most = Math.max(...numbers);
  const missing: string[] = [];
  if (least < entry.from) missing.push(`${least}, below the range`);
  if (most > entry.to) missing.push(`${most}, above the range`);
  if (least > entry.from) missing.push(`${entry.from}`);
  if (most < entry.to) missing.push(`${entry.to}`);
  return { seen: describeRange({ ...entry, from: least, to: most }), missing };
}
