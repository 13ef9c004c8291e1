/** Nothing is bundled here: each script is just its entry, which shows what it imports. */
import { expect, test, vi } from 'vitest';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { builtSuite } from '../handout/contents.ts';
import { buildLab } from './lab-assets.ts';

vi.mock('../../grading/sandbox/process/bundle-cache.mjs', async (original) => ({
  ...(await original()),
  cachedBundle: async ({ entry }: { entry: string }) => ({ code: entry }),
}));
vi.mock('../../grading/loader/load-suite.ts', async (original) => ({
  ...(await original()),
  loadSuite: async () => ({ public: [], hidden: [] }),
}));
vi.mock('../../web/playground/load-lab.ts', async (original) => ({ ...(await original()), loadLab: async () => ({}) }));
vi.mock('../../web/lab/page.ts', () => ({ labPageData: () => ({}) }));
vi.mock('../../web/page/bundle.ts', () => ({ bundle: async () => '' }));
vi.mock('../handout/contents.ts', () => ({ builtSuite: vi.fn(), skeletonFiles: () => new Map() }));

const lab = loadManifest('00-warm-up');

test.each([true, false])('both workers have the hidden tests exactly if they were asked for: %s', async (isAsked) => {
  const { assets } = await buildLab(lab, isAsked);
  expect([...assets.values()].map((script) => script.includes(`solutions/${lab.id}/tests`))).toEqual([
    isAsked,
    isAsked,
  ]);
});

test('hidden tests that the student copy would refuse are not published either', async () => {
  vi.mocked(builtSuite).mockRejectedValueOnce(new Error('They import a solution.'));
  await expect(buildLab(lab, true)).rejects.toThrow('They import a solution.');
});
