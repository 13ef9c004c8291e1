/** A run continues after a violation, and the other rules are judged to its end. */
import { expect, test } from 'vitest';
import { readProgram } from '../../loader/read-program.ts';
import { gradeLocally } from '../workers/grade-locally.ts';

test('a rule that is violated in every run does not affect the other verdicts', async () => {
  const lab = '02-two-phase-commit';
  const program = readProgram(lab, { kind: 'variant', id: 'work-at-the-vote' });
  const outcome = await gradeLocally({ lab, program, test: 'gentle-commit', seeds: 5 });
  if (outcome.kind !== 'graded') throw new Error('not graded');
  const { parts, tests } = outcome.report;
  expect(tests[0]?.runs).toEqual({ tried: 5, failed: 5 });
  const tried = parts.flatMap((part) => part.properties).filter((rule) => rule.verdict !== 'not-established');
  expect(tried.filter((rule) => rule.verdict === 'violated')).toHaveLength(1);
  expect(tried.filter((rule) => rule.verdict === 'passed').map((rule) => rule.id)).toContain('ac1-agreement');
});

test('a rule is violated if either of its two properties is, in either order', async () => {
  const lab = '03-gossip';
  const program = readProgram(lab, { kind: 'variant', id: 'cycle-put-off' });
  const outcome = await gradeLocally({ lab, program, test: 'every-10-ms' });
  if (outcome.kind !== 'graded') throw new Error('not graded');
  const rules = outcome.report.parts.flatMap((part) => part.properties);
  expect(rules.find(({ id }) => id === 'converges')).toMatchObject({ verdict: 'violated' });
});
