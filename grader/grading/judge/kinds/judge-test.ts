/** Judges one test of a suite: from its seeds to its result. */

import type { Bounds } from '../../../engine/simulator/effects.ts';
import { isWalk } from '../../../engine/simulator/walk-moves.ts';
import type { Choice } from '../../../engine/trace/transcript.ts';
import type { AnyViolationKind } from '../../../engine/trace/violation-data.ts';
import type { Run, WorldTest } from '../../course/make-world.ts';
import type { Manifest } from '../../course/manifest.ts';
import { isRemark, partOf, rulesOf, withoutRemarks } from '../../course/rules-of.ts';
import type { ModelCheck, Test, Visibility } from '../../course/suite.ts';
import type { JudgedTest } from '../lab/score.ts';
import type { TestResult } from '../report.ts';
import type { Call } from '../report-schemas.ts';
import { type Origin, withoutRun } from '../runs/counterexample.ts';
import { demonstrate } from '../runs/demonstration.ts';
import { describeEndless } from '../runs/endless.ts';
import { judgeRun } from '../runs/judge-run.ts';
import type { RunCache } from '../runs/run-cache.ts';
import { type RunSummary, summaryOf } from '../runs/run-summary.ts';
import { median, Tally } from '../runs/tally.ts';
import {
  afterFlood,
  byRule,
  floodsAgain,
  notEstablished,
  notJudgedYet,
  onlyBegun,
  onOneRule,
  type Reason,
  type RuleVerdict,
  remark,
  violated,
  withError,
  worstOf,
} from '../verdict.ts';
import type { Runner } from '../workers/guest-runner.ts';
import { judgeModelCheck } from './judge-model-check.ts';
import { judgePropertyTest } from './judge-property-test.ts';
import type { Budget } from './message-budget.ts';
import { Metrics, reproducedBy } from './metrics.ts';
import type { Share } from './quick.ts';
import {
  type FailureKind,
  failingSeedOf,
  limitFailure,
  ruleFailure,
  severityOf,
  type TestFailure,
} from './test-failure.ts';

export interface TestJob {
  readonly manifest: Manifest;
  readonly test: Test;
  readonly visibility: Visibility;
  /** In order; scenarios and property tests use only the first. */
  readonly seeds: readonly number[];
  /** Where the runs deviate from their seeds. */
  readonly choices: readonly Choice[];
  /** The maximum number of states per model check. A model check's own bound applies if it is lower. */
  readonly statesMax?: number | undefined;
  /** When the test may stop in a quick run. */
  readonly share?: Share | undefined;
  readonly budget?: Budget | undefined;
  readonly bounds: Bounds;
  readonly origin: Origin;
  readonly runCache?: RunCache | undefined;
  /** `done`: runs, or states of a model check. */
  readonly onRun: (done: number) => void;
}

/**
 * Once all verdicts are known, stop a test after this many failing runs: more would not yield a simpler counterexample.
 */
const FAILURES_MAX = 25;
/** The size of a sample of failing floods. Each takes as long as dozens of ordinary runs. */
const FAILING_FLOODS_MAX = 5;

const FLOOD_ADVICE =
  'That is far more than the protocol needs, so the run was stopped early. This limit costs no points: the tests of ' +
  'a full run let such a run continue.';

export function judgeTest(job: TestJob, runner: Runner): JudgedTest {
  const { ruleVerdicts, result, failures } = judgeKind(job, runner);
  const counted = (id: string, found: RuleVerdict) =>
    found.verdict === 'violated' && isRemark(id, job.manifest) ? remark(found.because) : found;
  const verdicts = new Map([...ruleVerdicts].map(([id, found]) => [id, counted(id, found)]));
  // A violation does not count if it merely follows from breaking another part's rule.
  const real = failures.filter(
    ({ id, verdict }) => verdict !== 'violated' || ['violated', 'todo'].includes(verdicts.get(id)?.verdict ?? ''),
  );
  const failingSeed = job.test.kind === 'model-check' ? null : failingSeedOf(real);
  const engineNote = runner.engineNotes().at(-1);
  return {
    ruleVerdicts: verdicts,
    result: { ...result, failingSeed },
    failures: real.map((failure) =>
      failure.shown && failure.verdict === 'threw' ? { ...failure, shown: { ...failure.shown, engineNote } } : failure,
    ),
  };
}

