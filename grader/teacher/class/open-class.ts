/** Reads and checks everything that `class` needs before it grades. */

import { relative, resolve } from 'node:path';
import { UsageError } from '../../grading/course/errors.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import { withParts } from '../../grading/loader/student-copy.ts';
import { COURSE_FILE } from '../course/entries.ts';
import { formatTime, GAP_MAX } from '../course/time.ts';
import { type FreeDays, latenessOf } from './gradebook/lateness.ts';
import { freeDaysIn } from './gradebook/people.ts';
import { refuseLostExtensions } from './gradebook/released.ts';
import { refuseLostRevisions } from './gradebook/revisions.ts';
import { assertSparesInputs, type OpenUploads, openUploads, type UploadOptions, type Where } from './open-uploads.ts';
import type { RunOptions } from './records/records.ts';
import { outputs } from './results/folder.ts';
import { type Comparison, type ComparisonOptions, openComparison } from './similarity/compare-class.ts';

export interface ClassOptions extends ComparisonOptions, UploadOptions {}

export interface OpenClass extends OpenUploads {
  readonly lab: Manifest;
  /** The lab with only the parts that count. */
  readonly counted: Manifest;
  /** See `Roster`. */
  readonly hasTermIds: boolean;
  /** By student id. */
  readonly freeDays: ReadonlyMap<string, FreeDays | undefined>;
  readonly comparison: Comparison;
  readonly comparisonOptions: Pick<RunOptions, 'earlier' | 'released'>;
}

/** Writes nothing. Throws a UsageError. */
export async function openClass(lab: Manifest, options: ClassOptions, where: Where): Promise<OpenClass> {
  const opened = await openUploads(lab, options, where);
  const { assignment, course, submissions, terms, adjustments } = opened;
  assertSparesInputs(opened.inputs, opened.out, outputs, where.cwd);
  if (!options.allowLower) refuseLostRevisions(opened, where.cwd);
  refuseLostExtensions(opened, where.cwd);
  if (options.due !== undefined) checkDue(opened);
  checkYear(opened);
  for (const it of submissions) latenessOf(it, terms, adjustments.get(it.id) ?? []); // fail before grading
  const hasTermIds = opened.roster?.hasTermIds ?? opened.platform !== 'moodle';
  const students = submissions.map(({ name, id, aliases, isEnrolled }) => ({
    work: { name, id, aliases, isEnrolled, score: undefined },
  }));
  return {
    ...opened,
    lab,
    counted: withParts(lab, assignment.parts),
    hasTermIds,
    freeDays: freeDaysIn({ assignment, hasTermIds, students }, course, where.cwd),
    comparison: await openComparison(lab, options, { ...where, course, due: terms.due }),
    comparisonOptions: {
      earlier: options.earlier?.map((it) => relative(opened.out, resolve(where.cwd, it))),
      released: options.released,
    },
  };
}

function checkDue({ assignment, submissions }: OpenUploads): void {
  if (assignment.due !== undefined)
    throw new UsageError(`${COURSE_FILE} has this lab's deadline. Change it there, and remove --due.`);
  if (!submissions.some(({ submitted }) => submitted))
    throw new UsageError(
      "--due needs the times of submission, which come with Moodle's grading worksheet, a Gradescope export, or a " +
        'roster with a column "submitted". Add --roster, or remove --due.',
    );
}

/** If all of a course's dates are last year's, only the times of submission can show it. */
function checkYear({ assignment, submissions, terms: { due } }: OpenUploads): void {
  const clocks = submissions.flatMap(({ submitted }) => submitted?.clock ?? []);
  if (due === undefined || clocks[0] === undefined || clocks.some((it) => Math.abs(it - due) <= GAP_MAX)) return;
  const place = assignment.due === undefined ? '--due' : `${COURSE_FILE}:${assignment.dueLine}`;
  throw new UsageError(
    `${place}: Lab ${assignment.name} is due at ${formatTime(due)}, but the uploads are from around ` +
      `${formatTime(clocks[0])}. Is the year right, and is this the right export?`,
  );
}
