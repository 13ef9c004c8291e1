/**
 * Once a program has failed, a quick run skips the long tests that cannot change what the student should do next. The
 * short ones are skipped only after a flood or an endless run. The parts before the failure, and those that do not
 * build on it, are still judged in full.
 */
import type { Manifest } from '../../course/manifest.ts';
import { basesOf, rulesOf } from '../../course/rules-of.ts';
import type { Suite, Test } from '../../course/suite.ts';
import { EVENTS_AIM, EVENTS_SHRINKABLE, severityOf } from '../kinds/test-failure.ts';
import { isCutOff } from '../verdict.ts';
import { isQuick, type LabJob } from './lab-job.ts';
import type { JudgedTest } from './score.ts';
import { needsLaterPart } from './stand-ins.ts';

/** Property tests and most scenarios take milliseconds. */
export const isLong = ({ id, kind }: Test, { longScenarios = [] }: Manifest): boolean =>
  kind === 'scenario' ? longScenarios.includes(id) : kind !== 'property-test';

export const failsFast = (job: LabJob): boolean => job.failFast === true && isQuick(job);

/**
 * The most serious violation that a long test is run for, as an index into `severities`. A long scenario counts for the
 * least, so it waits until the program passes the tests before it. It repeats them at a larger size, where the same
 * mistake, such as two nodes that answer each other forever, can take minutes to simulate.
 */
const reachOf = (test: Test): number =>
  Math.min(
    severityOf('convention'),
    ...(test.kind === 'scenario' ? [] : rulesOf(test).map((rule) => severityOf(rule.class))),
  );

/** After a longer run, it is worth looking for a shorter one with the same failure. A script hardly shrinks. */
const clearMax: { readonly [K in Test['kind']]?: number } = {
  scenario: EVENTS_AIM,
  storm: EVENTS_SHRINKABLE,
  sweep: EVENTS_SHRINKABLE,
};

/** The severity of a run with too many events or messages. It would make even the short tests slow. */
const CUT_OFF = -1;

/**
 * How serious the test's failures are; undefined if it has none. They never count as more serious than a long test's
 * reach. So whatever a skipped test would have made redundant is skipped anyway, and it does not matter whether
 * another worker has already judged it.
 */
export function severityIn(test: Test, { failures }: JudgedTest, job: LabJob, suite: Suite): number | undefined {
  if (needsLaterPart(test, job, suite)) return undefined;
  const all = failures.map(({ id, verdict, severity, length }) => {
    if (isCutOff(id)) return CUT_OFF;
    // Unfinished code has to be written before any longer test is worth running.
    if (verdict === 'todo') return severityOf('error');
    const isUnclear = ['violated', 'threw'].includes(verdict) && length > (clearMax[test.kind] ?? length);
    return isUnclear ? Math.max(severity, severityOf('liveness')) : severity;
  });
  if (all.length === 0) return undefined;
  return Math.max(Math.min(...all), isLong(test, job.manifest) ? reachOf(test) : CUT_OFF);
}

/** Whether `test` is redundant after an earlier test has failed with this severity. */
export function isRedundant(test: Test, earlier: Test, severity: number, manifest: Manifest): boolean {
  if (!isLong(test, manifest) && severity !== CUT_OFF) return false;
  if (earlier.part === test.part) return severity <= reachOf(test);
  if (!basesOf(test.part, manifest).includes(earlier.part)) return false;
  const isBonus = (part: string) => manifest.parts.some(({ id, bonus }) => id === part && bonus);
  return severity <= reachOf(test) || (isBonus(test.part) && !isBonus(earlier.part));
}
