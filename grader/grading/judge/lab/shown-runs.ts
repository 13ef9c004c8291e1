/** Completes the runs that a report shows: its counterexamples, and a run that was opened although it does not fail. */
import type { Json } from '#contract';
import { explore } from '../../../engine/model-checker/explore.ts';
import { canonical } from '../../../engine/model-checker/nodes/canonical.ts';
import type { PathStep } from '../../../engine/model-checker/paths/path.ts';
import type { SliceLine } from '../../../engine/trace/provenance.ts';
import { compileProtocol } from '../../course/compile-protocol.ts';
import { boundsOf, choicesOf, type Run } from '../../course/make-world.ts';
import { isRemark, withoutRemarks } from '../../course/rules-of.ts';
import {
  filesOf,
  type ModelCheck,
  type PropertyTest,
  type Suite,
  type Test,
  testsAndChecks,
} from '../../course/suite.ts';
import type { CallAnswer } from '../../sandbox/guest/messages.ts';
import { sampleCall } from '../kinds/judge-property-test.ts';
import type { Failure, GradeReport, OpenedRun } from '../report.ts';
import { openedRunOf, type ReplayedRun, replayRecorded, savedRunOf, transcriptOf } from '../runs/counterexample.ts';
import { criterionOf } from '../runs/criterion.ts';
import { detailSizes, importantIn, withTracedDetails } from '../runs/details.ts';
import { withLoopLines } from '../runs/endless.ts';
import { unlessStopped } from '../runs/shrink-counterexample.ts';
import { isCutOff } from '../verdict.ts';
import type { Runner } from '../workers/guest-runner.ts';
import { checkCancelled, type GradingSession, originOf } from './judge-tests.ts';
import { type LabJob, withImported } from './lab-job.ts';

/** How far to look for a run in which the program prints: this many storms, and this many events of each test. */
const STORMS_SEARCHED = 4;
const EVENTS_SEARCHED = 300;
/** The schedule that is opened for a model check leads to one of its first states. */
const STATES_SAMPLED = 15_000;

export function withShownRuns(report: GradeReport, job: LabJob, suite: Suite, session: GradingSession): GradeReport {
  const attempt = <T>(work: (runner: Runner) => T): T | undefined => {
    const runner = session.runner();
    return unlessStopped({ checkCancelled: () => checkCancelled(session) }, runner, () => work(runner));
  };
  const size = job.test === undefined ? detailSizes.usual : detailSizes.named;
  const detailed = (failure: Failure): Failure => {
    const { counterexample: found } = failure;
    const test = testsAndChecks(suite).find(({ id }) => id === failure.test);
    if (found?.call !== undefined && test?.kind === 'property-test') {
      const { call } = found;
      const slice = attempt((runner) => sliceOfCall(test, call.args, runner));
      return slice === undefined ? failure : { ...failure, counterexample: { ...found, call: { ...call, slice } } };
    }
    if (!found?.events.length || test === undefined || test.kind === 'property-test') return failure;
    const run = savedRunOf(found) ?? { seed: found.seed ?? job.seed ?? 1, choices: job.choices ?? [] };
    const isLoop = isCutOff(failure.id);
    const criterion = criterionOf(found);
    const request = { run, size, important: importantIn(found, criterion), criterion };
    const counterexample = attempt((runner) => withTracedDetails(found, test, request, runner)) ?? found;
    if (!isLoop) return { ...failure, counterexample };
    const withLines = withLoopLines(counterexample);
    return { ...failure, where: withLines.where, counterexample: withLines };
  };
  const withDetailedHarm = (failure: Failure): Failure => {
    const { harm } = failure;
    return harm
      ? { ...failure, harm: { ...harm, counterexample: detailed({ ...failure, ...harm }).counterexample } }
      : failure;
  };
  const failures = report.failures.map(detailed).map(withDetailedHarm);
  const nextSteps = report.nextSteps?.map((step) => ({ ...step, failure: detailed(step.failure) }));
  const completed = { ...report, failures, ...(nextSteps && { nextSteps }) };

  const runnable = job.opensRun ? runnableTests(report, suite) : [];
  const passedChecks = job.opensRun ? (suite.stepChecks ?? []).filter(({ id }) => isPassedCheck(report, id)) : [];
  const named = [...runnable, ...passedChecks].find(({ id }) => id === namedTest(report, job));
  const searched = job.test === undefined ? likelyToPrint(runnable, job) : [];
  if (named === undefined && searched.length === 0) return completed;
  const run = attempt((runner) => {
    const test = named ?? searched.find((it) => printsSomething(it, job, runner));
    return test && openRun(test, test === named, job, suite, runner);
  });
  return { ...completed, ...(run && { run }) };
}

