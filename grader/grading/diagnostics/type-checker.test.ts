import { join } from 'node:path';
import { expect, test } from 'vitest';
import { diagnosePatiently } from '#dev/diagnose';
import { gradingOf } from '#dev/edited-solution';
import { courseRoot } from '../loader/root.ts';
import { diagnose } from './type-checker.ts';

const LAB = '06-raft-replication';
const { programOf } = gradingOf(LAB);
const typeErrorsOf = async (...args: Parameters<typeof diagnosePatiently>) =>
  (await diagnosePatiently(...args)).typeErrors;
const typo = programOf({ kind: 'solution' }, { 'server.ts': [['this.self', 'this.id']] });

test('the errors are those of the program that was graded, wherever its files are', async () => {
  expect(await typeErrorsOf(LAB, typo)).toEqual([
    {
      file: 'server.ts',
      line: expect.any(Number),
      column: expect.any(Number),
      text: "Property 'id' does not exist on type 'Server'.",
    },
  ]);
  expect(await typeErrorsOf(LAB, programOf({ kind: 'solution' }))).toEqual([]);
});

test('without a type checker there are no errors', async () => {
  expect(await typeErrorsOf(LAB, typo, join(courseRoot, 'labs'))).toEqual([]);
});

test('a check that is cancelled or too slow finds nothing, and does not disturb the others', async () => {
  const cancelled = new AbortController();
  const ended = [
    diagnose(LAB, typo, courseRoot, cancelled.signal),
    diagnose(LAB, typo, courseRoot, new AbortController().signal, 0.001),
  ];
  const others = [typo, programOf({ kind: 'solution' })].map((it) => typeErrorsOf(LAB, it));
  cancelled.abort();
  expect((await Promise.all(ended)).flatMap(({ typeErrors }) => typeErrors)).toEqual([]);
  expect((await Promise.all(others)).map(({ length }) => length)).toEqual([1, 0]);
  expect(await typeErrorsOf(LAB, typo)).toHaveLength(1);
});
