import { describe, expect, test } from 'vitest';
import { listLabs } from '../../../grading/loader/labs.ts';
import { loadVariants } from '../../../grading/loader/load-variants.ts';
import { handInFilesOf, publicPrograms } from './course-code.ts';
import { bundled, compare, design, minified, solutionOf } from './similarity.fixture.ts';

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
    // Edited files, and those that an alternative takes from the solution, are not independent.
    const designs = alternatives.map(({ id, files, edits }) => {
      // This one is built on the solution to lab 06, as lab 07's own solution is.
      if (id === 'queue-and-hand-over') return [`${id}.`, []];
      const isOwn = (name: string) => !edits.some(({ file }) => file === name);
      return [`${id}.`, design(lab, id).filter(([name]) => files.includes(name) && isOwn(name))];
    });
    const { pairs } = await compare(lab, { solution: solutionOf(lab), ...Object.fromEntries(designs) });
    expect(pairs.map(({ author, source, file, share }) => [author.name, source.name, file, share])).toEqual([]);
  });
});
