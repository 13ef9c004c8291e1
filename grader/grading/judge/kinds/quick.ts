/**
 * A quick run executes only a share of each long test. That is enough to catch every known-wrong program of the lab, as
 * `lockstep check` verifies. The shares are counts, so a quick report is as deterministic as a full one. `quick` in
 * lab.json overrides the defaults.
 */
import type { Test } from '../../course/suite.ts';
import { isQuick, type LabJob } from '../lab/lab-job.ts';

/** The fraction of a storm's seeds that a quick run tries. */
const SEEDS_SHARE = 1 / 10;
const SEEDS_MIN = 3;
const SEEDS_MAX = 20;
const STATES = 15_000;

export interface Share {
  /**
   * A storm stops after a multiple of this many seeds, once it has failed or reached the goals of all its rules. A
   * statistical test stops after a multiple of this many runs, once its metrics are clear. A sweep stops after this
   * many cases, and a model check after this many states. 0 skips the test.
   */
  readonly size: number;
  /** If a model check finds nothing in these states, it continues until it finishes or finds a violation. */
  readonly continues?: boolean;
}

/** Returns undefined if the test is to run in full. `runs` is its number of runs in that case. */
export function shareOf(job: LabJob, test: Test, runs: number): Share | undefined {
  if (!isQuick(job)) return undefined;
  const stated = job.manifest.quick?.[test.id];
  const isNamed = job.test === test.id;
  const failed = job.failedBefore?.find((it) => it.test === test.id);
  const hasFailed = failed !== undefined;
  switch (test.kind) {
    case 'scenario':
    case 'property-test':
      return undefined;
    case 'storm': {
      if (isNamed || failed?.seed === null || job.seed !== undefined || job.seeds !== undefined) return undefined;
      const size = stated ?? Math.min(SEEDS_MAX, Math.max(SEEDS_MIN, Math.ceil(runs * SEEDS_SHARE)));
      return { size: hasFailed ? size + 1 : size };
    }
    case 'sweep':
      if (isNamed || failed?.seed === null || job.seed !== undefined || job.runs !== undefined) return undefined;
      return { size: (stated ?? 0) + (hasFailed ? 1 : 0) };
    case 'statistical-test': {
      const isLimited = job.seed !== undefined || job.runs !== undefined;
      return isNamed || hasFailed || isLimited || stated === undefined ? undefined : { size: stated };
    }
    case 'model-check':
      if (job.states !== undefined) return undefined;
      return isNamed || hasFailed ? { size: stated || STATES, continues: true } : { size: stated ?? STATES };
    default:
      return test satisfies never;
  }
}

/** Whether a quick run can repeat an earlier failure of such a test by its seed. Any other is run to completion. */
export const retriesOneSeed = (kind: Test['kind']): boolean => kind === 'storm' || kind === 'sweep';
