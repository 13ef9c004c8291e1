/**
 * Examines a program that has failed. One invariant says when:
 *
 * > A further run is made only if a failure has been seen in the code that it runs, and its result could change the
 * > points or show the harm behind a cap. Its seed is the same for everybody, and only its failures count.
 *
 * A bug that one run in a hundred exposes is seen by some storms and missed by others, so without these runs the course
 * key would decide which parts are capped. There are three kinds, from the most directed to the least:
 *
 * - A safety violation starts a search for its harm (`runs/search-harm.ts`).
 * - A rule that is violated somewhere is looked for in the other storms that judge it, the longer the more is at stake.
 * - A rare failure may be a symptom of any bug, so every storm of that code gets the first few batches. A part that is
 *   capped for safety gets none of those in a lab with a search, which looks for its most valuable symptoms.
 */
import { givenFiles } from '../../course/manifest.ts';
import { filesOf, type Rule, type Storm, type Suite, type Test } from '../../course/suite.ts';
import { failingSeedOf, seedOf, severityOf, type TestFailure } from '../kinds/test-failure.ts';
import type { PartResult } from '../report.ts';
import type { SweptCase } from '../runs/search-harm.ts';
import { onOneRule, type RuleVerdict, worstOf } from '../verdict.ts';
import { casesWithSteps, hostOf, lacksHarm } from './harm.ts';
import { runsOf, wantedTests } from './judge-tests.ts';
import { extraBatchesOf, isHarmBatch, type LabJob, withImported } from './lab-job.ts';
import { costOf, hasEndlessRun, isAtStake, type JudgedTest, scoreParts } from './score.ts';
import { withWaiting } from './stand-ins.ts';

/** A failure is common if this share of its part's storm runs have it, or have another that is at least as serious. */
const COMMON_SHARE = 1 / 5;

/** How many batches any doubt is worth. The first has the seeds of a local run. */
const FIRST_BATCHES = 3;
/** The other batches are run only if a cap is at stake, or more than this many points. */
const FEW_POINTS = 5;

/** A failure that is a reason for extra runs. */
interface Trigger extends Pick<TestFailure, 'id' | 'verdict'> {
  readonly isRare: boolean;
  /** The student's files that its test runs. */
  readonly files: readonly string[];
}

/** Makes the further runs. Neither function is called for a program without a failure. */
export interface Examiner {
  readonly batchOf: (storm: Storm, batch: number) => JudgedTest;
  /** Undefined if the part allows no search. `isHarmShown`: it only has to connect that harm with a step. */
  readonly harmIn: (part: string, isHarmShown: boolean, cases: readonly SweptCase[]) => JudgedTest | undefined;
}

/** `given`: the wanted tests by id. Returns the same, with the failures that further runs find. */
export function withExtraRuns(
  given: ReadonlyMap<string, JudgedTest>,
  job: LabJob,
  suite: Suite,
  { batchOf, harmIn }: Examiner,
): { readonly judged: ReadonlyMap<string, JudgedTest>; readonly harmSearchRuns: number } {
  const judged = new Map(given);
  const batches = extraBatchesOf(job);
  if (batches.length === 0 || [...given.values()].some(isStopped)) return { judged, harmSearchRuns: 0 };
  const tests = wantedTests(job, suite);
  const assess = () => {
    const counted = withWaiting(judged, job, suite);
    const parts = scoreParts(job.manifest, tests, [...counted.values()]);
    return { counted, parts, triggers: parts.flatMap((part) => triggersIn(part, tests, counted, job)) };
  };
  let current = assess();

  // Earlier parts go first, because a rule that they pay for is no longer at stake in the later ones.
  const pending = new Set(
    job.manifest.parts.flatMap(({ id }) => {
      const storms = tests.filter((test): test is Storm => test.kind === 'storm' && test.part === id);
      return batches.flatMap((batch) => storms.map((storm) => ({ storm, batch })));
    }),
  );
  const searched = new Set<string>();
  let harmSearchRuns = 0;

  /** A finding can put at stake what was not before, so each call starts from the first part again. */
  function next(): JudgedTest | undefined {
    const { counted, parts, triggers } = current;
    for (const it of pending) {
      if (!canContinue(counted.get(it.storm.id)) || !isInDoubt(it, triggers, parts, job)) continue;
      pending.delete(it);
      return batchOf(it.storm, it.batch);
    }
    const results = [...counted.values()];
    for (const part of parts.filter((it) => !searched.has(it.id) && lacksHarm(it, results))) {
      if (isUnfinished(hostOf(part.id, job.manifest)?.id, results)) continue;
      searched.add(part.id);
      const harm = harmIn(part.id, Boolean(part.cap?.harm), casesWithSteps(results));
      harmSearchRuns += harm?.result.runs.tried ?? 0;
      if (harm !== undefined) return harm;
    }
    return undefined;
  }

  for (let extra = next(); extra !== undefined; extra = next()) {
    const { id } = extra.result;
    const after = withBatch(judged.get(id) as JudgedTest, extra); // it is one of the wanted tests
    judged.set(id, after);
    if (isStopped(extra)) break;
    if (extra.failures.length > 0) current = assess();
  }
  return { judged, harmSearchRuns };
}

