/**
 * Schemas for what a lab's author writes. Those of `codec/` describe only JSON data. A suite also has functions, and
 * names that must refer to its own nodes, roles and message types.
 */
import { didYouMean } from '../../../engine/base/nearest.ts';
import { describe } from '../../codec/explain.ts';
import type { Protocol } from '../suite.ts';

/** What the names in a test refer to. Fields are checked in their schema's order, and earlier ones add to this. */
export interface Scope {
  /** Of all the lab's protocols, because its parts may share a world. Undefined if one does not list them. */
  readonly messageTypes: readonly string[] | undefined;
  protocol?: Protocol;
  /** Node → role. */
  nodes?: ReadonlyMap<string, string>;
  /** Whether this is the world of a seed other than 1, which the lab's author may never have seen. */
  readonly isLaterWorld?: boolean;
}

export interface Schema {
  /** Follows "must be": "a function". */
  readonly expected: string;
  readonly isOptional?: boolean;
  /** The first mistake, as sentences that start with its path. Undefined if there is none. */
  readonly problem: (value: unknown, path: string, scope: Scope) => string | undefined;
}

type Plain = { readonly [key: string]: unknown };

export const isObject = (value: unknown): value is Plain =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export const pathTo = (path: string, field: string): string => (path === '' ? field : `${path}.${field}`);

const mismatch = (expected: string, value: unknown, path: string): string =>
  value === undefined
    ? `${path} is missing. Add it: it must be ${expected}.`
    : `${path} must be ${expected}, but it is ${describe(value)}.`;

export const satisfying = (expected: string, fits: (value: unknown) => boolean): Schema => ({
  expected,
  problem: (value, path) => (fits(value) ? undefined : mismatch(expected, value, path)),
});

export const anything = satisfying('JSON data', (value) => value !== undefined && typeof value !== 'function');
export const text = satisfying('a string', (value) => typeof value === 'string');
export const flag = satisfying('true or false', (value) => typeof value === 'boolean');
export const number = satisfying('a number', (value) => typeof value === 'number' && !Number.isNaN(value));
export const func = satisfying('a function', (value) => typeof value === 'function');
export const atLeast = (least: number) =>
  satisfying(`a whole number ≥ ${least}`, (value) => Number.isInteger(value) && Number(value) >= least);

export const optional = (schema: Schema): Schema => ({ ...schema, isOptional: true });

/** Says what a field is for, to an author who has left it out. */
export const described = (expected: string, schema: Schema): Schema => ({ ...schema, expected });

/** `more` sees only values that fit the schema, so it may assume their type. */
export const refined = <T>(
  schema: Schema,
  more: (value: T, path: string, scope: Scope) => string | undefined,
): Schema => ({
  ...schema,
  problem: (value, path, scope) => schema.problem(value, path, scope) ?? more(value as T, path, scope),
});

/** For objects that many tests share, and that name nothing in the scope. Each is checked only once. */
export function shared(schema: Schema): Schema {
  const valid = new WeakSet<object>();
  return {
    ...schema,
    problem(value, path, scope) {
      if (isObject(value) && valid.has(value)) return undefined;
      const problem = schema.problem(value, path, scope);
      if (problem === undefined && isObject(value)) valid.add(value);
      return problem;
    },
  };
}

export function oneOf(...values: readonly (string | number)[]): Schema {
  const expected = `one of ${values.map(describe).join(', ')}`;
  return {
    expected,
    problem(value, path) {
      if (values.some((it) => it === value)) return undefined;
      return mismatch(expected, value, path) + (typeof value === 'string' ? didYouMean(value, values.map(String)) : '');
    },
  };
}

/** For a value with several forms. `choose` returns undefined if it has none of them. */
export const either = (expected: string, choose: (value: unknown) => Schema | undefined): Schema => ({
  expected,
  problem(value, path, scope) {
    const chosen = choose(value);
    return chosen === undefined ? mismatch(expected, value, path) : chosen.problem(value, path, scope);
  },
});

export const list = (item: Schema): Schema => ({
  expected: `a list, in which each item is ${item.expected}`,
  problem(value, path, scope) {
    if (!Array.isArray(value)) return mismatch('a list', value, path);
    for (let place = 0; place < value.length; place++) {
      const problem = item.problem(value[place], `${path}[${place}]`, scope);
      if (problem !== undefined) return problem;
    }
    return undefined;
  },
});

export function oneOrMore(item: Schema): Schema {
  const items = list(item);
  return either(`${item.expected}, or a list of them`, (value) => (Array.isArray(value) ? items : item));
}

export const tuple = (expected: string, ...items: readonly Schema[]): Schema => ({
  expected,
  problem(value, path, scope) {
    if (!Array.isArray(value) || value.length !== items.length) return mismatch(expected, value, path);
    return items.map((item, place) => item.problem(value[place], `${path}[${place}]`, scope)).find(Boolean);
  },
});

/** An object whose keys the author chooses. */
export const dictionary = (expected: string, item: Schema): Schema => ({
  expected,
  problem(value, path, scope) {
    if (!isObject(value)) return mismatch(expected, value, path);
    return Object.keys(value)
      .map((key) => item.problem(value[key], pathTo(path, key), scope))
      .find(Boolean);
  },
});

/** A schema for every field, so that a new field of `T` does not compile until it has one. */
export type Fields<T> = { readonly [K in keyof T]-?: Schema };

/** `isOpen`: it may have fields of the lab's own, unless one looks like a misspelling of a field that it lacks. */
export function object<T>(fields: Fields<T>, { isOpen = false } = {}): Schema {
  const entries = Object.entries<Schema>(fields);
  const names = Object.keys(fields);
  const required = entries.flatMap(([name, { isOptional }]) => (isOptional ? [] : name));
  const expected = required.length === 0 ? 'an object' : `an object with ${required.join(', ')}`;
  return {
    expected,
    problem(value, path, scope) {
      if (!isObject(value)) return mismatch(expected, value, path);
      for (const key in value) {
        if (Object.hasOwn(fields, key) || value[key] === undefined) continue;
        const absent = names.filter((name) => value[name] === undefined);
        const hint = didYouMean(key, absent);
        if (hint === '' && isOpen) continue;
        return `${pathTo(path, key)} is not a known field.${hint || ` The fields are ${names.join(', ')}.`}`;
      }
      for (const [name, schema] of entries) {
        const field = value[name];
        if (field === undefined && schema.isOptional) continue;
        const at = pathTo(path, name);
        const problem = field === undefined ? mismatch(schema.expected, field, at) : schema.problem(field, at, scope);
        if (problem !== undefined) return problem;
      }
      return undefined;
    },
  };
}

type OfKind<T, Kind> = T extends { readonly kind: infer Kinds } ? (Kind extends Kinds ? T : never) : never;

/** A union whose members differ in `kind`. */
export function byKind<T extends { readonly kind: string }>(
  expected: string,
  members: { readonly [Kind in T['kind']]: Fields<Omit<OfKind<T, Kind>, 'kind'>> },
  options?: { readonly isOpen: boolean },
): Schema {
  const kind = oneOf(...Object.keys(members));
  const schemas = new Map<unknown, Schema>(
    Object.entries<object>(members).map(([name, fields]) => [name, object({ kind, ...fields }, options)]),
  );
  const ofUnknownKind = object({ kind }, { isOpen: true });
  return either(expected, (value) => (isObject(value) ? (schemas.get(value.kind) ?? ofUnknownKind) : undefined));
}
