/**
 * The parts that all generated functions share. The codec generates code instead of combining closures, because a step
 * of the simulator is little more than a check and a copy, and a closure per field costs three times as much.
 */
import { REFUSED } from '../../engine/base/codec.ts';
import { put } from '../../engine/base/key-order.ts';
import * as json from './json.ts';
import {
  type EnumShape,
  type Field,
  type NumberShape,
  type Scalar,
  type Shape,
  type StringShape,
  tagValues,
  type UnionShape,
} from './shape.ts';

/** The names that generated code may use. They are parameters, because globals are slower and could be replaced. */
const SCOPE = {
  REFUSED,
  budget: json.budget,
  plainOf: json.plainOf,
  isBare: json.isBare,
  put,
  extra: json.extra,
  sorted: json.sorted,
  moved: json.moved,
  noteOrder: json.noteOrder,
  comesBefore: json.comesBefore,
  malformed: json.malformed,
  copyAny: json.copyAny,
  cloneAny: json.cloneAny,
  sameAny: json.sameAny,
  encodeAny: json.encodeAny,
  decodeAny: json.decodeAny,
  encodeNumber: json.encodeNumber,
  decodeNumber: json.decodeNumber,
  decodeText: json.decodeText,
  decodeCount: json.decodeCount,
  codePoints: (text: string): number => [...text].length,
  isSafe: Number.isSafeInteger,
  isFinite: Number.isFinite,
  isInteger: Number.isInteger,
  isArray: Array.isArray,
  keys: Object.keys,
  hasOwn: Object.prototype.hasOwnProperty,
  ROOT: Object.prototype,
};

/** The five functions of each schema. */
export type Operation = 'copy' | 'clone' | 'same' | 'encode' | 'decode';

export class Module {
  private readonly functions: string[] = [];
  private readonly names = new Map<Shape, Map<Operation, string>>();
  private readonly constants: unknown[] = [];
  private defined = 0;
  readonly sizeMax: number;

  constructor(sizeMax: number) {
    this.sizeMax = sizeMax;
  }

  /** The name of the function that does `operation` for `shape`; `write` generates its code, once. */
  define(operation: Operation, shape: Shape, write: () => string): string {
    const names = this.names.get(shape) ?? new Map<Operation, string>();
    this.names.set(shape, names);
    const known = names.get(operation);
    if (known !== undefined) return known;
    const name = `${operation}${this.defined++}`;
    names.set(operation, name);
    this.functions.push(`function ${name}${write()}`);
    return name;
  }

  /** The name of a value that cannot be written as code: a pattern or a set. */
  constant(value: unknown): string {
    this.constants.push(value);
    return `c${this.constants.length - 1}`;
  }

  /** Compiles the functions, and returns the value of the expression `result`. */
  link(result: string): unknown {
    const names = [...Object.keys(SCOPE), ...this.constants.map((_, i) => `c${i}`)];
    const body = `'use strict';\n${this.functions.join('\n')}\nreturn ${result};`;
    return new Function(...names, body)(...Object.values(SCOPE), ...this.constants);
  }
}

export const emitLiteral = (value: Scalar): string => JSON.stringify(value);

export const isScalar = (shape: Shape): shape is EnumShape | NumberShape | StringShape | { readonly kind: 'boolean' } =>
  shape.kind === 'enum' || shape.kind === 'number' || shape.kind === 'string' || shape.kind === 'boolean';

/** An expression: does `x`, which may be any value, fit this scalar shape? It never runs any of the value's code. */
export function emitCheck(module: Module, shape: Shape, x: string): string {
  switch (shape.kind) {
    case 'boolean':
      return `(typeof ${x} === 'boolean')`;
    case 'enum':
      if (shape.values.length > 12) return `${module.constant(new Set(shape.values))}.has(${x})`;
      return `(${shape.values.map((value) => `${x} === ${emitLiteral(value)}`).join(' || ')})`;
    case 'number':
      return emitNumberCheck(shape, x);
    case 'string':
      return emitStringCheck(module, shape, x);
    default:
      throw new Error(`${shape.kind} is not a scalar shape.`);
  }
}

function emitNumberCheck(shape: NumberShape, x: string): string {
  const tests = [shape.integer ? `isSafe(${x})` : `isFinite(${x})`];
  if (shape.minimum !== undefined) tests.push(`${x} >= ${shape.minimum}`);
  if (shape.maximum !== undefined) tests.push(`${x} <= ${shape.maximum}`);
  if (shape.exclusiveMinimum !== undefined) tests.push(`${x} > ${shape.exclusiveMinimum}`);
  if (shape.exclusiveMaximum !== undefined) tests.push(`${x} < ${shape.exclusiveMaximum}`);
  if (shape.multipleOf !== undefined) tests.push(`isInteger(${x} / ${shape.multipleOf})`);
  return `(${tests.join(' && ')})`;
}

