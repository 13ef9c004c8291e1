import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { CachedResult, GradeRequest } from '../../../grading/judge/api.ts';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import { readProgram } from '../../../grading/loader/read-program.ts';
import { cachingFor } from './caching-judge.ts';
import { LAB, numbersJudge, strengthCourse } from './strength.fixture.ts';

/** Starts a run that is never closed, as if it were killed. `hits` grades, and says whether `key` was cached. */
async function start(root: string, isFresh = false) {
  const withCache = await cachingFor(loadManifest(LAB, root), root, isFresh);
  const program = readProgram(LAB, { kind: 'solution' }, root, root);
  return async function hits(key: string): Promise<boolean> {
    let isHit = false;
    const useCache = ({ cached }: GradeRequest) => {
      isHit = cached?.get(key) !== undefined;
      cached?.set(key, {} as CachedResult); // nothing reads it
    };
    await withCache(numbersJudge(useCache)).grade({ lab: LAB, program });
    return isHit;
  };
}

test('a run finds the results of one that was killed, and a fresh run only its own', async () => {
  const root = strengthCourse();
  const first = await start(root);
  expect([await first('a'), await first('b')]).toEqual([false, false]);
  const second = await start(root);
  expect([await second('a'), await second('b'), await second('c')]).toEqual([true, true, false]);
  const fresh = await start(root, true);
  expect([await fresh('a'), await fresh('b'), await fresh('a')]).toEqual([false, false, true]);
});

test('no result is saved after the tests have been edited', async () => {
  const root = strengthCourse();
  const hits = await start(root);
  appendFileSync(join(root, `solutions/${LAB}/tests/index.ts`), '\nexport const edited = true;\n');
  expect([await hits('a'), await hits('a')]).toEqual([false, false]);
});