/** Every further stop would take as long as the watchdog waits. */
const isStopped = ({ result }: JudgedTest): boolean => result.verdict === 'stopped';

const isTodo = ({ verdict }: TestFailure): boolean => verdict === 'todo';

/** Whether a scenario of the part reaches a Todo, which would end most walks too. */
const isUnfinished = (part: string | undefined, judged: readonly JudgedTest[]): boolean =>
  judged.some(({ result, failures }) => result.part === part && result.kind === 'scenario' && failures.some(isTodo));

/** Not after a Todo, an endless run or a flood, which also end a storm's own runs. */
const canContinue = (storm: JudgedTest | undefined): boolean =>
  storm !== undefined &&
  storm.result.runs.tried > 0 &&
  !storm.result.isFlooded &&
  storm.failures.every(({ verdict }) => verdict === 'violated' || verdict === 'threw');

const studentFilesOf = (test: Test, { manifest, imports }: LabJob): string[] =>
  withImported(filesOf(test), imports).filter((file) => !givenFiles(manifest).includes(file));

/** For the points, a safety rule that cannot cap is like any other. */
const asScored = (rule: Rule, { manifest }: LabJob): Pick<Rule, 'id' | 'class'> =>
  rule.class === 'safety' && (rule.capsOnlyWithHarm || manifest.safetyCap === 100)
    ? { ...rule, class: 'result' }
    : rule;

/** Whether this batch of the storm could change the points. */
function isInDoubt(
  { storm, batch }: { readonly storm: Storm; readonly batch: number },
  triggers: readonly Trigger[],
  parts: readonly PartResult[],
  job: LabJob,
): boolean {
  const files = studentFilesOf(storm, job);
  const related = triggers.filter((it) => it.files.some((file) => files.includes(file)));
  if (related.length === 0) return false;
  const cap = parts.find(({ id }) => id === storm.part)?.cap;
  if (cap === null && related.some(({ verdict }) => verdict === 'threw')) return true;
  const atStake = storm.properties.map((rule) => asScored(rule, job)).filter((it) => isAtStake(parts, storm.part, it));
  const seen = atStake.filter((rule) => related.some(({ id }) => id === rule.id));
  const isEarly = batch < FIRST_BATCHES;
  if (costOf(parts, storm.part, seen) > (isEarly ? 0 : FEW_POINTS)) return true;
  const isLeftToSearch = cap?.cause === 'safety' && hostOf(storm.part, job.manifest) !== undefined;
  return isEarly && !isLeftToSearch && atStake.length > 0 && related.some(({ isRare }) => isRare);
}

/** A program that leaves out a bonus part need not reach a Todo, because it may ignore an option or a request. */
const isLeftOut = ({ bonus, cap, properties }: PartResult): boolean =>
  bonus && (cap?.cause === 'gives-up' || properties.every(({ points }) => points === 0));

