/**
 * The folder of a class's results: when it is safe to write there, and what it contains besides each student's
 * feedback.
 */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { harmless } from '../../../engine/trace/text.ts';
import { UsageError } from '../../../grading/course/errors.ts';
import type { Manifest } from '../../../grading/course/manifest.ts';
import { listFolder } from '../../../grading/loader/clutter.ts';
import { KEY_FILE } from '../../../grading/loader/course-key.ts';
import { type Files, remove } from '../../../student/hand-in/files.ts';
import { renderJunit } from '../../../views/reports/junit.ts';
import { plainPage, styleOf } from '../../../views/reports/style.ts';
import type { Time } from '../../course/time.ts';
import { writeZip } from '../../handout/zip.ts';
import { ADJUSTMENTS } from '../gradebook/adjustments.ts';
import { readCache, STATE, writeCache } from '../grading/store.ts';
import { hashOf } from '../grading/version.ts';
import type { Source, Stray } from '../submissions/batch.ts';
import type { Platform } from '../submissions/layouts.ts';
import { FEEDBACK, uploadEntries } from './feedback.ts';
import { removeDrafts, replaceFiles } from './own-files.ts';
import type { Result } from './result.ts';
import { gradesCsv, type Points, pointsOf, reviewLines } from './tables.ts';
import { type Account, uploadsCsv } from './uploads.ts';

/** The options of `class` that a later run must not lose by omitting them. Paths are relative to the results. */
export interface Remembered {
  /** Oldest first. */
  readonly batches?: readonly Omit<Source, 'shown'>[] | undefined;
  readonly roster?: string | undefined;
  /** The hashes of the worksheets that were next to the export. Only a new one can compete with `roster`. */
  readonly seen?: readonly string[] | undefined;
  readonly adjustments?: string | undefined;
  readonly due?: Time | undefined;
}

interface History extends Remembered {
  readonly lab: string;
  /** The hash of the course key. */
  readonly key: string;
  readonly sameSeeds: boolean;
  /** The points from the last run, and from the most recent run before it whose points differed. */
  readonly last?: Points;
  readonly before?: Points | undefined;
}

const historyOf = (out: string) => readCache<History>(out, 'history');

export const rememberedIn = (out: string): Remembered => historyOf(out) ?? {};

/**
 * Returns the course key. Throws a UsageError unless the folder is new, is empty, or contains results for this lab and
 * these seeds. `shown` is the path as the user typed it. `makeKey` is called if there is no key and the folder's
 * contents do not require one.
 */
export function claimFolder(
  out: string,
  shown: string,
  { lab, sameSeeds }: Pick<History, 'lab' | 'sameSeeds'>,
  known: string | undefined,
  makeKey: () => string,
): string {
  const history = historyOf(out);
  const isEmpty = () => statSync(out).isDirectory() && listFolder(out).every((it) => it === ADJUSTMENTS);
  if ((existsSync(out) && !existsSync(join(out, STATE)) && !isEmpty()) || (history?.lab ?? lab) !== lab)
    throw new UsageError(
      `${shown} contains ${history ? `the results of lab ${history.lab}` : 'other files'}. ` +
        'Choose a new or empty folder with --out.',
    );
  if (history !== undefined && history.key !== hashOf(known?.trim() ?? null))
    throw new UsageError(
      `The results in ${shown} were graded with a different course key, and different seeds may give different ` +
        `points. Put that key in ${KEY_FILE} or LOCKSTEP_KEY, or choose a new folder with --out.`,
    );
  if (history !== undefined && history.sameSeeds !== sameSeeds)
    throw new UsageError(
      `The results in ${shown} were graded ${sameSeeds ? 'without' : 'with'} --same-seeds. ` +
        'Use the same setting, or choose a new folder with --out.',
    );
  const key = known ?? makeKey();
  if (history === undefined) writeCache(out, 'history', { lab, sameSeeds, key: hashOf(key.trim()) });
  return key;
}

/** The most recent points that differ from the current ones, if any. `isNew` means that this run changed them. */
export interface Changed {
  readonly before: Points | undefined;
  readonly isNew: boolean;
}

/** Also remembers the options, which a run that was refused or interrupted must not change. */
export function notePoints(out: string, results: readonly Result[], options: Remembered): Changed {
  const history = historyOf(out);
  const last = pointsOf(results);
  const isNew = !isDeepStrictEqual(history?.last, last);
  const before = isNew ? history?.last : history?.before;
  if (history !== undefined) writeCache(out, 'history', { ...history, ...options, last, before });
  return { before, isNew };
}

/** Everything that `class` may replace in the folder. */
export const outputs = [
  FEEDBACK,
  'class.html',
  'grades.csv',
  'history.csv',
  'junit.xml',
  'review.txt',
  'similarity.txt',
  'uploads.csv',
  ...['moodle', 'canvas'].flatMap((it) => [`${it}.csv`, `${it}-all.csv`, `${it}-feedback.zip`]),
];

export interface ClassResults {
  readonly lab: Manifest;
  readonly platform: Platform;
  readonly results: readonly Result[];
  readonly strays: readonly Stray[];
  readonly accounts: readonly Account[];
  /** The files that the platform imports. */
  readonly exports: Files;
}

/** Also removes what an earlier run left behind: feedback for students who are gone, and partly written files. */
export async function writeResults(out: string, all: ClassResults): Promise<void> {
  const { lab, platform, results, accounts, exports } = all;
  const strays = all.strays.flatMap(({ label, kind }) => (kind === 'routine' ? [] : harmless(label)));
  removeDrafts(out);
  for (const name of existsSync(join(out, FEEDBACK)) ? readdirSync(join(out, FEEDBACK)) : [])
    if (!results.some(({ folder, returned }) => [folder, returned?.folder].includes(name.normalize('NFC'))))
      replaceFiles(out, `${FEEDBACK}/${name}`, new Map());
  const aside = [
    "Skipped: not a student's folder, zip or tar archive. If a student sent one of these, put it in a folder:",
    ...strays.map((it) => `  ${it}`),
    '',
  ];
  const review = [...(strays.length === 0 ? [] : aside), ...reviewLines(results, styleOf(plainPage))];
  const suites = results.map(({ folder, score, concerns, grade }) => ({
    name: folder,
    parts: score?.parts ?? concerns[0]?.text ?? grade.notes.join(' '),
    properties: { grade: String(grade.points ?? grade.status), notes: grade.notes.join(' ') },
  }));
  const files = new Map([
    ['grades.csv', gradesCsv(lab, results)],
    ['uploads.csv', uploadsCsv(accounts)],
    ['review.txt', review.length === 0 ? 'Nothing to review.\n' : review.join('\n')],
    ['junit.xml', renderJunit(lab.id, suites)],
  ]);
  replaceFiles(out, 'tables', new Map([...files, ...exports]));
  if (results.some(({ returned }) => returned !== undefined))
    await writeZip(join(out, `${platform}-feedback.zip`), uploadEntries(out, platform, results));
  else remove(join(out, `${platform}-feedback.zip`)); // it has grades that no longer hold
}
