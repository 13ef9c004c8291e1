/**
 * Unsafe means unsafe among a program's own nodes. So a failure is *excused*, and violates only a convention, if it
 * goes away when our peers forgo the liberties (`course/liberty.ts`) that the program's own nodes never take. Those
 * nodes are watched in fixed runs, so which liberties these are depends on the program alone.
 *
 * The cheapest questions come first, and most failures are settled by the first:
 *
 * 1. Do the failing runs need any liberty at all?
 * 2. Do they need one that the program's own nodes never take?
 * 3. Does the whole test still have the failure without those? Whatever it has then counts as usual.
 */
import {
  forgoing,
  isForgoneIn,
  libertiesOf,
  neverTaken,
  ourPeers,
  pruneOf,
  watchedTestsOf,
} from '../../course/liberties.ts';
import type { Liberty } from '../../course/liberty.ts';
import { type Run, worldOf } from '../../course/make-world.ts';
import { isRemark } from '../../course/rules-of.ts';
import { filesOf, type ModelCheck, type Scenario, type Storm, type Suite } from '../../course/suite.ts';
import type { TestJob } from '../kinds/judge-test.ts';
import { byClarity, ruleFailure, severityOf, type TestFailure } from '../kinds/test-failure.ts';
import { withDiagnosis } from '../runs/counterexample.ts';
import { otherRuleViolated, remark, violated } from '../verdict.ts';
import type { LabJob } from './lab-job.ts';
import type { JudgedTest } from './score.ts';

/** The program's own nodes are watched in this many runs of a storm. */
const WATCHED_SEEDS = 40;

/**
 * Forgoing a liberty changes the schedule, so a rare failure may go away by chance. It has to stay away for as many
 * runs as would have shown it this often.
 */
const EXPECTED_FAILURES = 8;

/** The seeds of those further runs start here. They are the same for everybody, and no other run has them. */
const FURTHER_SEED = 1_000_000;

type Judge = (job: TestJob) => JudgedTest;

/** `judge` judges one test as it is given. A program that passes causes no further runs. */
export function judgeWithLiberties(job: TestJob, lab: LabJob, suite: Suite, judge: Judge): JudgedTest {
  const liberties = libertiesOf(job.test);
  const asked = liberties.filter((it) => isForgoneIn(job.choices, it));
  // A model check would take the choices for a path.
  if (asked.length > 0 && job.test.kind === 'model-check') return judge(withForgone({ ...job, choices: [] }, asked));
  const found = judge(job);
  if (liberties.length === 0 || asked.length > 0) return found;
  let isUncacheable = false;
  const noted = (judged: JudgedTest) => {
    isUncacheable ||= isStopped(judged);
    return judged;
  };
  const judgeFurther: Judge = (further) => noted(judge(further));
  const watch: Watch = (test, seed) => {
    const files = filesOf(test);
    isUncacheable ||= files.some((file) => lab.manifest.handIn.includes(file) && !filesOf(job.test).includes(file));
    return files.some((file) => lab.unusable.has(file)) ? undefined : noted(watchedRun(job, test, seed, lab, judge));
  };

  const suspects = curedBy(liberties, mistakesIn(found), job, judgeFurther);
  const forgone = suspects.length === 0 ? [] : liberties.filter((it) => isNeverTaken(it, suite, watch));
  const cured = forgone.length === 0 ? [] : curedBy(forgone, suspects, job, judgeFurther);
  const judged = cured.length === 0 ? found : judgeAgain(job, found, cured, forgone, judgeFurther);
  return isUncacheable ? { ...judged, isUncacheable } : judged;
}

const isStopped = ({ result }: JudgedTest): boolean => result.verdict === 'stopped';

/** A Todo and a flood violate nothing, and being stopped depends on the machine. */
const mistakesIn = ({ failures }: JudgedTest): TestFailure[] =>
  failures.filter(({ id, verdict }) => verdict !== 'todo' && id !== 'flood' && verdict !== 'stopped');

const hasFailure = ({ failures }: JudgedTest, id: string): boolean => failures.some((it) => it.id === id);

const withRun = (job: TestJob, { seed, choices }: Run): TestJob => ({
  ...job,
  seeds: [seed],
  choices,
  share: undefined,
});

// ── Whether a failing run needs a liberty ───────────────────────────────────────────────────────────────────────────

/** The failures that go away in all of their runs when our peers forgo these liberties. */
function curedBy(forgone: readonly Liberty[], failures: readonly TestFailure[], job: TestJob, judge: Judge) {
  // One run often has several failures.
  const reruns = new Map<string, JudgedTest>();
  const isCured = ({ id, run, hasOurPeers }: TestFailure) => {
    if (run === undefined || !hasOurPeers) return false;
    const { test } = job;
    if (test.kind === 'model-check') return isTakenOnPath(forgone, { ...withRun(job, run), test }, judge);
    const key = JSON.stringify(run);
    const rerun = reruns.get(key) ?? judge(withForgone(withRun(job, run), forgone));
    reruns.set(key, rerun);
    return !isStopped(rerun) && !hasFailure(rerun, id);
  };
  return [...new Set(failures.map(({ id }) => id))]
    .map((id) => failures.filter((it) => it.id === id))
    .filter((alike) => alike.every(isCured))
    .flat();
}

