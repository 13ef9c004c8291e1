import type { Verdict } from '#grading';

import type { FailedTest } from './counterexample.ts';

const severity: Record<Verdict, number> = {
  rejected: 0,
  threw: 1,
  stopped: 2,
  violated: 3,
  'not-established': 4,
  todo: 5,
  remark: 6,
  passed: 7,
};

/**
 * Sorts the most useful failure first. A single run says more than a statistic over many, an exception hides whatever
 * would have followed it, and a shorter counterexample is easier to read.
 */
export function byImportance(tests: readonly FailedTest[]): FailedTest[] {
  return tests
    .map((test, i) => ({ test, i }))
    .sort(
      (a, b) =>
        Number(a.test.kind === 'statistical-test') - Number(b.test.kind === 'statistical-test') ||
        severity[a.test.verdict] - severity[b.test.verdict] ||
        a.test.counterexample.events.length - b.test.counterexample.events.length ||
        a.i - b.i,
    )
    .map(({ test }) => test);
}
