/**
 * The grades that have been recorded, with their history. `class` and `gradebook` compare their results with it before
 * they write anything, so that a wrong folder or a deleted line never lowers a grade unnoticed.
 */
import { isDeepStrictEqual } from 'node:util';
import { UsageError } from '../../../grading/course/errors.ts';
import type { Files } from '../../../student/hand-in/files.ts';
import { plural } from '../../../views/reports/style.ts';
import { csvOf } from '../csv.ts';
import type { Ledger, Recorded, Records } from '../records/records.ts';
import { readRecords, writeRecords } from '../records/store.ts';
import { HISTORY_COLUMNS } from '../records/traces.ts';
import { idsOf } from '../roster/roster.ts';
import { type Grade, gradeCell } from './grade.ts';

/** Where a record is kept: its folder, and the name of the CSV file with its history. */
export type RecordPlace = { readonly folder: string; readonly file: string };

/** That of one assignment. `out`: its folder of results. */
export const recordPlaceIn = (out: string): RecordPlace => ({ folder: out, file: 'history.csv' });

const ledgerAt = ({ folder, file }: RecordPlace): Ledger =>
  readRecords(folder)?.ledgers?.[file] ?? { grades: [], history: [] };

export const recordedAt = (place: RecordPlace): readonly Recorded[] => ledgerAt(place).grades;

/** The changes to a student's grades, oldest first. */
export function historyAt(place: RecordPlace, student: Recorded['work']) {
  const rows = ledgerAt(place).history.flatMap((revision) => revision.map((row) => row.map((it) => String(it ?? ''))));
  return rows.flatMap(([, id = '', column = '', before = '', after = '', why = '']) =>
    idsOf(student).includes(id.toLowerCase()) ? { column, before, after, why } : [],
  );
}

/** How many runs have changed a grade. */
export const revisionAt = (place: RecordPlace): number => ledgerAt(place).history.length;

/** Returns a test of whether one assignment's record has, or once had, that grade for that student. */
export function wasRecordedAt(place: RecordPlace): (it: Recorded) => boolean {
  const { grades, history } = ledgerAt(place);
  const studentAndGrade = (id: unknown, words: unknown) => `${String(id).toLowerCase()}\0${words}`;
  const known = new Set(grades.map((it) => studentAndGrade(it.work.id, gradeText(it))));
  for (const [, id, , before, after] of history.flat())
    known.add(studentAndGrade(id, before)).add(studentAndGrade(id, after));
  return (it) => idsOf(it.work).some((id) => known.has(studentAndGrade(id, gradeText(it))));
}

/** At least one side is present. */
export interface Change {
  readonly before: Recorded | undefined;
  readonly after: Recorded | undefined;
}

/** A roster may give students other ids, so their aliases and their uploads identify them too. */
const identities: readonly ((work: Recorded['work']) => string[])[] = [
  ({ id }) => [id],
  idsOf,
  ({ upload }) => (upload === undefined ? [] : [upload]),
];

function changesBetween(before: readonly Recorded[], after: readonly Recorded[]): Change[] {
  const pairs = new Map<Recorded, Recorded>();
  const unpaired = new Set(before);
  for (const identify of identities) {
    const keysOf = ({ columnId, work }: Recorded) => identify(work).map((it) => `${columnId}\0${it}`);
    const byKey = new Map([...unpaired].flatMap((it) => keysOf(it).map((key) => [key, it] as const)));
    for (const it of after) {
      const [match] = pairs.has(it) ? [] : keysOf(it).flatMap((key) => byKey.get(key) ?? []);
      if (match !== undefined && unpaired.delete(match)) pairs.set(it, match);
    }
  }
  const all = [
    ...after.map((it) => ({ before: pairs.get(it), after: it })),
    ...[...unpaired].map((it) => ({ before: it, after: undefined })),
  ];
  return all.filter(
    (it) => gradeText(it.before) !== gradeText(it.after) || (it.before?.grade.status === 'pending' && isLoss(it)),
  );
}

/** "90", "100 + 20", "pending" */
export const gradeText = (it: Recorded | undefined): string =>
  `${gradeCell(it?.grade)}${it?.grade.bonus ? ` + ${it.grade.bonus}` : ''}`;

/** The grades that would be lowered or removed, apart from those that a person has decided on. */
export const lossesBetween = (before: readonly Recorded[], after: readonly Recorded[]): Change[] =>
  changesBetween(before, after).filter((it) => isLoss(it) && !isIntended(it));

function isLoss({ before, after }: Change): boolean {
  // Work that is waiting for a decision must not turn into a 0 either.
  if (before?.grade.status === 'pending') return before.work.upload !== undefined && after?.work.upload === undefined;
  if (before?.grade.points === undefined) return before?.grade.status === 'excused';
  if (after?.grade.points === undefined) return true;
  return after.grade.points < before.grade.points || after.grade.bonus < before.grade.bonus;
}

