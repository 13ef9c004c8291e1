/**
 * Turns a JSON Schema into a `Shape`, from which both the generated functions and the explanations work. It supports
 * the keywords needed for the data that nodes exchange. Any other keyword is a mistake in the course, reported when the
 * lab loads.
 */
import type { TSchema } from '@sinclair/typebox';
import { CourseError } from '../course/errors.ts';

export type Scalar = string | number | boolean | null;

/** Whole numbers go up to 2⁵³−1. Beyond it `n + 1 === n`, which would break every clock and index. */
export interface NumberShape {
  readonly kind: 'number';
  readonly integer: boolean;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly exclusiveMinimum?: number;
  readonly exclusiveMaximum?: number;
  readonly multipleOf?: number;
}

export interface StringShape {
  readonly kind: 'string';
  readonly minLength: number;
  readonly maxLength: number;
  readonly pattern: string | null;
}

/** One of these values. A constant is an enum of one. */
export interface EnumShape {
  readonly kind: 'enum';
  readonly values: readonly Scalar[];
}

export interface ArrayShape {
  readonly kind: 'array';
  readonly item: Shape;
  readonly minItems: number;
  readonly maxItems: number;
}

export interface TupleShape {
  readonly kind: 'tuple';
  readonly items: readonly Shape[];
}

export interface Field {
  readonly name: string;
  readonly optional: boolean;
  readonly shape: Shape;
}

/** Exactly these fields. Objects are always closed, even if the schema does not say so. */
export interface ObjectShape {
  readonly kind: 'object';
  readonly fields: readonly Field[];
}

/** Any keys (that fit the pattern), all with values of one shape. */
export interface RecordShape {
  readonly kind: 'record';
  readonly pattern: string | null;
  readonly value: Shape;
  readonly minProperties: number;
  readonly maxProperties: number;
}

/** `tag`: the field that tells the objects apart. Null when at most one alternative is an object. */
export interface UnionShape {
  readonly kind: 'union';
  readonly alternatives: readonly Shape[];
  readonly tag: string | null;
}

export type Shape =
  /** Any JSON value, `depth` levels below the root. */
  | { readonly kind: 'any'; readonly depth: number }
  | { readonly kind: 'boolean' }
  | NumberShape
  | StringShape
  | EnumShape
  | ArrayShape
  | TupleShape
  | ObjectShape
  | RecordShape
  | UnionShape;

/** How deeply a value may be nested. Recursion must end, and deeper values are nearly always cycles. */
export const DEPTH_MAX = 64;

/** How many items, fields and characters a value may contain by default, so that copying terminates. */
export const SIZE_MAX = 65_536;

const ANNOTATIONS = [
  'title',
  'description',
  'default',
  'examples',
  '$id',
  '$schema',
  '$comment',
  'deprecated',
  'readOnly',
];
const ANY_KEY = ['^(.*)$', '^.*$', ''];

interface Place {
  readonly name: string;
  readonly depth: number;
  readonly sizeMax: number;
}

const fail = (at: Place, text: string): never => {
  throw new CourseError(`The schema of ${at.name} cannot be used: ${text}`);
};

/** `name`: the name of the value in error messages, for example "message". */
export function shapeOf(schema: TSchema, name: string, sizeMax = SIZE_MAX): Shape {
  return parseSchema(schema as Raw, { name, depth: 0, sizeMax });
}

// A schema before it is checked: each keyword is checked where it is read.
type Raw = { readonly [keyword: string]: unknown };

