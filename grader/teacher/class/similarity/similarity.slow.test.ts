import { describe, expect, test } from 'vitest';
import { listLabs } from '../../../grading/loader/labs.ts';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import { loadVariants } from '../../../grading/loader/load-variants.ts';
import type { Alternative } from '../../../grading/loader/variants.ts';
import { handInFilesOf, publicPrograms } from './course-code.ts';
import { bundled, compare, design, minified, solutionOf } from './similarity.fixture.ts';

/** Whether this file of the alternative owes nothing to a solution, in its own lab or in the one that it continues. */
function isIndependent({ files, edits, continues }: Alternative, name: string): boolean {
  if (!files.includes(name)) return false;
  if (continues === undefined) return !edits.some(({ file }) => file === name);
  const earlier = continues.alternative;
  if (earlier === undefined) return false;
  const isNew = !loadManifest(continues.lab).handIn.includes(name);
  return isNew || isIndependent(earlier, name);
}

describe.each(listLabs())('$id', (lab) => {
  const { alternatives, variants } = loadVariants(lab.id);

  test('every program in solutions/ is a near-copy, even after minifying', async () => {
    const all = Object.fromEntries([
      ['bundle', bundled(lab)],
      ...alternatives.map(({ id }) => [`alternative ${id}.`, minified(design(lab, id))]),
      ...variants.map(({ id }) => [`variant ${id}.`, minified(handInFilesOf(lab, { kind: 'variant', id }))]),
    ]);
    const { published } = await compare(lab, all, { published: publicPrograms(lab) });
    const caught = published.filter(({ isNearCopy }) => isNearCopy).map(({ author }) => author.name);
    expect(Object.keys(all).filter((name) => !caught.includes(name))).toEqual([]);
  }, 600_000);

  test('independent designs are not listed', async () => {
    const designs = alternatives.map((it) => [
      `${it.id}.`,
      design(lab, it.id).filter(([name]) => isIndependent(it, name)),
    ]);
    const { pairs } = await compare(lab, { solution: solutionOf(lab), ...Object.fromEntries(designs) });
    expect(pairs.map(({ author, source, file, share }) => [author.name, source.name, file, share])).toEqual([]);
  });
});