/** An unfinished part has none, because missing code is not a bug. */
function triggersIn(
  part: PartResult,
  tests: readonly Test[],
  judged: ReadonlyMap<string, JudgedTest>,
  job: LabJob,
): Trigger[] {
  if (isLeftOut(part)) return [];
  const own = tests.filter((test) => test.part === part.id);
  const all = own.reduce((sum, test) => sum + (test.kind === 'storm' ? runsOf(test) : 0), 0);
  const seen = own.flatMap((test) => failuresIn(test, judged.get(test.id)));
  if (seen.some(({ failure }) => isTodo(failure))) return [];
  const runs = new Map<string, number>();
  for (const it of seen) runs.set(it.failure.id, (runs.get(it.failure.id) ?? 0) + it.runs);
  const common = seen.filter(({ failure }) => (runs.get(failure.id) ?? 0) >= COMMON_SHARE * all);
  // An endless run ends its test, so it is never counted often. But if a fixed schedule floods too, it is no rare bug.
  const flooding = tests.filter(({ id, kind }) => {
    const found = judged.get(id);
    return kind === 'scenario' && found !== undefined && (found.result.isFlooded || hasEndlessRun(found));
  });
  const floodingFiles = flooding.flatMap((test) => studentFilesOf(test, job));
  const alwaysFloods = (test: Test) => studentFilesOf(test, job).some((file) => floodingFiles.includes(file));
  return seen
    .filter(({ test, failure }) => failure.id !== 'endless' || !alwaysFloods(test))
    .filter(({ test, failure }) => mayDependOnSeeds(test, failure))
    .map(({ test, failure }) => ({
      id: failure.excused?.id ?? failure.id,
      verdict: failure.verdict,
      isRare: common.every((it) => it.failure.severity > failure.severity),
      files: studentFilesOf(test, job),
    }));
}

/**
 * Each failure of the test once, with the number of runs that have it. That is an estimate if the test ended early. A
 * sweep counts as one run, because its cases are aimed, and say nothing about how often a storm fails.
 */
function failuresIn(test: Test, found: JudgedTest | undefined) {
  if (found === undefined) return [];
  const { failures, result } = found;
  const scale = test.kind === 'storm' ? runsOf(test) / (result.runs.tried - (result.runs.extra ?? 0)) : 1;
  return failures
    .filter((failure, place) => failures.findIndex(({ id }) => id === failure.id) === place)
    .map((failure) => ({ test, failure, runs: test.kind === 'sweep' ? 1 : (failure.runs ?? 1) * scale }));
}

/**
 * A serious failure counts even if only a fixed schedule found it, because with other seeds a storm might have found it
 * too. A cost that a scenario measures, a wrong mean, or relying on a peer to forgo a liberty, is the same for
 * everybody, unless the test could not tell whether the liberty is to blame.
 */
const mayDependOnSeeds = ({ kind }: Test, { severity, excused }: TestFailure): boolean =>
  excused === undefined ? kind === 'storm' || severity <= severityOf('liveness') : excused.isInDoubt === true;

/** Only the failures of the extra runs count. They neither establish a rule nor leave one open. */
function withBatch(before: JudgedTest, extra: JudgedTest): JudgedTest {
  const { tried, failed, extra: extraBefore = 0 } = before.result.runs;
  // The search's runs belong to no test, and `harmSearchRuns` counts them. But it may fail in a plain seed of a storm.
  const { runs: all, kind } = extra.result;
  const searched = kind === 'storm' ? extra.failures.filter((it) => seedOf(it) !== undefined).length : 0;
  const added = isHarmBatch(extra.batch) ? { tried: searched, failed: searched } : all;
  const runs = {
    ...before.result.runs,
    tried: tried + added.tried,
    failed: failed + added.failed,
    ...(extraBefore + added.tried > 0 && { extra: extraBefore + added.tried }),
  };
  if (extra.failures.length === 0) return { ...before, result: { ...before.result, runs } };

  const ruleVerdicts = new Map(before.ruleVerdicts);
  for (const [id, found] of extra.ruleVerdicts)
    if (found.verdict === 'violated') ruleVerdicts.set(id, onOneRule([ruleVerdicts.get(id) ?? found, found]));
  const failing = [before, extra].filter(({ failures }) => failures.length > 0);
  // A result has these three fields from one `RuleVerdict`, though its schema does not tie them together.
  const { verdict, why, because } = worstOf(failing.map(({ result }) => result as RuleVerdict));
  const failures = [...before.failures, ...extra.failures];
  const result = { ...before.result, verdict, why, because, runs, failingSeed: failingSeedOf(failures) };
  return { ...before, ruleVerdicts, failures, result };
}
