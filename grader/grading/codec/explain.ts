/**
 * Explains why a value is refused: the path, the rule and the value found there. It runs only after a generated
 * function has refused the value, so it may be slow. Both work from the same shape, so they apply the same rules.
 */

import { nearest } from '../../engine/base/nearest.ts';
import { own } from '../course/entry.ts';
import { describeFields, describeShape, quote } from './constraint.ts';
import {
  type ArrayShape,
  DEPTH_MAX,
  type NumberShape,
  type ObjectShape,
  type RecordShape,
  type Scalar,
  type Shape,
  SIZE_MAX,
  type StringShape,
  tagValues,
  type UnionShape,
} from './shape.ts';

type Place = { readonly path: string; readonly above: readonly object[]; readonly budget: Budget };
type Budget = { left: number; readonly max: number };

/** One sentence. Never throws, even if reading the value does. */
export function explain(shape: Shape, value: unknown, name: string, sizeMax: number): string {
  try {
    const problem = firstMismatch(shape, value, name, sizeMax);
    return problem ?? `${name} changed while it was read: use ordinary fields, not getters`;
  } catch {
    return `${name} cannot be read: one of its getters throws; use ordinary fields`;
  }
}

/** The same for a value that may fit, in which case it returns undefined. It needs no generated code. */
export const firstMismatch = (shape: Shape, value: unknown, name: string, sizeMax = SIZE_MAX): string | undefined =>
  findProblem(shape, value, { path: name, above: [], budget: { left: sizeMax, max: sizeMax } });

/** The first problem. Undefined when the value fits. */
function findProblem(shape: Shape, value: unknown, at: Place): string | undefined {
  const notData = findNotData(value, shape, at);
  if (notData !== undefined) return notData;
  switch (shape.kind) {
    case 'any':
      return findAny(value, shape.depth, at);
    case 'union':
      return findUnion(shape, value, at);
    case 'object':
      return isObject(value) ? findObject(shape, value, at) : mismatch(shape, value, at);
    case 'record':
      return isObject(value) ? findRecord(shape, value, at) : mismatch(shape, value, at);
    case 'array':
      return Array.isArray(value) ? findArray(shape, value, at) : mismatch(shape, value, at);
    case 'tuple':
      if (!Array.isArray(value) || value.length !== shape.items.length) return mismatch(shape, value, at);
      return firstProblem(shape.items, (item, i) => findProblem(item, value[i], inside(at, value, `[${i}]`)));
    case 'string':
      if (typeof value === 'string') at.budget.left -= value.length;
      if (at.budget.left < 0) return tooLarge(at);
      return fitsString(shape, value) ? undefined : mismatch(shape, value, at);
    case 'number':
      return fitsNumber(shape, value) ? undefined : mismatch(shape, value, at);
    case 'boolean':
      return typeof value === 'boolean' ? undefined : mismatch(shape, value, at);
    case 'enum':
      return (shape.values as readonly unknown[]).includes(value) ? undefined : mismatch(shape, value, at);
    default:
      return shape satisfies never;
  }
}

type Plain = { readonly [key: string]: unknown };

const isObject = (value: unknown): value is Plain =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

function firstProblem<T>(list: readonly T[], problem: (item: T, i: number) => string | undefined): string | undefined {
  for (let i = 0; i < list.length; i++) {
    const found = problem(list[i] as T, i); // in bounds
    if (found !== undefined) return found;
  }
  return undefined;
}

const inside = (at: Place, value: object, step: string): Place => ({
  path: `${at.path}${step}`,
  above: [...at.above, value],
  budget: at.budget,
});

const field = (name: string): string => (/^[A-Za-z_$][\w$]*$/.test(name) ? `.${name}` : `[${quote(name)}]`);

function mismatch(shape: Shape, value: unknown, at: Place): string {
  if (!isOnlyInexact(shape, value)) return `${at.path} must be ${describeShape(shape)}, but it is ${describe(value)}`;
  const limit = value > 0 ? 'exceeds 2^53 - 1, the largest' : 'is below -(2^53 - 1), the smallest';
  return `${at.path} is ${value}, which ${limit} safe integer: beyond it, JavaScript rounds integers`;
}