/** Undefined if the function answers differently while it is traced. */
function sliceOfCall(test: PropertyTest, args: readonly Json[], runner: Runner): SliceLine[] | undefined {
  const { slice, ...traced } = runner.call(test, args, 'slice');
  const resultOf = ({ engineNote, ...it }: CallAnswer) => canonical(it);
  const isSame = resultOf(traced) === resultOf(runner.call(test, args));
  runner.engineNotes(); // the failure has its own already
  return isSame && slice !== undefined ? JSON.parse(canonical(slice)) : undefined;
}

/** The check of the next step comes first, because that is where the student is working. */
function runnableTests({ tests, nextSteps = [] }: GradeReport, suite: Suite): Test[] {
  return [...nextSteps.slice(0, 1).map(({ check }) => check), ...tests]
    .filter(({ verdict, why }) => verdict !== 'rejected' && verdict !== 'stopped' && !isCutOff(why))
    .flatMap(({ id }) => testsAndChecks(suite).find((test) => test.id === id) ?? []);
}

const isPassedCheck = ({ lesson }: GradeReport, id: string): boolean =>
  lesson?.steps.some(({ passedCheck }) => passedCheck === id) ?? false;

function namedTest(report: GradeReport, { show, test }: LabJob): string | undefined {
  const { failures, tests } = report;
  const shown = typeof show === 'object' ? show.id : undefined;
  if (failures.some(({ id }) => id === shown)) return undefined;
  if (shown !== undefined && (tests.some(({ id }) => id === shown) || isPassedCheck(report, shown))) return shown;
  return failures.some(({ counterexample: it }) => it?.events.length || it?.call) ? undefined : test;
}

/** Hand-written runs are the easiest to follow, so storms come last. */
function likelyToPrint(tests: readonly Test[], { printing, imports }: LabJob): Test[] {
  const candidates = tests.filter((test) =>
    withImported(filesOf(test), imports).some((file) => printing.includes(file)),
  );
  return [
    ...candidates.filter(({ kind }) => kind === 'scenario' || kind === 'property-test'),
    ...candidates.filter(({ kind }) => kind === 'storm').slice(0, STORMS_SEARCHED),
  ];
}

function printsSomething(test: Test, { seed = 1 }: LabJob, runner: Runner): boolean {
  if (test.kind === 'property-test') return sampleCall(test, seed, runner).call.notes.length > 0;
  const request = { run: { seed, choices: [] }, first: 0, last: EVENTS_SEARCHED, size: detailSizes.usual };
  return runner.trace(test, request).some(({ notes }) => notes?.[0]?.at !== undefined);
}

function openRun(given: Test, isNamed: boolean, job: LabJob, suite: Suite, runner: Runner): OpenedRun {
  const { seed = 1, choices = [], manifest } = job;
  const test = withoutRemarks(given, manifest);
  if (test.kind === 'property-test')
    return { test: test.id, seed, isNamed, ...sampleCall(test, seed, runner), nodes: [], events: [], transcript: null };
  const isSampled = test.kind === 'model-check' && choices.length === 0;
  const run: Run = { seed, choices: isSampled ? choicesOf(sampleSchedule(test, seed, runner)) : choices };
  const bounds = boundsOf(manifest);
  runner.begin(test, [run]);
  runner.next();
  const answers = runner.answers().slice();
  runner.end();
  const replayed = replayRecorded(test, run, answers, bounds);
  const found = openedRunOf(test, seed, replayed, suite);
  const transcript = transcriptOf(test, run, null, { answers, bounds }, originOf(job, suite));
  const size = isNamed ? detailSizes.named : detailSizes.usual;
  const whole = given as typeof test; // they differ only in their properties
  const remark = test === whole ? undefined : remarkIn(replayRecorded(whole, run, answers, bounds), manifest);
  const ending = replayed.judged.ending.kind === 'held' ? (remark ?? found.ending) : found.ending;
  return withTracedDetails({ ...found, ending, isNamed, transcript }, test, { run, size }, runner);
}

/** A run is opened without its remarks, so that it is shown to its end. It must not be said to violate no rule. */
function remarkIn({ judged: { violations } }: ReplayedRun, manifest: LabJob['manifest']): string | undefined {
  const id = violations.map(({ property }) => property?.id).find((it) => it !== undefined && isRemark(it, manifest));
  return id && `This run violates ${id}, which is only a remark and costs no points.`;
}

/** A model check has no seeds, so the seed picks one of some schedules, starting with the longest. */
function sampleSchedule(test: ModelCheck, seed: number, runner: Runner): readonly PathStep[] {
  let schedules: readonly (readonly PathStep[])[] = [];
  const model = { ...test, bounds: { ...test.bounds, states: STATES_SAMPLED } };
  const { end } = explore(model, compileProtocol(test.protocol), runner.explore(test), {
    onSample(sample) {
      schedules = sample;
    },
  });
  return end.kind === 'threw' ? end.steps : (schedules.at(-(seed % schedules.length)) ?? []);
}
