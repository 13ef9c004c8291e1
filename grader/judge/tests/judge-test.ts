/** Judges one test of a suite: from its seeds to its result. */
import type { Run, WorldTest } from '../../course/make-world.ts';
import type { Manifest } from '../../course/manifest.ts';
import { partOf, rulesOf } from '../../course/rules-of.ts';
import type { Exploration, Rule, Test, Visibility } from '../../course/suite.ts';
import type { Bounds } from '../../simulator/effects.ts';
import type { Choice } from '../../trace/transcript.ts';
import type { JudgedTest } from '../lab/score.ts';
import type { Failure, TestResult } from '../report.ts';
import { describeEndless } from '../runs/endless.ts';
import { describeFailure, type Origin, sectionOf } from '../runs/failure.ts';
import { judgeRun } from '../runs/judge-run.ts';
import { shortest } from '../runs/shrink-failure.ts';
import { type FailingRun, median, Tally } from '../runs/tally.ts';
import { byRule, notEstablished, notJudgedYet, onlyBegun, type Reason, type RuleVerdict, worstOf } from '../verdict.ts';
import type { Answerer } from '../workers/answerer.ts';
import { Figures } from './figures.ts';
import { judgeExploration } from './judge-exploration.ts';
import { judgeLaw, withoutRun } from './judge-law.ts';
import type { Share } from './quick.ts';

export interface TestJob {
  readonly manifest: Manifest;
  readonly test: Test;
  readonly visibility: Visibility;
  /** In order; a scenario and a law use the first. */
  readonly seeds: readonly number[];
  /** Where the runs deviate from their seeds. */
  readonly choices: readonly Choice[];
  /** The most states per exploration; an exploration's own bound counts if it is lower. */
  readonly statesMax?: number | undefined;
  /** In a quick grading: when the test may end. */
  readonly share?: Share | undefined;
  /** Failing runs are neither shrunk nor described: `failure` is null. */
  readonly verdictsOnly: boolean;
  readonly bounds: Bounds;
  readonly origin: Origin;
  /** `done`: runs, or states of an exploration. */
  readonly onRun: (done: number) => void;
  /** Called before each run of shrinking. */
  readonly onReplay: () => void;
}

/** Once all verdicts are known, stop a test after this many failing runs: more of them show nothing simpler. */
const FAILURES_MAX = 25;

export function judgeTest(job: TestJob, answerer: Answerer): JudgedTest {
  const { ruleVerdicts, result } = judgeKind(job, answerer);
  return { ruleVerdicts, result: job.verdictsOnly ? { ...result, failure: null } : result };
}

function judgeKind(job: TestJob, answerer: Answerer): JudgedTest {
  const { test } = job;
  if (test.kind === 'law') return judgeLawTest(job, test, answerer);
  // With choices, one path of an exploration is run again.
  if (test.kind === 'exploration' && job.choices.length === 0) return judgeExplorationTest(job, test, answerer);
  return judgeWorldTest(job, test, answerer);
}

function judgeExplorationTest(job: TestJob, test: Exploration, answerer: Answerer): JudgedTest {
  const { bounds, origin, onRun, share } = job;
  const statesMax = share === undefined || share.goesOn ? job.statesMax : share.size;
  const world = { test, bounds, statesMax, statesOnceBroken: share?.size };
  const { explored, failure, ...found } = judgeExploration(world, answerer.explore(test), origin, onRun);
  const isCut = share !== undefined && !explored.exhausted && explored.states > share.size;
  const ruleVerdicts = !isCut
    ? found.ruleVerdicts
    : failure === null
      ? deferred(found.ruleVerdicts, ['cut-short'], onlyBegun())
      : deferred(found.ruleVerdicts, ['cut-short', 'bound', 'other-rule-broken'], notJudgedYet());
  const runs = { tried: 1, failed: failure === null ? 0 : 1 };
  return { ruleVerdicts, result: resultOf(job, verdictOf(job, ruleVerdicts), { runs, explored, failure }) };
}

/** A test that has ended early cannot give these reasons yet. */
const deferred = (found: ReadonlyMap<string, RuleVerdict>, reasons: readonly (Reason | null)[], instead: RuleVerdict) =>
  new Map([...found].map(([id, ruleVerdict]) => [id, reasons.includes(ruleVerdict.why) ? instead : ruleVerdict]));

/** Rules of other parts are judged, too, but this test need not bring about what they are about. */
const isOwn = ({ test, manifest }: TestJob, ruleId: string): boolean => partOf(ruleId, test, manifest) === test.part;

const verdictOf = (job: TestJob, ruleVerdicts: ReadonlyMap<string, RuleVerdict>): RuleVerdict =>
  worstOf([...ruleVerdicts].flatMap(([id, found]) => (found.verdict === 'violated' || isOwn(job, id) ? [found] : [])));

