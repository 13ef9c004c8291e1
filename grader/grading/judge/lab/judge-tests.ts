/** Judges the tests of a lab. Several workers may do so at the same time, each with its own guest. */

import { Malformed } from '../../../engine/base/bytes.ts';
import { ReplayMismatch } from '../../../engine/simulator/node-error-bytes.ts';
import { errorMessage, mistakeInTest } from '../../course/errors.ts';
import { boundsOf } from '../../course/make-world.ts';
import { allTests, filesOf, type Suite, type Test, testsAndChecks, type Visibility } from '../../course/suite.ts';
import { GuestGone } from '../../sandbox/process/frames.ts';
import type { Asked, CachedResult, Progress } from '../api.ts';
import { harmFoundIn, judgeTest, stoppedIn, type TestJob, unjudged } from '../kinds/judge-test.ts';
import { budgetOf, onFloodOf } from '../kinds/message-budget.ts';
import { retriesOneSeed, shareOf } from '../kinds/quick.ts';
import type { Counterexample } from '../report.ts';
import { type Origin, withTranscriptFields } from '../runs/counterexample.ts';
import type { RunCache } from '../runs/run-cache.ts';
import { type HarmSearch, harmBudgets, type SweptCase, searchHarm } from '../runs/search-harm.ts';
import { leftOut, type RuleVerdict, rejected, skipped, stopped } from '../verdict.ts';
import type { Runner } from '../workers/guest-runner.ts';
import { onAllRuns } from './cut-short.ts';
import { failsFast, isLong, isRedundant, severityIn } from './fail-fast.ts';
import { harmSearchOf } from './harm.ts';
import { type Batch, type HarmBatch, harmBatch, isQuick, type LabJob, resultId, wantsPart } from './lab-job.ts';
import { judgeWithLiberties } from './reliance.ts';
import type { JudgedTest } from './score.ts';
import { type Sharing, TestQueue } from './test-queue.ts';

/** Seeds for a storm that does not set its own number. */
const SEEDS = 500;
/** Runs between progress reports. A report takes about as long as a small run. */
const PROGRESS_EVERY = 16;

/** How many runs a test has when the request sets no number. */
export function runsOf(test: Test): number {
  if (test.kind === 'storm') return test.seeds ?? SEEDS;
  if (test.kind === 'sweep') return test.cases().length;
  return test.kind === 'statistical-test' ? test.runs : 1;
}

/** What the workers of one job share: the tests still to judge, and where to report. */
export interface GradingSession {
  /** Undefined if there is only one worker. */
  readonly sharing?: Sharing | undefined;
  /** The runner for the next test. It is replaced after the program has been stopped. */
  runner(): Runner;
  /** Only with a guest, whose recordings cost nothing extra. */
  readonly runCache?: RunCache | undefined;
  /** Whether the report is no longer wanted. */
  cancelled(): boolean;
  progress(progress: TestProgress): void;
  /** From `worldValidator`. A page does without it, because its lab has been checked before it was published. */
  readonly validateWorld?: (test: Test, seed: number) => void;
  /** `officialSeed`, which needs Node.js. A session without it cannot do an official run. */
  readonly officialSeed?: (official: NonNullable<Asked['official']>, lab: string, test: string, nth: number) => number;
}

/** How far one test has got. */
export type TestProgress = Omit<Progress, 'testsDone'> & {
  /** The index in `wantedTests`. */
  readonly place: number;
};

/** Thrown to abort a cancelled job. */
export class Cancelled extends Error {}

export function checkCancelled(session: Pick<GradingSession, 'cancelled'>): void {
  if (session.cancelled()) throw new Cancelled();
}

export const originOf = ({ manifest, suiteHash, sourceHash, program }: LabJob, { picture, stage }: Suite): Origin => ({
  lab: manifest.id,
  suiteHash,
  sourceHash,
  program,
  manifest,
  picture,
  stage,
});

/** Judges tests until none are left. */
export function judgeTests(job: LabJob, suite: Suite, session: GradingSession): JudgedTest[] {
  const wanted = wantedTests(job, suite);
  const judged: JudgedTest[] = [];
  const queue = new TestQueue(wanted, (test) => isEarly(job, test), session.sharing);
  const isSkipped = (place: number) =>
    failsFast(job) &&
    wanted.slice(0, place).some((earlier, at) => {
      const test = wanted[place];
      const severity = queue.severityAt(at);
      return test !== undefined && severity !== undefined && isRedundant(test, earlier, severity, job.manifest);
    });
  for (;;) {
    const place = queue.take(isSkipped);
    const test = wanted[place];
    if (test === undefined) break;
    const progress = { place, tests: wanted.length, test: test.id };
    if (isSkipped(place)) {
      session.progress({ ...progress, ended: { verdict: 'not-established', why: 'skipped' } });
      continue;
    }
    const found = judgeOrRestore(job, suite, test, session, progress);
    const { verdict, why } = found.result;
    queue.ended(place, severityIn(test, found, job, suite), verdict === 'stopped');
    judged.push(found);
    session.progress({ ...progress, ended: { verdict, why } });
  }
  return judged;
}

