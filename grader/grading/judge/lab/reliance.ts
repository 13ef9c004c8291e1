/**
 * Unsafe means unsafe among a program's own nodes. A program *relies* on its peers to forgo a liberty
 * (`course/liberty.ts`) if both of these hold:
 *
 * 1. The liberty's scenario has a failure, and none as serious when our peers forgo the liberty.
 * 2. Its own nodes never take it in the runs that the liberty names.
 *
 * Those runs are fixed, so the answer depends on the program alone. Each test that such a program fails is judged again
 * with peers that forgo the liberty. What fails then counts as usual, and the rest violates the liberty's convention.
 */
import {
  forgoing,
  isForgoing,
  libertiesOf,
  neverTaken,
  ourPeers,
  pruneOf,
  watchedTestsOf,
} from '../../course/liberties.ts';
import type { Liberty } from '../../course/liberty.ts';
import { worldOf } from '../../course/make-world.ts';
import { isRemark } from '../../course/rules-of.ts';
import { filesOf, type ModelCheck, type Scenario, type Storm, type Suite, type Test } from '../../course/suite.ts';
import type { TestJob } from '../kinds/judge-test.ts';
import { byClarity, ruleFailure, severityOf, type TestFailure } from '../kinds/test-failure.ts';
import { withDiagnosis } from '../runs/counterexample.ts';
import { otherRuleViolated, remark, violated } from '../verdict.ts';
import type { LabJob } from './lab-job.ts';
import type { JudgedTest } from './score.ts';

/** The program's own nodes are watched in this many runs of a storm. */
const WATCHED_SEEDS = 40;

type Judge = (job: TestJob) => JudgedTest;

/** What the fixed runs say about a program and a liberty. `copes`: the liberty causes no failure in its scenario. */
interface Finding {
  readonly kind: 'copes' | 'may-take-it' | 'relies';
  /** The ids of the failures that the liberty causes in its scenario. */
  readonly symptoms: readonly string[];
}

/** By the liberty's id. */
const findings = new WeakMap<LabJob, Map<string, Finding>>();

/** The jobs in which one of the further runs was stopped, so that their findings depend on the machine. */
const stoppedJobs = new WeakSet<LabJob>();

/** `judge` judges one test as it is given. A program that passes causes no further runs. */
export function judgeWithLiberties(job: TestJob, lab: LabJob, suite: Suite, judge: Judge): JudgedTest {
  const found = judge(job);
  if (job.choices.some(isForgoing) || !mistakesIn(found).some((it) => mayNeedLiberty(it, job.test))) return found;
  const known = findings.get(lab) ?? new Map<string, Finding>();
  findings.set(lab, known);
  const usesOtherFiles = (id: string) =>
    filesOf(publicTest(suite, id)).some(
      (file) => lab.manifest.handIn.includes(file) && !filesOf(job.test).includes(file),
    );
  const judgeFurther: Judge = (further) => {
    const judged = judge(further);
    if (judged.result.verdict === 'stopped') stoppedJobs.add(lab);
    return judged;
  };
  const judgeRun = (test: Test, seed: number, forgone: readonly Liberty[]) =>
    judgeFurther({ ...job, test, seeds: [seed], choices: forgone.map(forgoing), share: undefined, budget: undefined });

  const liberties = libertiesOf(job.test).filter(({ triedIn }) => !usesOtherFiles(triedIn));
  const forgone: Liberty[] = [];
  for (const liberty of liberties) {
    const finding = known.get(liberty.id) ?? findingOn(liberty, forgone, lab, suite, judgeRun);
    known.set(liberty.id, finding);
    if (finding.kind === 'relies') forgone.push(liberty);
  }
  const symptoms = forgone.flatMap(({ id }) => known.get(id)?.symptoms ?? []);
  let judged = found;
  if (forgone.length > 0) {
    // A failure must not seem to go away only because its run was stopped before it.
    const unlimited = { ...job, budget: undefined };
    const whole = found.result.isFlooded ? judgeFurther(unlimited) : found;
    judged = judgeAgain(unlimited, whole, forgone, symptoms, judgeFurther);
  }
  const watched = liberties.flatMap((it) => (known.get(it.id)?.kind === 'copes' ? [] : watchedTestsOf(it)));
  return watched.some(usesOtherFiles) || stoppedJobs.has(lab) ? { ...judged, isUncacheable: true } : judged;
}

/** Nothing excuses a failure in a run without our peers. */
function mayNeedLiberty({ run }: TestFailure, test: Test): boolean {
  if (test.kind === 'property-test' || libertiesOf(test).length === 0) return false;
  const nodes = test.kind === 'model-check' ? test.nodes : worldOf(test, run?.seed ?? 1).plan.nodes;
  return ourPeers(nodes, test.protocol).length > 0;
}

/** `loadSuite` has checked the ids that liberties name. */
const publicTest = (suite: Suite, id: string) => suite.public.find((it) => it.id === id) as Scenario | Storm;

/** A Todo and a flood violate nothing, and being stopped depends on the machine. */
const mistakesIn = ({ failures }: JudgedTest): TestFailure[] =>
  failures.filter(({ id, verdict }) => verdict !== 'todo' && id !== 'flood' && verdict !== 'stopped');

