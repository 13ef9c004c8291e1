/**
 * The rules of every lab on hand-written histories: `rules.txt` of each lab, read by
 * `grader/dev/support/histories/index.ts`.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { judgedText } from '#dev/histories/index';
import { courseRoot, labFolders, loadSuite } from '#grading';

const fileOf = (lab: string) => join(courseRoot, 'solutions', lab, 'evidence/rules.txt');
const written = labFolders().filter((lab) => existsSync(fileOf(lab)));

test.each(written)('%s: every history has the outcome that it expects', async (lab) => {
  const file = fileOf(lab);
  await expect(judgedText(readFileSync(file, 'utf8'), await loadSuite(lab))).toMatchFileSnapshot(file);
});

test('updating the file changes explanations, but never an outcome', async () => {
  expect(written).toContain('02-two-phase-commit');
  const suite = await loadSuite('02-two-phase-commit');
  const update = (value: string, ending: string) => () =>
    judgedText(`nodes d1\n== stable-value\n\na get\n  d1 asked get r 1; d1 says value r 1 ${value}\n${ending}`, suite);
  expect(update('x', '  => violated: old words')()).toMatch(/=> violated: d1 returns "x" for page 1/);
  expect(update('x', '  => holds')).toThrow('"a get": expected holds, got violated: d1 returns "x"');
  expect(update('x', '')).toThrow('expected nothing, got violated');
  expect(update('-', '  => violated: old words')).toThrow('expected violated, got holds');
  expect(update('-', '  => holds')).toThrow('expected holds, got holds, not exercised');
});
