/** The file in which the examiner enters the marks, in the format that `gradebook/marks.ts` reads. */
import { existsSync } from 'node:fs';
import { columnOf, csvOf, readTable, type Table, tableText } from '../csv.ts';
import { questionsIn, rowFinderOf, TO_CHECK } from '../gradebook/marks.ts';
import { writeDurably } from '../records/durable.ts';
import type { Student } from '../roster/roster.ts';
import { MARKS_PER_QUESTION, type Sheet } from './pages.ts';
import { QUESTIONS } from './questions.ts';

/**
 * Adds a row for each new student. Marks, and columns that the examiner has added, stay as they are. `outdated`: the
 * ids of the students whose earlier sheet has been replaced or removed.
 */
export function writeMarksFile(
  path: string,
  students: readonly Student[],
  sheets: readonly Sheet[],
  outdated: readonly string[] = [],
): void {
  const table: Table = existsSync(path)
    ? readTable(path, path)
    : { shown: path, head: ['id', 'name', 'mark', 'out of'], rows: [] };
  const id = columnOf(table, 'id');
  const mark = columnOf(table, 'mark');
  const toCheck = columnOf(table, TO_CHECK);
  if (id < 0 || mark < 0) return; // the examiner has given it another format
  const rows = table.rows.map(({ cells }) => cells);
  const find = rowFinderOf(students.map((student) => ({ ...student, aliases: [], student })));
  const owners = new Map(rows.map((cells) => [cells, find(cells[id] ?? '')[0]?.student]));
  for (const student of students) {
    const questions = sheets.find((it) => it.student === student)?.questions.length ?? QUESTIONS;
    const values = new Map([
      ['id', student.id],
      ['name', student.name],
      ['out of', String(questions * MARKS_PER_QUESTION)],
    ]);
    const place = rows.findIndex((cells) => owners.get(cells) === student);
    const old = rows[place];
    const row = table.head.map((title, column) => values.get(title.toLowerCase()) ?? old?.[column] ?? '');
    if (old === undefined) rows.push(row);
    else if (old[mark] !== '') continue;
    else if (questionsIn(table).every(({ column }) => old[column] === '')) rows[place] = row;
    else if (toCheck >= 0 && outdated.includes(student.id))
      rows[place] = old.with(toCheck, 'The sheet has been replaced or removed since its questions were marked.');
  }
  const text = csvOf([table.head, ...rows], true, table.delimiter);
  if (text !== tableText(table)) writeDurably(path, text);
}
