/** Faults that `check` must find, put into lab 00. */
import { expect, test, vi } from 'vitest';
import type * as catalogue from '../../course/catalogue.ts';
import { gradeLocally } from '../workers/grade-locally.ts';
import { checkLab } from './check-lab.ts';

vi.mock('./lint-lab.ts', () => ({ lintLab: async () => [] }));
vi.mock('../../course/catalogue.ts', async (original) => {
  const real = await original<typeof catalogue>();
  const { variants } = real.loadVariants('00-warm-up');
  const wrong = variants.find(({ caughtBy }) => caughtBy === 'lossy-storm')!;
  const changed: Partial<typeof catalogue> = {
    loadDomain: async () => ({ moons: { what: 'moons', from: 1, to: 2, seen: () => [] } }),
    // The variant is also listed as a right design, so its own run accuses it.
    loadVariants: () => ({ variants: [wrong], alternatives: [{ ...wrong, part: 'B', files: ['client.ts'] }] }),
    readProgram: (lab, source) =>
      real.readProgram(lab, source.kind === 'alternative' ? { ...source, kind: 'variant' } : source),
  };
  return { ...real, ...changed };
});

test('a promise that no world keeps, and a shrunk run that accuses a right design', async () => {
  const faults: string[] = [];
  await checkLab({ grade: gradeLocally }, '00-warm-up', {
    seeds: 5,
    limits: { states: 100, runs: 1 },
    onLine: ({ ok, text }) => void (ok || faults.push(text)),
  });
  expect(faults).toContain('moons: the handout promises it, and no world has it');
  expect(faults).toContainEqual(expect.stringContaining('its shrunk run of lossy-storm also accuses the right'));
});
