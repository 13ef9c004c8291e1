/** How a sweep is graded. */
import { expect, test, vi } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { rerunCommand, runWords, titleWords } from '../../../views/reports/counterexample.ts';
import { renderJunit } from '../../../views/reports/junit.ts';
import { standingOfPart } from '../../../views/reports/overview.ts';
import { renderText } from '../../../views/reports/text.ts';
import { readProgram } from '../../loader/read-program.ts';
import type { Asked } from '../api.ts';
import { officialKeyOf } from '../lab/official.ts';
import { gradeLocally } from '../workers/grade-locally.ts';

vi.mock(import('../../loader/load-suite.ts'), async (original) => {
  const real = await original();
  const { outages } = await import('#dev/swept-lab');
  return { ...real, loadSuite: async (lab: string) => ({ ...(await real.loadSuite(lab)), hidden: [outages] }) };
});

const lab = '00-warm-up';

async function grade(variant: string | undefined, asked: Asked = {}) {
  const program = readProgram(lab, variant === undefined ? { kind: 'solution' } : { kind: 'variant', id: variant });
  const outcome = await gradeLocally({ lab, program, tests: ['outages'], ...asked });
  if (outcome.kind !== 'graded') throw new Error(outcome.kind);
  const { report } = outcome;
  return { report, result: report.tests[0]!, failure: report.failures[0] };
}

const WRONG = 'gives-up-after-five';

test('the solution passes every case', async () => {
  expect((await grade(undefined)).result).toMatchObject({ kind: 'sweep', verdict: 'passed', runs: { tried: 8 } });
});

test('a failure is shrunk, names its case, and says how to run it again', async () => {
  const { report, result, failure } = await grade(WRONG);
  expect(result.runs).toEqual({ tried: 8, failed: 2 });
  const counterexample = failure!.counterexample!;
  expect(counterexample.shrunk).not.toBeNull();
  const failed = { ...result, failure: failure!.id, counterexample };
  expect(titleWords(failed)).toMatch(/In this case, condition = messages (to|from) s are lost; duration = 5000 \(/);
  expect(runWords(failed)).toMatch(/; 2 of 8 cases failed$/);
  expect(rerunCommand(report, failed, {} as never)).toContain(`--test outages --seed ${counterexample.seed}`);
  const again = await grade(WRONG, { test: 'outages', seed: counterexample.seed! });
  expect(again.failure?.counterexample?.events).toEqual(counterexample.events);
});

test('alone, it is shown with its failure even if it finds no rule violated', async () => {
  const { programOf, reportOf } = gradingOf(lab);
  const waiting = 'if (!this.waiting.delete(id)) return;';
  async function shownWith(code: string, verbose: boolean) {
    const program = programOf({ kind: 'solution' }, { 'client.ts': [[waiting, `${code}\n${waiting}`]] });
    const report = await reportOf({ program, test: 'outages' });
    return {
      text: renderText(report, { width: 100, color: false, unicode: true, verbose }),
      junit: renderJunit(lab, [{ name: lab, parts: report.parts, tests: report.tests }]),
      standings: report.parts.map((part) => standingOfPart(report, part)),
    };
  }
  expect(await shownWith("if (id !== '') throw new Error('a slip');", false)).toEqual({
    text: expect.stringMatching(/^Part B .*a slip.*Rerun/ms),
    junit: expect.stringContaining('tests="1" failures="0" errors="1"'),
    standings: ['threw'],
  });
  expect(await shownWith('', true)).toEqual({
    text: expect.stringMatching(/passed +outages/),
    junit: expect.stringContaining('tests="1" failures="0" errors="0"'),
    standings: ['passed'],
  });
});

test('every student gets the same cases, whatever the course key', async () => {
  const official = officialKeyOf('A course key that is long enough', 'ada');
  expect((await grade(WRONG, { official })).result).toEqual((await grade(WRONG)).result);
});

test('a quick run leaves it out, except for a case that has failed before', async () => {
  expect((await grade(WRONG, { quick: true })).result).toMatchObject({ why: 'quick', runs: { tried: 0 } });
  const failedBefore = [{ test: 'outages', seed: (await grade(WRONG)).result.failingSeed }];
  expect((await grade(WRONG, { quick: true, failedBefore })).result.runs).toEqual({ tried: 1, failed: 1 });
  expect((await grade(undefined, { quick: true, failedBefore })).result.runs).toEqual({ tried: 1, failed: 0 });
  expect((await grade(undefined, { quick: true, test: 'outages' })).result.runs.tried).toBe(8);
  expect((await grade(undefined, { quick: true, runs: 3 })).result.runs.tried).toBe(3);
});