/** Plays runs until more would change no verdict, or until the share of a quick grading is done. */
function playRuns(job: TestJob, test: WorldTest, answerer: Answerer) {
  const seeds = test.kind === 'scenario' || test.kind === 'exploration' ? job.seeds.slice(0, 1) : job.seeds;
  const tally = new Tally(test, ({ id }) => !isOwn(job, id));
  const figures = test.kind === 'measure' ? new Figures(test) : undefined;
  const isDecided = () =>
    tally.decided
      ? tally.failed >= FAILURES_MAX || tally.trouble?.kind === 'todo'
      : figures?.areFinal(tally.tried) === true;
  const isClear = () =>
    tally.failed > 0 ||
    (test.kind === 'measure'
      ? figures?.areClear(tally.tried)
      : test.properties.every((it) => !isOwn(job, it.id) || tally.property(it).verdict === 'passed'));
  let endless: Failure | undefined;
  const size = job.share?.size ?? seeds.length;
  do {
    const runs = seeds.slice(tally.tried, tally.tried + size).map((seed): Run => ({ seed, choices: job.choices }));
    answerer.begin(test, runs);
    for (const run of runs) {
      const judged = judgeRun(test, run, answerer.next(), job.bounds, { toTheEnd: true });
      tally.add(run, judged, () => answerer.answers());
      figures?.add(judged.folds.stateAt(0));
      job.onRun(tally.tried);
      if (judged.world.outcome?.kind === 'events-max') {
        endless = describeEndless(test, run, answerer.answers().slice(), job.bounds);
        tally.open = notEstablished('endless', endless.because);
      }
      if (isDecided() || endless !== undefined) break;
    }
    // The guest runs ahead, and its next runs may be endless too: a new guest takes over.
    if (endless !== undefined && tally.tried < seeds.length) answerer.discard();
    else answerer.end();
  } while (job.share !== undefined && endless === undefined && tally.tried < seeds.length && !isClear());
  return { tally, figures, endless, endedEarly: job.share !== undefined && tally.tried < seeds.length };
}

function judgeWorldTest(job: TestJob, test: WorldTest, answerer: Answerer): JudgedTest {
  const { tally, figures, endless, endedEarly } = playRuns(job, test, answerer);
  const measured = figures?.judge(tally);
  const found = byRule(test.kind === 'measure' ? [] : test.properties, (property) => tally.property(property));
  const ruleVerdicts = endedEarly && tally.failed > 0 ? deferred(found, ['never-happened'], notJudgedYet()) : found;
  if (test.kind === 'scenario') {
    const shared = ruleVerdicts.get(test.ownRule.id); // it may also be the rule of a property, word for word
    ruleVerdicts.set(test.ownRule.id, shared === undefined ? tally.onOwnRule() : worstOf([shared, tally.onOwnRule()]));
  }
  for (const [id, ruleVerdict] of measured?.ruleVerdicts ?? []) ruleVerdicts.set(id, ruleVerdict);
  // A measure that is only shown has no rule, but its runs can fail.
  const ruleVerdict = ruleVerdicts.size === 0 ? tally.onOwnRule() : verdictOf(job, ruleVerdicts);
  // After an endless run there is no guest to answer shorter ones.
  const shown = endless === undefined || job.verdictsOnly ? shownOf(job, test, tally, answerer) : tally.failing[0];
  const failure =
    shown !== undefined
      ? describeFailure(test, shown, job.bounds, job.origin)
      : measured?.wrong !== undefined
        ? { ...ruleOf(job, measured.wrong, ruleVerdict), ...withoutRun, because: ruleVerdict.because ?? '' }
        : (endless ?? null);
  const result = resultOf(job, ruleVerdict, {
    runs: { tried: tally.tried, failed: tally.failed },
    intensity: { events: median(tally.events), deliveries: median(tally.deliveries), faults: median(tally.faults) },
    measured: measured?.shown ?? null,
    failure,
  });
  return { ruleVerdicts, result };
}

function shownOf(job: TestJob, test: WorldTest, tally: Tally, answerer: Answerer): FailingRun | undefined {
  if (job.verdictsOnly) return undefined;
  if (job.choices.length > 0) return tally.failing[0]; // exactly the run that was asked for
  return shortest(test, tally.failing, answerer, job.bounds, () => job.onReplay());
}

function judgeLawTest(job: TestJob, test: Extract<Test, { kind: 'law' }>, answerer: Answerer): JudgedTest {
  const { ruleVerdict, tried, failure } = judgeLaw(test, job.seeds[0] ?? 1, answerer);
  job.onRun(tried);
  const { ownRule } = test;
  const result = resultOf(job, ruleVerdict, {
    runs: { tried, failed: failure === null ? 0 : 1 },
    failure: failure === null ? null : { ...ruleOf(job, ownRule, ruleVerdict), ...failure },
  });
  return { ruleVerdicts: new Map([[ownRule.id, ruleVerdict]]), result };
}

/** The rule that a failure without a run breaks; none for an exception. */
function ruleOf(
  job: TestJob,
  of: Rule,
  ruleVerdict: RuleVerdict,
): Pick<Failure, 'property' | 'rule' | 'source' | 'cause' | 'lecture'> {
  if (ruleVerdict.verdict !== 'violated')
    return { property: null, rule: null, source: null, cause: null, lecture: null };
  const { id, rule, source, cause } = of;
  return { property: id, rule, source, cause, lecture: sectionOf(job.origin.lecture, of) };
}

/** `known`: the fields that this kind of test has. */
const resultOf = (
  { test, visibility }: Pick<TestJob, 'test' | 'visibility'>,
  ruleVerdict: RuleVerdict,
  known: Partial<TestResult> = {},
): TestResult => ({
  id: test.id,
  title: test.title,
  part: test.part,
  kind: test.kind,
  visibility,
  ...ruleVerdict,
  runs: { tried: 0, failed: 0 },
  intensity: { events: 0, deliveries: 0, faults: 0 },
  explored: null,
  measured: null,
  failure: null,
  ...known,
});

/** For a test that could not be run: every rule that it judges has the same verdict. */
export const unjudged = (job: Pick<TestJob, 'test' | 'visibility'>, ruleVerdict: RuleVerdict): JudgedTest => ({
  ruleVerdicts: new Map(rulesOf(job.test).map((rule) => [rule.id, ruleVerdict])),
  result: resultOf(job, ruleVerdict),
});