/** Judges the check of a step. It is not among the wanted tests, so it reports no progress. */
export function judgeCheck(job: LabJob, suite: Suite, check: Test, session: GradingSession): JudgedTest {
  return judgeOrRestore(job, suite, check, { ...session, progress: () => {} }, { place: 0, tests: 1, test: check.id });
}

/** Judges one batch of a storm's extra runs, whose seeds do not depend on the course key, or reruns a test. */
export function judgeBatch(
  job: LabJob,
  suite: Suite,
  test: Test,
  batch: Exclude<Batch, HarmBatch>,
  session: GradingSession,
): JudgedTest {
  const cached = job.cached?.get(resultId(test.id, batch));
  if (cached !== undefined) return { ...restored(cached, job), batch };
  const wanted = wantedTests(job, suite);
  const progress = { place: wanted.indexOf(test), tests: wanted.length, test: test.id };
  session.progress(progress);
  const isRerun = typeof batch === 'string';
  const seeded = isRerun ? job : { ...job, official: undefined, firstSeed: 1 + batch * runsOf(test) };
  const budget = budgetOf(job.manifest, test.id, isRerun ? batch : 'finish');
  return { ...judgeOne({ ...testJobOf(seeded, suite, test, session, progress), budget }, job, suite, session), batch };
}

/** Searches for the harm of a part's safety violations. Undefined if it has no worlds for that. */
export function judgeHarm(
  job: LabJob,
  suite: Suite,
  { part, isBrief, cases }: { readonly part: string; readonly isBrief: boolean; readonly cases: readonly SweptCase[] },
  session: GradingSession,
): JudgedTest | undefined {
  const batch = harmBatch(part, isBrief);
  const cached = job.cached?.get(batch);
  if (cached !== undefined) return { ...restored(cached, job), batch };
  const wanted = wantedTests(job, suite);
  const usable = wanted.filter((test) => !filesOf(test).some((file) => job.unusable.has(file)));
  const search = harmSearchOf(part, job.manifest, usable);
  const [first] = search?.tests ?? [];
  if (search === undefined || first === undefined) return undefined;
  const progress = { place: wanted.findIndex(({ id }) => id === first.id), tests: wanted.length, test: first.id };
  const testJob = testJobOf(job, suite, first, session, progress);
  let current = first;
  const onRun: HarmSearch['onRun'] = (done, test) => {
    current = test;
    testJob.onRun(done);
  };
  const runner = session.runner();
  try {
    const eventsMax = isBrief ? harmBudgets.brief : harmBudgets.usual;
    const { found, runs } = searchHarm({ ...search, cases, bounds: testJob.bounds, eventsMax, onRun }, runner);
    runner.engineNotes(); // an exception in a walk is not reported
    const test = found?.test ?? first;
    return { ...harmFoundIn({ test, visibility: visibilityOf(test, suite) }, runs, found?.failure), batch };
  } catch (error) {
    checkCancelled(session);
    runner.discard();
    const ruleVerdict = stoppedBy(error);
    if (ruleVerdict === undefined) throw mistakeInTest(current, `In the search for harm: ${errorMessage(error)}`);
    return {
      ...stoppedIn({ ...testJob, test: current, visibility: visibilityOf(current, suite) }, ruleVerdict),
      batch,
    };
  }
}

function judgeOrRestore(
  job: LabJob,
  suite: Suite,
  test: Test,
  session: GradingSession,
  progress: TestProgress,
): JudgedTest {
  const testJob = testJobOf(job, suite, test, session, progress);
  if (isLong(test, job.manifest) && job.longTests?.includes(test.id) === false) return unjudged(testJob, skipped());
  const cached = job.cached?.get(test.id);
  if (cached !== undefined) return restored(cached, job);
  const problem = filesOf(test).flatMap((file) => job.unusable.get(file) ?? [])[0];
  if (problem !== undefined) return unjudged(testJob, rejected(problem));
  return testJob.share?.size === 0 ? unjudged(testJob, leftOut()) : judgeOne(testJob, job, suite, session);
}

/** Adapts a cached result to this job. */
const restored = ({ result, ruleVerdicts, failures }: CachedResult, job: LabJob): JudgedTest => ({
  result,
  ruleVerdicts: new Map(ruleVerdicts),
  failures: failures.map(({ shown, ...failure }) =>
    shown === undefined
      ? failure
      : { ...failure, shown: { ...shown, counterexample: relabelled(shown.counterexample, job) } },
  ),
});

/** A transcript identifies the whole program, whose other files may have changed. */
const relabelled = (counterexample: Counterexample, { program, sourceHash, suiteHash }: LabJob): Counterexample =>
  withTranscriptFields(counterexample, { program, sourceHash, suiteHash });

