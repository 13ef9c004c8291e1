import fc from 'fast-check';
import { expect, test } from 'vitest';
import { inTwoColumns } from './state-table.ts';

test('a table has every binding once, and at most two in a row', () => {
  const text = fc.string({ minLength: 1, maxLength: 50, size: 'max' });
  fc.assert(
    fc.property(fc.array(fc.tuple(fc.oneof(fc.constant('term'), text), text)), (bindings) => {
      const { rows } = inTwoColumns(bindings);
      expect(rows.flat().toSorted()).toEqual(bindings.toSorted());
      for (const row of rows) expect([1, 2]).toContain(row.length);
    }),
  );
});
