/** Reads the adjustments, and checks each line against the course. */
import { didYouMean } from '../../../engine/base/nearest.ts';
import { UsageError } from '../../../grading/course/errors.ts';
import { resolveLab } from '../../../grading/loader/labs.ts';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import { withParts } from '../../../grading/loader/student-copy.ts';
import { NOBODY } from '../../../web/desk/api.ts';
import { labAndPart } from '../../course/assignment-name.ts';
import { type Assignment, assignmentOf } from '../../course/assignments.ts';
import type { CourseFile } from '../../course/course-file.ts';
import { DAY, parseTime, type Time } from '../../course/time.ts';
import { columnOf, normalText, numberIn, readRows, readTable, type Table } from '../csv.ts';
import { type Adjustment, COLUMNS, type Decision, type When } from './adjustments.ts';
import { mistakeInTime, termsOf } from './lateness.ts';

/** For each kind, a function that reads its value. A string says what the value should have been. */
const valueParsers: Record<Decision['kind'], (value: string) => Decision | string> = {
  override(value) {
    if (/^[-+−]/.test(value)) return 'the final points. To add or deduct some, use the kind "points"';
    const [, given, of = '100', extra] = /^([\d.,]+)(?: ?(?:\/|of) ?([\d.,]+))?(?: ?\+ ?(\d+))?$/.exec(value) ?? [];
    const points = (100 * (numberIn(given) ?? Number.NaN)) / (numberIn(of) ?? Number.NaN);
    // Whoever sets 0 does not mean to leave a bonus.
    const defaultBonus = points === 0 ? 0 : undefined;
    const bonus = extra === undefined ? defaultBonus : Number(extra);
    return points <= 100
      ? { kind: 'override', points, bonus }
      : 'the points out of 100, such as 95; with a bonus, as in 95 + 10; or out of another maximum, as in 19 of 20';
  },
  points(value) {
    // A spreadsheet drops the plus sign.
    const [, sign, digits] = /^([-+−]?) ?([\d.,]+)$/.exec(value) ?? [];
    const size = numberIn(digits) ?? 0;
    const points = sign === '' || sign === '+' ? size : -size;
    return size > 0 && size <= 100 ? { kind: 'points', points } : 'the points to add or deduct, such as +5 or -2.5';
  },
  excuse: (value) => (value === '' ? { kind: 'excuse' } : 'empty'),
  extension(value) {
    const when = parseWhen(value);
    return when ? { kind: 'extension', when } : 'the new deadline, such as 2027-03-05 23:59, or 3 days';
  },
  submitted(value) {
    const when = value.toLowerCase() === 'on time' ? { after: 0 } : parseWhen(value.replace(/ late$/i, ''));
    return when ? { kind: 'submitted', when } : 'a time such as 2027-03-05 14:30, or on time, or 2 days late';
  },
  upload: (path) => (path === '' ? 'the path of an upload, as in uploads.csv' : { kind: 'upload', path }),
  comment: (text) => (text === '' ? 'the text of the comment' : { kind: 'comment', text }),
};

function parseWhen(value: string): When | undefined {
  const [, number, unit] = /^\+?(\d{1,3}) ?(day|hour)s?$/i.exec(value) ?? [];
  return unit === undefined ? parseTime(value) : { after: (Number(number) * DAY) / (/day/i.test(unit) ? 1 : 24) };
}

/**
 * `shown`: the path as the user knows it. `typed`: assignment name → the deadline that `--due` gave it. Throws a
 * UsageError that lists the mistakes in the file.
 */
export const readAdjustments = (
  path: string,
  shown: string,
  course: CourseFile | undefined,
  typed: TypedDeadlines = {},
): Adjustment[] => parseAdjustments(readTable(path, shown), course, typed);

type TypedDeadlines = Readonly<Record<string, Time | undefined>>;

/** See `readAdjustments`. */
export function parseAdjustments(table: Table, course: CourseFile | undefined, typed: TypedDeadlines): Adjustment[] {
  const { shown } = table;
  const columns = COLUMNS.map((name) => columnOf(table, name));
  if (columns.includes(-1)) throw new UsageError(`${shown}:1: The first line must be ${COLUMNS.join(',')}`);
  const assignments = new Map<string, Assignment>();
  return readRows(table, (cells, place): Adjustment => {
    const [lab = '', student = '', word = '', value = '', reason = ''] = columns.map((it) =>
      normalText(cells[it] ?? ''),
    );
    const kind = word.toLowerCase();
    const known = Object.keys(valueParsers);
    if (!known.includes(kind))
      throw new UsageError(`There is no kind "${word}".${didYouMean(kind, known)} Available: ${known.join(', ')}.`);
    const decision = valueParsers[kind as Decision['kind']](value); // checked above
    if (typeof decision === 'string') throw new UsageError(`For ${kind}, the value must be ${decision}.`);
    if (reason === '' && kind !== 'comment') throw new UsageError('Give a reason. The student will see it.');
    const assignment = assignments.get(lab) ?? assignmentNamed(lab, course);
    assignments.set(lab, assignment); // looking it up reads the lab's folder
    const terms = termsOf(assignment, course, typed[assignment.name]);
    const mistake = 'when' in decision ? mistakeInTime(decision.kind, decision.when, terms) : undefined;
    if (mistake !== undefined) throw new UsageError(mistake);
    if (decision.kind === 'override' && (decision.bonus ?? 0) > maximumBonus(assignment))
      throw new UsageError(`The bonus in lab ${assignment.name} is at most ${maximumBonus(assignment)}.`);
    const line = { place, assignment: assignment.name, student, reason };
    if (decision.kind === 'upload' && student.toLowerCase() === NOBODY)
      return { ...line, kind: 'dismissal', path: decision.path, student: '*' };
    return { ...decision, ...line };
  });
}

/** "5", "05-raft-election", "09A" */
function assignmentNamed(text: string, course: CourseFile | undefined): Assignment {
  const { lab, part } = labAndPart(text);
  return assignmentOf(loadManifest(resolveLab(lab)), course, part, () => 'Write one of these.');
}

const maximumBonus = ({ lab, parts }: Assignment): number =>
  withParts(lab, parts)
    .parts.flatMap(({ bonus, points }) => (bonus ? Object.values(points) : []))
    .reduce((a, b) => a + b, 0);
