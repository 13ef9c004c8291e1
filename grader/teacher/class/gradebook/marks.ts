/** Reads the marks for a column that is not a lab, such as an exam or a quiz. */
import { didYouMean } from '../../../engine/base/nearest.ts';
import { UsageError } from '../../../grading/course/errors.ts';
import type { MarkColumn } from '../../course/course-file.ts';
import { COURSE_FILE } from '../../course/entries.ts';
import { columnOf, normalText, numberIn, readRows, readTable, type Table } from '../csv.ts';
import { lookupBy, type Member, studentFinder } from '../roster/roster.ts';
import { withFullStop } from './adjustments.ts';
import { type Grade, rounded } from './grade.ts';

const typedGrade = (status: Grade['status'], points?: number, typed: string = status): Grade => ({
  status,
  points,
  bonus: 0,
  isOverridden: status !== 'pending', // a person has typed it
  late: '',
  freeDays: 0,
  overrides: [typed],
  times: [],
  notes: [],
  doubts: [],
});

/** In the folder of a quiz or an exam. */
export const MARKS_FILE = 'marks.csv';

/** A file with this column has a column for each question. A row with text here is pending. */
export const TO_CHECK = 'to check';

/** A quiz's questions are called "question 1" and so on. */
export const QUIZ_QUESTION = 'question';

export const questionTitle = (name: string, maximum: number): string => `${name} (of ${maximum})`;

/** The column with the examiner's comment on a question. The student sees it. */
export const commentTitle = (name: string): string => `${name} comment`;

/** The questions that have a column, in their order. */
export const questionsIn = ({ head }: Table) =>
  head.flatMap((title, column) => {
    const [, name, maximum] = /^(.*) \(of (\d+)\)$/.exec(title) ?? [];
    return name === undefined ? [] : { name, title, column, maximum: Number(maximum) };
  });

const commentsIn = (table: Table, cells: readonly string[]): string[] =>
  questionsIn(table).flatMap(({ name }) => {
    const comment = normalText(cells[columnOf(table, commentTitle(name).toLowerCase())] ?? '');
    return comment === '' ? [] : `On ${name}: ${withFullStop(comment)}`;
  });

/** Like `studentFinder`, but also finds an id from which a spreadsheet has dropped the leading zeros. */
export function rowFinderOf<T extends Member>(students: readonly T[]): (word: string) => T[] {
  const find = studentFinder(students);
  const findNumber = lookupBy(students, ({ id }) => [id], [(id) => id.replace(/^0+(?=\d+$)/, '')]);
  return (word) => (find(word).length > 0 ? find(word) : findNumber(word));
}

/** One grade for each student, out of 100. Without a mark, it is pending. Throws a UsageError. */
export function readMarks({ name, file, outOf }: MarkColumn, shown: string, students: readonly Member[]): Grade[] {
  const table = readTable(file, shown);
  const studentColumn = columnOf(table, 'id', 'student', 'email', 'name');
  const mark = columnOf(table, name.toLowerCase(), 'mark');
  const maximumColumn = columnOf(table, 'out of');
  if (studentColumn < 0 || mark < 0)
    throw new UsageError(`${shown}:1: The first line needs a column "id", and a column "mark" or "${name}".`);
  if (outOf === undefined && maximumColumn < 0)
    throw new UsageError(`${shown}:1: The maximum mark is unknown. Set "outOf" for "${name}" in ${COURSE_FILE}.`);
  const find = rowFinderOf(students);
  const places = new Map<Member, string>();
  const entries = readRows(table, (cells, place) => {
    const student = studentAmong(cells[studentColumn] ?? '', students, find, ' If they have left, delete the line.');
    if (places.has(student)) throw new UsageError(`${student.name} is also listed at ${places.get(student)}.`);
    places.set(student, place);
    const grade = gradeIn(markIn(table, cells, mark), cells[maximumColumn] ? numberIn(cells[maximumColumn]) : outOf);
    return [student, { ...grade, notes: commentsIn(table, cells) }] as const;
  });
  const grades = new Map(entries);
  return students.map((it) => grades.get(it) ?? typedGrade('pending'));
}

/**
 * The cell in the column `mark`, or else the sum for the questions. It is '' while the row is incomplete. Throws a
 * UsageError.
 */
export function markIn(table: Table, cells: readonly string[], mark = columnOf(table, 'mark')): string {
  if (columnOf(table, TO_CHECK) < 0) return cells[mark] ?? '';
  const outOf = numberIn(cells[columnOf(table, 'out of')]);
  const marks: (number | undefined)[] = [];
  let possible = 0;
  for (const { column, title, maximum, name } of questionsIn(table)) {
    // A quiz sheet may have fewer questions than the others.
    if (possible === outOf && !cells[column] && name.startsWith(QUIZ_QUESTION)) continue;
    const given = numberIn(cells[column]);
    if (cells[column] && (given === undefined || given > maximum))
      throw new UsageError(`"${cells[column]}" is not a mark for "${title}". Write a number from 0 to ${maximum}.`);
    marks.push(given);
    possible += maximum;
  }
  if (cells[columnOf(table, TO_CHECK)]) return '';
  if (cells[mark]?.toLowerCase() === 'missing' && marks.some((it) => it !== undefined && it > 0))
    throw new UsageError(
      'This row says "missing", but has marks for its questions. Did the hand-in arrive later? To count them, clear ' +
        '"mark". Otherwise, write 0 there.',
    );
  if (cells[mark]) return cells[mark];
  if (marks.length === 0 || !marks.every((it) => it !== undefined)) return '';
  if (possible !== outOf)
    throw new UsageError(`The questions are worth ${possible} marks, but "out of" differs. Was a column renamed?`);
  return String(rounded(marks.reduce((sum, it) => sum + it)));
}

/** `word`: an id or a name. Throws a UsageError, which ends with `advice` if there is no such student. */
export function studentAmong<T extends Member>(
  word: string,
  students: readonly T[],
  find = rowFinderOf(students),
  advice = '',
): T {
  const [student, other] = find(word);
  if (student === undefined) {
    const known = students.flatMap(({ id, name }) => [id, name]);
    throw new UsageError(`The class has no student "${word}".${didYouMean(word, known)}${advice}`);
  }
  if (other !== undefined) throw new UsageError(`"${word}" could be ${student.id} or ${other.id}. Write the id.`);
  return student;
}

function gradeIn(cell: string, maximum: number | undefined): Grade {
  const word = cell.toLowerCase();
  if (word === '') return typedGrade('pending');
  if (word === 'missing' || word === 'excused') return typedGrade(word);
  if (!maximum) throw new UsageError('"out of" must be a number greater than 0.');
  const mark = numberIn(cell);
  if (mark === undefined || mark > maximum)
    throw new UsageError(`"${cell}" is not a mark. Write a number from 0 to ${maximum}, "missing" or "excused".`);
  return typedGrade('graded', rounded((100 * mark) / maximum), String(mark));
}
