import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { UsageError } from '../../../grading/course/errors.ts';
import type { Manifest } from '../../../grading/course/manifest.ts';
import { KEY_FILE } from '../../../grading/loader/course-key.ts';
import { type Files, remove } from '../../../student/hand-in/files.ts';
import { renderJunit } from '../../../views/reports/junit.ts';
import { plainPage, styleOf } from '../../../views/reports/style.ts';
import type { Assignment } from '../../course/assignments.ts';
import { writeZip } from '../../handout/zip.ts';
import { ADJUSTMENTS } from '../gradebook/adjustments.ts';
import { newSeeds, type Seeds } from '../grading/seeds.ts';
import { hashOf } from '../grading/version.ts';
import type { Grading, Remembered } from '../records/records.ts';
import { RECORDS, readRecords, writeRecords } from '../records/store.ts';
import { type Stray, skippedIn } from '../submissions/batch.ts';
import type { Platform } from '../submissions/layouts.ts';
import { FEEDBACK, uploadEntries } from './feedback.ts';
import { isUnused, removeDrafts, replaceFiles } from './own-files.ts';
import type { Result } from './result.ts';
import { gradesCsv, type Points, pointsOf, reviewLines } from './tables.ts';
import { type Account, uploadsCsv } from './uploads.ts';

export const rememberedIn = (out: string): Remembered => readRecords(out)?.grading ?? {};

/**
 * Returns the course key and the seeds. Throws a UsageError unless the folder is new, is empty, or contains results for
 * this lab and this key. A folder keeps the seeds of its first run. `shown` is the path as the user typed it.
 * `makeKey` is called if there is no key and the folder's contents do not require one.
 */
export function claimFolder(
  out: string,
  shown: string,
  assignment: Assignment,
  known: string | undefined,
  makeKey: () => string,
): { readonly key: string; readonly seeds: Seeds } {
  const lab = assignment.lab.id;
  const records = readRecords(out);
  const grading = records?.grading;
  if ((records === undefined && !isUnused(out, [ADJUSTMENTS])) || (grading?.lab ?? lab) !== lab)
    throw new UsageError(
      `${shown} contains ${grading ? `the results of lab ${grading.lab}` : 'other files'}. ` +
        'Choose a new or empty folder with --out.',
    );
  if (grading !== undefined && grading.key !== hashOf(known?.trim() ?? null))
    throw new UsageError(
      `The results in ${shown} were graded with a different course key, and different seeds may give different ` +
        `points. Put that key in ${KEY_FILE} or LOCKSTEP_KEY, or choose a new folder with --out.`,
    );
  const seeds = grading ?? newSeeds(assignment);
  const key = known ?? makeKey();
  if (grading === undefined) writeRecords(out, { grading: { lab, ...seeds, key: hashOf(key.trim()) } });
  return { key, seeds };
}

/** The most recent points that differ from the current ones, if any. `isNew` means that this run changed them. */
export interface Changed {
  readonly before: Points | undefined;
  readonly isNew: boolean;
}

/** What to record after a run. That includes the options, which a refused or interrupted run must not change. */
export function withPoints(
  grading: Grading | undefined,
  results: readonly Result[],
  options: Remembered,
): Changed & { readonly grading: Grading | undefined } {
  const last = pointsOf(results);
  const isNew = !isDeepStrictEqual(grading?.last, last);
  const before = isNew ? grading?.last : grading?.before;
  return { before, isNew, grading: grading && { ...grading, ...options, last, before } };
}

const exportNames = ['moodle.csv', 'moodle-all.csv', 'canvas.csv', 'canvas-all.csv'];

/** Everything that `class` may replace in the folder. */
export const outputs = [
  FEEDBACK,
  RECORDS,
  'class.html',
  'grades.csv',
  'history.csv',
  'junit.xml',
  'review.txt',
  'similarity.txt',
  'uploads.csv',
  ...exportNames,
  'moodle-feedback.zip',
  'canvas-feedback.zip',
];

export interface ClassResults {
  readonly lab: Manifest;
  readonly platform: Platform;
  readonly results: readonly Result[];
  readonly strays: readonly Stray[];
  readonly accounts: readonly Account[];
  /** The other files to write, such as those that the platform imports. */
  readonly others: Files;
}

/** Also removes the partly written files that an earlier run left behind. */
export async function writeResults(out: string, all: ClassResults): Promise<void> {
  const { lab, platform, results, accounts, others } = all;
  const strays = skippedIn(all.strays);
  removeDrafts(out);
  const aside = [
    "Skipped: not a student's folder, zip or tar archive. If a student sent one of these, put it in a folder:",
    ...strays.map((it) => `  ${it}`),
    '',
  ];
  const review = [...(strays.length === 0 ? [] : aside), ...reviewLines(results, styleOf(plainPage))];
  const suites = results.map(({ folder, score, concerns, grade }) => ({
    name: folder,
    parts: score?.parts ?? concerns[0]?.text ?? grade.notes.join(' '),
    unattempted: score?.unattempted,
    properties: { grade: String(grade.points ?? grade.status), notes: grade.notes.join(' ') },
  }));
  const files = new Map([
    ['grades.csv', gradesCsv(lab, results)],
    ['uploads.csv', uploadsCsv(accounts)],
    ['review.txt', review.length === 0 ? 'Nothing to review.\n' : review.join('\n')],
    ['junit.xml', renderJunit(lab.id, suites)],
  ]);
  replaceFiles(out, new Map([...files, ...others]), { removes: (path) => exportNames.includes(path) });
  if (results.some(({ returned }) => returned !== undefined))
    await writeZip(join(out, `${platform}-feedback.zip`), uploadEntries(out, platform, results));
  else remove(join(out, `${platform}-feedback.zip`)); // it has grades that no longer hold
}
