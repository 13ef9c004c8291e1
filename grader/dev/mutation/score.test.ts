import { expect, test } from 'vitest';
import { describeScore, KILLED_PERCENT_MIN, killedPercent } from './score.ts';

test('an endless loop counts as a kill, but neither a slow run nor a crash does', () => {
  const others = ['Killed', 'Timeout', 'RuntimeError', 'Survived', 'NoCoverage', 'Ignored'];
  const loop = { status: 'Timeout', statusReason: 'Hit limit reached (101/100)' };
  expect(describeScore([loop, ...others.map((status) => ({ status }))])).toBe('2 of 7 mutants killed (28.5 %)');
});

test('an area without mutants fails', () => {
  expect(killedPercent([])).toBeLessThan(KILLED_PERCENT_MIN);
});
