/** The exam's marks.csv, which Lockstep and the examiner both fill in. `gradebook/marks.ts` adds up its columns. */
import { harmless, shorten } from '../../../engine/trace/text.ts';
import { UsageError } from '../../../grading/course/errors.ts';
import { MARKS } from '../../../web/exam/page-data.ts';
import { columnOf, numberIn, readRows, type Table } from '../csv.ts';
import { questionTitle, rowFinderOf, TO_CHECK } from '../gradebook/marks.ts';
import type { MarkedRow } from '../records/records.ts';
import type { Member } from '../roster/roster.ts';
import { FLAWS_PER_VERSION, versionName } from './deal.ts';
import type { MarkedExam } from './mark-answers.ts';

const QUESTIONS = Array.from({ length: FLAWS_PER_VERSION }, (_, nth) => [
  questionTitle(`run ${nth + 1}`, MARKS.run),
  questionTitle(`cause ${nth + 1}`, MARKS.cause),
]).flat();
const REMARKS = 'automatic remarks';
/** In characters: a spreadsheet's cell holds 32,767. The desk has them in full. */
const REMARKS_LENGTH_MAX = 30_000;
const HEAD = ['id', 'name', ...QUESTIONS, 'mark', 'out of', TO_CHECK, 'version', REMARKS];
const OUT_OF = FLAWS_PER_VERSION * (MARKS.run + MARKS.cause);

export interface MarksTable {
  /** With the header. */
  readonly rows: readonly (readonly string[])[];
  /** For the record. */
  readonly marked: readonly MarkedRow[];
  /** In the order of the rows, with further remarks. */
  readonly exams: readonly MarkedExam[];
  /** Those whom the gradebook shows as pending. */
  readonly pending: readonly MarkedExam[];
}

/**
 * Keeps all that the examiner has entered, except in the last two columns of `HEAD`. `earlier`: what the last run
 * filled in, by which it tells its own marks from theirs. Throws a UsageError.
 */
export function fillMarks(
  existing: Table | undefined,
  all: readonly MarkedExam[],
  earlier: readonly MarkedRow[],
): MarksTable {
  const table = existing ?? { shown: '', head: HEAD, rows: [] };
  const lacking = HEAD.find((title) => columnOf(table, title) < 0);
  if (lacking !== undefined)
    throw new UsageError(
      `${table.shown}:1: Nothing was changed, because the column "${lacking}" is missing. Put it back, or move the ` +
        'file away to get a new one.',
    );
  const rows = table.rows.map(({ cells }) => [...cells]);
  const owners = rowOwners(
    table,
    all.map(({ exam }) => exam),
  );
  const rowIndexOf = ({ exam }: MarkedExam) => owners.indexOf(exam);
  const exams: MarkedExam[] = [];
  const pending: MarkedExam[] = [];
  for (const marked of all) {
    const { id, name } = marked.exam;
    const before = earlier.find((it) => it.id === id);
    const found = rows[rowIndexOf(marked)];
    // The gradebook asks the examiner to delete the rows of students who have left.
    if (existing && before && !found && marked.files.length === 0) continue;
    const cells = found ?? table.head.map(() => '');
    const row: Row = {
      get: (title) => cells[columnOf(table, title)] ?? '',
      set: (title, value) => void cells.splice(columnOf(table, title), 1, value),
    };
    if (!found) {
      rows.push(cells);
      owners.push(marked.exam);
      row.set('id', id);
      row.set('name', name);
      row.set('out of', String(OUT_OF));
    }
    fillRow(row, marked, before);
    row.set('version', versionName(marked.version));
    row.set(REMARKS, shorten(harmless(marked.remarks.join(' ')), REMARKS_LENGTH_MAX));
    const remarked = { ...marked, remarks: [...marked.remarks, ...remarksOn(row, marked)] };
    exams.push(remarked);
    const isFilled = row.get('mark') !== '' || QUESTIONS.every((title) => row.get(title) !== '');
    if (!isFilled || row.get(TO_CHECK) !== '') pending.push(remarked);
  }
  return {
    rows: [table.head, ...rows],
    marked: all.map((it) => ({ id: it.exam.id, hash: it.hash, cells: automaticMarks(it) })),
    exams: exams.sort((a, b) => rowIndexOf(a) - rowIndexOf(b)),
    pending,
  };
}

/** Whose each row is. The examiner may also have added rows for students who have no exam. Throws a UsageError. */
export function rowOwners<T extends Member>(table: Table, students: readonly T[]): (T | undefined)[] {
  const find = rowFinderOf(students);
  const foundBy = (title: string, cells: readonly string[]) => find(cells[columnOf(table, title)] ?? '');
  const foundById = new Set(table.rows.flatMap(({ cells }) => foundBy('id', cells)));
  const places = new Map<T, string>();
  return readRows(table, (cells, place) => {
    const byId = foundBy('id', cells);
    // The examiner has to edit an id that has changed since the exam, or the gradebook would not find it.
    const [owner, other] = byId.length > 0 ? byId : foundBy('name', cells).filter((it) => !foundById.has(it));
    if (owner === undefined) return undefined;
    if (other !== undefined) throw new UsageError(`This row could be for ${owner.id} or ${other.id}. Write the id.`);
    if (places.has(owner)) throw new UsageError(`${owner.name} is also listed at ${places.get(owner)}.`);
    places.set(owner, place);
    return owner;
  });
}

/** A row's cells, by the titles of their columns. */
interface Row {
  get(title: string): string;
  set(title: string, value: string): void;
}

/** In the order of `QUESTIONS`. */
const automaticMarks = ({ flaws }: MarkedExam): string[] =>
  flaws.flatMap(({ runMark, causeMark }) => [runMark, causeMark]).map((it) => String(it ?? ''));

/** While the answers stay the same, only empty cells are filled, so a change to the lab cannot take a mark away. */
function fillRow(row: Row, marked: MarkedExam, before: MarkedRow | undefined): void {
  if (before?.hash !== marked.hash) {
    for (const [nth, title] of QUESTIONS.entries()) if (row.get(title) === before?.cells[nth]) row.set(title, '');
    if ([...QUESTIONS, 'mark'].some((title) => row.get(title) !== ''))
      row.set(TO_CHECK, 'The hand-in may have changed since this row was filled in.');
  }
  const cells = automaticMarks(marked);
  for (const [nth, title] of QUESTIONS.entries()) if (row.get(title) === '') row.set(title, cells[nth] ?? '');
}

function remarksOn(row: Row, marked: MarkedExam): string[] {
  const cells = automaticMarks(marked);
  const remarks = QUESTIONS.flatMap((title, nth) =>
    cells[nth] && numberIn(row.get(title)) !== Number(cells[nth])
      ? `marks.csv has ${row.get(title)} for "${title}", where Lockstep would give ${cells[nth]}.`
      : [],
  );
  if (row.get(TO_CHECK) !== '') remarks.push(`${row.get(TO_CHECK)} Check it, and clear "${TO_CHECK}".`);
  if (marked.files.length > 0 && /^(missing|excused)$/i.test(row.get('mark')))
    remarks.push(`Their hand-in counts only if you clear "${row.get('mark')}" under "mark".`);
  return remarks;
}
