/** Builds the report of a lab from the results of its tests. */
import { allTests, type Suite, type Test } from '../../course/suite.ts';
import { unjudged } from '../kinds/judge-test.ts';
import type { GradeReport } from '../report.ts';
import { notRunAfter } from '../verdict.ts';
import { visibilityOf, wantedTests } from './judge-tests.ts';
import { isQuick, type LabJob } from './lab-job.ts';
import { type JudgedTest, scoreParts, totals } from './score.ts';
import { STOPS_MAX } from './test-queue.ts';

/** `judged`: in any order. */
export function reportOf(job: LabJob, suite: Suite, judged: readonly JudgedTest[]): GradeReport {
  const { manifest } = job;
  const all = allTests(suite);
  const wanted = wantedTests(job, suite);
  const counted = untilStopped(wanted, suite, judged);
  // With --test, only the points that depend on that test count.
  const scored = scoreParts(manifest, job.test === undefined ? all : wanted, counted);
  const parts = scored.filter(({ id }) => job.part === undefined || id === job.part);
  return {
    format: 5,
    lab: { id: manifest.id, title: manifest.title },
    program: job.program,
    sourceHash: job.sourceHash,
    suiteHash: job.suiteHash,
    seeds: {
      kind: job.official !== undefined ? 'official' : isQuick(job) ? 'quick' : 'local',
      only: job.seed ?? null,
      perStorm: job.seeds ?? null,
      perModelCheck: job.states ?? null,
      perStatisticalTest: job.runs ?? null,
    },
    asked: { part: job.part ?? null, test: job.test ?? null },
    ...totals(parts),
    problems: [...job.problems],
    parts,
    tests: all.flatMap((test) => counted.filter(({ result }) => result.id === test.id).map(({ result }) => result)),
  };
}

/**
 * Discards the results after too many stops, in the order of `wanted`. Another worker may have judged such a test
 * already, but a single worker would not have run it, and the report must not depend on the number of workers.
 */
function untilStopped(wanted: readonly Test[], suite: Suite, judged: readonly JudgedTest[]): JudgedTest[] {
  const byId = new Map(judged.map((found) => [found.result.id, found]));
  let stops = 0;
  return wanted.map((test) => {
    const found = byId.get(test.id);
    if (found === undefined || stops >= STOPS_MAX)
      return unjudged({ test, visibility: visibilityOf(test, suite) }, notRunAfter(STOPS_MAX));
    if (found.result.verdict === 'stopped') stops++;
    return found;
  });
}