/** Whether the value is an integer that would fit if JavaScript could represent all integers of its size. */
function isOnlyInexact(shape: Shape, value: unknown): value is number {
  if (shape.kind === 'union') return shape.alternatives.some((it) => isOnlyInexact(it, value));
  return shape.kind === 'number' && Number.isInteger(value) && fitsNumber({ ...shape, integer: false }, value);
}

const tooLarge = (at: Place): string =>
  `${at.path} makes the value too large: the limit is ${at.budget.max} items, fields and characters in total`;

/** Finds what no schema allows: values that are not JSON data. */
function findNotData(value: unknown, shape: Shape, at: Place): string | undefined {
  if (typeof value === 'function' || typeof value === 'symbol' || typeof value === 'bigint') {
    return `${at.path} must be ${describeShape(shape)}, but it is ${describe(value)}: only JSON data can leave a node`;
  }
  if (typeof value !== 'object' || value === null) return undefined;
  if (at.above.includes(value)) return `${at.path} contains itself: only JSON data without cycles can leave a node`;
  if (at.above.length >= DEPTH_MAX) return `${at.path} is nested more than ${DEPTH_MAX} levels deep`;
  const kind = builtIn(value);
  if (kind === undefined) return undefined;
  return (
    `${at.path} must be ${describeShape(shape)}, but it is a ${kind}, which is not JSON data: ` +
    'send an array or an object made from it'
  );
}

/** "Map" for a Map. Undefined for arrays, literals and instances of the student's classes. */
function builtIn(value: object): string | undefined {
  if (Array.isArray(value)) return undefined;
  const tag = Object.prototype.toString.call(value).slice(8, -1);
  if (tag === 'Object') return undefined;
  return /^[A-Za-z]{1,20}$/.test(tag) ? tag : 'special object';
}

function findAny(value: unknown, depth: number, at: Place): string | undefined {
  const shape: Shape = { kind: 'any', depth };
  if (typeof value === 'string') at.budget.left -= value.length;
  if (Array.isArray(value)) at.budget.left -= value.length;
  if (at.budget.left < 0) return tooLarge(at);
  if (value === undefined || (typeof value === 'number' && !Number.isFinite(value))) return mismatch(shape, value, at);
  if (typeof value !== 'object' || value === null) return undefined;
  if (Array.isArray(value)) {
    return firstProblem(Array.from(value), (item, i) => findProblem(shape, item, inside(at, value, `[${i}]`)));
  }
  return findEntries(value as Plain, shape, at); // neither scalar nor array
}

function findEntries(value: Plain, shape: Shape, at: Place): string | undefined {
  return firstProblem(Object.keys(value).sort(), (key) => {
    const item = value[key];
    if (item === undefined) return undefined;
    at.budget.left -= 1 + key.length;
    return at.budget.left < 0 ? tooLarge(at) : findProblem(shape, item, inside(at, value, field(key)));
  });
}

function findUnion(shape: UnionShape, value: unknown, at: Place): string | undefined {
  const { tag } = shape;
  const candidates = shape.alternatives.filter(
    (alternative) => categoryOfShape(alternative) === categoryOfValue(value),
  );
  if (candidates.length === 0) return mismatch(shape, value, at);
  if (tag !== null && isObject(value)) {
    const objects = candidates.filter((candidate) => candidate.kind === 'object');
    const chosen = objects.find((object) => (tagValues(object, tag) as readonly unknown[]).includes(own(value, tag)));
    if (chosen !== undefined) return findObject(chosen, value, at);
    const known = objects.flatMap((object) => tagValues(object, tag));
    const problem = findProblem({ kind: 'enum', values: known }, own(value, tag), inside(at, value, field(tag)));
    return problem === undefined ? undefined : `${problem}${didYouMean(own(value, tag), known)}`;
  }
  let problem: string | undefined;
  for (const candidate of candidates) {
    problem = findProblem(candidate, value, at);
    if (problem === undefined) return undefined;
  }
  // With several scalar alternatives, the message must name all their rules.
  return candidates.length === 1 && categoryOfValue(value) !== 'scalar' ? problem : mismatch(shape, value, at);
}

