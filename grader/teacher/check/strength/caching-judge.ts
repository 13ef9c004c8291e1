/**
 * Makes a measurement resumable. Each program's test results are saved as soon as it has been graded, so an
 * interruption loses only the programs in progress. After a change to the suite, only the changed tests run again.
 */
import type { Manifest } from '../../../grading/course/manifest.ts';
import type { Judge } from '../../../grading/judge/api.ts';
import { type Capacity, deleteCaches, readCache, writeCache } from '../../../grading/judge/cache.ts';
import { cacheKeyOf, testKeysOf } from '../../../grading/loader/cache-key.ts';
import { sourceHash } from '../../../grading/loader/hash.ts';

/** Enough for both passes over a program of the largest lab, with several versions of its tests. */
const CAPACITY: Capacity = { results: 2000, characters: 20_000_000 };

type Grader = Pick<Judge, 'grade' | 'close'>;

/** Returns a function that gives a judge the lab's cache. With `isFresh`, the cache is emptied first. */
export async function cachingFor(lab: Manifest, root: string, isFresh: boolean): Promise<(judge: Grader) => Grader> {
  const keyAtStart = cacheKeyOf(lab, root);
  const testKeys = await testKeysOf(lab, root);
  const group = `strength/${lab.id}`;
  if (isFresh) deleteCaches(root, group);
  return (judge) => ({
    close: () => judge.close(),
    async grade(request) {
      const name = `${group}/${sourceHash(request.program)}`;
      const cached = readCache(root, name);
      const outcome = await judge.grade({ ...request, cached, testKeys });
      // After an edit, there is no telling which version of the code gave this result.
      if (cacheKeyOf(lab, root) === keyAtStart) writeCache(root, name, cached, CAPACITY);
      return outcome;
    },
  });
}
