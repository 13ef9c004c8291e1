import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import { readProgram } from '../../../grading/loader/read-program.ts';
import { cachingFor } from './caching-judge.ts';
import { LAB, numbersJudge, strengthCourse } from './strength.fixture.ts';

test('no result is saved once the tests have been edited', async () => {
  const root = strengthCourse();
  const withCache = await cachingFor(loadManifest(LAB, root), root, false);
  const program = readProgram(LAB, { kind: 'solution' }, root, root);
  const graded: unknown[] = [];
  const judge = withCache(numbersJudge(({ seeds }) => graded.push(seeds)));
  for (const seeds of [1, 1]) await judge.grade({ lab: LAB, program, seeds });
  appendFileSync(join(root, `solutions/${LAB}/tests/index.ts`), '\nexport const edited = true;\n');
  for (const seeds of [2, 2]) await judge.grade({ lab: LAB, program, seeds });
  expect(graded).toEqual([1, 2, 2]);
});
