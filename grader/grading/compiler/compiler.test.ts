import { transform } from 'esbuild';
import { expect, test } from 'vitest';
import { CompilerGaveUp, inTurn } from './compiler.ts';

const sound = () => inTurn(async () => (await transform('let a: 1', { loader: 'ts' })).code);

test.each([
  ['never ends', () => new Promise<never>(() => {})],
  ['ends the process', () => Promise.reject(new Error('The service was stopped'))],
])('a call that %s fails alone', async (_, call) => {
  const [before, bad, after] = await Promise.allSettled([sound(), inTurn(call, 0.05), sound()]);
  expect([before, after]).toEqual(Array(2).fill({ status: 'fulfilled', value: 'let a;\n' }));
  expect(bad).toEqual({ status: 'rejected', reason: expect.any(CompilerGaveUp) });
});

test('a call is not blamed for a process that had ended before', async () => {
  let calls = 0;
  expect(await inTurn(async () => (++calls === 1 ? Promise.reject(new Error('no longer running')) : calls))).toBe(2);
});
