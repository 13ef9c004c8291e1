/** Canvas's gradebook: what Grades → Export writes, and what Grades → Import reads. */
import { UsageError } from '../../../grading/course/errors.ts';
import { withParts } from '../../../grading/loader/student-copy.ts';
import type { Assignment } from '../../course/assignments.ts';
import { type Cell, csvOf, numberIn, type Table } from '../csv.ts';
import { labColumnOf, partPattern, type Roster, type Sheet } from './roster.ts';

export const CANVAS_KEYS = ['Student', 'ID', 'SIS User ID', 'SIS Login ID', 'Section'];

/** Undefined if the table is something else. A column "Group" may be added by hand. Throws a UsageError. */
export function canvasRoster(table: Table, assignment: Assignment): Roster | undefined {
  const { shown, head, rows } = table;
  const [name = -1, id = -1, sis = -1, login = -1, section = -1] = CANVAS_KEYS.map((it) => head.indexOf(it));
  const last = head.indexOf('LastName');
  const first = head.indexOf('FirstName');
  if (id < 0 || section < 0 || Math.max(name, last) < 0) return undefined;
  // An assignment's column ends with its id.
  const number = Number(assignment.name.slice(0, 2));
  const form = new RegExp(`^lab\\W*0*${number}${partPattern(assignment.name)}\\b.*\\(\\d+\\)$`, 'i');
  const columnsOf = (isBonus: boolean) => head.filter((it) => form.test(it) && /bonus/i.test(it) === isBonus);
  const [title, other] = columnsOf(false);
  const [bonusTitle] = columnsOf(true);
  if (other !== undefined)
    throw new UsageError(`In ${shown}, both "${title}" and "${other}" could be this lab. Delete the other column.`);
  const column = title === undefined ? -1 : head.indexOf(title);
  const isStudent = ({ cells }: (typeof rows)[number]) => /^\d+$/.test(cells[id] ?? '');
  // The rows without an id hold the posting policy and the points possible.
  const maximum = rows.filter((it) => !isStudent(it)).flatMap(({ cells }) => numberIn(cells[column]) || []);
  const group = labColumnOf(table, 'group', assignment.name);
  const members = rows.filter(isStudent).flatMap(({ cells }) => {
    const own = cells[id] ?? '';
    const full = cells[name] ?? `${cells[last]}, ${cells[first]}`;
    if (full === 'Student, Test' && !cells[sis]) return []; // the teacher's "Student View"
    const keys = [full, own, ...[sis, login, section].map((it) => cells[it] ?? '')];
    return {
      id: own,
      name: full,
      aliases: [sis, login].flatMap((it) => cells[it] || []),
      platformId: own,
      group: cells[group] || undefined,
      entry: { keys, grade: cells[column] || undefined },
    };
  });
  return {
    shown,
    members,
    hasTermIds: true,
    sheet: { ...canvasSheet(assignment, title, bonusTitle, maximum[0]), isDownloaded: true },
  };
}

export const canvasKeys = (name: string, id: string): string[] => [name, id, '', '', ''];

/** The bonus is an assignment with 0 possible points, which is Canvas's form of extra credit. */
export function canvasSheet(
  { name, lab, parts }: Assignment,
  title = `Lab ${name}`,
  bonusTitle = `Lab ${name} bonus`,
  maximum = 100,
): Sheet {
  const hasBonus = withParts(lab, parts).parts.some((part) => part.bonus);
  const withBonus = (cells: Cell[], bonus: Cell) => (hasBonus ? [...cells, bonus] : cells);
  return {
    platform: 'canvas',
    maximum,
    isDownloaded: false,
    csvOf: (rows) =>
      csvOf([
        withBonus([...CANVAS_KEYS, title], bonusTitle),
        withBonus([...canvasKeys('Points Possible', ''), maximum], 0),
        ...rows.map(({ keys, grade = 'EX', bonus }) => withBonus([...keys, grade], bonus)),
      ]),
  };
}
