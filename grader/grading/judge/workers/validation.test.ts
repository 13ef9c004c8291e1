import { join } from 'node:path';
import { expect, test } from 'vitest';
import { makeTempFolder } from '../../sandbox/process/temp-folder.ts';
import { validationOf } from './validation.ts';

test('a later command knows that a suite has passed, until its key changes', () => {
  const bundle = { cachedFile: join(makeTempFolder(), 'judge.cjs') };
  const first = validationOf(bundle, 'a');
  expect([first.hasPassed(), validationOf(bundle, 'a').hasPassed()]).toEqual([false, false]);
  first.pass();
  expect([first, validationOf(bundle, 'a'), validationOf(bundle, 'b')].map((it) => it.hasPassed())).toEqual([
    true,
    true,
    false,
  ]);
});

test('without a cache, only this command knows', () => {
  const bundle = { cachedFile: undefined };
  const validation = validationOf(bundle, 'a');
  validation.pass();
  expect([validation.hasPassed(), validationOf(bundle, 'a').hasPassed()]).toEqual([true, false]);
});
