/** A smoke test for every lab. `lockstep check` validates the rest. */
import { afterAll, describe, expect, test } from 'vitest';
import { labFolders, openJudge, readProgram } from '#grading';

const judge = openJudge({ warm: true });
afterAll(() => judge.close());

describe.for(labFolders())('a quick run of %s', (lab) => {
  async function reportOf(kind: 'solution' | 'skeleton') {
    const outcome = await judge.grade({ lab, program: readProgram(lab, { kind }), quick: true, failFast: true });
    if (outcome.kind !== 'graded') throw new Error(JSON.stringify(outcome));
    return outcome.report;
  }

  test('gives the solution every point', async () => {
    const report = await reportOf('solution');
    expect(report).toMatchObject({ problems: [], failures: [], points: 100, bonus: report.bonusOf });
  });

  test('gives the skeleton none, and names a first step', async () => {
    const report = await reportOf('skeleton');
    expect(report).toMatchObject({ problems: [], points: 0, bonus: 0 });
    expect(report.tests.map(({ verdict }) => verdict)).toContain('todo');
  });
});
