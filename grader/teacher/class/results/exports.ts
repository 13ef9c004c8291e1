/**
 * The grades as a file for Moodle or Canvas. A student without a grade never gets a 0: the row is left out.
 *
 * People also grade by hand on the platform, and an import overwrites that. So a later export holds only the rows that
 * the platform may not have yet, and leaves out every row whose grade did not come from Lockstep. We cannot see an
 * upload happen: a row counts as uploaded if it has not changed since the first export, or if a fresh roster has it.
 */
import { isDeepStrictEqual } from 'node:util';
import { harmless } from '../../../engine/trace/text.ts';
import type { Files } from '../../../student/hand-in/files.ts';
import { scoreWords } from '../../../views/reports/text.ts';
import { type ByHand, decisionOf, isShownAs, rounded } from '../gradebook/grade.ts';
import { hashOf } from '../grading/version.ts';
import type { ExportHistory } from '../records/records.ts';
import type { Entry, Mark, Sheet } from '../roster/roster.ts';
import type { Collected } from '../submissions/collect.ts';
import type { Result } from './result.ts';

const isOnPlatform = ({ grade }: Mark, entry: Entry | undefined): boolean =>
  entry?.grade !== undefined && (grade === undefined ? entry.grade === 'EX' : isShownAs(grade, entry.grade));

/** `isFresh`: the roster has grades, and is not the one that the last export saw. */
function rosterStatus(students: readonly Pick<Result, 'id' | 'entry'>[], history: ExportHistory | undefined) {
  const graded = students.flatMap(({ id, entry }) => (entry?.grade ? [[id, entry.grade, entry.comment]] : []));
  const hash = graded.length === 0 ? (history?.roster ?? '') : hashOf(graded);
  return { hash, hasGrades: graded.length > 0, isFresh: hash !== (history?.roster ?? '') };
}

/** Student id → the grade that somebody gave on the platform. */
export function gradesByHand(
  history: ExportHistory | undefined,
  { submissions, sheet }: Collected,
): ReadonlyMap<string, ByHand> {
  const rows = new Map(history?.rows);
  const { isFresh } = rosterStatus(submissions, history);
  const found = new Map<string, ByHand>();
  for (const { id, entry } of submissions) {
    const { sent = [], possible = [], decision = decisionOf([]), byHand, lastSeen } = rows.get(id) ?? {};
    // Moodle keeps the grade when an excuse is imported, so our grade can outlast the mark that it came with.
    const isUnchanged = entry?.grade === lastSeen;
    const isOurs = isUnchanged || sent.some((mark, nth) => possible.includes(nth) && isOnPlatform(mark, entry));
    if (byHand !== undefined && (!isFresh || entry?.grade === byHand.grade)) found.set(id, byHand);
    else if (isFresh && sheet !== undefined && entry?.grade !== undefined && !isOurs)
      found.set(id, { grade: entry.grade, maximum: sheet.maximum, decision });
  }
  return found;
}

function exportedMark({ grade, score }: Result, { platform, maximum }: Sheet): Mark | undefined {
  if (grade.status !== 'graded' && grade.status !== 'excused') return undefined;
  const scaled = (points: number) => rounded((points * maximum) / 100);
  const sentences = [score && grade.status === 'graded' ? `${scoreWords(score)}.` : [], grade.notes].flat();
  if (grade.points !== undefined && (maximum !== 100 || (grade.points !== score?.points && !grade.isOverridden)))
    sentences.push(`Grade: ${scaled(grade.points)} of ${maximum}.`);
  // Moodle has no column for the bonus, so a student would otherwise see only the bonus that the tests gave.
  if (grade.points !== undefined && score !== undefined && grade.bonus !== score.bonus)
    sentences.push(`Bonus points that count: ${grade.bonus}.`);
  return {
    ...(grade.points !== undefined && { grade: scaled(grade.points) }),
    bonus: scaled(grade.bonus),
    comment: platform === 'moodle' ? harmless(sentences.join(' ')) : '',
  };
}

