import { runInNewContext } from 'node:vm';
import { transformSync } from 'esbuild';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import * as stdlib from '../../grading/sandbox/guest/load-stdlib.ts';
import { bundledLibraries, POLYFILLS, STDLIB } from './bundled-libraries.ts';

const texts = await bundledLibraries();

/** A script that puts the file's exports into the variable `library`. */
const scriptOf = (path: string): string =>
  transformSync(texts.get(path) ?? '', { loader: 'ts', format: 'iife', globalName: 'library' }).code;

test('the bundled polyfills work without any package', () => {
  const program = 'new Set([1]).union(new Set([2])).values().map(String).toArray().join()';
  expect(runInNewContext(`delete Set.prototype.union; ${scriptOf(POLYFILLS)}; ${program}`)).toBe('1,2');
});

test("the bundled ln and pow work without any package, and give the same bits as the teacher's", () => {
  const { ln, pow }: typeof stdlib = runInNewContext(`${scriptOf(STDLIB)}; library`);
  const number = fc.oneof(fc.double(), fc.double({ min: -50, max: 50 }), fc.integer({ min: -50, max: 50 }));
  const property = fc.property(number, number, (x, y) => {
    expect([ln(x), pow(x, y)]).toEqual([stdlib.ln(x), stdlib.pow(x, y)]);
  });
  fc.assert(property, { numRuns: 1000 });
});

test.each([
  [POLYFILLS, ['Permission is hereby granted']],
  [STDLIB, ['Apache License', 'The Stdlib Authors', 'Sun Microsystems']],
])("%s has its licences, and no path of the teacher's machine", (path, phrases) => {
  for (const phrase of phrases) expect(texts.get(path)).toContain(phrase);
  expect(texts.get(path)).not.toMatch(/node_modules|load-(polyfills|stdlib)/);
});
