/**
 * A quick grading runs a share of each long test: enough to catch every known-wrong program of the lab, as `lockstep check` proves.
 * The shares are counts, so a quick report is as deterministic as a full one. `quick` in lab.json overrides the defaults.
 */
import type { Test } from '../../course/suite.ts';
import { isQuick, type LabJob } from '../lab/lab-job.ts';

/** Of a storm's own number. */
const SEEDS_SHARE = 1 / 10;
const SEEDS_MIN = 3;
const SEEDS_MAX = 20;
const STATES = 15_000;

export interface Share {
  /**
   * A storm ends after this many seeds, or a multiple, once it has a failure or has reached the goals of all its rules. A measure
   * ends after a multiple of this many runs once its figures are clear. An exploration ends after this many states. 0: the test is
   * left out.
   */
  readonly size: number;
  /** An exploration that has found nothing in these states goes on, to its end or to the first broken rule. */
  readonly goesOn?: boolean;
}

/** Undefined: the test runs as in a full grading. `runs`: how many it has there. */
export function shareOf(job: LabJob, test: Test, runs: number): Share | undefined {
  if (!isQuick(job)) return undefined;
  const stated = job.manifest.quick?.[test.id];
  const isNamed = job.test === test.id;
  const failed = job.failedBefore?.find((it) => it.test === test.id);
  const hasFailed = failed !== undefined;
  switch (test.kind) {
    case 'scenario':
    case 'law':
      return undefined;
    case 'storm': {
      if (isNamed || failed?.seed === null || job.seed !== undefined || job.seeds !== undefined) return undefined;
      const size = stated ?? Math.min(SEEDS_MAX, Math.max(SEEDS_MIN, Math.ceil(runs * SEEDS_SHARE)));
      return { size: hasFailed ? size + 1 : size };
    }
    case 'measure': {
      const isLimited = job.seed !== undefined || job.runs !== undefined;
      return isNamed || hasFailed || isLimited || stated === undefined ? undefined : { size: stated };
    }
    case 'exploration':
      if (job.states !== undefined) return undefined;
      return isNamed || hasFailed ? { size: stated || STATES, goesOn: true } : { size: stated ?? STATES };
    default:
      return test satisfies never;
  }
}
