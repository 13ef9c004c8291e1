/**
 * Formats JSON data compactly: `request(time=3)`, `{leader:p1,log:[1,2,…]}`. A record with a `type` is always
 * written like a message. Words are unquoted where that is unambiguous.
 */
import type { Json } from '#contract';
import { harmless, shorten, widthOf } from './text.ts';

/** A message, request or output: its `type`, then its other fields. */
export const message = (value: Json, max = 60): string => short(value, max);

/**
 * The `type` of a message, for the label of an arrow; '' when it has none, or one that is not short, printable ASCII.
 */
export const typeOf = (value: Json): string =>
  isRecord(value) && typeof value.type === 'string' && /^[ -~]{1,40}$/.test(value.type) ? value.type : '';

/** A status: its fields without braces. */
export const status = (value: Json, max = 100): string =>
  isRecord(value) && Object.keys(value).length > 0
    ? fieldList(Object.entries(value), max, inMessage)
    : short(value, max);

/**
 * Any JSON data, in full if it fits and shortened otherwise. `max` also bounds the depth, because every bracket uses up
 * a column.
 */
export const short = (value: Json, max = 60): string => whole(value, max) ?? cut(value, max);

/**
 * The width at which every number, flag and short string of a record is shown, and the beginning of its other fields.
 */
export function allFieldsWidth(value: Json): number {
  if (!isRecord(value)) return 0;
  const widthOfField = (field: Field) =>
    widthOf(fieldLabel(field[0], '=')) + 2 + Math.min(nestedMin, widthOf(short(field[1])));
  return Math.min(
    allFieldsMax,
    Object.entries(value).reduce((sum, field) => sum + widthOfField(field), 0),
  );
}
const nestedMin = 24;
const allFieldsMax = 300;

/** How the fields of a message are written, and those of other records. */
const inMessage = { is: '=', comma: ', ' };
const inRecord = { is: ':', comma: ',' };
type Signs = typeof inMessage;
type Field = readonly [string, Json];

/** Returns undefined if the value does not fit, without reading an oversized value in full. */
function whole(value: Json, max: number): string | undefined {
  if (max < 1) return undefined;
  if (typeof value !== 'object' || value === null) {
    // A message may carry a megabyte.
    if (typeof value === 'string' && value.length > 4 * max) return undefined;
    const text = typeof value === 'string' ? word(value) : String(value);
    return widthOf(text) > max ? undefined : text;
  }
  if (!isRecord(value)) return wholeList(value, max, ['[', ',', ']'], whole);
  const { type } = value;
  if (typeof type !== 'string') return wholeList(Object.entries(value), max, ['{', ',', '}'], wholeField(inRecord));
  const name = whole(type, max);
  const fields = fieldsExceptType(value);
  if (name === undefined || fields.length === 0) return name;
  return wholeList(fields, max, [`${name}(`, inMessage.comma, ')'], wholeField(inMessage));
}

const wholeField =
  ({ is }: Signs) =>
  ([name, value]: Field, space: number): string | undefined => {
    const key = fieldLabel(name, is);
    const text = whole(value, space - widthOf(key));
    return text === undefined ? undefined : key + text;
  };

function wholeList<T>(
  items: readonly T[],
  max: number,
  [open, comma, close]: readonly [string, string, string],
  write: (item: T, space: number) => string | undefined,
): string | undefined {
  let out = open;
  for (const [i, item] of items.entries()) {
    if (i > 0) out += comma;
    const text = write(item, max - widthOf(out) - close.length);
    if (text === undefined) return undefined;
    out += text;
  }
  return widthOf(out) + close.length > max ? undefined : out + close;
}

function cut(value: Json, max: number): string {
  if (typeof value === 'string')
    return shorten(word(value.length > 4 * max ? `${value.slice(0, 4 * max)}…` : value), max);
  if (typeof value !== 'object' || value === null) return shorten(String(value), max);
  if (max < 3) return '…';
  if (!isRecord(value)) return `[${itemList(value, max - 2)}]`;
  if (typeof value.type !== 'string') return `{${fieldList(Object.entries(value), max - 2, inRecord)}}`;
  const type = shorten(word(value.type), max);
  const fields = fieldsExceptType(value);
  if (fields.length === 0) return type;
  const space = max - widthOf(type) - 2;
  return space < 1 ? shorten(`${type}(…)`, max) : `${type}(${fieldList(fields, space, inMessage)})`;
}

const fieldsExceptType = (value: { readonly [key: string]: Json }): Field[] =>
  Object.entries(value).filter(([name]) => name !== 'type');

const fieldLabel = (name: string, is: string): string => `${shorten(word(name), 24)}${is}`;

