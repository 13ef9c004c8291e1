/** Builds the report of a lab from the results of its tests. */

import { boundsOf } from '../../course/make-world.ts';
import type { Manifest } from '../../course/manifest.ts';
import { withOnlyGuarantees } from '../../course/rules-of.ts';
import { allTests, filesOf, type Suite, type Test, testsAndChecks } from '../../course/suite.ts';
import type { EngineNote } from '../api.ts';
import { unjudged } from '../kinds/judge-test.ts';
import type { GradeReport, PartResult } from '../report.ts';
import type { SweptCase } from '../runs/search-harm.ts';
import { describeUnshrunk, failsWithOrdinaryValues, shrinkFailure } from '../runs/shrink-counterexample.ts';
import { notRunAfter, type RuleVerdict, skipped } from '../verdict.ts';
import { withExtraRuns } from './extra-runs.ts';
import { failsFast, isRedundant, severityIn } from './fail-fast.ts';
import { failuresOf, withCheckedDiagnoses, withHarm, withRecordedRuns } from './failures.ts';
import { withFloodsFinished } from './floods.ts';
import { withOnlyStep } from './harm.ts';
import { finishedFirst, type Occurrence, unstartedParts } from './importance.ts';
import {
  checkCancelled,
  type GradingSession,
  judgeBatch,
  judgeCheck,
  judgeHarm,
  originOf,
  visibilityOf,
  wantedTests,
} from './judge-tests.ts';
import { type Batch, type HarmBatch, harmBatch, isQuick, type LabJob, resultId, wantsPart } from './lab-job.ts';
import { isUnstarted, judgeLesson } from './next-steps.ts';
import { withoutNeedlessExcuses } from './reliance.ts';
import { type JudgedTest, scoreParts, totals } from './score.ts';
import { withShownRuns } from './shown-runs.ts';
import { standInsOf, withWaiting } from './stand-ins.ts';
import { STOPS_MAX } from './test-queue.ts';

export interface Reported {
  readonly report: GradeReport;
  readonly engineNotes: readonly EngineNote[];
  /** To be cached: the reruns and batches of extra runs, and the judged tests that now have a counterexample too. */
  readonly added: readonly JudgedTest[];
}

/**
 * `judged`: in any order, with any batches of extra runs that are known already. The session's runner does the other
 * extra runs, and shrinks the failures that are shown.
 */
export function reportOf(job: LabJob, suite: Suite, judged: readonly JudgedTest[], session: GradingSession): Reported {
  const { manifest } = job;
  const all = allTests(suite);
  const wanted = wantedTests(job, suite);
  const own = countedTests(job, wanted, suite, judged);
  const batches: JudgedTest[] = [];
  /** A further result that may be known already. */
  const further = <T extends JudgedTest | undefined>(id: string, judge: () => T) => {
    const known = judged.find(({ result, batch }) => batch !== undefined && resultId(result.id, batch) === id);
    if (known !== undefined) return known;
    const found = judge();
    if (found !== undefined) batches.push(found);
    return found;
  };
  const batchOf = (test: Test, batch: Exclude<Batch, HarmBatch>) =>
    further(resultId(test.id, batch), () => judgeBatch(job, suite, test, batch, session));
  const harmIn = (part: string, isBrief: boolean, cases: readonly SweptCase[]) =>
    further(harmBatch(part, isBrief), () => judgeHarm(job, suite, { part, isBrief, cases }, session));
  const finished = withFloodsFinished(own, job, suite, batchOf);
  const { judged: searched, harmSearchRuns } = withExtraRuns(finished, job, suite, { batchOf, harmIn });
  const byId = withoutNeedlessExcuses(withWaiting(searched, job, suite));
  const counted = testsAndChecks(suite).flatMap(({ id }) => byId.get(id) ?? []);
  // With --test, only the points that depend on that test count.
  const scored = scoreParts(manifest, job.test === undefined ? all : wanted, counted);
  const named = wanted.find(({ id }) => id === job.test);
  const withPoints = named?.step === undefined ? scored.filter(({ id }) => wantsPart(job, id)) : [];
  // A test and its failures are shown under its part, even if no points depend on it.
  const partWithoutPoints = withPoints.some(({ id }) => id === named?.part) ? undefined : named?.part;
  const parts = manifest.parts.flatMap((part) =>
    part.id === partWithoutPoints ? withoutPoints(part) : withPoints.filter(({ id }) => id === part.id),
  );
  const tests = counted.map(({ result }) => result);
  const asked = { part: job.part ?? null, test: job.test ?? null };
  const shrinking = {
    bounds: boundsOf(manifest),
    origin: originOf(job, suite),
    checkCancelled: () => checkCancelled(session),
  };
  const stepNotes: EngineNote[] = [];
  const { nextSteps: steps, lesson } = judgeLesson(job, suite, parts, counted, {
    judge: (test) => judgeCheck(job, suite, test, session),
    show(test, failure) {
      const isKnown = failure.shown !== undefined || test.kind === 'property-test';
      const shown = isKnown
        ? failure.shown
        : shrinkFailure({ ...shrinking, test, isNamed: false }, failure, session.runner());
      if (shown?.engineNote !== undefined) stepNotes.push({ failure: test.id, text: shown.engineNote });
      return shown;
    },
  });
  const idle = unstartedParts({ parts, tests, asked }, editedParts(all, job.edited));
  const unstarted = parts
    .filter((part) => part.id !== partWithoutPoints && isUnstarted(part, steps, idle, job))
    .map(({ id }) => id);
  const unfinished = [
    ...(lesson?.waiting ?? []),
    ...steps.flatMap(({ part, todos }) => (todos.length > 0 ? part : [])),
  ];
  const groups = finishedFirst(counted, { parts, unstarted }, unfinished);
  /** Adapts a function that simulates a failure again, so that it takes an occurrence. A property test has no run. */
  const runBy =
    <T>(simulate: (...args: Parameters<typeof shrinkFailure>) => T) =>
    (occurrence: Occurrence) => {
      const test = wanted.find(({ id }) => id === occurrence.test.id);
      if (test === undefined || test.kind === 'property-test') return undefined;
      return simulate({ ...shrinking, test, isNamed: job.test === test.id }, occurrence.failure, session.runner());
    };
  const { failures: shrunk, engineNotes, made } = failuresOf(groups, job.show, runBy(shrinkFailure), job.showsMore);
  const checked = withCheckedDiagnoses(shrunk, groups, (it) => runBy(failsWithOrdinaryValues)(it) ?? false);
  const recorded = job.showsMore && job.official ? withRecordedRuns(checked, groups, runBy(describeUnshrunk)) : checked;
  const failures = withHarm(recorded, groups, (harm, step) => {
    const test = wanted.find(({ id }) => id === harm.test.id);
    if (test?.kind !== 'storm' && test?.kind !== 'sweep' && test?.kind !== 'scenario') return undefined;
    const withStep = {
      ...shrinking,
      test: withOnlyGuarantees(test),
      step: withOnlyStep(test, step, wanted),
      isNamed: job.test === test.id,
    };
    const isShrunk = checked[groups.indexOf(step)]?.counterexample !== null;
    return (isShrunk ? shrinkFailure : describeUnshrunk)(withStep, harm.failure, session.runner());
  });
  const report: GradeReport = {
    format: 7,
    lab: { id: manifest.id, title: manifest.title },
    program: job.program,
    sourceHash: job.sourceHash,
    suiteHash: job.suiteHash,
    seeds: {
      kind: kindOfSeeds(job),
      only: job.seed ?? null,
      perStorm: job.seeds ?? null,
      perModelCheck: job.states ?? null,
      perStatisticalTest: job.runs ?? null,
    },
    asked,
    ...(wanted.some((test) => standInsOf(test, job).length > 0) && { hasStandIns: true }),
    ...totals(parts),
    problems: problemsOf(job, all),
    ...(harmSearchRuns > 0 && { harmSearchRuns }),
    failures,
    unstarted,
    ...(steps.length > 0 && { nextSteps: steps }),
    ...(lesson && { lesson }),
    parts,
    tests,
  };
  const shown = [...own.values()].filter((test) => test.failures.some((it) => made.has(it)));
  const added = [...shown, ...batches].map((test) => ({
    ...test,
    failures: test.failures.map((it) => ({ ...it, shown: made.get(it) ?? it.shown })),
  }));
  return { report: withShownRuns(report, job, suite, session), engineNotes: [...engineNotes, ...stepNotes], added };
}