function testJobOf(job: LabJob, suite: Suite, test: Test, session: GradingSession, progress: TestProgress): TestJob {
  const { manifest } = job;
  const seeds = seedsFor(job, test, session);
  return {
    manifest,
    test,
    visibility: visibilityOf(test, suite),
    seeds: test.kind === 'statistical-test' || test.kind === 'sweep' ? seeds.slice(0, job.runs) : seeds,
    statesMax: job.states,
    share: shareOf(job, test, runsOf(test)),
    // The check of a step earns no points, so it never has to finish a flood.
    budget: budgetOf(manifest, test.id, test.step === undefined ? onFloodOf(job) : 'report'),
    choices: job.choices ?? [],
    bounds: boundsOf(manifest),
    origin: originOf(job, suite),
    runCache: session.runCache,
    onRun: (done) => {
      checkCancelled(session);
      const unit = test.kind === 'model-check' ? 'state' : 'run';
      if (done % PROGRESS_EVERY === 0) session.progress({ ...progress, work: { done, unit } });
    },
  };
}

const judgeOne = (testJob: TestJob, job: LabJob, suite: Suite, session: GradingSession): JudgedTest =>
  judgeWithLiberties(testJob, job, suite, (it) => judgeAsGiven(it, job, session));

/**
 * Validating every world would slow a storm down. It is enough to validate that of seed 1, which the author has seen,
 * and any in which something goes wrong: no program is then blamed for a world that is not valid, and one that passes
 * gets its grade with any course key. Throws a CourseError for a mistake in the test.
 */
function judgeAsGiven(testJob: TestJob, job: LabJob, session: GradingSession): JudgedTest {
  const { test, seeds } = testJob;
  const validate = (seed: number | undefined) => seed !== undefined && session.validateWorld?.(test, seed);
  let runsDone = 0;
  const onRun = (done: number) => {
    runsDone = done;
    testJob.onRun(done);
  };
  validate(1);
  const runner = session.runner();
  let found: JudgedTest;
  try {
    found = judgeTest({ ...testJob, onRun }, runner);
  } catch (error) {
    checkCancelled(session);
    runner.discard();
    const seed = seeds[runsDone];
    validate(seed);
    const ruleVerdict = stoppedBy(error);
    if (ruleVerdict === undefined) throw mistakeInTest(test, errorMessage(error), seed);
    return stoppedIn(testJob, ruleVerdict);
  }
  for (const seed of new Set(found.failures.map(({ run }) => run?.seed))) validate(seed);
  return job.runs !== undefined || job.seed !== undefined ? onAllRuns(testJob, found) : found;
}

export const visibilityOf = (test: Test, suite: Suite): Visibility =>
  suite.hidden.includes(test) ? 'hidden' : 'public';

/** Returns undefined for an error that no program can cause, such as an exception in the test's own code. */
function stoppedBy(error: unknown): RuleVerdict | undefined {
  if (error instanceof ReplayMismatch || error instanceof Malformed) return stopped('senseless-answers', error.message);
  if (!(error instanceof GuestGone)) return undefined;
  return stopped(error.kind === 'stalled' || error.kind === 'out-of-memory' ? error.kind : 'process-ended');
}

/** The tests that every worker takes before all others. */
const isEarly = (job: LabJob, test: Test): boolean => failsFast(job) && !isLong(test, job.manifest);

/** In the order in which a single worker runs them. The report keeps the suite's order. */
export function wantedTests(job: LabJob, suite: Suite): readonly Test[] {
  const { test, tests, manifest } = job;
  if (job.onlySteps) return [];
  const wanted = (test === undefined ? allTests(suite) : testsAndChecks(suite)).filter(
    ({ id, part }) =>
      wantsPart(job, part) && (test === undefined || id === test) && (tests === undefined || tests.includes(id)),
  );
  // A failure in one part makes the long tests of later parts redundant, but not the other way round.
  const rankOfPart = (it: Test) => (failsFast(job) ? manifest.parts.findIndex(({ id }) => id === it.part) : 0);
  return wanted.sort((a, b) => Number(isEarly(job, b)) - Number(isEarly(job, a)) || rankOfPart(a) - rankOfPart(b));
}

function seedsFor(job: LabJob, test: Test, { officialSeed }: GradingSession): readonly number[] {
  if (job.seed !== undefined) return [job.seed];
  const count = test.kind === 'storm' ? (job.seeds ?? runsOf(test)) : runsOf(test);
  // A scenario has one run. Its seed still orders what happens at one instant, so it must not depend on the course key.
  // Nor must a sweep's seeds, which number its cases.
  const official = test.kind === 'scenario' || test.kind === 'sweep' ? undefined : job.official;
  const first = test.kind === 'storm' ? (job.firstSeed ?? 1) : 1;
  const seeds = Array.from({ length: count }, (_, place) => {
    if (official === undefined) return first + place;
    if (officialSeed === undefined) throw new Error('this session cannot do an official run');
    return officialSeed(official, job.manifest.id, test.id, place);
  });
  const failed =
    retriesOneSeed(test.kind) && isQuick(job) ? job.failedBefore?.find((it) => it.test === test.id) : undefined;
  return typeof failed?.seed === 'number' ? [...new Set([failed.seed, ...seeds])] : seeds;
}
