import { expect, test } from 'vitest';
import { loadSuite } from '../../grading/loader/load-suite.ts';
import { judgedText } from './histories/check-histories.ts';

test('updating the file changes explanations, but never an outcome', async () => {
  const suite = await loadSuite('02-two-phase-commit');
  const update = (value: string, ending: string) => () =>
    judgedText(`nodes d1\n== stable-value\n\na get\n  d1 asked get r 1; d1 says value r 1 ${value}\n${ending}`, suite);
  expect(update('x', '  => violated: old words')()).toMatch(/=> violated: d1 returns "x" for page 1/);
  expect(update('x', '  => holds')).toThrow('"a get": expected holds, got violated: d1 returns "x"');
  expect(update('x', '')).toThrow('expected nothing, got violated');
  expect(update('-', '  => violated: old words')).toThrow('expected violated, got holds');
  expect(update('-', '  => holds')).toThrow('expected holds, got holds, not exercised');
});
