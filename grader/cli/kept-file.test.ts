import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { courseOf } from '../course/fixture.ts';
import type { KeptResults } from '../judge/api.ts';
import { sampleReport } from '../reports/samples.ts';
import { readKept, writeKept } from './kept-file.ts';

const result = { result: sampleReport({}).tests[0]!, ruleVerdicts: [], engineNotes: ['one\ntwo'] };
const resultsOf = (many: number): KeptResults => new Map(Array.from({ length: many }, (_, i) => [`key ${i}`, result]));

test('the results that were used last are kept, in their order', () => {
  const folder = courseOf({});
  writeKept(folder, 'lab', resultsOf(700));
  expect([...readKept(folder, 'lab')]).toEqual([...resultsOf(700)].slice(100));
});

test('a file that is damaged, or cannot be written, holds nothing', () => {
  const folder = courseOf({ 'blocked/.lockstep': 'in the way' });
  writeKept(folder, 'lab', resultsOf(1));
  const file = join(folder, '.lockstep/kept/lab.txt');
  writeFileSync(file, readFileSync(file, 'utf8').replace('"passed"', '7'));
  writeKept(join(folder, 'blocked'), 'lab', resultsOf(1));
  expect([readKept(folder, 'lab').size, readKept(join(folder, 'blocked'), 'lab').size]).toEqual([0, 0]);
});
