import { rmSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import type { GradeReport } from '#grading';
import { GAVE_UP, gradeLocally, loadManifest, makeTempFolder, readProgram } from '#grading';
import { inside, writeFiles } from '../../../classroom/files.ts';
import { gradeClass } from '../../../classroom/grading/grade-class.ts';
import { collect } from '../../../classroom/submissions/collect.ts';

const lab = loadManifest('00-warm-up');
const program = readProgram(lab.id, { kind: 'solution' });
const outcome = await gradeLocally({ lab: lab.id, program, tests: ['hello'] });
if (outcome.kind !== 'graded') throw new Error(outcome.kind);
const problem = (text: string) => ({ file: 'client.ts', line: 0, column: 0, text, fix: '', source: '' });

test.each<[string, number, Partial<GradeReport>]>([
  ['a syntax error', 1, { problems: [problem('not valid TypeScript')] }],
  ['a compiler that gave up', 2, { problems: [problem(GAVE_UP)] }],
  ['a program that was stopped', 2, { tests: outcome.report.tests.map((it) => ({ ...it, verdict: 'stopped' })) }],
])('after %s, two runs of a class grade the student %i times', async (_, times, found) => {
  const folder = makeTempFolder();
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFiles(folder, inside('class/ada', program.files));
  const { submissions } = await collect(`${folder}/class`, 'class', { lab });
  let gradings = 0;
  const grade = async () => {
    gradings++;
    return { kind: 'graded', report: { ...outcome.report, ...found }, results: [] } as const;
  };
  const request = {
    lab,
    submissions,
    key: 'key',
    sameSeeds: false,
    out: `${folder}/results`,
    graders: { capacity: 1, grade, close: async () => {} },
    signal: new AbortController().signal,
    onProgress: () => {},
    onUnwritten: (error: Error) => expect.unreachable(error.message),
  };
  await gradeClass(request);
  await gradeClass(request);
  expect(gradings).toBe(times);
});
