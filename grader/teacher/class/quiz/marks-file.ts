/** The file in which the examiner enters the marks, in the format that `gradebook/marks.ts` reads. */
import { existsSync } from 'node:fs';
import { columnOf, csvOf, normalText, readTable } from '../csv.ts';
import { writeDurably } from '../records/durable.ts';
import type { Student } from '../roster/roster.ts';
import { MARKS_PER_QUESTION, type Sheet } from './pages.ts';
import { QUESTIONS } from './questions.ts';

/** Adds a row for each new student. Rows with a mark and columns that the examiner has added stay as they are. */
export function writeMarksFile(path: string, students: readonly Student[], sheets: readonly Sheet[]): void {
  const table = existsSync(path)
    ? readTable(path, path)
    : { shown: path, head: ['id', 'name', 'mark', 'out of'], rows: [] };
  const id = columnOf(table, 'id');
  const mark = columnOf(table, 'mark');
  if (id < 0 || mark < 0) return; // the examiner has given it another format
  const rows = table.rows.map(({ cells }) => cells);
  for (const student of students) {
    const questions = sheets.find((it) => it.student === student)?.questions.length ?? QUESTIONS;
    const values = new Map([
      ['id', student.id],
      ['name', student.name],
      ['out of', String(questions * MARKS_PER_QUESTION)],
    ]);
    const place = rows.findIndex((cells) => normalText(cells[id] ?? '') === normalText(student.id));
    const old = rows[place];
    const row = table.head.map((title, column) => values.get(title.toLowerCase()) ?? old?.[column] ?? '');
    if (old === undefined) rows.push(row);
    else if (old[mark] === '') rows[place] = row;
  }
  const text = csvOf([table.head, ...rows], true);
  if (text !== csvOf([table.head, ...table.rows.map(({ cells }) => cells)], true)) writeDurably(path, text);
}
