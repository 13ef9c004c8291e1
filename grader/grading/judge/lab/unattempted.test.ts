import { expect, test } from 'vitest';
import { cannotRun, noBonus, skeleton, unusable } from '#dev/sample-endings';
import { sampleReport } from '#dev/sample-reports';
import { missingFile } from '../../loader/program.ts';
import type { GradeReport } from '../report.ts';
import { problemsOutside, unattemptedParts } from './unattempted.ts';

const violated = sampleReport({ 'ring-of-clocks': { verdict: 'violated' } });
const withPassedTest = (report: GradeReport): GradeReport => ({
  ...report,
  unstarted: [],
  tests: [...report.tests, { ...report.tests.at(-1)!, id: 'easy', verdict: 'passed' }],
});
const threw = sampleReport({ 'ring-of-clocks': { verdict: 'threw' } });
const sharedFile = { ...cannotRun, 'ring-of-clocks': cannotRun['clock-storm']! };
const missing = missingFile(unusable.physical.file);

test.each<[string, boolean, GradeReport]>([
  ['the skeleton', false, sampleReport(skeleton)],
  ['a skeleton that violates its rules', false, violated],
  ['a skeleton that passes one test', false, withPassedTest(violated)],
  ['a missing file', false, sampleReport(noBonus, { problems: [missing] })],
  ['a broken file of a required part', false, sampleReport(sharedFile, { problems: [unusable.clock] })],
  ['points', true, sampleReport({})],
  ['an edited file without points', true, { ...violated, unstarted: [] }],
  ['an exception', true, withPassedTest(threw)],
  ['a broken file of its own', true, sampleReport(noBonus, { problems: [unusable.physical] })],
  ['a part that was asked for', true, sampleReport(noBonus, { asked: { part: 'D', test: null } })],
  ['a step that is under way', true, { ...withPassedTest(violated), lesson: { steps: [], waiting: [] } }],
])('is %s an attempt at the bonus? %s', (_, isAttempt, report) => {
  expect(unattemptedParts(report)).toEqual(isAttempt ? [] : ['D']);
});

test('a missing file is a problem unless only unattempted parts need it', () => {
  const required = missingFile(unusable.clock.file);
  const report = sampleReport(cannotRun, { problems: [required, missing] });
  expect(problemsOutside(['D'], report)).toEqual([required]);
  expect(problemsOutside([], report)).toEqual([required, missing]);
});