function judgeKind(job: TestJob, runner: Runner): JudgedTest {
  const { test } = job;
  if (test.kind === 'property-test') return propertyTestResult(job, test, runner);
  // With choices, one path of a model check is replayed.
  if (test.kind === 'model-check' && job.choices.length === 0)
    return modelCheckResult(job, withoutRemarks(test, job.manifest), runner);
  return judgeWorldTest(job, isWalk(job.choices) ? withOnlySafety(test) : test, runner);
}

/** The other rules may rely on a network that works, which in a walk it never does. */
const withOnlySafety = (test: WorldTest): WorldTest =>
  'properties' in test ? { ...test, properties: test.properties.filter((it) => it.class === 'safety') } : test;

function modelCheckResult(job: TestJob, test: ModelCheck, runner: Runner): JudgedTest {
  const { bounds, origin, onRun, share } = job;
  const statesMax = share === undefined || share.continues ? job.statesMax : share.size;
  const world = { test, bounds, statesMax, statesAfterViolation: share?.size };
  const { explored, failures, ...found } = judgeModelCheck(world, runner.explore(test), origin, onRun);
  const isCut = share !== undefined && !explored.exhausted && explored.states > share.size;
  let { ruleVerdicts } = found;
  if (isCut && failures.length === 0) ruleVerdicts = deferred(ruleVerdicts, ['cut-short'], onlyBegun());
  else if (isCut) ruleVerdicts = deferred(ruleVerdicts, ['cut-short', 'bound', 'other-rule-violated'], notJudgedYet());
  const runs = { tried: 1, failed: failures.length === 0 ? 0 : 1 };
  return { ruleVerdicts, failures, result: testResultOf(job, verdictOf(job, ruleVerdicts), { runs, explored }) };
}

/** A test that has stopped early cannot give these reasons yet. */
const deferred = (found: ReadonlyMap<string, RuleVerdict>, reasons: readonly (Reason | null)[], instead: RuleVerdict) =>
  new Map([...found].map(([id, ruleVerdict]) => [id, reasons.includes(ruleVerdict.why) ? instead : ruleVerdict]));

/** Rules of other parts are judged too, but this test does not have to exercise them. */
const isOwn = ({ test, manifest }: TestJob, ruleId: string): boolean => partOf(ruleId, test, manifest) === test.part;

/** The verdict of the test as a whole. A remark never fails a test, but an exception in its test does. */
function verdictOf(job: TestJob, ruleVerdicts: ReadonlyMap<string, RuleVerdict>): RuleVerdict {
  const counts = (id: string, { verdict }: RuleVerdict) =>
    verdict === 'threw' ||
    verdict === 'todo' ||
    (!isRemark(id, job.manifest) && (verdict === 'violated' || isOwn(job, id)));
  return worstOf([...ruleVerdicts].flatMap(([id, found]) => (counts(id, found) ? [found] : [])));
}

function judgeNextRun({ bounds, runCache }: TestJob, test: WorldTest, run: Run, runner: Runner): RunSummary {
  const backend = runner.next();
  const judge = () => summaryOf(test, judgeRun(test, run, backend, bounds, { toTheEnd: true }));
  return runCache === undefined ? judge() : runCache.summaryOf(test, run, bounds, runner.answers(), judge);
}

