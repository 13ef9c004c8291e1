/** Runs a mutant on schedules that the program passes, and shrinks the violation that makes the best question. */

import { ruleClasses } from '../../../engine/checkers/property.ts';
import { eventOf } from '../../../engine/trace/events.ts';
import { boundsOf, type Run, type WorldTest } from '../../../grading/course/make-world.ts';
import { withOnly, withoutRemarks } from '../../../grading/course/rules-of.ts';
import { type Rule, type Suite, testsAndChecks } from '../../../grading/course/suite.ts';
import { ofRule } from '../../../grading/judge/kinds/test-failure.ts';
import { runOf } from '../../../grading/judge/runs/counterexample.ts';
import { judgeRun } from '../../../grading/judge/runs/judge-run.ts';
import { show } from '../../../grading/judge/runs/shrink-counterexample.ts';
import type { GuestRunner } from '../../../grading/judge/workers/guest-runner.ts';
import type { Killed, MutantJob } from './jobs.ts';

/** For all runs of one mutant. */
const EVENTS_MAX = 2000;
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
  const simulate = (test: WorldTest, run: Run) => {
    runner.begin(test, [run]);
    const judged = judgeRun(test, run, runner.next(), bounds, { toTheEnd: true });
    runner.end();
    return judged;
  };
  const found: Found[] = [];
  let isAboutEarlierLab = false;
  let passed = 0;
  let events = 0;
  for (const { test: id, run } of job.samples) {
    const given = testsAndChecks(suite).find((it) => it.id === id);
    if (events >= EVENTS_MAX || given === undefined || given.kind === 'property-test') break;
    const test = withoutRemarks(given, manifest);
    const judged = simulate(test, run);
    if (judged.ending.kind === 'node-error') return undefined;
    events += judged.events;
    if (judged.violations.length === 0) passed++;
    for (const { property, earlier, found: at } of judged.violations) {
      const rule = property ?? (test.kind === 'scenario' ? test.ownRule : undefined);
      if (rule === undefined || job.violated.includes(rule.id)) continue;
      const rank = 2 * ruleClasses.indexOf(rule.class);
      isAboutEarlierLab ||= earlier !== undefined;
      const length = Math.min(eventOf(at) + 2, run.eventsMax ?? 0);
      found.push({ test, run, rule, sentence: (earlier?.rule ?? rule).rule, length, rank });
    }
  }
  const [best] = found.sort((a, b) => a.rank - b.rank || a.length - b.length);
  if (best === undefined) return undefined;
  // If most runs fail, there is little to say about which one does.
  const rank = best.rank + (passed < new Set(found.map(({ run }) => run)).size ? 1 : 0) + (isAboutEarlierLab ? 3 : 0);
  if (rank > job.rankMax) return { rank, answer: undefined };

  const { test, rule, length } = best;
  const shrinking = { test, bounds, origin: { ...job.origin, manifest }, isNamed: false, alive() {} };
  const failure = { ...ofRule(rule, ''), length, run: { seed: best.run.seed, choices: [] } };
  const { counterexample } = show(shrinking, failure, runner) ?? {};
  const run = counterexample && runOf(counterexample);
  if (run === undefined || counterexample?.property !== rule.id || runner.discarded) return undefined;
  if ((counterexample.needed ?? counterexample.events).length > DRAWN_MAX) return undefined;
  // Shrinking has changed the schedule, and may have found one on which the student's program fails too.
  runner.load(job.original, bounds);
  const { ending } = simulate(withOnly(test, rule.id), run);
  if (ending.kind === 'violated' || ending.kind === 'node-error') return undefined;
  const inSpecification = found.filter((it) => it.test.step === undefined);
  const otherRules = [...new Set(inSpecification.map(({ sentence }) => sentence))].filter(
    (it) => it !== counterexample.rule,
  );
  return { rank, answer: { counterexample, otherRules } };
}