export interface Exported {
  /** PLATFORM-all.csv has every row. PLATFORM.csv has only those that changed, if some did and others did not. */
  readonly files: Files;
  /** The rows in PLATFORM.csv; undefined if it has all of them. */
  readonly changed: number | undefined;
  /** Whether it has all rows, just as an earlier run's did. */
  readonly isRepeated: boolean;
  /** What to record before the files are written. */
  readonly history: ExportHistory | undefined;
}

export interface ExportRequest extends Pick<Collected, 'sheet'> {
  readonly results: readonly Result[];
  /** The result of `gradesByHand`, and each student's result of `decisionOf`. */
  readonly byHand: ReadonlyMap<string, ByHand>;
  readonly decisions: ReadonlyMap<string, string>;
}

export function exportOf(
  history: ExportHistory | undefined,
  { sheet, results, byHand, decisions }: ExportRequest,
): Exported {
  if (sheet === undefined) return { files: new Map(), changed: undefined, isRepeated: false, history };
  const rows = new Map(history?.rows);
  const { hash, hasGrades, isFresh } = rosterStatus(results, history);
  const lines = results.flatMap((result) => {
    const { id, entry } = result;
    if (entry === undefined) return [];
    const mark = exportedMark(result, sheet);
    const earlier = rows.get(id)?.sent ?? [];
    const sent = mark === undefined || earlier.some((it) => isDeepStrictEqual(it, mark)) ? earlier : [...earlier, mark];
    const place = sent.findIndex((it) => isDeepStrictEqual(it, mark));
    const possible = isFresh ? possibleMarkIndexes(entry, sent) : (rows.get(id)?.possible ?? [history ? -1 : place]);
    rows.set(id, {
      sent,
      possible: [...new Set(mark === undefined ? possible : [...possible, place])],
      byHand: mark !== undefined && isOnPlatform(mark, entry) ? undefined : byHand.get(id),
      decision: decisions.get(id) ?? decisionOf([]),
      lastSeen: isFresh ? entry.grade : rows.get(id)?.lastSeen,
    });
    if (mark === undefined) return [];
    const line = { ...mark, keys: entry.keys, comment: withAdditions(mark.comment, entry, sent) };
    return [{ line, isChanged: possible.some((it) => it !== place) }];
  });
  const changed = lines.filter(({ isChanged }) => isChanged);
  const isWhole = changed.length === lines.length || (changed.length === 0 && !hasGrades);
  const csvOf = (chosen: typeof lines) => sheet.csvOf(chosen.map(({ line }) => line));
  return {
    files: new Map([
      [`${sheet.platform}.csv`, csvOf(isWhole ? lines : changed)],
      [`${sheet.platform}-all.csv`, csvOf(lines)],
    ]),
    changed: isWhole ? undefined : changed.length,
    isRepeated: history !== undefined && isWhole && changed.length === 0,
    history: { roster: hash, rows: [...rows] },
  };
}

const commentIn = (entry: Entry): string => entry.comment?.replace(/\s+/g, ' ') ?? '';

/** Which of these marks the platform's row may be. It shows no bonus, so there can be several. */
function possibleMarkIndexes(entry: Entry, sent: readonly Mark[]): number[] {
  // Moodle shows an excuse only in the comment.
  const isExcuse = ({ grade, comment }: Mark) =>
    grade === undefined && comment !== '' && commentIn(entry).includes(comment);
  const recorded = sent.filter((it) => isOnPlatform(it, entry) || isExcuse(it));
  const quoted = recorded.filter(({ comment }) => commentIn(entry).includes(comment));
  const longest = Math.max(...quoted.map(({ comment }) => comment.length));
  const found = quoted.length === 0 ? recorded : quoted.filter(({ comment }) => comment.length === longest);
  return found.length === 0 ? [-1] : found.map((it) => sent.indexOf(it));
}

/** An import replaces the comment, so ours is followed by whatever somebody has written on the platform. */
function withAdditions(comment: string, entry: Entry, sent: readonly Mark[]): string {
  const ours = sent.map((it) => it.comment).sort((a, b) => b.length - a.length);
  const added = ours.reduce((rest, it) => rest.replace(it, ''), commentIn(entry)).trim();
  return comment.includes(added) ? comment : `${comment} ${added}`;
}
