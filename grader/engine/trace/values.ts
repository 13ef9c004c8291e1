/** A program's values as JSON data: how they read as text, and how two of them differ. */
import type { Place } from './provenance.ts';

/** A string is the text of a value without parts: `3`, `"s1"`, `undefined`. */
export type Value = string | Composite;

export interface Composite {
  readonly kind: 'object' | 'array' | 'map' | 'set';
  /** The name of its class; '' for a plain object or array. */
  readonly type: string;
  /** The keys are distinct. In a Set, a member's key is its text. */
  readonly entries: readonly Entry[];
}

export type Entry = readonly [key: string, value: Value];

/** The key of the entry that stands for those that were left out. */
export const MORE = '…';

/** One difference in a node's fields. */
export interface FieldChange {
  /** The field's name, and then the keys that lead to the part that changed. */
  readonly path: readonly string[];
  /** Absent if the entry was removed. */
  readonly value?: Value;
  /** `term 1 → 2`. Absent if the change is not worth listing, such as a field that starts at 0. */
  readonly text?: string;
  /** Where the handler made the change. Absent if that is not known. */
  readonly at?: Place;
}

export const noFields: Composite = { kind: 'object', type: '', entries: [] };

/** `Map{"s1" => [1, 2]}`, in about `max` characters. */
export function valueText(value: Value, max: number): string {
  if (typeof value === 'string')
    return value.length > Math.max(max, 24) ? `${value.slice(0, Math.max(max, 24))}…` : value;
  const [open, close] = value.kind === 'array' ? '[]' : '{}';
  let text = value.type + open;
  for (const [place, [key, part]] of value.entries.entries()) {
    if (place > 0) text += ', ';
    if (text.length >= max || key === MORE) return `${text}…${close}`;
    if (value.kind === 'object') text += `${key}: `;
    if (value.kind === 'map') text += `${key} => `;
    text += valueText(part, max - text.length);
  }
  return text + close;
}

/** The width of a value in the text of a change. */
const BRIEF = 40;
/** Two values that are this short together are both written out, instead of their differences. */
const WHOLE_MAX = 30;
/** A value with more changes than this counts as replaced, as a queue does when it loses its head. */
const CHANGES_MAX = 4;

/** What turns `before` into `after`; see `withChanges`. */
export const changesBetween = (before: Composite, after: Composite): FieldChange[] =>
  entryChanges(before, after, [], '');

/** `name`: the path as a program would write it. */
function entryChanges(before: Composite, after: Composite, parent: readonly string[], name: string): FieldChange[] {
  const changes: FieldChange[] = [];
  const old = new Map(before.entries);
  const pathTo = (key: string) => {
    if (name === '') return key;
    return after.kind === 'object' ? `${name}.${key}` : `${name}[${key}]`;
  };
  const isSet = after.kind === 'set';
  // If some entries were left out, one that is missing may still be there, and one that appears may not be new.
  const wasWhole = !old.has(MORE);
  const isWhole = after.entries.every(([key]) => key !== MORE);
  const tooLarge = `${name} (too large to compare)`;
  for (const [key, value] of after.entries) {
    const was = old.get(key);
    old.delete(key);
    if (key === MORE) {
      if (was !== value) changes.push({ path: [...parent, key], value, text: tooLarge });
    } else if (was === undefined) {
      const added = valueText(value, BRIEF);
      const text = isSet ? `${name} (adds ${added})` : `${pathTo(key)} = ${added}`;
      changes.push({ path: [...parent, key], value, ...(wasWhole && { text }) });
    } else if (!isEqual(was, value)) changes.push(...valueChanges(was, value, [...parent, key], pathTo(key)));
  }
  for (const [key, was] of old) {
    const text = isSet ? `${name} (removes ${valueText(was, BRIEF)})` : `${pathTo(key)} (removed)`;
    changes.push({ path: [...parent, key], ...(isWhole && { text: key === MORE ? tooLarge : text }) });
  }
  return changes;
}

function valueChanges(before: Value, after: Value, path: readonly string[], name: string): FieldChange[] {
  // The same fields in another order are not worth listing.
  if (isReordered(before, after)) return [{ path, value: after }];
  const from = valueText(before, BRIEF);
  const to = valueText(after, BRIEF);
  const replaced = [{ path, value: after, text: `${name} ${from} → ${to}` }];
  if (typeof before === 'string' || typeof after === 'string') return replaced;
  if (before.kind !== after.kind || before.type !== after.type || !keepsOrder(before, after)) return replaced;
  if (from.length + to.length <= WHOLE_MAX) return replaced;
  const changes = entryChanges(before, after, path, name);
  const isCollection = after.kind !== 'object';
  return isCollection && changes.length > CHANGES_MAX && from !== to ? replaced : changes;
}

/** Whether the keys that remain are in their old order, and before all new ones. */
function keepsOrder(before: Composite, after: Composite): boolean {
  const keys = new Set(after.entries.map(([key]) => key));
  return before.entries.filter(([key]) => keys.has(key)).every(([key], place) => after.entries[place]?.[0] === key);
}

/** Whether the values differ at most in the order of the keys of their objects. */
function isReordered(a: Value, b: Value): boolean {
  if (typeof a === 'string' || typeof b === 'string') return a === b;
  if (a.kind !== b.kind || a.type !== b.type || a.entries.length !== b.entries.length) return false;
  return a.entries.every(([key, value], place) => {
    const other = a.kind === 'object' ? b.entries.find(([name]) => name === key) : b.entries[place];
    return other?.[0] === key && isReordered(value, other[1]);
  });
}

function isEqual(a: Value, b: Value): boolean {
  if (typeof a === 'string' || typeof b === 'string') return a === b;
  if (a.kind !== b.kind || a.type !== b.type || a.entries.length !== b.entries.length) return false;
  return a.entries.every(([key, value], place) => {
    const other = b.entries[place];
    return other?.[0] === key && isEqual(value, other[1]);
  });
}

/** The fields after these changes. A change to a part that does not exist is ignored. */
export const withChanges = (fields: Composite, changes: readonly FieldChange[]): Composite =>
  changes.reduce((changed, { path, value }) => withValue(changed, path, value), fields);

function withValue(parent: Composite, [key = '', ...rest]: readonly string[], value: Value | undefined): Composite {
  const entries = new Map(parent.entries);
  const old = entries.get(key);
  if (rest.length > 0) {
    if (typeof old === 'object') entries.set(key, withValue(old, rest, value));
  } else if (value === undefined) entries.delete(key);
  else entries.set(key, value);
  return { ...parent, entries: [...entries] };
}
