/** The guest's answer only chooses what is drawn, so no answer may cost the student the counterexample. */
import { afterEach, expect, test, vi } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { ReplayMismatch } from '../../../engine/simulator/node-error-bytes.ts';
import { plainPage } from '../../../views/reports/style.ts';
import { renderText } from '../../../views/reports/text.ts';
import { LocalRunner } from '../workers/guest-runner.ts';

const { programOf, reportOf } = gradingOf('00-warm-up');
const throwsLate = "if (ticket > 5) throw new Error('too many'); $&";
const program = programOf({ kind: 'solution' }, { 'client.ts': [['this.cancelTimer(id);', throwsLate]] });

afterEach(() => vi.restoreAllMocks());

async function gradedWith(answer: () => number[] | null) {
  const asked = vi.spyOn(LocalRunner.prototype, 'needed').mockClear().mockImplementation(answer);
  const report = await reportOf({ program, tests: ['many-questions'], seeds: 1 });
  expect(asked).toHaveBeenCalled();
  return report;
}

test('a guest that breaks off leaves the shrunk run', async () => {
  const report = await gradedWith(() => {
    throw new ReplayMismatch('nonsense');
  });
  expect(report.failures[0]?.counterexample?.shrunk).toBeTruthy();
  expect(report).toEqual(await gradedWith(() => null));
});

test('numbers that are not events are dropped', async () => {
  const report = await gradedWith(() => [-1, 1e9]);
  expect(report.failures[0]?.counterexample?.needed).toEqual([]);
  expect(renderText(report, plainPage)).toContain('too many');
});
