import fc from 'fast-check';
import { expect, test } from 'vitest';
import { emptyChain, extended } from './reply-chain.ts';

/** The nth handler receives `received(n)`, and answers with the next message. */
function repeatsAfter(length: number, received: (n: number) => number | string): number {
  let chain = emptyChain;
  for (let n = 0; n < length; n++)
    chain = extended(chain, 0, received(n), [{ kind: 'send', to: 0, message: received(n + 1) }]);
  return chain.repeats;
}

test('a cycle of any length is found after any beginning, and no round counts twice', () => {
  fc.assert(
    fc.property(fc.nat(30), fc.integer({ min: 1, max: 9 }), (beginning, period) => {
      const repeats = repeatsAfter(beginning + 60 * period, (n) => (n < beginning ? `first ${n}` : n % period));
      expect(repeats).toBeGreaterThan(20);
      expect(repeats).toBeLessThan(60);
    }),
  );
});

test('a long transfer does not repeat, even if every piece is requested with the same message', () => {
  expect(repeatsAfter(1000, (n) => (n % 2 === 0 ? n : 'more'))).toBe(0);
  expect(repeatsAfter(1000, (n) => (n % 2 === 1 ? n : 'more'))).toBe(0);
});
