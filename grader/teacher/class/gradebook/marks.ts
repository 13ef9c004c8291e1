/** Reads the marks for a column that is not a lab, such as an exam or a quiz. */
import { didYouMean } from '../../../engine/base/nearest.ts';
import { UsageError } from '../../../grading/course/errors.ts';
import type { MarkColumn } from '../../course/course-file.ts';
import { COURSE_FILE } from '../../course/entries.ts';
import { columnOf, numberIn, readRows, readTable, type Table } from '../csv.ts';
import { lookupBy, type Member, studentFinder } from '../roster/roster.ts';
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

/** A file with this column is an exam's, and has a column for each question. A row with text here is pending. */
export const TO_CHECK = 'to check';

export const questionTitle = (name: string, maximum: number): string => `${name} (of ${maximum})`;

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
    const student = studentNamed(cells[studentColumn] ?? '', students, find);
    if (places.has(student)) throw new UsageError(`${student.name} is also listed at ${places.get(student)}.`);
    places.set(student, place);
    const cell = columnOf(table, TO_CHECK) < 0 ? cells[mark] : examMarkIn(table, cells, mark);
    return [student, gradeIn(cell ?? '', cells[maximumColumn] ? numberIn(cells[maximumColumn]) : outOf)] as const;
  });
  const grades = new Map(entries);
  return students.map((it) => grades.get(it) ?? typedGrade('pending'));
}

/** The cell in the column `mark`, or else the sum for the questions. It is '' while the row is incomplete. */
function examMarkIn(table: Table, cells: readonly string[], mark: number): string {
  const marks: (number | undefined)[] = [];
  let possible = 0;
  for (const [column, title] of table.head.entries()) {
    const maximum = numberIn(/ \(of (\d+)\)$/.exec(title)?.[1]);
    if (maximum === undefined) continue;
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
  if (possible !== numberIn(cells[columnOf(table, 'out of')]))
    throw new UsageError(`The questions are worth ${possible} marks, but "out of" differs. Was a column renamed?`);
  return String(rounded(marks.reduce((sum, it) => sum + it)));
}

function studentNamed(word: string, students: readonly Member[], find: (word: string) => Member[]): Member {
  const [student, other] = find(word);
  if (student === undefined) {
    const known = students.flatMap(({ id, name }) => [id, name]);
    throw new UsageError(
      `The class has no student "${word}".${didYouMean(word, known)} If they have left, delete the line.`,
    );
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
