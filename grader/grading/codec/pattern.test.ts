import { expect, test } from 'vitest';
import { record, Type, tagged } from '../course/schemas.ts';
import { patternMismatch } from './pattern.ts';
import { shapeOf } from './shape.ts';

const entry = record({ term: Type.Integer(), key: Type.String() });
const message = Type.Union([
  tagged('vote', { term: Type.Integer(), best: Type.Union([entry, Type.Null()]) }),
  tagged('append', { entries: Type.Array(entry), counts: Type.Record(Type.String(), Type.Integer()) }),
]);
const mismatchOf = (pattern: unknown) => patternMismatch(shapeOf(message, 'message'), pattern, 'fields');

test.each([
  {},
  { type: 'vote' },
  { term: 3 },
  { type: 'vote', best: null },
  { type: 'vote', best: { key: 'x' } },
  { entries: [{ term: 1 }], counts: { anything: 2 } },
])('a message can match %j', (pattern) => expect(mismatchOf(pattern)).toBeUndefined());

test.each([
  [{ type: 'votes' }, 'fields.type must be'],
  [{ type: 'append', term: 1 }, 'fields.term is not a known field. The fields are type, entries, counts.'],
  [{ type: 'vote', term: '1' }, 'fields.term must be an integer'],
  [{ type: 'vote', best: { keys: 'x' } }, 'fields.best.keys is not a known field. Did you mean "key"?'],
  [{ type: 'append', entries: [{ key: 1 }] }, 'fields.entries[0].key must be a string'],
  [{ type: 'append', counts: { a: 'x' } }, 'fields.counts.a must be an integer'],
])('no message can match %j', (pattern, words) => expect(mismatchOf(pattern)).toContain(words));