// ── What a program relies on ────────────────────────────────────────────────────────────────────────────────────────

type JudgeRun = (test: Test, seed: number, forgone: readonly Liberty[]) => JudgedTest;

/** `relied`: the earlier liberties whose finding is `relies`. */
function findingOn(
  liberty: Liberty,
  relied: readonly Liberty[],
  lab: LabJob,
  suite: Suite,
  judgeRun: JudgeRun,
): Finding {
  const symptoms = symptomsOf(liberty, relied, publicTest(suite, liberty.triedIn), judgeRun);
  if (symptoms.length === 0) return { kind: 'copes', symptoms };
  const isForgoneIn = (test: Scenario | Storm) =>
    !filesOf(test).some((file) => lab.unusable.has(file)) && isNeverTaken(liberty, test, judgeRun);
  const relies = watchedTestsOf(liberty).every((id) => isForgoneIn(publicTest(suite, id)));
  return { kind: relies ? 'relies' : 'may-take-it', symptoms };
}

function symptomsOf(liberty: Liberty, relied: readonly Liberty[], scenario: Test, judgeRun: JudgeRun): string[] {
  // These could make the scenario fail either way.
  const others = libertiesOf(scenario).filter(
    (it) => it !== liberty && (it.triedIn === scenario.id || relied.includes(it)),
  );
  const before = judgeRun(scenario, 1, others);
  if (mistakesIn(before).length === 0) return [];
  const after = judgeRun(scenario, 1, [...others, liberty]);
  const isCause = after.result.verdict !== 'stopped' && worstIn(before) < worstIn(after);
  return isCause ? mistakesIn(before).map(({ id }) => id) : [];
}

/** The severity of its most serious mistake, or Infinity. An exception may hide a safety violation, so they tie. */
const worstIn = (judged: JudgedTest): number =>
  Math.max(severityOf('safety'), Math.min(...mistakesIn(judged).map(({ severity }) => severity)));

/** Unfinished nodes take no liberties either, so some run of each test in `watchedIn` must reach its end. */
function isNeverTaken(liberty: Liberty, test: Scenario | Storm, judgeRun: JudgeRun): boolean {
  const seeds = test.kind === 'storm' ? WATCHED_SEEDS : 1;
  let hasEnded = false;
  for (let seed = 1; seed <= seeds; seed++) {
    const peers = ourPeers(worldOf(test, seed).plan.nodes, test.protocol);
    const { result, failures } = judgeRun({ ...test, properties: [neverTaken(liberty, peers)] }, seed, []);
    if (failures.some(({ id }) => id === liberty.id || id === 'stopped')) return false;
    if (result.why === 'endless') break; // each further run might take seconds too
    hasEnded ||= result.verdict === 'passed';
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

const hasFailure = ({ failures }: JudgedTest, id: string): boolean => failures.some((it) => it.id === id);

/** `found`: the result with peers that take every liberty. `symptoms`: those of the forgone liberties. */
function judgeAgain(
  job: TestJob,
  found: JudgedTest,
  forgone: readonly Liberty[],
  symptoms: readonly string[],
  judge: Judge,
): JudgedTest {
  const again = leavingUnreached(judge(withForgone(job, forgone)));
  const allGone = mistakesIn(found).filter(({ id }) => !hasFailure(again, id));
  const [gone] = allGone.toSorted(byClarity);
  if (gone === undefined || again.result.verdict === 'stopped') return again;
  // A test that stops early may not have come to that run again.
  const once = { ...job, seeds: [gone.run?.seed ?? 1] };
  const cures = (some: readonly Liberty[]) => !hasFailure(judge(withForgone(once, some)), gone.id);
  const liberty = forgone.find((_, place) => cures(forgone.slice(0, place + 1)));
  if (liberty === undefined) return again;

  // A known symptom has consequences under other ids, so it explains whatever is no more serious.
  const known = allGone.filter(({ id }) => symptoms.includes(id));
  const unexplainedShares = allGone
    .filter(({ severity }) => known.every((it) => it.severity > severity))
    .map(({ runs = 1 }) => runs / found.result.runs.tried);
  const failure = { ...excused(gone, liberty), ...(job.test.kind === 'storm' && { unexplainedShares }) };
  const ruleVerdicts = new Map(again.ruleVerdicts);
  if (isRemark(failure.id, job.manifest))
    return { ...again, ruleVerdicts: ruleVerdicts.set(failure.id, remark(failure.because)) };
  const ruleVerdict = violated(failure.because);
  const failingSeed = job.test.kind === 'model-check' ? null : (gone.run?.seed ?? null);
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
function excused({ id, verdict, length, run, shown }: TestFailure, { does, convention }: Liberty): TestFailure {
  const diagnosis =
    `This failure needs a peer that ${does}. A correct peer may do that, but your own nodes never did in our ` +
    `tests, so it costs only the convention ${convention.id}.`;
  return {
    ...ruleFailure(convention, `Your program fails with a peer that ${does}, which your own nodes never did.`),
    length,
    run,
    excused: { id, verdict, diagnosis },
    ...(shown && { shown: { ...shown, counterexample: withDiagnosis(shown.counterexample, diagnosis) } }),
  };
}
