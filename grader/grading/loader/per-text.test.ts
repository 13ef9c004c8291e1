import fc from 'fast-check';
import { expect, test } from 'vitest';
import { oncePerText } from './per-text.ts';

test("the result is always that of the current text, and is computed only when a file's text changes", () => {
  const reads = fc.array(fc.tuple(fc.constantFrom('', 'one', 'two'), fc.constantFrom('a.ts', 'b.ts')));
  const property = fc.property(reads, (all) => {
    let calls = 0;
    const describe = oncePerText((text, path) => {
      calls++;
      return `${path} says ${text}`;
    });
    const texts = new Map<string, string>();
    for (const [text, path] of all) {
      const expectedCalls = calls + (texts.get(path) === text ? 0 : 1);
      expect([describe(text, path), calls]).toEqual([`${path} says ${text}`, expectedCalls]);
      texts.set(path, text);
    }
  });
  fc.assert(property);
});
