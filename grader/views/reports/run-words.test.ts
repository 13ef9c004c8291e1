import { expect, test } from 'vitest';
import { halfWay } from '#dev/sample-endings';
import { sampleReport } from '#dev/sample-reports';
import { failedTestOf, runWords } from './counterexample.ts';

const report = sampleReport(halfWay);
const scenario = { ...failedTestOf(report, report.failures[0]!)!, kind: 'scenario' as const };

test('a scenario is hand-written, unless a storm drew its world', () => {
  expect(runWords(scenario)).toMatch(/^a hand-written schedule, shrunk from .* replays$/);
  expect(runWords({ ...scenario, pinnedFrom: 'leases' })).toMatch(/^a random schedule from the test leases, /);
});
