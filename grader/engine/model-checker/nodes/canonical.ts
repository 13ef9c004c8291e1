/**
 * The canonical string of a JSON value: keys sorted, absent fields omitted. Other values throw `NotJson`, which names
 * their path.
 */
import type { Json } from '#contract';

export class NotJson extends Error {}

/**
 * The keys and indexes that lead to the current value. Only an error formats them, because a model check serialises
 * millions of values.
 */
type Path = (string | number)[];

export const canonical = (value: unknown): string => serialise(value, []);

function serialise(value: unknown, path: Path): string {
  switch (typeof value) {
    case 'string':
      return quoted(value);
    case 'number':
      if (Number.isFinite(value)) return String(value);
      break;
    case 'boolean':
      return String(value);
    case 'object': {
      if (value === null) return 'null';
      if (Array.isArray(value)) return serialiseArray(value, path);
      const prototype: unknown = Object.getPrototypeOf(value);
      if (prototype !== Object.prototype && prototype !== null) break;
      return serialiseObject(value as { readonly [key: string]: unknown }, path);
    }
    default: // undefined, a function, a symbol, a bigint
  }
  const where = path.map((key) => (typeof key === 'number' ? `[${key}]` : `.${key}`)).join('');
  throw new NotJson(`${where === '' ? 'it' : where} is ${describeNonJson(value)}, which is not JSON data`);
}

/** Most strings are short names, for which `JSON.stringify` takes several times as long. */
const quoted = (text: string): string => (/^[\w -]*$/.test(text) ? `"${text}"` : JSON.stringify(text));

function serialiseAt(key: string | number, value: unknown, path: Path): string {
  path.push(key);
  const text = serialise(value, path);
  path.pop();
  return text;
}

function serialiseArray(items: readonly unknown[], path: Path): string {
  let text = '';
  for (let i = 0; i < items.length; i++) text += `${i === 0 ? '' : ','}${serialiseAt(i, items[i] ?? null, path)}`;
  return `[${text}]`;
}

function serialiseObject(value: { readonly [key: string]: unknown }, path: Path): string {
  let text = '';
  for (const key of Object.keys(value).sort()) {
    const field = value[key];
    if (field !== undefined) text += `${text === '' ? '' : ','}${quoted(key)}:${serialiseAt(key, field, path)}`;
  }
  return `{${text}}`;
}

function describeNonJson(value: unknown): string {
  if (typeof value === 'number' || value === undefined) return String(value);
  if (typeof value !== 'object' || value === null) return `a ${typeof value}`;
  return `a ${(value as { constructor?: { name?: string } }).constructor?.name ?? 'special object'}`;
}

/** The value that a canonical string stands for: a new copy at each call. */
export const valueIn = (text: string): Json => JSON.parse(text) as Json; // written by `canonical`
