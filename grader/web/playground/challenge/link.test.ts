import fc from 'fast-check';
import { expect, test } from 'vitest';
import { fragmentOf, movesInFragment } from './link.ts';

const moves = fc.array(fc.string({ unit: fc.constantFrom(...'as1 +/%&=#?"é票'), minLength: 1 }));

test('any moves survive the trip through a URL', () => {
  const property = fc.property(moves, (sent) => {
    expect(movesInFragment(new URL(fragmentOf(sent), 'https://example.org').hash)).toEqual(sent);
  });
  fc.assert(property);
});

test('a link that is cut off anywhere keeps the moves before the cut', () => {
  const property = fc.property(moves, fc.nat(60), (sent, length) => {
    const whole = movesInFragment(fragmentOf(sent).slice(0, fragmentOf([]).length + length))?.slice(0, -1);
    expect(whole).toEqual(sent.slice(0, whole?.length));
  });
  fc.assert(property);
});

test('links that have been shared keep their meaning, and an anchor is not a solution', () => {
  expect(movesInFragment('#solution=fire+s1+election/crash+s2')).toEqual(['fire s1 election', 'crash s2']);
  expect(movesInFragment('#text')).toBeUndefined();
});
