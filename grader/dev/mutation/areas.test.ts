import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { kitRoot } from '../../grading/loader/root.ts';
import { areas } from './areas.ts';

const batches = Object.values(areas).flatMap((area) => Object.values(area));
const files = batches.flatMap((batch) => batch.files);
const tests = batches.flatMap((batch) => batch.tests);

test('every listed file exists, because Stryker would only warn about a missing one', () => {
  expect([...files, ...tests].filter((path) => !existsSync(join(kitRoot, 'grader', path)))).toEqual([]);
});

test('no file counts twice, and `npm test` runs every listed test', () => {
  expect(files).toEqual([...new Set(files)]);
  expect(tests.filter((path) => !/\/[\w-]+\.test\.ts$/.test(path))).toEqual([]);
});
