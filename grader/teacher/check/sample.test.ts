import fc from 'fast-check';
import { expect, test } from 'vitest';
import { labFolders } from '../../grading/loader/labs.ts';
import { loadVariants, type Variants } from '../../grading/loader/load-variants.ts';
import { courseText } from './generated.ts';
import { skippedBy } from './sample.ts';
import { verdictsFile } from './verdicts.ts';

const idsUpTo = (count: number) => Array.from({ length: count }, (_, place) => ({ id: `p${place}` }));

function labWith(variants: number, alternatives: number) {
  const known = { variants: idsUpTo(variants), alternatives: idsUpTo(alternatives) } as unknown as Variants;
  const labels = [
    ...known.alternatives.map(({ id }) => `alternative ${id}`),
    ...known.variants.map(({ id }) => `variant ${id}`),
  ];
  return { known, labels, verdicts: labels.map((label) => `${label}   the verdict of ${label}\n`).join('') };
}

test('a third of each kind is checked, rounded up, and the others keep their own lines', () => {
  const property = fc.property(fc.string(), fc.nat(40), fc.nat(8), (seed, variants, alternatives) => {
    const { known, labels, verdicts } = labWith(variants, alternatives);
    const skipped = skippedBy(seed, known, verdicts);
    const checked = (kind: string) => labels.filter((label) => label.startsWith(kind) && !skipped.has(label));
    expect(checked('variant')).toHaveLength(Math.ceil(variants / 3));
    expect(checked('alternative')).toHaveLength(Math.ceil(alternatives / 3));
    for (const [label, line] of skipped) expect(line).toBe(`${label}   the verdict of ${label}`);
  });
  fc.assert(property);
});

test('over many seeds, every program is checked about a third of the time', () => {
  const { known, labels, verdicts } = labWith(30, 6);
  const samples = Array.from({ length: 300 }, (_, seed) => skippedBy(`${seed}`, known, verdicts));
  const counts = labels.map((label) => samples.filter((skipped) => !skipped.has(label)).length);
  expect(counts.filter((count) => count < 70 || count > 130)).toEqual([]);
});

test('a program without a recorded verdict is always checked', () => {
  const { known, verdicts } = labWith(30, 0);
  const withoutOne = verdicts.replace(/^variant p1 .*\n/m, '');
  for (let seed = 0; seed < 20; seed++) expect(skippedBy(`${seed}`, known, withoutOne).has('variant p1')).toBe(false);
  expect(skippedBy('a seed', known, '').size).toBe(0);
});

test('it can read the verdicts that `check` writes', () => {
  const [lab = ''] = labFolders();
  const known = loadVariants(lab);
  const twoThirds = ({ length }: readonly unknown[]) => Math.floor((2 * length) / 3);
  const skipped = skippedBy('a seed', known, courseText(verdictsFile(lab)) ?? '');
  expect(skipped.size).toBe(twoThirds(known.variants) + twoThirds(known.alternatives));
});