/** A model check forgoes a liberty by ending the paths on which our peers take it. */
function isTakenOnPath(liberties: readonly Liberty[], job: TestJob & { readonly test: ModelCheck }, judge: Judge) {
  const { nodes, protocol } = job.test;
  const peers = ourPeers(nodes, protocol);
  const own = nodes.map(({ id }) => id).filter((id) => !peers.includes(id));
  const watched = judge({ ...job, test: { ...job.test, properties: liberties.map((it) => neverTaken(it, own)) } });
  return liberties.some(({ id }) => hasFailure(watched, id));
}

// ── Whether the program's own nodes take a liberty ──────────────────────────────────────────────────────────────────

/** A run that violates each liberty that the program's own nodes take in it. Undefined if the test cannot run. */
type Watch = (test: Scenario | Storm, seed: number) => JudgedTest | undefined;

const watchedRuns = new WeakMap<LabJob, Map<string, JudgedTest>>();

/** Each run is simulated once for all tests, and for all the liberties of `job`. */
function watchedRun(job: TestJob, test: Scenario | Storm, seed: number, lab: LabJob, judge: Judge): JudgedTest {
  const known = watchedRuns.get(lab) ?? new Map<string, JudgedTest>();
  watchedRuns.set(lab, known);
  const liberties = libertiesOf(job.test);
  const key = [test.id, seed, ...liberties.map(({ id }) => id)].join();
  let watched = known.get(key);
  if (watched === undefined) {
    const peers = ourPeers(worldOf(test, seed).plan.nodes, test.protocol);
    const properties = liberties.map((it) => neverTaken(it, peers));
    watched = judge({ ...withRun(job, { seed, choices: [] }), test: { ...test, properties }, budget: undefined });
    known.set(key, watched);
  }
  return watched;
}

function isNeverTaken(liberty: Liberty, suite: Suite, watch: Watch): boolean {
  // `loadSuite` has checked the ids that liberties name.
  const tests = watchedTestsOf(liberty).map((id) => suite.public.find((it) => it.id === id) as Scenario | Storm);
  return tests.every((test) => isNeverTakenIn(test, liberty, watch));
}

/** Unfinished nodes take no liberties either, so some run of each test in `watchedIn` must reach its end. */
function isNeverTakenIn(test: Scenario | Storm, liberty: Liberty, watch: Watch): boolean {
  const seeds = test.kind === 'storm' ? WATCHED_SEEDS : 1;
  let hasEnded = false;
  for (let seed = 1; seed <= seeds; seed++) {
    const watched = watch(test, seed);
    if (watched === undefined || isStopped(watched) || hasFailure(watched, liberty.id)) return false;
    if (hasFailure(watched, 'endless')) break; // each further run might take seconds too
    const isStuck = test.kind === 'scenario' && hasFailure(watched, test.ownRule.id);
    hasEnded ||= watched.ruleVerdicts.get(liberty.id)?.verdict === 'passed' && !isStuck;
  }
  return hasEnded || !liberty.watchedIn.includes(test.id);
}

// ── Judging a test without the liberties ────────────────────────────────────────────────────────────────────────────

/** The same job, but our peers forgo these liberties. */
function withForgone(job: TestJob, forgone: readonly Liberty[]): TestJob {
  const { test } = job;
  if (test.kind !== 'model-check') return { ...job, choices: [...job.choices, ...forgone.map(forgoing)] };
  return { ...job, test: withLibertiesPruned(test, forgone) };
}

/** The model check without the paths on which our peers take these liberties. */
export function withLibertiesPruned(test: ModelCheck, forgone: readonly Liberty[]): ModelCheck {
  const { prunes = [], fallbacks = [] } = test;
  const added = forgone.map((liberty) => pruneOf(liberty, ourPeers(test.nodes, test.protocol)));
  return {
    ...test,
    prunes: [...prunes, ...added],
    // A fallback's prunes replace those of its model check.
    fallbacks: fallbacks.map((fallback) => ({ ...fallback, prunes: [...(fallback.prunes ?? prunes), ...added] })),
  };
}

/** The severity of the most serious of these, or Infinity. An exception may hide a safety violation, so they tie. */
const worstOf = (failures: readonly TestFailure[]): number =>
  Math.max(severityOf('safety'), Math.min(...failures.map(({ severity }) => severity)));

