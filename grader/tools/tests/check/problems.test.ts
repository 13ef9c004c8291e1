/** Problems that `check` must find, planted in lab 00. */
import { expect, test, vi } from 'vitest';
import type * as catalogue from '#grading';
import { gradeLocally } from '#grading';
import { checkLab } from '../../check/check-lab.ts';

vi.mock('../../check/lint-lab.ts', () => ({ lintLab: async () => [] }));
// The loader itself, so that the judge sees the changed course too.
vi.mock('../../../grading/loader/index.ts', async (original) => {
  const real = await original<typeof catalogue>();
  const { variants } = real.loadVariants('00-warm-up');
  const wrong = variants.find(({ caughtBy }) => caughtBy === 'lossy-storm')!;
  const changed: Partial<typeof catalogue> = {
    loadDomain: async () => ({ promises: { moons: { what: 'moons', from: 1, to: 2, seen: () => [] } }, features: {} }),
    // The variant is also listed as a correct design, so its own run accuses it.
    loadVariants: () => ({ variants: [wrong], alternatives: [{ ...wrong, part: 'B', files: ['client.ts'] }] }),
    readProgram: (lab, source) =>
      real.readProgram(lab, source.kind === 'alternative' ? { ...source, kind: 'variant' } : source),
  };
  return { ...real, ...changed };
});

test('a promise that no world keeps, and a shrunk run that accuses a correct design', async () => {
  const problems: string[] = [];
  await checkLab({ grade: gradeLocally }, '00-warm-up', {
    seeds: 5,
    limits: { states: 100, runs: 1 },
    onLine: ({ ok, text }) => void (ok || problems.push(text)),
  });
  expect(problems).toContain('moons: the handout promises it, but it occurs in no world');
  expect(problems).toContainEqual(
    expect.stringContaining('its shrunk counterexample from lossy-storm also accuses the correct'),
  );
});
