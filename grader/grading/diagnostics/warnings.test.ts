/** Each warning fires at the line of its trap, and not on the code that it recommends. */
import { beforeAll, expect, test } from 'vitest';
import { diagnosePatiently } from '#dev/diagnose';
import { exampleFiles, traps } from '#dev/warning-examples';
import type { Diagnostics } from './type-checker.ts';

let found: Diagnostics;
beforeAll(async () => {
  found = await diagnosePatiently('00-warm-up', { label: '', files: exampleFiles() });
});

test.each(traps.map(([wrong, says], i) => [wrong, says, i] as const))('%s', (_, says, i) => {
  const warningsIn = (name: string) => found.warnings.filter(({ file }) => file === name);
  expect(warningsIn(`own/folder/${i}.ts`)).toMatchObject([{ line: 2, message: expect.stringContaining(says) }]);
  expect(warningsIn(`${i}.ts`)).toEqual([]);
});

test('positions count characters from 1, also after text that is not ASCII', () => {
  const file = `own/folder/${traps.findIndex(([wrong]) => wrong === 'set.length;')}.ts`;
  expect(found.warnings.find((it) => it.file === file)).toMatchObject({ line: 2, column: 1 });
  expect(found.typeErrors.find((it) => it.file === file)).toMatchObject({ line: 2, column: 5 });
});
