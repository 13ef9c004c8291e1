/** Hashes that say which reports are still valid after the course has changed. */
import { createHash } from 'node:crypto';
import type { Manifest } from '../../../grading/course/manifest.ts';
import { cacheKeyOf } from '../../../grading/loader/cache-key.ts';
import { sourceHash, suiteHash } from '../../../grading/loader/hash.ts';
import { withGiven } from '../../../grading/loader/read-program.ts';

export const hashOf = (value: unknown): string => createHash('sha256').update(JSON.stringify(value)).digest('hex');

/**
 * A hash of everything that the reports of these labs depend on, except the submissions and the seeds. A report names
 * the exact text of its suite, so after an edited comment it is rebuilt from the cached results of its tests.
 */
export const versionOf = (...labs: readonly Manifest[]): string =>
  hashOf(
    labs.map((lab) => [
      cacheKeyOf(lab),
      suiteHash(lab.id),
      sourceHash(withGiven({ label: '', files: new Map() }, lab)),
    ]),
  );
