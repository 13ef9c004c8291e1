import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { sampleReport } from '#dev/sample-reports';
import { courseOf } from '#dev/tiny-course';
import type { CachedResults } from './api.ts';
import { readCache, readOutcome, writeCache, writeOutcome } from './cache.ts';

const result = { result: { ...sampleReport({}).tests[0]!, because: 'one\ntwo' }, ruleVerdicts: [], failures: [] };
const resultsOf = (many: number): CachedResults =>
  new Map(Array.from({ length: many }, (_, i) => [`key ${i}`, result]));

test('the most recently used results stay in the cache, in order', () => {
  const folder = courseOf({});
  writeCache(folder, 'lab', resultsOf(700));
  expect([...readCache(folder, 'lab')]).toEqual([...resultsOf(700)].slice(100));
});

test('a file that is damaged, or cannot be written, gives an empty cache', () => {
  const folder = courseOf({ 'blocked/.lockstep': 'in the way' });
  writeCache(folder, 'lab', resultsOf(1));
  const file = join(folder, '.lockstep/cache/lab.txt');
  writeFileSync(file, readFileSync(file, 'utf8').replace('"passed"', '7'));
  writeCache(join(folder, 'blocked'), 'lab', resultsOf(1));
  expect([readCache(folder, 'lab').size, readCache(join(folder, 'blocked'), 'lab').size]).toEqual([0, 0]);
});

test('an outcome counts only under its own key', () => {
  const folder = courseOf({});
  writeOutcome(folder, 'name', 'key', 7);
  expect(['key', 'other'].map((key) => readOutcome(folder, 'name', key))).toEqual([7, undefined]);
});
