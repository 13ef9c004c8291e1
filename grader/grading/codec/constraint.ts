/** Describes a shape in words. */
import {
  type NumberShape,
  type ObjectShape,
  type Scalar,
  type Shape,
  SIZE_MAX,
  type StringShape,
  tagValues,
  type UnionShape,
} from './shape.ts';

export const quote = (text: string): string => JSON.stringify(text.length > 40 ? `${text.slice(0, 40)}…` : text);

const literal = (value: Scalar): string => (typeof value === 'string' ? quote(value) : String(value));

export const describeFields = (shape: ObjectShape): string =>
  shape.fields.length === 0
    ? 'no fields'
    : `the fields ${shape.fields.map(({ name, optional }) => (optional ? `${name}?` : name)).join(', ')}`;

/** What a value of this shape must be, as the end of "must be …": "an integer ≥ 0". */
export function describeShape(shape: Shape): string {
  switch (shape.kind) {
    case 'any':
      return 'JSON data (null, true, false, a finite number, a string, an array, an object)';
    case 'boolean':
      return 'true or false';
    case 'enum':
      return shape.values.length === 1
        ? shape.values.map(literal).join()
        : `one of ${shape.values.map(literal).join(', ')}`;
    case 'number':
      return describeNumber(shape);
    case 'string':
      return describeString(shape);
    case 'array':
      return `an array${describeCount('item', shape.minItems, shape.maxItems)}`;
    case 'tuple':
      return `an array of ${shape.items.length}`;
    case 'object':
      return `an object with ${describeFields(shape)}`;
    case 'record':
      return `an object${describeCount('field', shape.minProperties, shape.maxProperties)}`;
    case 'union':
      return describeUnion(shape);
    default:
      return shape satisfies never;
  }
}

function describeCount(noun: string, min: number, max: number): string {
  const counted = (count: number) => `${count} ${noun}${count === 1 ? '' : 's'}`;
  if (min === max) return ` of ${counted(min)}`;
  if (max >= SIZE_MAX) return min === 0 ? '' : ` of at least ${counted(min)}`;
  return min === 0 ? ` of at most ${counted(max)}` : ` of ${min} to ${counted(max)}`;
}

function describeNumber(shape: NumberShape): string {
  const bounds = [
    shape.minimum === undefined ? '' : ` ≥ ${shape.minimum}`,
    shape.exclusiveMinimum === undefined ? '' : ` > ${shape.exclusiveMinimum}`,
    shape.maximum === undefined ? '' : ` ≤ ${shape.maximum}`,
    shape.exclusiveMaximum === undefined ? '' : ` < ${shape.exclusiveMaximum}`,
  ].filter((bound) => bound !== '');
  const multiple = shape.multipleOf === undefined ? '' : `, a multiple of ${shape.multipleOf}`;
  return `${shape.integer ? 'an integer' : 'a finite number'}${bounds.join(' and')}${multiple}`;
}

function describeString(shape: StringShape): string {
  const pattern = shape.pattern === null ? '' : ` that matches /${shape.pattern}/`;
  const { minLength, maxLength } = shape;
  if (minLength === 0 && maxLength === Number.POSITIVE_INFINITY) return `a string${pattern}`;
  const most = maxLength === Number.POSITIVE_INFINITY ? SIZE_MAX : maxLength;
  return `a string${describeCount('character', minLength, most)}${pattern}`;
}

function describeUnion(shape: UnionShape): string {
  const { tag } = shape;
  const rest = shape.alternatives.filter(({ kind }) => tag === null || kind !== 'object');
  const rules = rest.map(describeShape);
  if (tag !== null) {
    const values = shape.alternatives.flatMap((each) => (each.kind === 'object' ? tagValues(each, tag) : []));
    rules.push(`an object whose ${tag} is one of ${values.map(literal).join(', ')}`);
  }
  return rules.join(', or ');
}
