/**
 * Looks harder at a program that has failed, so that its points follow from its bug and not from its seeds.
 *
 * A bug that one run in a hundred exposes is seen by some storms and missed by others, and that would decide which
 * parts are capped. So the storms that run the same code, and could still change the points, get more batches of runs.
 * These have the same seeds for everybody. Two course keys then give different points only if one key's few runs find
 * something that all of the extra runs miss. The seeds need not be secret, because only their failures count.
 */
import { givenFiles } from '../../course/manifest.ts';
import { filesOf, type Storm, type Suite, type Test } from '../../course/suite.ts';
import { failingSeedOf, severityOf, type TestFailure } from '../kinds/test-failure.ts';
import type { PartResult } from '../report.ts';
import { onOneRule, type RuleVerdict, worstOf } from '../verdict.ts';
import { lacksHarm } from './harm.ts';
import { runsOf, wantedTests } from './judge-tests.ts';
import { extraBatchesOf, isHarmBatch, type LabJob, withImported } from './lab-job.ts';
import { hasEndlessRun, isAtStake, type JudgedTest, scoreParts } from './score.ts';
import { withWaiting } from './stand-ins.ts';

/** A failure is common if this share of its part's storm runs have it, or have another that is at least as serious. */
const COMMON_SHARE = 1 / 5;

/** A failure that is a reason for extra runs. */
interface Trigger extends Pick<TestFailure, 'id' | 'verdict'> {
  readonly isRare: boolean;
  /** The student's files that its test runs. */
  readonly files: readonly string[];
}

/** Makes the further runs. Neither function is called for a program without a failure. */
export interface Examiner {
  readonly batchOf: (storm: Storm, batch: number) => JudgedTest;
  /** Undefined if the part allows no search. */
  readonly harmIn: (part: string) => JudgedTest | undefined;
}

/** `given`: the wanted tests by id. Returns the same, with the failures that further runs find. */
export function withExtraRuns(
  given: ReadonlyMap<string, JudgedTest>,
  job: LabJob,
  suite: Suite,
  { batchOf, harmIn }: Examiner,
): { readonly judged: ReadonlyMap<string, JudgedTest>; readonly harmSearchRuns: number } {
  const examined = { judged: new Map(given), harmSearchRuns: 0 };
  const batches = extraBatchesOf(job);
  if (batches.length === 0 || [...given.values()].some(isStopped)) return examined;
  const tests = wantedTests(job, suite);
  const score = () => {
    const counted = withWaiting(examined.judged, job, suite);
    return { counted, parts: scoreParts(job.manifest, tests, [...counted.values()]) };
  };
  let current = score();
  const triggers = current.parts.flatMap((part) => triggersIn(part, tests, current.counted, job));

  /** Returns false if the program had to be stopped. */
  const add = (extra: JudgedTest): boolean => {
    const { id } = extra.result;
    const before = current.counted.get(id);
    if (before === undefined) return true;
    const after = withBatch(before, extra);
    examined.judged.set(id, after);
    if (extra.failures.length > 0) current = score();
    else current.counted.set(id, after); // the points are the same, but the next batch adds to these runs
    return !isStopped(extra);
  };

  // Earlier parts go first, because a rule that they pay for is no longer at stake in the later ones.
  for (const { id: part } of job.manifest.parts) {
    const storms = tests.filter((test): test is Storm => test.kind === 'storm' && test.part === part);
    for (const batch of batches) {
      for (const storm of storms) {
        const before = current.counted.get(storm.id);
        if (before === undefined || !canContinue(before)) continue;
        if (isInDoubt(storm, triggers, current.parts, job) && !add(batchOf(storm, batch))) return examined;
      }
    }
    const scored = current.parts.find(({ id }) => id === part);
    const harm = scored && lacksHarm(scored, [...current.counted.values()]) ? harmIn(part) : undefined;
    examined.harmSearchRuns += harm?.result.runs.tried ?? 0;
    if (harm !== undefined && !add(harm)) return examined;
  }
  return examined;
}

/** Every further stop would take as long as the watchdog waits. */
const isStopped = ({ result }: JudgedTest): boolean => result.verdict === 'stopped';

const isTodo = ({ verdict }: TestFailure): boolean => verdict === 'todo';

/** Not after a Todo, an endless run or a flood, which also end a storm's own runs. */
const canContinue = ({ result, failures }: JudgedTest): boolean =>
  result.runs.tried > 0 &&
  !result.isFlooded &&
  failures.every(({ verdict }) => verdict === 'violated' || verdict === 'threw');

const studentFilesOf = (test: Test, { manifest, imports }: LabJob): string[] =>
  withImported(filesOf(test), imports).filter((file) => !givenFiles(manifest).includes(file));

/**
 * Whether more runs of the storm could change the points. A rare failure may be a symptom of any bug in the code that
 * it ran. What a common one does is known, except for whether it happens in other parts too.
 */
function isInDoubt(storm: Storm, triggers: readonly Trigger[], parts: readonly PartResult[], job: LabJob): boolean {
  const files = studentFilesOf(storm, job);
  const related = triggers.filter((it) => it.files.some((file) => files.includes(file)));
  const isUncapped = parts.some(({ id, cap }) => id === storm.part && cap === null);
  if (isUncapped && related.some(({ verdict }) => verdict === 'threw')) return true;
  return storm.properties.some(
    (rule) => related.some(({ id, isRare }) => isRare || id === rule.id) && isAtStake(parts, storm.part, rule),
  );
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
      id: failure.id,
      verdict: failure.verdict,
      isRare: common.every((it) => it.failure.severity > failure.severity),
      files: studentFilesOf(test, job),
    }));
}

/** Each failure of the test once, with the number of runs that have it. That is an estimate if the test ended early. */
function failuresIn(test: Test, found: JudgedTest | undefined) {
  if (found === undefined) return [];
  const { failures, result } = found;
  const scale = test.kind === 'storm' ? runsOf(test) / result.runs.tried : 1;
  return failures
    .filter((failure, place) => failures.findIndex(({ id }) => id === failure.id) === place)
    .map((failure) => ({ test, failure, runs: (failure.runs ?? 1) * scale }));
}

/**
 * A serious failure counts even if only a fixed schedule found it, because with other seeds a storm might have found it
 * too. A cost that a scenario measures, a wrong mean, or relying on a peer to forgo a liberty, is the same for
 * everybody.
 */
const mayDependOnSeeds = ({ kind }: Test, { severity, excused }: TestFailure): boolean =>
  (kind === 'storm' && excused === undefined) || severity <= severityOf('liveness');

/** Only the failures of the extra runs count. They neither establish a rule nor leave one open. */
function withBatch(before: JudgedTest, extra: JudgedTest): JudgedTest {
  const { tried, failed, extra: extraBefore = 0 } = before.result.runs;
  // The search's runs belong to many tests, so a test counts only the one that failed.
  const { runs: all } = extra.result;
  const added = isHarmBatch(extra.batch) ? { ...all, tried: all.failed } : all;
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
