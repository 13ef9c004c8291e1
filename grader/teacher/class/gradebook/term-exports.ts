/**
 * The columns that are not labs, and the term's total, as files for the gradebooks of Moodle and Canvas. Each has a
 * file of its own, without the students who have no grade in it, because Moodle takes an empty cell to remove a grade.
 */
import { basename, parse } from 'node:path';
import { harmless } from '../../../engine/trace/text.ts';
import type { Files } from '../../../student/hand-in/files.ts';
import { csvOf } from '../csv.ts';
import { CANVAS_KEYS, canvasKeys } from '../roster/canvas.ts';
import { asMoodleComment } from '../roster/moodle.ts';
import { takeFileName } from '../submissions/submission.ts';
import type { Term, TermRow } from './term.ts';

/** The name of the folder with the exports of this table. A second table must not replace those of the term's. */
export const exportsFolderOf = (table: string): string =>
  basename(table) === 'gradebook.csv' ? 'exports' : `${parse(table).name}-exports`;

interface ExportedColumn {
  readonly title: string;
  /** `points`: out of 100, or undefined if the student is excused. */
  readonly rows: readonly {
    readonly student: TermRow;
    readonly points: number | undefined;
    readonly comment: string;
  }[];
}

/** Paths are relative to the folder of the `table`. */
export function termExports(term: Term, table: string): Files {
  const files = new Map<string, string>();
  const taken = new Set<string>(['total']);
  const columns = [
    ...marksOf(term).map((it) => [takeFileName({ name: it.title, id: '' }, taken), it] as const),
    ['total', totalOf(term)] as const,
  ];
  for (const platform of term.platforms)
    for (const [name, column] of columns)
      files.set(
        `${exportsFolderOf(table)}/${platform}-${name}.csv`,
        platform === 'moodle' ? moodleCsv(column, term) : canvasCsv(column),
      );
  return files;
}

function marksOf({ columns, rows }: Term): ExportedColumn[] {
  return columns.flatMap(({ title, file }, nth) => {
    if (file === undefined) return [];
    const marked = rows.flatMap((student) => {
      const { status, points, notes = [] } = student.grades[nth] ?? {};
      return status === 'graded' || status === 'excused' ? { student, points, comment: notes.join(' ') } : [];
    });
    return { title, rows: marked };
  });
}

const totalOf = ({ rows, ungraded }: Term): ExportedColumn => ({
  title: ungraded.length === 0 ? 'Term total' : 'Total so far',
  rows: rows.flatMap((student) => (student.total === undefined ? [] : { student, points: student.total, comment: '' })),
});

/** For Grades → Import. Moodle finds students by email address or ID number, and cannot import an excuse. */
function moodleCsv({ title, rows }: ExportedColumn, term: Term): string {
  const emailOf = ({ id, aliases }: TermRow) => [id, ...aliases].find((it) => it.includes('@'));
  const hasEmails = term.rows.every(emailOf);
  const lines = rows.flatMap(({ student, points, comment }) =>
    points === undefined
      ? []
      : [[hasEmails ? emailOf(student) : student.id, student.name, points, asMoodleComment(harmless(comment))]],
  );
  return csvOf([[hasEmails ? 'Email address' : 'ID number', 'Full name', title, `${title} (feedback)`], ...lines]);
}

function canvasCsv({ title, rows }: ExportedColumn): string {
  const lines = rows.flatMap(({ student, points = 'EX' }) =>
    student.canvasKeys ? [[...student.canvasKeys, points]] : [],
  );
  return csvOf([[...CANVAS_KEYS, title], [...canvasKeys('Points Possible', ''), 100], ...lines]);
}
