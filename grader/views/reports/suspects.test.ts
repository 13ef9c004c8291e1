import { expect, test } from 'vitest';
import { sampleReport } from '#dev/sample-reports';
import { suspectsIn } from '../../grading/judge/lab/suspects.ts';
import type { Failure } from '../../grading/judge/report.ts';
import { plainPage, styleOf } from './style.ts';
import { suspectLines } from './suspects.ts';

const failure: Failure = {
  id: 'rule',
  verdict: 'violated',
  test: 'storm',
  part: 'A',
  because: 'Wrong.',
  where: null,
  counterexample: null,
};

/** Each row is a line of the program, in the order of execution. There are 4 failing and 10 passing runs. */
function textOf(rows?: readonly (readonly [name: string, failing: number, passing: number])[]): string {
  const probes = rows?.map(([name, failing, passing], place) => ({
    file: 'a.ts',
    line: place + 1,
    lines: [place + 1],
    function: { name, from: 1, to: 9 },
    failing,
    passing,
  }));
  const runs = probes && { failing: 4, passing: 10, probes };
  const ranking = runs && { runs, suspects: suspectsIn(runs) };
  return suspectLines(sampleReport({}), failure, ranking, styleOf(plainPage)).join(' ');
}

test('each function is listed once, at its line with the highest Ochiai score', () => {
  const text = textOf([
    ['f', 4, 1],
    ['f', 4, 2],
    ['g', 2, 0],
    ['h', 4, 10],
    ['i', 1, 0],
  ]);
  expect(text).toMatch(/most closely associated.* 1\. f +\S+a.ts:1 .* 2\. g .* 3\. h /);
  expect(text).not.toContain('4. ');
});

test('a ranking that says little admits it', () => {
  expect(textOf([...'fghi'].map((name) => [name, 4, 3]))).toMatch(/cannot tell 4 functions apart.* 1\. i /);
  expect(textOf([['f', 4, 10]])).toContain('nothing stands out');
  expect(textOf([])).toContain('None of your code runs');
  expect(textOf(undefined)).toContain('No single, complete run');
});

test("the command names the seed, because the storm's usual runs may all pass", () => {
  const lines = suspectLines(sampleReport({}), { ...failure, seed: 2345 }, undefined, styleOf(plainPage));
  expect(lines.at(-1)).toContain('--test storm --seed 2345');
});
