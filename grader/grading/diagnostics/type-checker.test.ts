import { join } from 'node:path';
import { expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { courseRoot } from '../loader/root.ts';
import { diagnose } from './type-checker.ts';

const LAB = '06-raft-replication';
const { programOf } = gradingOf(LAB);
const { signal } = new AbortController();
const typeErrorsOf = async (...args: Parameters<typeof diagnose>) => (await diagnose(...args)).typeErrors;
const typo = programOf({ kind: 'solution' }, { 'server.ts': [['this.self', 'this.id']] });

test('the errors are those of the program that was graded, wherever its files are', async () => {
  expect(await typeErrorsOf(LAB, typo, courseRoot, signal)).toEqual([
    {
      file: 'server.ts',
      line: expect.any(Number),
      column: expect.any(Number),
      text: "Property 'id' does not exist on type 'Server'.",
    },
  ]);
  expect(await typeErrorsOf(LAB, programOf({ kind: 'solution' }), courseRoot, signal)).toEqual([]);
});

test('without a type checker there are no errors', async () => {
  expect(await typeErrorsOf(LAB, typo, join(courseRoot, 'labs'), signal)).toEqual([]);
});
