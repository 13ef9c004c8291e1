import fc from 'fast-check';
import { expect, test } from 'vitest';
import { showName, showValue } from './quote.ts';
import { harmless, widthOf } from './text.ts';

test('only a plain name goes without quotes', () => {
  expect(['t1', 'rent of May', '9', ''].map(showName)).toEqual(['t1', '"rent of May"', '"9"', '""']);
  expect(['t1', null, 9].map(showValue)).toEqual(['"t1"', 'null', '9']);
});

test('a long string keeps both ends', () => {
  expect(showName(`a${'x'.repeat(58)}z`)).toBe('"axxxxxxxxxxx…xxxxxxxxxxz"');
  expect(showName(`a${'x'.repeat(998)}z`)).toBe('"axxxxxxxxxxx…xxxxxxxxxxz" (1000 characters)');
});

test('any string fits on a line, and is safe to print', () => {
  const unit = fc.constantFrom('a', ' ', '"', '\n', '\u202e', '漢', '😀');
  fc.assert(
    fc.property(fc.string({ unit, maxLength: 300, size: 'max' }), (text) => {
      const shown = showName(text);
      expect(widthOf(shown)).toBeLessThan(70);
      expect(harmless(shown)).toBe(shown);
    }),
  );
});