/** Simulates runs until more would not change any verdict, or until a quick run's share is done. */
function simulateRuns(job: TestJob, test: WorldTest, runner: Runner) {
  const seeds = test.kind === 'scenario' || test.kind === 'model-check' ? job.seeds.slice(0, 1) : job.seeds;
  const scoring = {
    isOfOtherPart: (id: string) => !isOwn(job, id),
    isRemark: (id: string) => isRemark(id, job.manifest),
  };
  const tally = new Tally(test, scoring);
  const metrics = test.kind === 'statistical-test' ? new Metrics(test) : undefined;
  /** Whether even a full run can stop. */
  const isDecided = () => {
    if (tally.decided) return tally.failed >= FAILURES_MAX || tally.nodeError?.kind === 'todo';
    return metrics?.areFinal(tally.tried) === true;
  };
  /** Whether a quick run can stop at the end of its share. */
  const isClear = () => {
    if (tally.failed > 0 || test.kind === 'sweep') return true;
    if (test.kind === 'statistical-test') return metrics?.areClear(tally.tried);
    const scored = test.properties.filter(({ id }) => isOwn(job, id) && !scoring.isRemark(id));
    return scored.every((property) => tally.property(property).verdict === 'passed');
  };
  const { budget } = job;
  const messagesMax = budget?.onFlood === 'report' || budget?.onFlood === 'postpone' ? budget.messages : undefined;
  /** The run that ended the test by having too many events or messages. */
  let endless: TestFailure | undefined;
  let failingFloods = 0;
  const isOver = () => tally.endless !== undefined || failingFloods >= FAILING_FLOODS_MAX;
  let demonstration: TestResult['demonstration'];
  const size = job.share?.size ?? seeds.length;
  do {
    const runs = seeds.slice(tally.tried, tally.tried + size).map((seed): Run => ({ seed, choices: job.choices }));
    const limited = (run: Run): Run => ({ ...run, messagesMax });
    let isDiscarded = false;
    runner.begin(test, runs.map(limited));
    for (const run of runs) {
      const summary = judgeNextRun(job, test, limited(run), runner);
      const failures = tally.add(run, summary);
      metrics?.add(summary);
      job.onRun(tally.tried);
      const { ending, outcome, messages, events, hasOurPeers } = summary;
      if (test.kind === 'scenario' && test.demonstrates && ending.kind === 'held')
        demonstration = demonstrate(test, run, runner.answers().slice(), job.bounds, job.origin);
      if (outcome?.kind !== 'events-max') {
        if (budget?.onFlood === 'sample' && messages > budget.messages && failures.some(isSerious)) failingFloods++;
      } else if (outcome.of === 'messages' && budget?.onFlood === 'postpone') {
        tally.endless = floodsAgain(outcome.max);
      } else {
        const id = outcome.of === 'messages' ? 'flood' : 'endless';
        const answers = runner.answers().slice();
        // The guest runs ahead, and its next runs may be endless too, so replace it.
        isDiscarded = id === 'endless' && tally.tried < seeds.length;
        if (isDiscarded) runner.discard();
        const described = describeEndless(
          test,
          { ...run, messagesMax: budget?.messages },
          summary,
          answers,
          job.bounds,
        );
        const counterexample = id === 'flood' ? { ...described, diagnosis: FLOOD_ADVICE } : described;
        const where = { length: events, run, ...(hasOurPeers && { hasOurPeers }) };
        endless = { ...limitFailure(id, counterexample.because), ...where, shown: { counterexample } };
        tally.endless = notEstablished(id, endless.because);
      }
      if (isDecided() || isOver()) break;
    }
    if (!isDiscarded) runner.end();
  } while (job.share !== undefined && !isOver() && tally.tried < seeds.length && !isClear());
  const isFlooded = tally.endless?.why === 'flood' || failingFloods >= FAILING_FLOODS_MAX;
  const endedEarly = job.share !== undefined && tally.tried < seeds.length;
  return { tally, metrics, endless, demonstration, endedEarly, isFlooded };
}

/** A program that only exceeds a cost may well establish the remaining rules in later runs. */
const isSerious = ({ severity }: TestFailure): boolean => severity <= severityOf('liveness');

function judgeWorldTest(job: TestJob, test: WorldTest, runner: Runner): JudgedTest {
  const { tally, metrics, endless, demonstration, endedEarly, isFlooded } = simulateRuns(job, test, runner);
  const measured = metrics?.judge(tally);
  const found = byRule(test.kind === 'statistical-test' ? [] : test.properties, (property) => tally.property(property));
  const ruleVerdicts = endedEarly && tally.failed > 0 ? deferred(found, ['never-happened'], notJudgedYet()) : found;
  if (test.kind === 'scenario') {
    const shared = ruleVerdicts.get(test.ownRule.id); // it may also be the rule of a property, word for word
    ruleVerdicts.set(
      test.ownRule.id,
      shared === undefined ? tally.onOwnRule() : onOneRule([shared, tally.onOwnRule()]),
    );
  }
  for (const [id, ruleVerdict] of measured?.ruleVerdicts ?? []) ruleVerdicts.set(id, ruleVerdict);
  // Otherwise the other tests would decide these rules, and a quick run with a flood could have full points.
  if (endless?.id === 'flood')
    for (const [id, { verdict }] of ruleVerdicts)
      if (verdict === 'passed' || verdict === 'not-established') ruleVerdicts.set(id, afterFlood());
  const ruleVerdict = worstOf([
    ...(tally.nodeError === undefined ? [] : [withError(tally.nodeError)]),
    ...(tally.endless === undefined ? [] : [tally.endless]),
    verdictOf(job, ruleVerdicts),
  ]);
  const wrongMetrics = (measured?.wrong ?? []).map((rule) =>
    // No single run shows a wrong mean, so it is less clear than any run.
    withoutAnyRun(job, ruleFailure(rule, ruleVerdicts.get(rule.id)?.because ?? ''), Number.MAX_SAFE_INTEGER),
  );
  const result = testResultOf(job, ruleVerdict, {
    runs: { tried: tally.tried, failed: tally.failed, ...(tally.skipped > 0 && { skipped: tally.skipped }) },
    ...(tally.hasOurPeers && { hasOurPeers: true }),
    ...(isFlooded && { isFlooded }),
    intensity: { events: median(tally.events), deliveries: median(tally.deliveries), faults: median(tally.faults) },
    mostMessages: tally.mostMessages,
    measured: measured?.shown ?? null,
    ...(measured?.table && { table: measured.table }),
    ...(demonstration !== undefined && { demonstration }),
  });
  return { ruleVerdicts, result, failures: [...tally.failures, ...wrongMetrics, ...(endless ? [endless] : [])] };
}

