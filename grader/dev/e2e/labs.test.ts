/** A smoke test for every lab. `lockstep check` validates the rest. */
import { describe, expect, test } from 'vitest';
import { gradeLocally } from '../../grading/judge/workers/grade-locally.ts';
import { labFolders } from '../../grading/loader/labs.ts';
import { readProgram } from '../../grading/loader/read-program.ts';

describe.for(labFolders())('a quick run of %s', (lab) => {
  async function reportOf(kind: 'solution' | 'skeleton') {
    // Without a guest, each run is simulated once instead of twice. The determinism tests compare the two ways.
    const outcome = await gradeLocally({ lab, program: readProgram(lab, { kind }), quick: true, failFast: true });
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
