/** Adds and removes adjustments for the desk, in the same file that a teacher can edit by hand. */
import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { UsageError } from '../../../grading/course/errors.ts';
import { shownFrom } from '../../../student/hand-in/files.ts';
import { type AdjustmentEdit, type DismissalEdit, type Line, NOBODY } from '../../../web/desk/api.ts';
import { columnOf, normalText, readTable, type Table, tableText } from '../csv.ts';
import { hashOf } from '../grading/version.ts';
import { writeDurably } from '../records/durable.ts';
import { Conflict } from '../records/lock.ts';
import { replaceFiles } from '../results/own-files.ts';
import { reviewIn } from '../results/review.ts';
import { isBelow } from '../submissions/attempts.ts';
import { type Adjustment, COLUMNS, dismissalsFor } from './adjustments.ts';
import { lossesBetween, recordedAt, recordGrades, recordPlaceIn } from './record.ts';
import { adjustmentsFileOf, gradeHash, resultFolders, type SavedClass } from './saved.ts';
import {
  foldersOfTerm,
  gradesToRecord,
  labNamed,
  studentNamed,
  type Term,
  type TermRow,
  type TermSource,
  termSoFar,
} from './term.ts';

function tableOf({ adjustmentsFile }: SavedClass, cwd: string): Table {
  const shown = shownFrom(cwd, adjustmentsFile);
  return existsSync(adjustmentsFile) ? readTable(adjustmentsFile, shown) : { shown, head: COLUMNS, rows: [] };
}

/** The lines that apply to the student in this lab, in ascending order of precedence. Throws a UsageError. */
export function linesFor(row: TermRow, saved: SavedClass, cwd: string) {
  const own = (row.adjustments.get(saved.assignment.name) ?? []).filter(({ kind }) => kind !== 'dismissal');
  return linesOf(own, saved, cwd);
}

/** The lines that dismiss an upload. They belong to the lab, and not to any student. Throws a UsageError. */
export const dismissalLines = (saved: SavedClass, cwd: string) =>
  linesOf(dismissalsFor(saved.assignment.name, saved.adjustments), saved, cwd);

function linesOf(adjustments: readonly Adjustment[], saved: SavedClass, cwd: string) {
  const table = tableOf(saved, cwd);
  const rows = adjustments.flatMap(
    ({ place }) => table.rows.find(({ line }) => place === `${table.shown}:${line}`) ?? [],
  );
  const lines = rows.map(({ cells }): Line => {
    const cell = (name: string) => normalText(cells[columnOf(table, name)] ?? '');
    return { student: cell('student'), kind: cell('kind').toLowerCase(), value: cell('value'), reason: cell('reason') };
  });
  return { table, rows, lines, version: hashOf(lines) };
}

/** The adjustments may be outside the results, and other results may use the same file. */
export const foldersToAdjust = (source: TermSource): string[] => [
  ...foldersOfTerm(source),
  ...resultFolders(source.folders).map((out) => dirname(adjustmentsFileOf(out, source.course))),
];

/**
 * Writes the edit, and records the grades that it changes. The caller must hold the locks on `foldersToAdjust`. Throws
 * a `Conflict` or another UsageError before it writes anything, or an `Unwritten`.
 */
export function editAdjustments(source: TermSource, edit: AdjustmentEdit | DismissalEdit): void {
  const { lab, version, change } = edit;
  const { cwd } = source;
  const before = termSoFar(source);
  const saved = labNamed(lab, before.labs);
  const { table, rows, ...current } =
    'id' in edit ? linesFor(studentNamed(edit.id, before), saved, cwd) : dismissalLines(saved, cwd);
  if (current.version !== version)
    throw new Conflict('Nothing was changed, because these adjustments have been changed elsewhere. Check them first.');
  const kept = table.rows.filter((it) => !('remove' in change && it === rows[change.remove]));
  const added = 'add' in change ? [rowFor(change.add, saved, table)] : [];
  const edited = { ...table, rows: [...kept, ...added] };
  const after = withoutPlaceOf(added, table, () => termSoFar(source, { file: saved.adjustmentsFile, table: edited }));
  writeDurably(saved.adjustmentsFile, tableText(edited));
  recordChanges(before, after);
}

function rowFor(line: Line, saved: SavedClass, { head, rows }: Table) {
  if (line.kind === 'upload') assertIsUpload(line, saved);
  const values = new Map(Object.entries({ ...line, lab: saved.assignment.name }));
  const cells = head.map((title) => normalText(values.get(title.toLowerCase()) ?? ''));
  return { line: (rows.at(-1)?.line ?? 1) + 1, cells };
}

/** Otherwise only the next run of `class` would find the mistake. */
function assertIsUpload({ student, value: path }: Line, saved: SavedClass): void {
  if (student === NOBODY && saved.skipped?.some((label) => isBelow(label, path))) return;
  const uploads = reviewIn(saved.out, saved)?.uploads;
  if (uploads !== undefined && !uploads.some((label) => isBelow(label, path)))
    throw new UsageError(`There is no upload "${path}". Choose one from the list.`);
}

/** An error about a new line must not cite a place in the file, which does not have that line. */
function withoutPlaceOf<T>(added: Table['rows'], { shown }: Table, check: () => T): T {
  try {
    return check();
  } catch (error) {
    if (!(error instanceof UsageError) || added[0] === undefined) throw error;
    throw new UsageError(error.message.replaceAll(`${shown}:${added[0].line}: `, ''));
  }
}

/**
 * The edit is a person's decision, so it may lower a grade. But a grade that would have fallen without it stays as it
 * was recorded, so that `class` and `gradebook` still point out that loss.
 */
function recordChanges(before: Term, after: Term): void {
  for (const saved of after.labs) {
    const { out } = saved;
    const earlier = new Map(before.classes.get(out)?.map(({ work, grade }) => [work.id, gradeHash(grade)]));
    const recorded = recordedAt(recordPlaceIn(out));
    const falling = new Set(lossesBetween(recorded, before.classes.get(out) ?? []).map(({ after }) => after?.work.id));
    const changed = gradesToRecord(after, saved).filter(
      ({ work, grade }) => earlier.get(work.id) !== gradeHash(grade) && !falling.has(work.id),
    );
    if (changed.length === 0) continue;
    const ledger = new Map([...recorded, ...changed].map((it) => [it.work.id, it]));
    replaceFiles(out, recordGrades(recordPlaceIn(out), [...ledger.values()]));
  }
}
