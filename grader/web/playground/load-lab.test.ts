import { expect, test, vi } from 'vitest';
import { graderSources } from '../../grading/loader/cache-key.ts';
import { cachedSearch } from './load-lab.ts';

vi.mock(import('../../grading/loader/cache-key.ts'), { spy: true });

test('a search is repeated after a change to the compiler, and not before', async () => {
  const inputs = new Map([['program', crypto.randomUUID()]]); // the cache outlives this test
  const search = vi.fn(async () => 'a graph');
  await cachedSearch('world', inputs, search);
  await cachedSearch('world', inputs, search);
  expect(search).toHaveBeenCalledTimes(1);

  vi.mocked(graderSources).mockImplementationOnce((entries) => {
    const sources = graderSources(entries);
    const path = 'grader/grading/compiler/instrument.ts';
    return sources.has(path) ? sources.set(path, 'export const changed = true;') : sources;
  });
  await cachedSearch('world', inputs, search);
  expect(search).toHaveBeenCalledTimes(2);
});