/**
 * All fields in full while they fit. Otherwise the longest values are cut first; if that is not enough, short values
 * come before nested ones and the last fields are left out. A short value is never cut: a truncated number reads as a
 * different number. In a record that contains only lists, such as a configuration, the empty ones are dropped first.
 */
function fieldList(fields: readonly Field[], max: number, signs: Signs): string {
  const lists = fields.filter((field) => !isEmpty(field));
  const isOfLists = lists.length > 0 && lists.length < fields.length && lists.every(([, it]) => Array.isArray(it));
  if (isOfLists && max > 12 && wholeList(fields, max, ['', signs.comma, ''], wholeField(signs)) === undefined)
    return `${fieldList(lists, max - signs.comma.length - 1, signs).replace(/, ?…$/, '')}${signs.comma}…`;
  const all = fields.length > max ? undefined : fieldsSharingWidth(fields, max, signs);
  if (all !== undefined) return all;
  const ordered = [...fields.filter(isShort), ...fields.filter((field) => !isShort(field))];
  const write = ([name, value]: Field, space: number) => {
    const key = fieldLabel(name, signs.is);
    return key + uncutIfShort(value, Math.max(3, space - widthOf(key)));
  };
  return listed(ordered, max, write, signs.comma);
}

/** All fields, each in its share of the space; undefined if they do not fit. */
function fieldsSharingWidth(fields: readonly Field[], max: number, { is, comma }: Signs): string | undefined {
  const widths = fields.map((field) => widthOf(wholeField({ is, comma })(field, max) ?? ' '.repeat(max + 1)));
  const share = shareOf(widths, max, comma.length);
  if (fields.some((field, i) => isShort(field) && (widths[i] ?? 0) > share)) return undefined;
  let text = '';
  for (const [i, [name, value]] of fields.entries()) {
    const key = fieldLabel(name, is);
    text += (i === 0 ? '' : comma) + key;
    text += short(value, (widths[i] ?? 0) <= share ? max : Math.max(5, share - widthOf(key)));
    if (widthOf(text) > max) return undefined; // stop early: each remaining field may be just as wide
  }
  return text;
}

const isEmpty = ([, value]: Field): boolean => value === null || (Array.isArray(value) && value.length === 0);
const isShort = ([, value]: Field): boolean => isShortValue(value);
const isShortValue = (value: Json): boolean =>
  typeof value === 'string' ? value.length <= shortText : typeof value !== 'object' || value === null;
const shortText = 16;
const uncutIfShort = (value: Json, space: number): string =>
  short(value, isShortValue(value) ? Number.MAX_SAFE_INTEGER : space);

/** The records of a list share the space, as long as each has enough to be worth reading. */
function itemList(items: readonly Json[], max: number): string {
  const seen = items.slice(0, max); // no more can be shown
  const widths = seen.map((item) => widthOf(whole(item, max) ?? ' '.repeat(max + 1)));
  const share = Math.max(itemMin, shareOf(widths, max, 1));
  return listed(items, max, (item, space) => uncutIfShort(item, Math.min(space, share)));
}
const itemMin = 24;

/**
 * How many columns each item may take; narrow items leave their unused share to the others. At least about a quarter of
 * `max`.
 */
function shareOf(widths: readonly number[], max: number, comma: number): number {
  let left = max - comma * (widths.length - 1);
  const ascending = [...widths].sort((a, b) => a - b);
  for (const [i, width] of ascending.entries()) {
    const share = Math.floor(left / (ascending.length - i));
    if (width > share) return Math.max(share, Math.floor(max / 4) - 2);
    left -= width;
  }
  return max;
}

/** As many items as fit, then `…`. */
function listed<T>(items: readonly T[], max: number, write: (item: T, space: number) => string, comma = ','): string {
  let out = '';
  for (const [i, item] of items.entries()) {
    const lead = i === 0 ? '' : comma;
    const space = max - widthOf(out) - lead.length - (i === items.length - 1 ? 0 : comma.length + 1);
    const text = space < 1 ? '' : write(item, space);
    if (space < 1 || text === '…' || widthOf(text) > space) return out === '' ? '…' : `${out}${lead}…`;
    out += lead + text;
  }
  return out;
}

export const isRecord = (value: Json): value is { readonly [key: string]: Json } =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Unquoted when it cannot be mistaken for another value. */
export function word(text: string): string {
  if (/^[A-Za-z_][\w./-]*$/.test(text) && text !== 'true' && text !== 'false' && text !== 'null') return text;
  return `"${harmless(text).replaceAll('"', '\\"')}"`;
}