function parseSchema(schema: Raw, at: Place): Shape {
  if (typeof schema !== 'object' || schema === null) return fail(at, 'a schema must be an object.');
  const { type } = schema;
  if (Array.isArray(schema.anyOf)) {
    allowKeywords(schema, at, 'anyOf');
    return unionOf(schema.anyOf, at);
  }
  if ('const' in schema) {
    allowKeywords(schema, at, 'type', 'const');
    return enumOf([schema.const], at);
  }
  if (Array.isArray(schema.enum)) {
    allowKeywords(schema, at, 'type', 'enum');
    return enumOf(schema.enum, at);
  }
  if (Array.isArray(type)) {
    return unionOf(
      type.map((each) => ({ ...schema, type: each })),
      at,
    );
  }
  switch (type) {
    case undefined:
      allowKeywords(schema, at);
      return { kind: 'any', depth: at.depth };
    case 'null':
      allowKeywords(schema, at, 'type');
      return { kind: 'enum', values: [null] };
    case 'boolean':
      allowKeywords(schema, at, 'type');
      return { kind: 'boolean' };
    case 'integer':
    case 'number':
      return numberOf(schema, at);
    case 'string':
      return stringOf(schema, at);
    case 'array':
      return arrayOf(schema, at);
    case 'object':
      return objectOf(schema, at);
    default:
      return fail(at, `it has the type ${JSON.stringify(type)}; messages must be JSON.`);
  }
}

function allowKeywords(schema: Raw, at: Place, ...known: string[]): void {
  const unknown = Object.keys(schema).find((keyword) => !known.includes(keyword) && !ANNOTATIONS.includes(keyword));
  if (unknown !== undefined) {
    fail(at, `the keyword "${unknown}" is not supported (see Lockstep's grader/grading/codec/shape.ts).`);
  }
}

function enumOf(values: readonly unknown[], at: Place): Shape {
  const scalars = values.map((value): Scalar => {
    if (value === null || typeof value === 'string' || typeof value === 'boolean') return value;
    if (typeof value === 'number' && Number.isFinite(value)) return value + 0; // −0 is 0
    return fail(at, 'a constant must be a string, a number, true, false or null.');
  });
  return { kind: 'enum', values: [...new Set(scalars)] };
}

const BOUNDS = ['minimum', 'maximum', 'exclusiveMinimum', 'exclusiveMaximum', 'multipleOf'] as const;

function numberOf(schema: Raw, at: Place): NumberShape {
  allowKeywords(schema, at, 'type', ...BOUNDS);
  const bounds: { -readonly [K in (typeof BOUNDS)[number]]?: number } = {};
  for (const bound of BOUNDS) {
    const value = schema[bound];
    if (typeof value === 'number') bounds[bound] = value;
  }
  return { kind: 'number', integer: schema.type === 'integer', ...bounds };
}

const numberOr = (value: unknown, otherwise: number): number => (typeof value === 'number' ? value : otherwise);

function stringOf(schema: Raw, at: Place): StringShape {
  allowKeywords(schema, at, 'type', 'minLength', 'maxLength', 'pattern');
  return {
    kind: 'string',
    minLength: numberOr(schema.minLength, 0),
    maxLength: numberOr(schema.maxLength, Number.POSITIVE_INFINITY),
    pattern: typeof schema.pattern === 'string' ? schema.pattern : null,
  };
}

const below = (at: Place, step: string): Place => {
  if (at.depth + 1 >= DEPTH_MAX) fail(at, `it is nested more than ${DEPTH_MAX} levels deep.`);
  return { ...at, name: `${at.name}${step}`, depth: at.depth + 1 };
};

function arrayOf(schema: Raw, at: Place): Shape {
  allowKeywords(schema, at, 'type', 'items', 'additionalItems', 'minItems', 'maxItems');
  const { items } = schema;
  if (Array.isArray(items)) {
    return { kind: 'tuple', items: items.map((item: Raw, i) => parseSchema(item, below(at, `[${i}]`))) };
  }
  if (items === undefined && schema.maxItems === 0) return { kind: 'tuple', items: [] };
  return {
    kind: 'array',
    item: parseSchema((items ?? {}) as Raw, below(at, '[]')),
    minItems: numberOr(schema.minItems, 0),
    maxItems: numberOr(schema.maxItems, at.sizeMax),
  };
}

