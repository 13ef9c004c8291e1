import { runInNewContext } from 'node:vm';
import { transformSync } from 'esbuild';
import { expect, test } from 'vitest';
import { builtPolyfills } from './polyfills.ts';

const text = await builtPolyfills();

test('the bundled polyfills work without any package', () => {
  const { code } = transformSync(text, { loader: 'ts', format: 'iife' });
  const program = 'new Set([1]).union(new Set([2])).values().map(String).toArray().join()';
  expect(runInNewContext(`delete Set.prototype.union; ${code}; ${program}`)).toBe('1,2');
});

test("they have their licence, and no path of the teacher's machine", () => {
  expect(text).toContain('Permission is hereby granted');
  expect(text).not.toMatch(/node_modules|load-polyfills/);
});