/** `found`: the result with peers that take every liberty. `cured`: those of its failures whose runs need one. */
function judgeAgain(
  job: TestJob,
  found: JudgedTest,
  cured: readonly TestFailure[],
  forgone: readonly Liberty[],
  judge: Judge,
): JudgedTest {
  // A failure must not seem to go away only because its run was stopped before it.
  const without = withForgone({ ...job, budget: undefined }, forgone);
  let again = judge(without);
  const gone = cured.filter(({ id }) => !hasFailure(again, id));
  const [clearest] = gone.toSorted(byClarity);
  if (clearest === undefined || isStopped(again)) return leavingUnreached(again);

  const failingRuns = Math.max(...gone.map(({ runs = 1 }) => runs));
  if (job.seeds.length > 1 && failingRuns < EXPECTED_FAILURES) {
    const hasOtherCause = () => isStopped(again) || worstOf(mistakesIn(again)) <= worstOf(gone);
    const { tried } = found.result.runs;
    const used = job.seeds.slice(0, Math.max(tried, again.result.runs.tried));
    const length = Math.ceil((tried * EXPECTED_FAILURES) / failingRuns) - used.length;
    if (length > 0 && !hasOtherCause()) {
      const seeds = [...used, ...Array.from({ length }, (_, place) => FURTHER_SEED + place)];
      again = judge({ ...without, seeds, share: undefined });
    }
    // What went away may be just a rare symptom of the bug that remains.
    if (hasOtherCause()) return leavingUnreached(again);
  }

  const cures = (_: Liberty, place: number) => curedBy(forgone.slice(0, place + 1), [clearest], job, judge).length > 0;
  const liberty = forgone.find(cures);
  if (liberty === undefined) return leavingUnreached(again);
  const isInDoubt = gone.some((it) => it.severity <= severityOf('safety') && missesSituationOf(it, again));
  return withViolation(excused(clearest, liberty, isInDoubt), leavingUnreached(again), found, job);
}

/** Whether the test broke off, or never exercised the rule that this failure violates. */
const missesSituationOf = ({ id }: TestFailure, { ruleVerdicts }: JudgedTest): boolean =>
  [...ruleVerdicts].some(([rule, { why }]) => why === 'script-unfinished' || (why === 'never-happened' && rule === id));

/** Adds the violation of a convention to `again`. */
function withViolation(failure: TestFailure, again: JudgedTest, found: JudgedTest, job: TestJob): JudgedTest {
  const ruleVerdicts = new Map(again.ruleVerdicts);
  if (isRemark(failure.id, job.manifest))
    return { ...again, ruleVerdicts: ruleVerdicts.set(failure.id, remark(failure.because)) };
  const ruleVerdict = violated(failure.because);
  const failingSeed = job.test.kind === 'model-check' ? null : (failure.run?.seed ?? null);
  return {
    ruleVerdicts: ruleVerdicts.set(failure.id, ruleVerdict),
    failures: [...again.failures, failure],
    result: again.failures.length > 0 ? again.result : { ...found.result, ...ruleVerdict, failingSeed },
  };
}

/** A test may need a liberty to reach a rule's goal, so it leaves that rule to the other tests. */
function leavingUnreached(judged: JudgedTest): JudgedTest {
  const ruleVerdicts = new Map(judged.ruleVerdicts);
  for (const [id, { why }] of ruleVerdicts)
    if (why === 'never-happened' || why === 'script-unfinished') ruleVerdicts.set(id, otherRuleViolated());
  return { ...judged, ruleVerdicts };
}

/** The failure as a violation of the liberty's convention. Its counterexample still shows what really went wrong. */
function excused(
  { id, verdict, length, run, shown }: TestFailure,
  { does, convention }: Liberty,
  isInDoubt: boolean,
): TestFailure {
  const diagnosis =
    `This failure needs a peer that ${does}. A correct peer may do that, but your own nodes never did in our ` +
    `tests, so it costs only the convention ${convention.id}.`;
  return {
    ...ruleFailure(convention, `Your program fails with a peer that ${does}, which your own nodes never did.`),
    length,
    run,
    excused: { id, verdict, diagnosis, ...(isInDoubt && { isInDoubt }) },
    ...(shown && { shown: { ...shown, counterexample: withDiagnosis(shown.counterexample, diagnosis) } }),
  };
}

const isOfCostOrConvention = ({ severity }: TestFailure): boolean =>
  severity === severityOf('cost') || severity === severityOf('convention');

/**
 * A test may use a liberty merely to expose a bug that does not need it. One bug is paid for once, so an excused
 * failure costs nothing if another test of its part has the same failure anyway. A cost or a convention has its points
 * in only one part, so for those a test of any part will do. `judged`: by test id.
 */
export function withoutNeedlessExcuses(judged: ReadonlyMap<string, JudgedTest>): Map<string, JudgedTest> {
  const settled = new Map(judged);
  for (const [id, test] of judged) {
    const paid = [...judged.values()].flatMap(({ result, failures }) =>
      result.part === test.result.part ? failures : failures.filter(isOfCostOrConvention),
    );
    const needless = test.failures.filter(({ excused }) => excused && paid.some((it) => it.id === excused.id));
    if (needless.length === 0) continue;
    const failures = test.failures.filter((it) => !needless.includes(it));
    const ruleVerdicts = new Map(test.ruleVerdicts);
    for (const { id: convention } of needless)
      if (!failures.some((it) => it.id === convention)) ruleVerdicts.set(convention, otherRuleViolated());
    settled.set(id, { ...test, failures, ruleVerdicts });
  }
  return settled;
}
