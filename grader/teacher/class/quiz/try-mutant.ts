/** Runs a mutant on schedules that the program passes, and shrinks the violation that makes the best question. */

import { ruleClasses } from '../../../engine/checkers/property.ts';
import { eventOf, type TraceEvent } from '../../../engine/trace/events.ts';
import { boundsOf, type Run, type WorldTest } from '../../../grading/course/make-world.ts';
import { withOnly, withoutRemarks } from '../../../grading/course/rules-of.ts';
import { type Rule, type Suite, testsAndChecks } from '../../../grading/course/suite.ts';
import { ruleFailure } from '../../../grading/judge/kinds/test-failure.ts';
import { savedRunOf } from '../../../grading/judge/runs/counterexample.ts';
import { judgeRun } from '../../../grading/judge/runs/judge-run.ts';
import { shrinkFailure } from '../../../grading/judge/runs/shrink-counterexample.ts';
import type { GuestRunner } from '../../../grading/judge/workers/guest-runner.ts';
import { calmUntil, startsCalm } from './calm-runs.ts';
import { CALM_PENALTY, type Killed, type MutantJob, type Sample } from './jobs.ts';
import { isRequiredRule } from './required.ts';

/** For all samples of one mutant, and again for the calm ones. */
const EVENTS_MAX = 1500;
/** A student must be able to describe the counterexample in a few sentences. */
const DRAWN_MAX = 20;

interface Found {
  readonly test: WorldTest;
  readonly run: Run;
  readonly rule: Rule;
  /** The rule in words. If it stands for all rules of an earlier lab, this is the one that was violated. */
  readonly sentence: string;
  readonly length: number;
  readonly rank: number;
}

/** Undefined if the mutant survives or throws. The runner has the mutant, and may be left with the original. */
export function tryMutant(job: MutantJob, suite: Suite, runner: GuestRunner): Killed | undefined {
  const { manifest } = job;
  const bounds = boundsOf(manifest);
  const found: Found[] = [];
  let isAboutEarlierLab = false;
  let failsWhenCalm = false;
  let passed = 0;
  for (const { test, run, judged, hasCalmFailure } of runsOf(job.samples, job, suite, runner)) {
    if (judged.ending.kind === 'node-error') return undefined;
    failsWhenCalm ||= hasCalmFailure;
    if (failsWhenCalm && CALM_PENALTY > job.rankMax) return { rank: CALM_PENALTY, answer: undefined };
    if (judged.violations.length === 0) passed++;
    for (const { property, earlier, found: at } of judged.violations) {
      const rule = property ?? (test.kind === 'scenario' ? test.ownRule : undefined);
      if (rule === undefined || job.violated.includes(rule.id) || !isRequiredRule(rule.id, test, job)) continue;
      const rank = 2 * ruleClasses.indexOf(rule.class);
      isAboutEarlierLab ||= earlier !== undefined;
      const length = Math.min(eventOf(at) + 2, run.eventsMax ?? 0);
      found.push({ test, run, rule, sentence: (earlier?.rule ?? rule).rule, length, rank });
    }
  }
  const [best] = found.sort((a, b) => a.rank - b.rank || a.length - b.length);
  if (best === undefined) return undefined;
  // If most runs fail, there is little to say about which one does.
  const baseRank =
    best.rank + (passed < new Set(found.map(({ run }) => run)).size ? 1 : 0) + (isAboutEarlierLab ? 3 : 0);
  const rank = () => baseRank + (failsWhenCalm ? CALM_PENALTY : 0);
  if (rank() <= job.rankMax) failsWhenCalm ||= failsCalmSample(job, suite, runner);
  if (rank() > job.rankMax) return { rank: rank(), answer: undefined };

  const { test, rule, length } = best;
  const shrinking = { test, bounds, origin: { ...job.origin, manifest }, isNamed: false, checkCancelled() {} };
  const failure = { ...ruleFailure(rule, ''), length, run: { seed: best.run.seed, choices: [] } };
  const { counterexample } = shrinkFailure(shrinking, failure, runner) ?? {};
  const run = counterexample && savedRunOf(counterexample);
  if (run === undefined || counterexample?.property !== rule.id || runner.discarded) return undefined;
  if ((counterexample.needed ?? counterexample.events).length > DRAWN_MAX) return undefined;
  // Shrinking may have shown that the sample's faults were beside the point.
  failsWhenCalm ||= simulate(withOnly(test, rule.id), { ...run, eventsMax: length }, job, runner).hasCalmFailure;
  if (rank() > job.rankMax) return { rank: rank(), answer: undefined };
  // Shrinking has changed the schedule, and may have found one on which the student's program fails too.
  runner.load(job.original, bounds);
  const { ending } = simulate(withOnly(test, rule.id), run, job, runner).judged;
  if (ending.kind === 'violated' || ending.kind === 'node-error') return undefined;
  const inSpecification = found.filter((it) => it.test.step === undefined);
  const otherRules = [...new Set(inSpecification.map(({ sentence }) => sentence))].filter(
    (it) => it !== counterexample.rule,
  );
  const eventsMax = (counterexample.events.at(-1)?.n ?? length) + 1;
  return {
    rank: rank(),
    answer: { counterexample, otherRules },
    failing: { test: test.id, run: { ...run, eventsMax } },
  };
}

function failsCalmSample(job: MutantJob, suite: Suite, runner: GuestRunner): boolean {
  // The program's own run is calm, so any race in the mutant's is a result of the change.
  for (const { judged } of runsOf(job.calmSamples, job, suite, runner))
    if (judged.ending.kind === 'violated' || judged.ending.kind === 'node-error') return true;
  return false;
}

/** Simulates each sample only when it is asked for, until they have used up `EVENTS_MAX`. */
function* runsOf(samples: readonly Sample[], job: MutantJob, suite: Suite, runner: GuestRunner) {
  let events = 0;
  for (const { test: id, run } of samples) {
    const given = testsAndChecks(suite).find((it) => it.id === id);
    if (events >= EVENTS_MAX || given === undefined || given.kind === 'property-test') return;
    const test = withoutRemarks(given, job.manifest);
    const simulated = simulate(test, run, job, runner);
    events += simulated.judged.events;
    yield { test, run, ...simulated };
  }
}

function simulate(test: WorldTest, run: Run, { manifest }: MutantJob, runner: GuestRunner) {
  const events: TraceEvent[] = [];
  runner.begin(test, [run]);
  const judged = judgeRun(test, run, runner.next(), boundsOf(manifest), {
    toTheEnd: true,
    event: (it) => events.push(it),
  });
  runner.end();
  const calmEnd = startsCalm(test, judged.world.setup.plan) ? calmUntil(events) : 0;
  return { judged, hasCalmFailure: judged.violations.some(({ found }) => eventOf(found) < calmEnd) };
}
