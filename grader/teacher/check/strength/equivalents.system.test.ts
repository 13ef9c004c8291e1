import { expect, test } from 'vitest';
import { listLabs } from '../../../grading/loader/labs.ts';
import { loadEquivalents } from '../../../grading/loader/load-variants.ts';
import { readProgram } from '../../../grading/loader/read-program.ts';
import { mutantsOf } from '../mutants.ts';
import { explain } from './programs.ts';

test.each(listLabs())('each explanation in equivalents.diff is of a mutant that still exists: $id', async ({ id }) => {
  const solution = readProgram(id, { kind: 'solution' });
  const equivalents = loadEquivalents(id);
  const explained = await explain(id, solution, await mutantsOf(solution), equivalents);
  expect(new Set(explained.values()).size).toBe(equivalents.filter(({ edit }) => edit !== undefined).length);
});
