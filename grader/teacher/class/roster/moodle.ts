/**
 * Moodle's grading worksheet. Its headings are in the teacher's language, and which columns it has depends on the
 * assignment, so they are recognised by their contents and order: identifier, name, identity fields, status, group and
 * other options, grade, maximum grade, whether it can be changed, time of submission, time of grading, comments.
 */
import { UsageError } from '../../../grading/course/errors.ts';
import type { Time } from '../../course/time.ts';
import { csvOf, numberIn, type Table } from '../csv.ts';
import { moodleTime } from './moodle-time.ts';
import type { Member, Roster, Sheet, Timing } from './roster.ts';

const HEAD = ['Identifier', 'Full name', 'Grade', 'Last modified (grade)', 'Feedback comments'];

export const moodleKeys = (name: string, id: string): string[] => [`Participant ${id}`, name];

/** `head`: the headings of `HEAD` in the teacher's language. The last is missing if comments are switched off. */
export function moodleSheet(head: readonly string[] = HEAD, maximum = 100): Sheet {
  return {
    platform: 'moodle',
    maximum,
    isDownloaded: head !== HEAD,
    // Moodle skips a grade above the maximum, so only the comment has the bonus.
    csvOf: (rows) =>
      csvOf([
        head,
        ...rows.map(({ keys, grade = '', comment }) =>
          [...keys.map(withoutBackslashes), String(grade), '', asMoodleComment(comment)].slice(0, head.length),
        ),
      ]),
  };
}

/** PHP treats a backslash before a quote as an escape. */
const withoutBackslashes = (text: string): string => text.replaceAll('\\', '');

/** Moodle imports a comment as HTML, and exports it without its tags. */
export const asMoodleComment = (text: string): string =>
  withoutBackslashes(text).replaceAll('&', '&amp;').replaceAll('<', '&lt;');
const asText = (html = ''): string => html.replaceAll('&lt;', '<').replaceAll('&gt;', '>').replaceAll('&amp;', '&');

const isTime = (cell: string): boolean => /^'?-$|^.{0,40}\d{4}.{0,40}\d[:.h]\d\d\D{0,12}$/.test(cell);

/** Undefined if the table is something else. Throws a UsageError. */
export function moodleRoster({ shown, head, rows }: Table): Roster | undefined {
  const cellsOf = (column: number) => rows.map(({ cells }) => cells[column] ?? '');
  const columns = head.map((_, column) => column);
  const everyCell = (column: number, holds: (cell: string) => unknown) =>
    column < head.length && cellsOf(column).every(holds);
  if (rows.length === 0 || !everyCell(0, (it) => /^\D+\d+$/.test(it))) return undefined;
  const gradedColumn = columns.findLast((it) => it >= 6 && everyCell(it, isTime));
  const handedInColumn = columns.findLast((it) => it >= 5 && it < (gradedColumn ?? 0) && everyCell(it, isTime));
  if (gradedColumn === undefined || handedInColumn === undefined) return undefined;
  // With a marking workflow, its state comes after the maximum.
  const gradeColumn = handedInColumn - (everyCell(handedInColumn - 2, numberIn) ? 3 : 4);
  const maximum = everyCell(gradeColumn + 1, numberIn) && numberIn(rows[0]?.cells[gradeColumn + 1]);
  if (!maximum)
    throw new UsageError(
      `The assignment in ${shown} has no maximum grade. In its settings, choose the grade type "Point", and ` +
        'download the worksheet again.',
    );
  const before = columns.slice(1, gradeColumn);
  const status =
    before.find((it) => /^(stat(us|ut|o)|estado?|状态|狀態)$/i.test(head[it] ?? '')) ??
    before.find((it) => everyCell(it, (cell) => cell.includes(' -'))) ??
    gradeColumn - 1;
  // Fields such as the department are not ids, because students share them.
  const identityColumns = columns.slice(2, status).filter((column) => {
    const filled = cellsOf(column).filter((it) => it !== '');
    return new Set(filled).size === filled.length;
  });
  const id =
    identityColumns.find((it) => everyCell(it, (cell) => cell.includes('@'))) ??
    identityColumns.find((it) => everyCell(it, Boolean));
  // It could also be the marker. Only the export tells, by the names of its folders.
  const groupColumn = columns
    .slice(status + 1, gradeColumn)
    .find((it) => everyCell(it, Boolean) && !everyCell(it, isTime));
  // If anybody's dates are overridden, Moodle adds all three of these: when submissions open, are due, and close.
  const hasDates = [1, 2, 3].every(
    (n) => status + n < gradeColumn && everyCell(status + n, (it) => it === '' || isTime(it)),
  );
  const dues = hasDates ? cellsOf(status + 2).map((it) => moodleTime(it)) : [];
  const clocks = dues.flatMap((it) => it?.clock ?? []);
  // The assignment's own date is no extension. It need not be the commonest, since a large group may have an override.
  // If most cells are empty, the assignment has none, so even the earliest date is an override.
  const assignmentDue = 2 * clocks.length < dues.length ? undefined : Math.min(...clocks);
  const ownDues = dues.map((it) => (it?.clock === assignmentDue ? undefined : it));
  const members = rows.map(({ cells }, nth): Member => {
    const identifier = cells[0] ?? '';
    const name = cells[status > 1 ? 1 : 0] ?? ''; // blind marking hides the names
    const platformId = identifier.replace(/^\D+/, '');
    return {
      id: cells[id ?? -1] ?? platformId,
      name,
      aliases: identityColumns.flatMap((it) => (it !== id && cells[it]) || []),
      platformId,
      group: cells[groupColumn ?? -1] || undefined,
      ...timingFromStatus(cells[status] ?? '', cells[handedInColumn] ?? '', ownDues[nth]),
      entry: {
        keys: [identifier, name],
        grade: cells[gradeColumn] || undefined,
        comment: asText(cells[gradedColumn + 1]),
      },
    };
  });
  const exportedHead = [
    head[0],
    status > 1 ? head[1] : HEAD[1],
    head[gradeColumn],
    head[gradedColumn],
    head[gradedColumn + 1],
  ];
  return {
    shown,
    members,
    hasTermIds: id !== undefined,
    sheet: moodleSheet(
      exportedHead.filter((it) => it !== undefined),
      maximum,
    ),
  };
}

/** A status: "Draft (not submitted)", "Submitted for grading - 2 days late", "… - Extension granted until: DATE". */
function timingFromStatus(status: string, time: string, ownDue: Time | undefined): Timing {
  const [state = '', ...remarks] = status.split(' - ');
  const isDraft = /[(（]/.test(state);
  const isHandedIn = /\d/.test(time);
  const extensions = [...remarks.map((it) => moodleTime(it)), ownDue].filter((it) => it !== undefined);
  return {
    submitted: moodleTime(time),
    isDraft,
    isUnsubmitted: !isHandedIn,
    isLate: isHandedIn && !isDraft && remarks.some((it) => /\d/.test(it) && !/\d{4}/.test(it)),
    extension: extensions.sort((a, b) => b.clock - a.clock)[0],
  };
}