type Category = 'list' | 'object' | 'scalar';

function categoryOfValue(value: unknown): Category {
  if (Array.isArray(value)) return 'list';
  return isObject(value) ? 'object' : 'scalar';
}

function categoryOfShape({ kind }: Shape): Category {
  if (kind === 'array' || kind === 'tuple') return 'list';
  return kind === 'object' || kind === 'record' ? 'object' : 'scalar';
}

function findObject(shape: ObjectShape, value: Plain, at: Place): string | undefined {
  const names = shape.fields.map(({ name }) => name);
  const extra = Object.keys(value).find((key) => !names.includes(key) && value[key] !== undefined);
  const missing = shape.fields.find(({ name, optional }) => !optional && own(value, name) === undefined);
  if (extra !== undefined) {
    const absent = names.filter((name) => own(value, name) === undefined);
    const hint = didYouMean(extra, absent);
    return `${at.path}${field(extra)} is not a known field: ${at.path} has ${describeFields(shape)}${hint}`;
  }
  if (missing !== undefined)
    return `${at.path}${field(missing.name)} is missing: it must be ${describeShape(missing.shape)}`;
  return firstProblem(shape.fields, ({ name, shape: fieldShape }) => {
    const item = own(value, name);
    return item === undefined ? undefined : findProblem(fieldShape, item, inside(at, value, field(name)));
  });
}

function findRecord(shape: RecordShape, value: Plain, at: Place): string | undefined {
  const names = Object.keys(value).filter((key) => value[key] !== undefined);
  if (names.length < shape.minProperties || names.length > shape.maxProperties) {
    return `${at.path} must be ${describeShape(shape)}, but it has ${names.length}`;
  }
  const { pattern } = shape;
  const strange = pattern === null ? undefined : names.find((name) => !new RegExp(pattern, 'u').test(name));
  if (strange !== undefined) return `${at.path} has the key ${quote(strange)}, but its keys must match /${pattern}/`;
  return findEntries(value, shape.value, at);
}

function findArray(shape: ArrayShape, value: readonly unknown[], at: Place): string | undefined {
  at.budget.left -= value.length;
  if (at.budget.left < 0) return tooLarge(at);
  if (value.length < shape.minItems || value.length > shape.maxItems) return mismatch(shape, value, at);
  return firstProblem(Array.from(value), (item, i) => findProblem(shape.item, item, inside(at, value, `[${i}]`)));
}

function fitsNumber(shape: NumberShape, value: unknown): boolean {
  if (typeof value !== 'number' || !(shape.integer ? Number.isSafeInteger(value) : Number.isFinite(value)))
    return false;
  return (
    !(value < (shape.minimum ?? value)) &&
    !(value > (shape.maximum ?? value)) &&
    (shape.exclusiveMinimum === undefined || value > shape.exclusiveMinimum) &&
    (shape.exclusiveMaximum === undefined || value < shape.exclusiveMaximum) &&
    (shape.multipleOf === undefined || Number.isInteger(value / shape.multipleOf))
  );
}

function fitsString(shape: StringShape, value: unknown): boolean {
  if (typeof value !== 'string') return false;
  const length = shape.minLength > 1 || shape.maxLength < SIZE_MAX ? [...value].length : value.length;
  if (length < shape.minLength || length > shape.maxLength) return false;
  return shape.pattern === null || new RegExp(shape.pattern, 'u').test(value);
}

/** Describes the value in words that do not depend on the version of Node. */
export function describe(value: unknown): string {
  if (value === null) return 'null';
  switch (typeof value) {
    case 'string':
      return quote(value);
    case 'function':
      return 'a function';
    case 'symbol':
      return 'a symbol';
    case 'bigint':
      return 'a bigint';
    case 'object':
      return Array.isArray(value) ? `an array of ${value.length}` : 'an object';
    default:
      return String(value);
  }
}

function didYouMean(typed: unknown, known: readonly Scalar[]): string {
  const words = known.filter((word) => typeof word === 'string');
  const word = typeof typed === 'string' ? nearest(typed, words) : undefined;
  return word === undefined ? '' : `; did you mean ${quote(word)}?`;
}