function emitStringCheck(module: Module, shape: StringShape, x: string): string {
  const tests = [`typeof ${x} === 'string'`];
  if (shape.minLength === 1) tests.push(`${x}.length > 0`);
  else if (shape.minLength > 1) tests.push(`codePoints(${x}) >= ${shape.minLength}`);
  if (shape.maxLength !== Number.POSITIVE_INFINITY) tests.push(`codePoints(${x}) <= ${shape.maxLength}`);
  if (shape.pattern !== null) tests.push(`${module.constant(new RegExp(shape.pattern, 'u'))}.test(${x})`);
  return `(${tests.join(' && ')})`;
}

/**
 * An expression: a field of a plain object. For a name that Object.prototype also has, only the object's own field
 * counts.
 */
export const emitField = (x: string, name: string): string =>
  name in Object.prototype
    ? `(hasOwn.call(${x}, ${emitLiteral(name)}) ? ${x}[${emitLiteral(name)}] : undefined)`
    : `${x}[${emitLiteral(name)}]`;

/** When `Object.prototype` is frozen, a plain assignment to one of its names throws. */
const assign = (name: string, value: string): string =>
  name in Object.prototype ? `put(out, ${emitLiteral(name)}, ${value});` : `out[${emitLiteral(name)}] = ${value};`;

/** Statements that build `out` in the order of the schema; the value of an optional field is a variable `x<i>`. */
export function emitObject(fields: readonly Field[], value: (field: Field, i: number) => string): string {
  const firstOptional = fields.findIndex((field) => field.optional);
  const literal = firstOptional < 0 ? fields : fields.slice(0, firstOptional);
  const known = (field: Field, i: number): string => {
    const [constant, ...others] = field.shape.kind === 'enum' ? field.shape.values : [];
    return constant !== undefined && others.length === 0 ? emitLiteral(constant) : value(field, i);
  };
  const lines = [
    `const out = { ${literal.map((field, i) => `${emitLiteral(field.name)}: ${known(field, i)}`).join(', ')} };`,
  ];
  fields.forEach((field, i) => {
    if (i < literal.length) return;
    const put = assign(field.name, known(field, i));
    lines.push(field.optional ? `if (x${i} !== undefined) { ${put} }` : put);
  });
  return lines.join('\n');
}

/**
 * An expression: is the object `x` something other than a plain literal? It reads `__proto__` because
 * `Object.getPrototypeOf` costs 9 ns more. An object that fakes it (an own `__proto__`) gains nothing: its fields are
 * checked anyway.
 */
export const emitIsNotPlain = (x: string): string => `${x}.__proto__ !== ROOT`;

/**
 * Statements that find the alternative of a union that `x` belongs to. `then` generates what to do with each; `tag` is
 * the name of the variable that holds the tag, if there is one. Falls through when no alternative fits. `trusted`: `x`
 * is known to fit, so there is no check for plain objects.
 */
export function emitDispatch(
  module: Module,
  shape: UnionShape,
  x: string,
  trusted: boolean,
  then: (alternative: Shape, index: number, tag: string | null) => string,
): string {
  const numbered = shape.alternatives.map((alternative, index) => ({ alternative, index }));
  const scalars = numbered.filter(({ alternative }) => isScalar(alternative));
  const list = numbered.find(({ alternative }) => alternative.kind === 'array' || alternative.kind === 'tuple');
  const objects = numbered.filter(({ alternative }) => alternative.kind === 'object' || alternative.kind === 'record');
  const lines: string[] = [];
  if (list !== undefined || objects.length > 0) {
    lines.push(`if (typeof ${x} === 'object' && ${x} !== null) {`);
    if (list !== undefined) lines.push(`if (isArray(${x})) { ${then(list.alternative, list.index, null)} }`);
    if (list !== undefined && objects.length > 0) lines.push('else {');
    if (objects.length > 0) {
      if (!trusted) lines.push(`if (${emitIsNotPlain(x)} && (${x} = plainOf(${x})) === undefined) return REFUSED;`);
      lines.push(emitObjectDispatch(shape, objects, x, then));
    }
    if (list !== undefined && objects.length > 0) lines.push('}');
    lines.push('} else {');
  }
  for (const { alternative, index } of scalars) {
    lines.push(`if (${emitCheck(module, alternative, x)}) { ${then(alternative, index, null)} }`);
  }
  if (list !== undefined || objects.length > 0) lines.push('}');
  return lines.join('\n');
}

function emitObjectDispatch(
  shape: UnionShape,
  objects: readonly { readonly alternative: Shape; readonly index: number }[],
  x: string,
  then: (alternative: Shape, index: number, tag: string | null) => string,
): string {
  const { tag } = shape;
  // A union without a tag has only one object.
  if (tag === null) return objects.map(({ alternative, index }) => then(alternative, index, null)).join('\n');
  const cases = objects.map(({ alternative, index }) => {
    const values = alternative.kind === 'object' ? tagValues(alternative, tag) : [];
    return `${values.map((value) => `case ${emitLiteral(value)}:`).join(' ')} { ${then(alternative, index, 'tag')} }`;
  });
  // Read only once: a getter may return something else the second time.
  return `const tag = ${emitField(x, tag)};\nswitch (tag) {\n${cases.join('\n')}\n}`;
}
