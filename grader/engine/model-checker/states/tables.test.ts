import { expect, test } from 'vitest';
import { TupleInterner } from './tables.ts';

test('each list gets a number of its own, also among so many that some share a hash', () => {
  const lists = Array.from({ length: 200_000 }, (_, i) => [(i % 50) - 1, i % 61, Math.floor(i / 50)]);
  const tuples = new TupleInterner(3);
  const misnumbered = () => lists.filter((list, i) => tuples.of(list) !== i || tuples.item(i, 0) !== list[0]);
  expect(misnumbered()).toEqual([]); // new
  expect(misnumbered()).toEqual([]); // known
});
