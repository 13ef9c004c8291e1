/** Short texts for messages and stored values: some of their fields, what has changed, or what several share. */
import type { Json } from '#contract';
import { isRecord, short, typeOf, word } from '../../engine/trace/short.ts';
import { glue, shortenMiddle, widthOf } from '../../engine/trace/text.ts';

export type Field = readonly [name: string, value: Json];

/** The columns for the value of one field. */
export const widths = { narrow: 20, usual: 44, wide: 100, verbose: 1000 };
const FIELDS_MAX = 12;
const ID_WIDTH = 24;

export const isSame = (a: Json | undefined, b: Json | undefined): boolean => JSON.stringify(a) === JSON.stringify(b);
export const isScalar = (value: Json): boolean => typeof value !== 'object' || value === null;
/** A flag, such as whether a vote is granted, says the most for its size. */
export const isFlag = ([, value]: Field): boolean => typeof value === 'boolean';
export const isEmpty = (value: Json): boolean =>
  value === null || value === 0 || value === '' || (Array.isArray(value) && value.length === 0);

/** A name or a string, quoted if it is odd. A long one loses its middle, because ids tend to differ at the end. */
export const idText = (id: string, width = ID_WIDTH): string => word(shortenMiddle(id, width));

/** The fields of a record, except the `type` of a message. */
export const fieldsOf = (value: Json): Field[] =>
  isRecord(value) ? Object.entries(value).filter(([name]) => name !== 'type' || typeOf(value) === '') : [];

export const fieldOf = (value: Json | undefined, name: string): Json | undefined =>
  value !== undefined && isRecord(value) && Object.hasOwn(value, name) ? value[name] : undefined;

/** A value in about `width` columns. A number is never cut, and a list that is cut says how long it is. */
export function brief(value: Json, width: number): string {
  if (typeof value === 'string') return idText(value, Math.max(ID_WIDTH, width / 2));
  if (isScalar(value)) return String(value);
  const whole = short(value, 2 * width);
  // A little more space is better than a value that says nothing.
  if (!whole.includes('…') && widthOf(whole) <= 1.6 * width) return whole;
  const isNarrow = width <= widths.narrow;
  // Such a short excerpt of a nested record would say nothing.
  if (isNarrow && isRecord(value) && !Object.values(value).some((it) => it !== null && isScalar(it))) return '{…}';
  if (!Array.isArray(value) || value.length < 2) return short(value, width);
  const length = `${value.length}${glue}items`;
  if (isNarrow) return `[${length}]`;
  const isTable = value.every((item) => isRecord(item) && typeOf(item) === typeOf(value[0]));
  return `[${length}: ${isTable ? foldedText(value.map(outline)) : short(value, width).slice(1, -1)}]`;
}

/** `vote(term=2, …)`: the fields that `keeps` accepts, each in about `width` columns. */
export function recordText(value: Json, width: number, keeps: (field: Field) => boolean = () => true): string {
  if (!isRecord(value)) return brief(value, width);
  const kept = fieldsOf(value).filter(keeps).slice(0, FIELDS_MAX);
  return enclosed(
    value,
    kept.map(([name, field]) => `${idText(name)}=${brief(field, width)}`),
  );
}

function enclosed(record: Json, fields: readonly string[]): string {
  const type = typeOf(record);
  const list = [...fields, ...(fields.length < fieldsOf(record).length ? ['…'] : [])].join(', ');
  if (type === '') return `{${list}}`;
  return fields.length === 0 ? word(type) : `${word(type)}(${list})`;
}

/** `applied(index=1 to 7, term=2, …)`: several values of one type, by their first `most` fields that have no parts. */
export function foldedText(values: readonly Json[], most = FIELDS_MAX): string {
  const [first = null] = values;
  if (!values.every(isRecord)) return seriesText(values);
  const fields = fieldsOf(first).flatMap(([name]) => {
    const series = values.map((value) => fieldOf(value, name)).filter((it) => it !== undefined);
    return series.length === values.length && series.every(isScalar) ? `${idText(name)}=${seriesText(series)}` : [];
  });
  return enclosed(first, fields.slice(0, most));
}

/** Replaces each field that has a type with that type. */
export const outline = (value: Json): Json =>
  isRecord(value) ? Object.fromEntries(Object.entries(value).map(([name, it]) => [name, typeOf(it) || it])) : value;

const SERIES_MAX = 6;
export const upTo = `${glue}to${glue}`;

/** `2` if all are equal, and otherwise `1|1|3`. Three or more consecutive numbers become `1 to 7`. */
function seriesText(values: readonly Json[]): string {
  const [first = null] = values;
  if (values.every((value) => isSame(value, first))) return brief(first, widths.narrow);
  const runs: Json[][] = [];
  for (const [i, value] of values.entries()) {
    if (typeof value === 'number' && values[i - 1] === value - 1) runs.at(-1)?.push(value);
    else runs.push([value]);
  }
  const texts = runs.flatMap((run) =>
    run.length > 2 ? `${run[0]}${upTo}${run.at(-1)}` : run.map((it) => brief(it, widths.narrow)),
  );
  return (texts.length > SERIES_MAX ? [...texts.slice(0, SERIES_MAX - 2), '…', texts.at(-1)] : texts).join('|');
}

/** The parts of `after` that are new, each with a path such as `.slots[1].owner`. One that lost a part is all new. */
export function differences(before: Json | undefined, after: Json, path = ''): Field[] {
  if (isSame(before, after)) return [];
  if (Array.isArray(before) && Array.isArray(after) && before.length > 0 && before.length <= after.length)
    return after.flatMap((item, i) => differences(before[i], item, `${path}[${i}]`));
  if (before === undefined || !isRecord(before) || !isRecord(after)) return [[path, after]];
  if (Object.keys(before).some((name) => !Object.hasOwn(after, name))) return [[path, after]];
  return Object.entries(after).flatMap(([name, field]) =>
    differences(fieldOf(before, name), field, `${path}.${idText(name)}`),
  );
}

/** The first `most` items, and an ellipsis for the others. */
export const someOf = (items: readonly string[], most: number): string =>
  [...items.slice(0, most), ...(items.length > most ? ['…'] : [])].join(', ');
