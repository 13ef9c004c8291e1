import fc from 'fast-check';
import { expect, test } from 'vitest';
import { GradeReport } from '../../grading/judge/report.ts';
import { type Schema, withDefinitions } from './schema-definitions.ts';

/** The schema's JSON, with every `$ref` replaced by its definition. */
function expanded({ $defs, ...root }: Schema): string {
  const definitions = $defs as Record<string, Schema>; // `withDefinitions` always adds them
  return JSON.stringify(root, (_, value) => (value?.$ref ? definitions[value.$ref.replace('#/$defs/', '')] : value));
}

/** The JSON of each object's schema, as often as it is written. */
function objectsIn(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return [];
  return [...('properties' in value ? [JSON.stringify(value)] : []), ...Object.values(value).flatMap(objectsIn)];
}

function expectSameWithoutRepeats(schema: Schema): void {
  const short = withDefinitions(schema);
  expect(expanded(short)).toBe(JSON.stringify(schema));
  const objects = objectsIn(short);
  expect(objects).toEqual([...new Set(objects)]);
}

test("the report's schema keeps its meaning, and describes no object twice", () => {
  expectSameWithoutRepeats(JSON.parse(JSON.stringify(GradeReport)));
});

test('so does any schema, even if different shapes have the same field name', () => {
  const { schema } = fc.letrec<{ schema: Schema }>((tie) => ({
    schema: fc.oneof(
      { maxDepth: 4 },
      fc.constantFrom<Schema>({ type: 'string' }, { const: 1 }, { properties: {} }, { properties: {}, title: 'x' }),
      fc.record({ properties: fc.dictionary(fc.constantFrom('a', 'a2', 'items'), tie('schema')) }),
      fc.record({ items: tie('schema') }),
      fc.record({ anyOf: fc.array(tie('schema'), { minLength: 1, maxLength: 3 }) }),
    ),
  }));
  fc.assert(fc.property(schema, expectSameWithoutRepeats));
});
