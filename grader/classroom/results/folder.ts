/** The folder of a class's results: who may write there, and what it holds beside each student's feedback. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { KEY_FILE } from '../../course/course-key.ts';
import { UsageError } from '../../course/errors.ts';
import type { Manifest } from '../../course/manifest.ts';
import { renderJunit, styleOf } from '../../reports/index.ts';
import { plainPage } from '../../reports/style.ts';
import { writeZip } from '../files.ts';
import { KEPT, readKept, writeKept } from '../grading/store.ts';
import { hashOf } from '../grading/version.ts';
import type { Platform } from '../submissions/layouts.ts';
import { FEEDBACK, uploadEntries } from './feedback.ts';
import { canvasCsv, gradesCsv, moodleCsv } from './gradebooks.ts';
import { removeDrafts, replaceFiles } from './own-files.ts';
import type { Result } from './result.ts';
import { type Points, pointsOf, reviewLines } from './tables.ts';

interface History {
  readonly lab: string;
  /** The hash of the course key. */
  readonly key: string;
  readonly sameSeeds: boolean;
  /** The points of the last grading, and of the last before it that gave others. */
  readonly last?: Points;
  readonly before?: Points | undefined;
}

const historyOf = (out: string) => readKept<History>(out, 'history');

/**
 * Throws a UsageError unless the folder is new, empty, or holds results of this lab and these seeds. `shown`: as the user typed it.
 * `makeKey` is called if there is no key, and none is needed for what the folder holds. Returns the key.
 */
export function claimFolder(
  out: string,
  shown: string,
  { lab, sameSeeds }: Pick<History, 'lab' | 'sameSeeds'>,
  known: string | undefined,
  makeKey: () => string,
): string {
  const history = historyOf(out);
  const isEmpty = () => statSync(out).isDirectory() && readdirSync(out).every((it) => it.startsWith('.'));
  if ((existsSync(out) && !existsSync(join(out, KEPT)) && !isEmpty()) || (history?.lab ?? lab) !== lab)
    throw new UsageError(
      `${shown} holds ${history ? `the results of lab ${history.lab}` : 'other files'}. Name a new or an empty folder with --out.`,
    );
  if (history !== undefined && history.key !== hashOf(known?.trim() ?? null))
    throw new UsageError(
      `The results in ${shown} were graded with another course key, and other seeds may give other points. Put that key into ${KEY_FILE} or LOCKSTEP_KEY, or name a new folder with --out.`,
    );
  if (history !== undefined && history.sameSeeds !== sameSeeds)
    throw new UsageError(
      `The results in ${shown} were graded ${sameSeeds ? 'without' : 'with'} --same-seeds. Do so again, or name a new folder with --out.`,
    );
  const key = known ?? makeKey();
  if (history === undefined) writeKept(out, 'history', { lab, sameSeeds, key: hashOf(key.trim()) });
  return key;
}

/** The last points that were different, if any; `isNew`: this grading has changed them. */
export interface Changed {
  readonly before: Points | undefined;
  readonly isNew: boolean;
}

export function notePoints(out: string, results: readonly Result[]): Changed {
  const [history, last] = [historyOf(out), pointsOf(results)];
  const isNew = !isDeepStrictEqual(history?.last, last);
  const before = isNew ? history?.last : history?.before;
  if (history !== undefined) writeKept(out, 'history', { ...history, last, before });
  return { before, isNew };
}

export interface ClassResults {
  readonly lab: Manifest;
  readonly platform: Platform;
  readonly results: readonly Result[];
  readonly strays: readonly string[];
}

/** Also removes what an earlier grading has left: feedback for students who are gone, and files that were half written. */
export async function writeResults(out: string, { lab, platform, results, strays }: ClassResults): Promise<void> {
  removeDrafts(out);
  for (const name of existsSync(join(out, FEEDBACK)) ? readdirSync(join(out, FEEDBACK)) : [])
    if (!results.some(({ folder }) => folder === name.normalize('NFC')))
      replaceFiles(out, `${FEEDBACK}/${name}`, new Map());
  const aside = [
    "Left aside, since it is nobody's folder, zip or tar archive. If a student has sent it, put it into a folder:",
    ...strays.map((it) => `  ${it}`),
    '',
  ];
  const review = [...(strays.length === 0 ? [] : aside), ...reviewLines(results, styleOf(plainPage))];
  const suites = results.map(({ folder, score, concerns }) => ({
    name: folder,
    parts: score?.parts ?? concerns[0]?.text ?? '',
  }));
  const files = new Map([
    ['grades.csv', gradesCsv(lab, results)],
    ['review.txt', review.length === 0 ? 'Nothing needs a look.\n' : review.join('\n')],
    ['junit.xml', renderJunit(lab.id, suites)],
  ]);
  const gradebook =
    platform === 'moodle' ? moodleCsv(results) : platform === 'canvas' ? canvasCsv(lab, results) : undefined;
  replaceFiles(out, 'tables', gradebook === undefined ? files : files.set(`${platform}.csv`, gradebook));
  if (gradebook !== undefined)
    await writeZip(join(out, `${platform}-feedback.zip`), uploadEntries(out, platform, results));
}
