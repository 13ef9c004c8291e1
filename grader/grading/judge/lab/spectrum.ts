/** Simulates a sample of a lab's runs, and counts how many failing and passing ones reach each probe. */

import type { BuiltProgram } from '../../compiler/program.ts';
import { boundsOf, type Run, type WorldTest } from '../../course/make-world.ts';
import type { Manifest } from '../../course/manifest.ts';
import { isRemark } from '../../course/rules-of.ts';
import { filesOf, type Suite, testsAndChecks } from '../../course/suite.ts';
import type { Coverage } from '../../sandbox/guest/messages.ts';
import type { Failure } from '../report.ts';
import { savedRunOf } from '../runs/counterexample.ts';
import { judgeRun } from '../runs/judge-run.ts';
import { summaryOf } from '../runs/run-summary.ts';
import { unlessStopped } from '../runs/shrink-counterexample.ts';
import { Tally } from '../runs/tally.ts';
import type { GuestRunner } from '../workers/guest-runner.ts';
import { isLong } from './fail-fast.ts';
import type { Spectrum } from './suspects.ts';

/** The sample ends after this many events, which take a second or two. */
const EVENTS_MAX = 100_000;
/** A long run executes nearly every line, so it says little. It is cut off here, and counts only if it has failed. */
const RUN_EVENTS_MAX = 5000;
const SEEDS_MAX = 20;

export interface SpectrumJob {
  readonly manifest: Manifest;
  /** Built with probes. */
  readonly program: BuiltProgram;
  readonly failure: Failure;
}

/** Undefined if the failure has no saved run, or if the program has to be stopped in that run. */
export function spectrumOf(job: SpectrumJob, suite: Suite, runner: GuestRunner): Spectrum | undefined {
  const { manifest, program, failure } = job;
  const cover = (test: WorldTest, run: Run) =>
    unlessStopped({ checkCancelled() {} }, runner, () => {
      const { backend, coverage } = runner.cover(test, run);
      return { coverage, judged: judgeRun(test, run, backend, boundsOf(manifest), { toTheEnd: true }) };
    });
  const failed = testsAndChecks(suite).find(({ id }) => id === failure.test);
  const saved = failure.counterexample && savedRunOf(failure.counterexample);
  const last = failure.counterexample?.events.at(-1);
  if (!saved || last === undefined || failed === undefined || failed.kind === 'property-test') return undefined;
  const shown = cover(failed, { ...saved, eventsMax: last.n + 1 });
  if (shown === undefined) return undefined;

  const failing = [probesOf(shown.coverage)];
  const passing: Set<number>[] = [];
  let events = 0;
  for (const { test, seed } of sampleOf(failed, suite, job)) {
    if (events >= EVENTS_MAX) break;
    const run = { seed, choices: [], eventsMax: RUN_EVENTS_MAX };
    const covered = cover(test, run);
    if (covered === undefined) break;
    const { coverage, judged } = covered;
    events += judged.events;
    const tally = new Tally(test, { isOfOtherPart: () => false, isRemark: (id) => isRemark(id, manifest) });
    tally.add(run, summaryOf(test, judged));
    // A run that fails in some other way may or may not have the same cause, so it counts for neither side.
    const same = tally.failures.find(({ id }) => id === failure.id);
    if (same !== undefined) failing.push(probesOf(coverage, same.length));
    else if (tally.failed === 0 && tally.ended === 1) passing.push(probesOf(coverage));
  }

  const probes = shown.coverage.flatMap(([number]) => {
    const probe = program.probed?.probes[number];
    const countIn = (runs: readonly Set<number>[]) => runs.filter((run) => run.has(number)).length;
    return probe === undefined ? [] : { ...probe, failing: countIn(failing), passing: countIn(passing) };
  });
  return { failing: failing.length, passing: passing.length, probes };
}

/** The probes that the first `length` events reach. What follows a failure cannot have caused it. */
const probesOf = (coverage: Coverage, length = Number.POSITIVE_INFINITY): Set<number> =>
  new Set(coverage.flatMap(([probe, event]) => (event < length ? probe : [])));

/** The tests that share code with the failed one: first the short scenarios, and then the storms, seed by seed. */
function* sampleOf(failed: WorldTest, suite: Suite, { manifest, program }: SpectrumJob) {
  const related = testsAndChecks(suite)
    .filter((test) => filesOf(test).some((file) => program.own.includes(file) && filesOf(failed).includes(file)))
    .filter((test) => filesOf(test).every((file) => program.files.includes(file)))
    .sort((a, b) => Number(b.part === failed.part) - Number(a.part === failed.part));
  for (const test of related)
    if (test.kind === 'scenario' && test !== failed && !isLong(test, manifest)) yield { test, seed: 1 };
  for (let seed = 1; seed <= SEEDS_MAX; seed++)
    for (const test of related) if (test.kind === 'storm') yield { test, seed };
}
