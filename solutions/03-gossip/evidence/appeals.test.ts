/** Grades and reports that once depended on the seeds, or contradicted themselves. */
import { expect, test } from 'vitest';
import { gradeLocally, readProgram } from '#grading';

const lab = '03-gossip';

async function reportOf(id: string, asked: Partial<Parameters<typeof gradeLocally>[0]>) {
  const outcome = await gradeLocally({ lab, program: readProgram(lab, { kind: 'variant', id }), ...asked });
  if (outcome.kind !== 'graded') throw new Error(outcome.kind);
  return outcome.report;
}

test('most runs of part A see that a stored clock goes back', async () => {
  const { tests, parts } = await reportOf('stored-clock-goes-back', { test: 'mail-bursts', seeds: 10, show: 'none' });
  const { tried = 0, failed = 0 } = tests[0]?.runs ?? {};
  expect(failed).toBeGreaterThan(0.7 * tried);
  expect(parts[0]?.cap).toMatchObject({ cause: 'safety', part: 'A' });
});

test('after a tie, the violation and the picture agree about which site is out of date', async () => {
  const { failures } = await reportOf('equal-hashes-cancel', { test: 'same-value' });
  const { because, pictures } = failures[0]?.counterexample ?? {};
  expect(because).toMatch(/^n2 ends up with .* the same checksum/);
  expect(pictures?.at(-1)?.picture.rows).toMatchObject([
    { node: 'n2', summary: 'out of date' },
    { node: 'n10', summary: 'has the latest values' },
  ]);
});

test('the picture says when it leaves out keys', async () => {
  const { failures } = await reportOf('linear-sums-of-parts', { test: 'equal-updates-in-pairs-1' });
  expect(failures[0]?.counterexample?.pictures?.at(-1)?.picture.legend).toContain('Only 6 of the keys are shown.');
});
