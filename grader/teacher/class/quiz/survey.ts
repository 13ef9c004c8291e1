/** Samples a program's runs, to find out which parts work and which events are worth a question. */
import { drawFrom } from '../../../engine/base/draw.ts';
import type { TraceEvent } from '../../../engine/trace/events.ts';
import { boundsOf, type WorldTest } from '../../../grading/course/make-world.ts';
import { withoutRemarks } from '../../../grading/course/rules-of.ts';
import { filesOf, type Suite, testsAndChecks } from '../../../grading/course/suite.ts';
import { judgeRun } from '../../../grading/judge/runs/judge-run.ts';
import type { GuestRunner } from '../../../grading/judge/workers/guest-runner.ts';
import { eventQuestions, type SampledRun } from './event-questions.ts';
import type { Sample, Survey, SurveyJob } from './jobs.ts';

/** A node's state soon outgrows a sheet of paper, so only the beginning of a run is of use. */
const RUN_EVENTS_MAX = 400;
/** For each part: how many scenarios, and how many runs of its storms. Storms also make up for few scenarios. */
const SCENARIOS_MAX = 10;
const STORM_RUNS = 4;

export function surveyOf(job: SurveyJob, suite: Suite, runner: GuestRunner): Survey {
  const { manifest, program, parts } = job;
  const draw = drawFrom(job.seed);
  const violated = new Set<string>();
  const samples: Sample[] = [];
  const runs: SampledRun[] = [];
  const simulate = (test: WorldTest, seed: number) => {
    const run = { seed, choices: [], eventsMax: RUN_EVENTS_MAX };
    const { backend, coverage } = runner.cover(test, run);
    const events: TraceEvent[] = [];
    const judged = judgeRun(test, run, backend, boundsOf(manifest), { event: (it) => events.push(it) });
    for (const { property } of judged.violations) if (property !== null) violated.add(property.id);
    const fails = judged.ending.kind === 'violated' || judged.ending.kind === 'node-error';
    const own = judged.world.states.filter(({ role }) => program.own.includes(test.protocol.roles[role]?.file ?? ''));
    return { test, run, events, fails, own: own.map(({ plan }) => plan), probes: coverage.map(([probe]) => probe) };
  };
  for (const part of manifest.parts.filter(({ id }) => parts?.includes(id) ?? true)) {
    const tests = draw
      .shuffle(testsAndChecks(suite), 'tests')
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
    const tier = works ? Number(part.bonus ?? false) : 2;
    for (const { test, run, events, own, probes } of tried.filter(({ fails }) => !fails)) {
      samples.push({ test: test.id, run, length: events.length, probes, tier });
      runs.push({ test, run, events, own, tier });
    }
  }
  return { samples, violated: [...violated], questions: eventQuestions(runs, job, runner) };
}
