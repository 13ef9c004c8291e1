/**
 * The grades as a file for Moodle or Canvas. A student without a grade never gets a 0: the row is left out.
 *
 * People also grade by hand on the platform, and an import overwrites that. So a later export holds only the rows that
 * the platform may not have yet, and leaves out every row whose grade did not come from Lockstep. We cannot see an
 * upload happen: a row counts as uploaded if it has not changed since the first export, or if a fresh roster has it.
 */
import { harmless } from '#engine';
import { scoreWords } from '#views';
import type { Files } from '../files.ts';
import { type ByHand, isShownAs, rounded } from '../gradebook/grade.ts';
import { readCache, writeCache } from '../grading/store.ts';
import { hashOf } from '../grading/version.ts';
import type { Entry, Mark, Sheet } from '../roster/roster.ts';
import type { Collected } from '../submissions/collect.ts';
import type { Result } from './result.ts';

interface Row {
  /** Every mark that an export has held, oldest first. */
  readonly sent: readonly Mark[];
  /** The places in `sent` of the marks that the platform may have now. -1: none, or another one. */
  readonly possible: readonly number[];
  readonly byHand?: ByHand | undefined;
  /** The result of `decisionOf` at the last export. */
  readonly decision: string;
}

interface History {
  /** A hash of the roster's grades and comments, to tell when a fresh one has been downloaded. */
  readonly roster: string;
  /** By student id. */
  readonly rows: readonly (readonly [string, Row])[];
}

const historyOf = (out: string) => readCache<History>(out, 'exports');

const isRecorded = ({ grade }: Mark, entry: Entry | undefined): boolean =>
  entry?.grade !== undefined && (grade === undefined ? entry.grade === 'EX' : isShownAs(grade, entry.grade));

/** Student id → the grade that somebody gave on the platform. `out`: the folder of results. */
export function gradesByHand(out: string, { submissions, sheet }: Collected): ReadonlyMap<string, ByHand> {
  const rows = new Map(historyOf(out)?.rows);
  const found = new Map<string, ByHand>();
  for (const { id, entry } of submissions) {
    const { sent = [], decision = '', byHand } = rows.get(id) ?? {};
    if (entry?.grade === undefined || entry.grade === byHand?.grade) {
      if (byHand !== undefined) found.set(id, byHand); // an older roster does not undo it
    } else if (sheet !== undefined && !sent.some((mark) => isRecorded(mark, entry)))
      found.set(id, { grade: entry.grade, maximum: sheet.maximum, decision });
  }
  return found;
}

function markOf({ grade, score }: Result, { platform, maximum }: Sheet): Mark | undefined {
  if (grade.status !== 'graded' && grade.status !== 'excused') return undefined;
  const scaled = (points: number) => rounded((points * maximum) / 100);
  const sentences = [score && grade.status === 'graded' ? `${scoreWords(score)}.` : [], grade.notes].flat();
  return {
    grade: grade.points === undefined ? undefined : scaled(grade.points),
    bonus: scaled(grade.bonus),
    comment: platform === 'moodle' ? harmless(sentences.join(' ')) : '',
  };
}

export interface Exported {
  readonly files: Files;
  /** The rows in PLATFORM.csv, if it has only those that changed. PLATFORM-all.csv then has all of them. */
  readonly changed: number | undefined;
  /** Whether it has all rows, just as an earlier run's did. */
  readonly isRepeated: boolean;
}

export interface ExportRequest extends Pick<Collected, 'sheet'> {
  readonly results: readonly Result[];
  /** The result of `gradesByHand`, and each student's result of `decisionOf`. */
  readonly byHand: ReadonlyMap<string, ByHand>;
  readonly decisions: ReadonlyMap<string, string>;
}

/** Also notes in the folder of results what has been exported. Throws an `Unwritten`. */
export function exportOf(out: string, { sheet, results, byHand, decisions }: ExportRequest): Exported {
  if (sheet === undefined) return { files: new Map(), changed: undefined, isRepeated: false };
  const listed = results.filter(({ entry }) => entry !== undefined);
  const history = historyOf(out);
  const before = new Map(history?.rows);
  const roster = hashOf(listed.flatMap(({ id, entry }) => (entry?.grade ? [id, entry.grade, entry.comment] : [])));
  const hasGrades = listed.some(({ entry }) => entry?.grade !== undefined);
  const isFresh = hasGrades && roster !== history?.roster;
  const rows = listed.map((result) => {
    const { id, entry } = result;
    const mark = markOf(result, sheet);
    const earlier = before.get(id)?.sent ?? [];
    const known = earlier.findIndex((it) => hashOf(it) === hashOf(mark ?? null));
    const sent = mark === undefined || known >= 0 ? earlier : [...earlier, mark];
    const place = mark === undefined ? -1 : known >= 0 ? known : earlier.length;
    const comment = entry?.comment?.replace(/\s+/g, ' ') ?? '';
    const recorded = sent.flatMap((it, nth) => (isRecorded(it, entry) ? { ...it, nth } : []));
    const [longest] = recorded
      .filter((it) => comment.includes(it.comment))
      .sort((a, b) => a.comment.length - b.comment.length)
      .slice(-1);
    const possible = isFresh
      ? [(longest ?? recorded[0])?.nth ?? -1]
      : (before.get(id)?.possible ?? (history === undefined ? [place] : [-1]));
    // What somebody has added to the comment stays.
    const added = sent
      .toSorted((a, b) => b.comment.length - a.comment.length)
      .reduce((rest, it) => rest.replace(it.comment, ''), comment)
      .trim();
    const line = mark && {
      ...mark,
      keys: entry?.keys ?? [],
      comment: mark.comment.includes(added) ? mark.comment : `${mark.comment} ${added}`,
    };
    const row: Row = {
      sent,
      possible: [...new Set(mark === undefined ? possible : [...possible, place])],
      byHand: byHand.get(id),
      decision: decisions.get(id) ?? '',
    };
    return { id, row, line, isChanged: possible.some((it) => it !== place) };
  });
  const kept = new Map([...before, ...rows.map(({ id, row }) => [id, row] as const)]);
  writeCache(out, 'exports', {
    roster: hasGrades ? roster : (history?.roster ?? roster),
    rows: [...kept],
  } satisfies History);
  const all = rows.flatMap(({ line }) => line ?? []);
  const changed = rows.flatMap(({ line, isChanged }) => (line && isChanged ? line : []));
  const isWhole = changed.length === all.length || (changed.length === 0 && !hasGrades);
  const files = new Map([[`${sheet.platform}.csv`, sheet.csvOf(isWhole ? all : changed)]]);
  if (!isWhole) files.set(`${sheet.platform}-all.csv`, sheet.csvOf(all));
  return {
    files,
    changed: isWhole ? undefined : changed.length,
    isRepeated: history !== undefined && isWhole && changed.length === 0,
  };
}
