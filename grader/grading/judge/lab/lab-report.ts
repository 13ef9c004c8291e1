/** Builds the report of a lab from the results of its tests. */
import type { Manifest } from '../../course/manifest.ts';
import { establishes, partOf, rulesOf } from '../../course/rules-of.ts';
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
  const asked = job.test === undefined ? all : wanted;
  const parts = scoreParts(onlyAsked(manifest, asked, counted), asked, counted, job.part);
  return {
    format: 4,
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

/**
 * With --test, keeps only the points that depend on that test. An unscored rule, or a rule of another part, is included
 * only if the test found a violation of it.
 */
function onlyAsked(manifest: Manifest, tests: readonly Test[], judged: readonly JudgedTest[]): Manifest {
  const isViolated = (id: string) => judged.some(({ ruleVerdicts }) => ruleVerdicts.get(id)?.verdict === 'violated');
  const parts = manifest.parts.flatMap((part) => {
    const counts = (test: Test, id: string) =>
      (test.part === part.id && establishes(test, id)) || (isViolated(id) && partOf(id, test, manifest) === part.id);
    const ids = new Set(tests.flatMap((test) => rulesOf(test).flatMap(({ id }) => (counts(test, id) ? [id] : []))));
    const points = Object.fromEntries(Object.entries(part.points).filter(([id]) => ids.has(id)));
    return Object.keys(points).length === 0 ? [] : [{ ...part, points }];
  });
  return { ...manifest, parts };
}
