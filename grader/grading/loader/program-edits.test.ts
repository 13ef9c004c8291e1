import { expect, test } from 'vitest';
import { labFolders } from './labs.ts';
import { loadEquivalents, loadVariants } from './load-variants.ts';
import { applyEdits } from './program-edits.ts';
import { readProgram } from './read-program.ts';

test.each([
  ['ab\n', 'b\n', 'does not occur'], // whole lines only
  ['a\nb\na\n', 'a\n', 'more than once in one.ts (lines 1 and 3)'],
])('%j does not have exactly one match for %j', (text, find, words) => {
  expect(() => applyEdits('"x"', [{ file: 'one.ts', find, put: '' }], 'one.ts', text, 'one.ts')).toThrow(words);
});

test.each(labFolders())('%s: every edit fits the solution as it is', async (lab) => {
  const { variants, alternatives } = loadVariants(lab);
  for (const { id } of variants) readProgram(lab, { kind: 'variant', id });
  for (const { id } of alternatives) readProgram(lab, { kind: 'alternative', id });
  const { files } = readProgram(lab, { kind: 'solution' });
  for (const { id, edit } of loadEquivalents(lab))
    if (edit !== undefined) applyEdits(`"${id}"`, [edit], edit.file, files.get(edit.file) ?? '', edit.file);
  expect(variants.length).toBeGreaterThan(0);
});
