import { type TProperties, Type } from '@sinclair/typebox';
import { expect, test } from 'vitest';
import { breakingChanges } from './schema-changes.ts';

const oneOf = (...values: string[]) => Type.Union(values.map((value) => Type.Literal(value)));
const reportWith = (fields: TProperties) =>
  JSON.parse(JSON.stringify(Type.Object({ tests: Type.Array(Type.Object(fields)) })));
const runs = Type.Integer();
const kind = oneOf('storm', 'scenario');
const changesTo = (fields: TProperties) => breakingChanges(reportWith({ runs, kind }), reportWith(fields));

test('a new field or value breaks nothing', () => {
  expect(changesTo({ runs, kind: oneOf('proof', 'scenario', 'storm'), title: Type.String() })).toEqual([]);
});

test.each<[string, TProperties]>([
  ['runs is gone', { seeds: runs, kind }],
  ['runs may be missing', { runs: Type.Optional(runs), kind }],
  ['runs was integer, and is integer or null', { runs: Type.Union([runs, Type.Null()]), kind }],
  ['kind is no longer storm', { runs, kind: oneOf('fuzzing', 'scenario') }],
])('%s', (change, fields) => {
  expect(changesTo(fields)).toEqual([`report.tests[].${change}`]);
});