function isIntended({ before, after }: Change): boolean {
  if (before === undefined || after === undefined) return false;
  const { status, isOverridden, overrides, times, doubts } = after.grade;
  if (status === 'excused' || doubts.some(({ kind }) => kind === 'byHand')) return true;
  // A wrong roster can move a student to a group whose old lines then look new.
  if (before.work.group !== after.work.group) return false;
  // A line that takes effect because another was deleted is not a new decision.
  const isNew = <T>(now: readonly T[], earlier: readonly T[]) =>
    now.length > 0 && !earlier.some((it) => isDeepStrictEqual(it, now.at(-1)));
  if (isOverridden) return isNew(overrides, before.grade.overrides);
  const wasTested = before.grade.status === 'graded' && !before.grade.isOverridden;
  if (!wasTested || status !== 'graded' || hasLostAddition(before.grade, after.grade)) return false;
  if (isNew(times, before.grade.times) && isDeepStrictEqual(before.work.score, after.work.score)) return true;
  const hasOtherLoss =
    withoutAdditions(after.grade) < withoutAdditions(before.grade) || after.grade.bonus < before.grade.bonus;
  return !hasOtherLoss; // only a new deduction is left
}

const withoutAdditions = ({ added, points = 0 }: Grade): number => added?.to ?? points;

/** Whether a line that added points has been deleted or changed. */
function hasLostAddition(before: Grade, after: Grade): boolean {
  const countIn = ({ added }: Grade, line: string) => added?.lines.filter((it) => it === line).length ?? 0;
  return (before.added?.lines ?? []).some((it) => !it.startsWith('-') && countIn(after, it) < countIn(before, it));
}

/** Sentences that say why a grade has changed. */
export function explainChange({ before, after }: Change): string {
  if (after === undefined) return '';
  const { score, upload } = after.work;
  const sentences: string[] = [];
  if (after.work.guesses !== undefined) sentences.push('An upload that may be theirs has not been confirmed.');
  else if (before?.work.upload !== undefined && before.work.upload !== upload)
    sentences.push(upload === undefined ? `The upload ${before.work.upload} is gone.` : `The upload is now ${upload}.`);
  if (after.work.versions !== undefined) sentences.push('There are several versions.');
  else if (
    typeof before?.work.score === 'object' &&
    score !== 'missing' &&
    !isDeepStrictEqual(before.work.score, score)
  )
    sentences.push(score === undefined ? 'It cannot be graded.' : 'The points from the tests have changed.');
  if (after.grade.status === 'graded' && after.grade.bonus < (before?.grade.bonus ?? 0))
    sentences.push('The bonus falls.');
  const earlier = before?.grade.notes ?? [];
  const added = after.grade.notes.filter((it) => !earlier.includes(it));
  const removed = earlier.filter((it) => !after.grade.notes.includes(it));
  return [...sentences, ...added, ...removed.map((it) => `Previously: ${it}`)].join(' ');
}

/** Throws a UsageError that lists the losses, if there are any. `advice`: sentences about their usual cause. */
export function refuseLosses(losses: readonly Change[], advice: readonly string[] = []): void {
  if (losses.length === 0) return;
  const lines = losses.flatMap((loss) => {
    const { before, after } = loss;
    const { column, work } = before as Recorded; // only a recorded grade can be lost
    const cause = explainChange(loss);
    const change = `  ${work.name}, ${column}: from ${gradeText(before)} to ${gradeText(after)}. ${cause}`;
    // review.txt is not written, so this must say what a pending grade needs.
    const isWaiting = after?.grade.status === 'pending' && after.work.upload !== undefined;
    const doubts = after?.grade.doubts.filter(({ kind }) => isWaiting || kind === 'guessed') ?? [];
    return [change.trimEnd(), ...doubts.map(({ text, line }) => `    ${text}${line ? `\n      ${line}` : ''}`)];
  });
  throw new UsageError(
    [
      `Nothing was changed, because this would lower or remove ${plural(losses.length, 'recorded grade')}:`,
      ...lines,
      ...advice,
      'If you want these changes, run the command again with --allow-lower.',
    ].join('\n'),
  );
}

/**
 * Replaces the recorded grades, and adds every change to the history. `others` are recorded in the same atomic step.
 * Returns the history as a CSV file, for the caller to write. Throws an `Unwritten`.
 */
export function recordGrades(place: RecordPlace, grades: readonly Recorded[], others: Records = {}): Files {
  const stored = ledgerAt(place);
  const rows = changesBetween(stored.grades, grades).map((it) => {
    const { column, work } = (it.after ?? it.before) as Recorded; // see `Change`
    return [work.name, work.id, column, it.before ? gradeText(it.before) : '', gradeText(it.after), explainChange(it)];
  });
  const history = rows.length === 0 ? stored.history : [...stored.history, rows];
  const ledgers = { ...readRecords(place.folder)?.ledgers, [place.file]: { grades, history } };
  writeRecords(place.folder, { ledgers, ...others });
  const all = history.flatMap((revision, nth) => revision.map((row) => [nth + 1, ...row]));
  return new Map([[place.file, csvOf([HISTORY_COLUMNS, ...all], true)]]);
}
