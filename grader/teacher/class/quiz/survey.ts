/** Samples a program's runs, to find out which parts work and which events are worth a question. */
import { drawFrom } from '../../../engine/base/draw.ts';
import type { TraceEvent } from '../../../engine/trace/events.ts';
import type { Choice } from '../../../engine/trace/transcript.ts';
import { boundsOf, type WorldTest, worldOf } from '../../../grading/course/make-world.ts';
import { withoutRemarks } from '../../../grading/course/rules-of.ts';
import { filesOf, type Storm, type Suite, testsAndChecks } from '../../../grading/course/suite.ts';
import { judgeRun } from '../../../grading/judge/runs/judge-run.ts';
import type { GuestRunner } from '../../../grading/judge/workers/guest-runner.ts';
import { calmUntil, startsCalm, withoutFaults } from './calm-runs.ts';
import { eventQuestions, type SampledRun } from './event-questions.ts';
import type { CoverJob, Sample, Survey, SurveyJob } from './jobs.ts';
import { requiredParts } from './required.ts';

/** A node's state soon outgrows a sheet of paper, so only the beginning of a run is of use. */
const RUN_EVENTS_MAX = 400;
/** For each part: how many scenarios, and how many runs of its storms. Storms also make up for few scenarios. */
const SCENARIOS_MAX = 10;
const STORM_RUNS = 4;
/** For each part: how many storms run without their faults, and how many seeds are drawn to find them. */
const CALM_STORMS = { runs: 2, seeds: 12 };

export function surveyOf(job: SurveyJob, suite: Suite, runner: GuestRunner): Survey {
  const { manifest, program } = job;
  const draw = drawFrom(job.seed);
  const violated = new Set<string>();
  const reached = new Set<number>();
  const samples: Sample[] = [];
  const calmSamples: Sample[] = [];
  const runs: SampledRun[] = [];
  const simulate = (test: WorldTest, seed: number, choices: readonly Choice[] = []) => {
    const run = { seed, choices, eventsMax: RUN_EVENTS_MAX };
    const { backend, coverage } = runner.cover(test, run);
    for (const [probe] of coverage) reached.add(probe);
    const events: TraceEvent[] = [];
    const judged = judgeRun(test, run, backend, boundsOf(manifest), { event: (it) => events.push(it) });
    for (const { property } of judged.violations) if (property !== null) violated.add(property.id);
    const fails = judged.ending.kind === 'violated' || judged.ending.kind === 'node-error';
    const own = judged.world.states.filter(({ role }) => program.own.includes(test.protocol.roles[role]?.file ?? ''));
    const calmLength = startsCalm(test, judged.world.setup.plan) ? Math.min(events.length, calmUntil(events)) : 0;
    return { test, run, events, fails, own: own.map(({ plan }) => plan), coverage, calmLength };
  };
  for (const part of requiredParts(job)) {
    // By id, so that a new test does not change which of the others are sampled.
    const tests = draw
      .shuffleBy(testsAndChecks(suite), ({ id }) => ['tests', id])
      .filter((test) => test.part === part.id && filesOf(test).every((file) => program.files.includes(file)))
      .map((test) => withoutRemarks(test, manifest));
    const scenarios = tests
      .filter((it) => it.kind === 'scenario')
      .filter(({ id }) => !manifest.longScenarios?.includes(id));
    const storms = tests.filter((it) => it.kind === 'storm');
    const tried = scenarios
      .filter(({ step }) => !step)
      .slice(0, SCENARIOS_MAX)
      .map((it) => simulate(it, 1));
    const stormRuns = Math.max(STORM_RUNS, SCENARIOS_MAX - tried.length);
    for (let nth = 0; nth < stormRuns; nth++) {
      const storm = storms[nth % storms.length];
      if (storm !== undefined) tried.push(simulate(storm, draw.integer(1, 999_999, 'seed', part.id, nth)));
    }
    const works = !tried.some(({ fails }) => fails);
    // The first steps of an unfinished part may work, although none of its tests pass.
    if (!works) tried.push(...scenarios.filter(({ step }) => step).map((it) => simulate(it, 1)));
    const tier = works ? 0 : 1;
    for (const { test, run, events, own, coverage } of tried.filter(({ fails }) => !fails)) {
      samples.push({ test: test.id, run, length: events.length, probes: coverage.map(([probe]) => probe), tier });
      runs.push({ test, run, events, own, tier });
    }
    const calmed = calmStorms(storms, job.seed).map(({ storm, seed, choices }) => simulate(storm, seed, choices));
    for (const { test, run, events, fails, coverage, calmLength } of [...tried, ...calmed]) {
      if (fails || calmLength === 0) continue;
      const eventsMax = calmLength < events.length ? calmLength : RUN_EVENTS_MAX;
      const probes = coverage.flatMap(([probe, n]) => (n < calmLength ? probe : []));
      calmSamples.push({ test: test.id, run: { ...run, eventsMax }, length: calmLength, probes, tier });
    }
  }
  const questions = eventQuestions(runs, job, runner);
  return { samples, calmSamples, violated: [...violated], reached: [...reached], questions };
}

export function probesReachedIn({ test: id, run }: CoverJob, suite: Suite, runner: GuestRunner): number[] {
  const test = testsAndChecks(suite).find((it) => it.id === id);
  if (test === undefined || test.kind === 'property-test') throw new Error(`The test "${id}" has no runs.`);
  return runner.cover(test, run).coverage.map(([probe]) => probe);
}

/** Few scenarios are calm, and a storm's workload has a wider range of requests. */
function calmStorms(storms: readonly Storm[], quizSeed: number) {
  const found: { storm: Storm; seed: number; choices: Choice[] }[] = [];
  for (let nth = 0; nth < CALM_STORMS.seeds && found.length < CALM_STORMS.runs; nth++) {
    const storm = storms[nth % storms.length];
    if (storm === undefined) break;
    const seed = drawFrom(quizSeed).integer(1, 999_999, 'calm', storm.id, nth);
    const { plan } = worldOf(storm, seed);
    if (startsCalm(storm, plan)) found.push({ storm, seed, choices: withoutFaults(plan) });
  }
  return found;
}