function propertyTestResult(job: TestJob, test: Extract<Test, { kind: 'property-test' }>, runner: Runner): JudgedTest {
  const { ruleVerdict, tried, failure, kind, call } = judgePropertyTest(test, job.seeds[0] ?? 1, runner);
  job.onRun(tried);
  const { ownRule } = test;
  const ruleVerdicts = new Map([[ownRule.id, ruleVerdict]]);
  const result = testResultOf(job, verdictOf(job, ruleVerdicts), {
    runs: { tried, failed: failure === undefined ? 0 : 1 },
  });
  return { ruleVerdicts, result, failures: failure === undefined ? [] : [withoutAnyRun(job, failure, 0, call, kind)] };
}

/** A failure with nothing to show but its explanation. */
function withoutAnyRun(
  { test, origin }: TestJob,
  failure: FailureKind,
  length: number,
  call?: Call,
  kind?: AnyViolationKind,
): TestFailure {
  const rule = rulesOf(test).find(({ id }) => id === failure.id);
  const counterexample = {
    ...withoutRun(failure.because, rule, origin.manifest, kind),
    where: failure.where,
    ...(call && { call }),
  };
  return { ...failure, length, shown: { counterexample } };
}

/** For a test in which the program had to be stopped. */
export const stoppedIn = (job: TestJob, ruleVerdict: RuleVerdict): JudgedTest => ({
  ...unjudged(job, ruleVerdict),
  failures: [withoutAnyRun(job, limitFailure('stopped', ruleVerdict.because ?? ''), Number.MAX_SAFE_INTEGER)],
});

/** The result of a search for harm that took so many runs. `failure`: what it found in this test, if anything. */
export function harmFoundIn(
  job: Pick<TestJob, 'test' | 'visibility'>,
  tried: number,
  failure: TestFailure | undefined,
): JudgedTest {
  const failures = failure === undefined ? [] : [failure];
  const ruleVerdicts = new Map(failures.map(({ id, because }) => [id, violated(because)]));
  const result = testResultOf(job, worstOf(ruleVerdicts.values()), { runs: { tried, failed: failures.length } });
  return { ruleVerdicts, result, failures };
}

/** `known`: the fields that this kind of test has. */
const testResultOf = (
  { test, visibility }: Pick<TestJob, 'test' | 'visibility'>,
  ruleVerdict: RuleVerdict,
  known: Partial<TestResult> = {},
): TestResult => ({
  id: test.id,
  title: test.title,
  part: test.part,
  kind: test.kind,
  ...('pinnedFrom' in test && { pinnedFrom: test.pinnedFrom }),
  visibility,
  ...ruleVerdict,
  runs: { tried: 0, failed: 0 },
  failingSeed: null,
  intensity: { events: 0, deliveries: 0, faults: 0 },
  explored: null,
  measured: null,
  ...(test.kind === 'statistical-test' && reproducedBy(test)),
  ...known,
});

/** For a test that could not be run: every rule that it judges has the same verdict. */
export const unjudged = (job: Pick<TestJob, 'test' | 'visibility'>, ruleVerdict: RuleVerdict): JudgedTest => ({
  ruleVerdicts: new Map(rulesOf(job.test).map((rule) => [rule.id, ruleVerdict])),
  result: testResultOf(job, ruleVerdict),
  failures: [],
});
