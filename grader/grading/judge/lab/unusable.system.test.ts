/** Files that cannot run cost the points of the tests that need them, and no others. */
import { afterAll, expect, test } from 'vitest';
import { readProgram } from '../../loader/read-program.ts';
import type { GradeReport } from '../report.ts';
import { gradeLocally } from '../workers/grade-locally.ts';
import { openJudge } from '../workers/open-judge.ts';

const judge = openJudge();
afterAll(() => judge.close());

const lab = '01-lamport-clock';
const { files: solution } = readProgram(lab, { kind: 'solution' });
const requestOf = (files: ReadonlyMap<string, string>) => ({
  lab,
  program: { label: 'ada', files },
  seeds: 3,
  states: 1000,
  runs: 2,
});

async function grade(files: ReadonlyMap<string, string>): Promise<GradeReport> {
  const outcome = await judge.grade(requestOf(files));
  if (outcome.kind !== 'graded') throw new Error(outcome.kind);
  return outcome.report;
}
const whole = await grade(solution);

const without = (name: string) => new Map([...solution].filter(([file]) => file !== name));
const broken = (name: string) => new Map([...solution, [name, 'export class {']]);

// Part B's mutual-exclusion.ts imports a value from part A's lamport-clock.ts.
test.each([
  ['the bonus file is missing', without('physical-clock.ts'), ['physical-clock.ts'], 'D'],
  ['the bonus file is not valid TypeScript', broken('physical-clock.ts'), ['physical-clock.ts'], 'D'],
  ['another file needs the broken one', broken('lamport-clock.ts'), ['lamport-clock.ts'], 'AB'],
  ['nothing was handed in', new Map<string, string>(), [...solution.keys()], 'ABCD'],
])('%s', async (_, files, named, lost) => {
  const report = await grade(files);
  expect(report.problems.map(({ file }) => file).sort()).toEqual(named.toSorted());
  for (const [place, part] of report.parts.entries()) {
    const testsOf = ({ tests }: GradeReport) => tests.filter((it) => it.part === part.id);
    if (lost.includes(part.id)) {
      expect([part.points, ...testsOf(report).map(({ verdict }) => verdict)]).toEqual([
        0,
        ...testsOf(whole).map(() => 'rejected'),
      ]);
    } else expect([part, testsOf(report)]).toEqual([whole.parts[place], testsOf(whole)]);
  }
  expect(await gradeLocally(requestOf(files))).toMatchObject({ kind: 'graded', report });
});

test('with only some parts assigned, the others are not run and their files are not needed', async () => {
  const outcome = await judge.grade({ ...requestOf(without('physical-clock.ts')), parts: ['A', 'B'] });
  const parts = whole.parts.slice(0, 2);
  const tests = whole.tests.filter(({ part }) => 'AB'.includes(part));
  expect(outcome).toMatchObject({ report: { of: 70, bonusOf: 0, problems: [], parts, tests } });
});