function kindOfSeeds(job: LabJob): GradeReport['seeds']['kind'] {
  if (job.official !== undefined) return 'official';
  return isQuick(job) ? 'quick' : 'local';
}

/** The part of a step's check, or of a sweep that finds no rule violated, when it is the only test. */
const withoutPoints = ({ id, title, bonus = false }: Manifest['parts'][number]): PartResult => ({
  id,
  title,
  bonus,
  buildsOn: [],
  points: 0,
  of: 0,
  properties: [],
  charges: [],
  cap: null,
});

/** A file that only unassigned parts need may be missing or unfinished. */
function problemsOf({ problems, unusable, parts }: LabJob, tests: readonly Test[]): GradeReport['problems'] {
  const needed = tests.flatMap((test) => (parts?.includes(test.part) === false ? [] : filesOf(test)));
  const causes = needed.map((file) => unusable.get(file)?.file);
  const isUnassigned = (file: string) =>
    !needed.includes(file) && !causes.includes(file) && tests.some((test) => filesOf(test).includes(file));
  return problems.filter(({ file }) => !isUnassigned(file));
}

/** The parts that use one of these files, which no other part uses. */
const editedParts = (tests: readonly Test[], files: readonly string[]): string[] =>
  files.flatMap((file) => {
    const parts = new Set(tests.flatMap((test) => (filesOf(test).includes(file) ? test.part : [])));
    return parts.size === 1 ? [...parts] : [];
  });

/**
 * Discards the results of redundant tests, and those after too many stops, in the order of `wanted`. Such a result may
 * come from another worker or from the cache, but a single worker would not have run the test, and the report must
 * depend on neither.
 */
function countedTests(job: LabJob, wanted: readonly Test[], suite: Suite, judged: readonly JudgedTest[]) {
  const byId = new Map(judged.filter(({ batch }) => batch === undefined).map((found) => [found.result.id, found]));
  const failed: { readonly test: Test; readonly severity: number }[] = [];
  let stops = 0;
  for (const test of wanted) {
    const instead = (ruleVerdict: RuleVerdict) =>
      byId.set(test.id, unjudged({ test, visibility: visibilityOf(test, suite) }, ruleVerdict));
    const found = byId.get(test.id);
    const isSkipped = failed.some((it) => isRedundant(test, it.test, it.severity, job.manifest));
    if (stops < STOPS_MAX && isSkipped) instead(skipped());
    else if (found === undefined || stops >= STOPS_MAX) instead(notRunAfter(STOPS_MAX));
    else {
      const severity = failsFast(job) ? severityIn(test, found, job, suite) : undefined;
      if (severity !== undefined) failed.push({ test, severity });
      if (found.result.verdict === 'stopped') stops++;
    }
  }
  return byId;
}