function objectOf(schema: Raw, at: Place): Shape {
  const properties = (schema.properties ?? {}) as { readonly [name: string]: Raw };
  const names = Object.keys(properties);
  const patterns = Object.entries((schema.patternProperties ?? {}) as { readonly [pattern: string]: Raw });
  const others = schema.additionalProperties;
  const open = typeof others === 'object' && others !== null;
  if (names.length === 0 && (patterns.length > 0 || open)) {
    allowKeywords(
      schema,
      at,
      'type',
      'patternProperties',
      'additionalProperties',
      'properties',
      'minProperties',
      'maxProperties',
    );
    const [pattern, value] = patterns[0] ?? [null, others as Raw];
    if (patterns.length > 1 || (patterns.length > 0 && open)) fail(at, 'a record can have only one kind of key.');
    return {
      kind: 'record',
      pattern: pattern === null || ANY_KEY.includes(pattern) ? null : pattern,
      value: parseSchema(value, below(at, '{}')),
      minProperties: numberOr(schema.minProperties, 0),
      maxProperties: numberOr(schema.maxProperties, at.sizeMax),
    };
  }
  allowKeywords(schema, at, 'type', 'properties', 'required', 'additionalProperties');
  if (open || others === true || names.includes('__proto__')) {
    fail(at, 'an object must be either closed or a record, and must not have a field called __proto__.');
  }
  const required = Array.isArray(schema.required) ? schema.required : [];
  const fields = names.map(
    (name): Field => ({
      name,
      optional: !required.includes(name),
      shape: parseSchema(properties[name]!, below(at, `.${name}`)), // `name` is one of its keys
    }),
  );
  return { kind: 'object', fields };
}

function unionOf(schemas: readonly Raw[], at: Place): Shape {
  const flat: Shape[] = [];
  for (const schema of schemas) {
    const shape = parseSchema(schema, at);
    if (shape.kind === 'union') flat.push(...shape.alternatives);
    else flat.push(shape);
  }
  const any = flat.find((shape) => shape.kind === 'any');
  if (any !== undefined) return any;
  const values = flat.flatMap((shape) => (shape.kind === 'enum' ? shape.values : []));
  const alternatives: Shape[] = flat.filter((shape) => shape.kind !== 'enum');
  if (values.length > 0) alternatives.unshift(enumOf(values, at));
  if (alternatives.length === 1) return alternatives[0]!; // its length is 1
  const arrays = alternatives.filter((shape) => shape.kind === 'array' || shape.kind === 'tuple');
  const objects = alternatives.filter((shape) => shape.kind === 'object');
  const records = alternatives.filter((shape) => shape.kind === 'record');
  if (alternatives.length === 0) fail(at, 'anyOf is empty.');
  if (arrays.length > 1) fail(at, 'two alternatives are arrays, and nothing tells them apart.');
  if (records.length > 1 || (records.length > 0 && objects.length > 0)) {
    fail(at, 'one alternative is a record and another is an object, and nothing tells them apart.');
  }
  return { kind: 'union', alternatives, tag: objects.length > 1 ? chooseTag(objects, at) : null };
}

/**
 * The values that the field `tag` may have in this object. Empty when the field cannot distinguish it from the others.
 */
export function tagValues(object: ObjectShape, tag: string): readonly Scalar[] {
  const field = object.fields.find(({ name }) => name === tag);
  return field !== undefined && !field.optional && field.shape.kind === 'enum' ? field.shape.values : [];
}

function chooseTag(objects: readonly ObjectShape[], at: Place): string {
  const names = objects[0]?.fields.map((field) => field.name) ?? [];
  const tells = (name: string): boolean => {
    const values = objects.map((object) => tagValues(object, name));
    const all = values.flat();
    return values.every((some) => some.length > 0) && new Set(all).size === all.length;
  };
  const tag = ['type', ...names].find(tells);
  return tag ?? fail(at, 'no field tells the objects of anyOf apart: give each a distinct `type`.');
}
