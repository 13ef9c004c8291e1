/**
 * Joins the labs and the other marks into one table for the term. It works the grades out again from what `class`
 * saved, so it follows the current course file and adjustments.
 */
import { existsSync } from 'node:fs';
import { basename, dirname, join, parse } from 'node:path';
import { UsageError } from '../../../grading/course/errors.ts';
import { isWithin, shownFrom } from '../../../student/hand-in/files.ts';
import type { CourseFile } from '../../course/course-file.ts';
import { COURSE_FILE } from '../../course/entries.ts';
import { csvOf } from '../csv.ts';
import type { Recorded } from '../records/records.ts';
import { RECORDS, readRecords } from '../records/store.ts';
import { historiesIn } from '../records/traces.ts';
import { replaceFiles } from '../results/own-files.ts';
import { readRoster } from '../roster/read-roster.ts';
import { byNameAndId, idsOf, type Member } from '../roster/roster.ts';
import { type Grade, gradeCell, rounded } from './grade.ts';
import { readMarks } from './marks.ts';
import { addGrades, type Person, peopleIn } from './people.ts';
import {
  lossesBetween,
  type RecordPlace,
  recordedAt,
  recordGrades,
  recordPlaceIn,
  refuseLosses,
  wasRecordedAt,
} from './record.ts';
import { gradeHash, resultFolders, type SavedClass, savedClasses } from './saved.ts';

export interface TermRow extends Pick<Member, 'name' | 'id' | 'aliases'> {
  /** One for each column. Undefined: the student was not in that lab's class. */
  readonly grades: readonly (Grade | undefined)[];
  /** Weighted means over the columns that count for this student. Undefined until each of those has a grade. */
  readonly total: number | undefined;
  readonly bonus: number | undefined;
  /** How many free late days are left. Undefined if that is not known. */
  readonly freeDays: number | undefined;
}

/** A column's title is "lab 05", "lab 09A", or the name of a column of marks. */
export interface Term {
  /** The columns that have results. `id`: the lab and its first part, or the title. `percent`: of the total. */
  readonly columns: readonly { readonly id: string; readonly title: string; readonly percent: number }[];
  /** Sorted by name. */
  readonly rows: readonly TermRow[];
  readonly hasFreeDays: boolean;
  /** The columns in the course file that have a weight but no results, in words. */
  readonly ungraded: readonly string[];
  /** The files that show why grades are pending, as the user knows them. */
  readonly pendingIn: readonly string[];
  /** The titles of the labs whose feedback and exports no longer have these grades. */
  readonly stale: readonly string[];
  /** A lab's folder of results → the grades of its class. */
  readonly classes: ReadonlyMap<string, readonly Recorded[]>;
  /** The files that the grades depend on. */
  readonly inputs: readonly string[];
}

const columnTitle = ({ assignment }: Pick<SavedClass, 'assignment'>): string => `lab ${assignment.name}`;

/** `folders`: absolute; folders of results, or folders up to two levels above them. Throws a UsageError. */
export function termOf(folders: readonly string[], course: CourseFile | undefined, cwd: string): Term {
  const { assignments = [], marks = [], late, roster = [] } = course ?? {};
  const classes = savedClasses(resultFolders(folders), course, cwd);
  const people = peopleIn(classes).sort((a, b) => byNameAndId(a.latest, b.latest));
  addGrades(people, classes, course);
  const inLabs = people.map(({ latest: { name, id }, works }) => ({
    name,
    id,
    aliases: [...new Set([...works.values()].flatMap(idsOf))],
  }));
  const students = classes.length > 0 ? inLabs : studentsWithoutLabs(folders, course, cwd).sort(byNameAndId);

  const columns = classes.map((it) => ({
    id: `${it.lab} ${it.parts?.[0] ?? it.assignment.lab.parts[0]?.id}`,
    title: columnTitle(it),
    weight: it.assignment.weight,
    shown: shownFrom(cwd, join(it.out, 'review.txt')),
    grades: people.map(({ grades }) => grades.get(it.assignment.name)),
  }));
  const ungraded = assignments
    .filter((assignment) => assignment.weight > 0 && !classes.some((it) => it.assignment === assignment))
    .map((assignment) => columnTitle({ assignment }));
  for (const column of marks) {
    const { name, weight, file } = column;
    const shown = shownFrom(cwd, file);
    if (existsSync(file))
      columns.push({ id: name, title: name, weight, shown, grades: readMarks(column, shown, students) });
    else if (weight > 0) ungraded.push(`${name} (${shown})`);
  }

  const weights = columns.map(({ weight }) => weight);
  const sum = weights.reduce((a, b) => a + b) || 1;
  const pending = columns.filter(({ grades }) => grades.some((it) => it?.status === 'pending'));
  const isStale = (saved: SavedClass) => {
    const told = new Map<object, string>(saved.students.map((it) => [it.work, it.told]));
    return gradesIn(saved, people).some(({ work, grade }) => told.get(work) !== gradeHash(grade));
  };
  return {
    columns: columns.map(({ id, title, weight }) => ({ id, title, percent: rounded((100 * weight) / sum) })),
    rows: students.map((student, nth) => {
      const grades = columns.map((column) => column.grades[nth]);
      return { ...student, grades, ...totalOf(grades, weights), freeDays: freeDaysLeft(late?.freeDays ?? 0, grades) };
    }),
    hasFreeDays: Boolean(late?.freeDays),
    ungraded,
    pendingIn: [...new Set(pending.map(({ shown }) => shown))],
    stale: classes.filter(isStale).map(columnTitle),
    classes: new Map(classes.map((it) => [it.out, gradesIn(it, people)])),
    inputs: [...classes.flatMap((it) => it.inputs), ...marks.map(({ file }) => file), roster].flat(),
  };
}

/** An exam may be marked before any lab is graded. Only the roster then says who is in the class. */
function studentsWithoutLabs(folders: readonly string[], course: CourseFile | undefined, cwd: string): Member[] {
  const first = course?.assignments[0];
  const hasMarks = course && folders.includes(course.results) && course.marks.some(({ file }) => existsSync(file));
  if (hasMarks && course.roster !== undefined && first !== undefined)
    return [...readRoster(course.roster, shownFrom(cwd, course.roster), first).members];
  const alternative = hasMarks ? ` To count only the other marks, set "roster" in ${COURSE_FILE}.` : '';
  throw new UsageError(
    `No lab has results in ${folders.map((it) => shownFrom(cwd, it)).join(', ')}.${alternative} To grade a lab, run: ` +
      `npx lockstep class ${first?.name ?? 'LAB'} SUBMISSIONS`,
  );
}

const gradesIn = (saved: SavedClass, people: readonly Person[]): Recorded[] =>
  people.flatMap(({ works, grades }) => {
    const work = works.get(saved.assignment.name);
    const grade = grades.get(saved.assignment.name);
    return work && grade ? { column: columnTitle(saved), work, grade } : [];
  });

function freeDaysLeft(budget: number, grades: TermRow['grades']): number | undefined {
  if (grades.some((it) => it !== undefined && it.freeDays === undefined)) return undefined;
  return grades.reduce((left, it) => left - (it?.freeDays ?? 0), budget);
}

function totalOf(grades: TermRow['grades'], weights: readonly number[]): Pick<TermRow, 'total' | 'bonus'> {
  const counted = weights.flatMap((weight, place) =>
    weight === 0 || grades[place]?.status === 'excused' ? [] : { weight, grade: grades[place] },
  );
  const isKnown = counted.length > 0 && counted.every(({ grade }) => grade && grade.status !== 'pending');
  const weightedSum = (value: (grade?: Grade) => number) =>
    counted.reduce((sum, it) => sum + it.weight * value(it.grade), 0);
  const meanOf = (field: 'points' | 'bonus') =>
    isKnown ? rounded(weightedSum((grade) => grade?.[field] ?? 0) / weightedSum(() => 1)) : undefined;
  return { total: meanOf('points'), bonus: meanOf('bonus') };
}

/**
 * Records the grades, and writes the table. If the teacher has edited the last one, that moves to edited/. Throws a
 * UsageError, before it writes anything, if it would replace another file or lower a grade without `allowLower`.
 */
export function writeGradebook(path: string, shown: string, term: Term, allowLower = false): void {
  const folder = dirname(path);
  const name = basename(path);
  const place = { folder, file: `${parse(name).name}-history.csv` };
  if (term.inputs.some((it) => isWithin(path, it)) || !mayWriteTable(name, place))
    throw new UsageError(`${shown} is not a table that \`gradebook\` wrote. Choose another file with --out.`);
  const cells = term.rows.flatMap(({ name, id, aliases, grades }) =>
    term.columns.flatMap(({ id: columnId, title }, nth) => {
      const grade = grades[nth];
      return grade === undefined ? [] : { column: title, columnId, work: { name, id, aliases }, grade };
    }),
  );
  if (!allowLower) {
    // A lab has a record of its own, in which `class` may already have lowered a grade. That record cannot vouch for
    // a grade that it never had, as when the lab has been graded again in a new folder.
    const labs = new Map(
      [...term.classes.keys()].map((out, nth) => [term.columns[nth]?.id, wasRecordedAt(recordPlaceIn(out))]),
    );
    const others = recordedAt(place).filter((it) => !labs.get(it.columnId)?.(it));
    const inLabs = [...term.classes].flatMap(([out, grades]) => lossesBetween(recordedAt(recordPlaceIn(out)), grades));
    refuseLosses([...inLabs, ...lossesBetween(others, cells)]);
  }
  for (const [out, grades] of term.classes) replaceFiles(out, recordGrades(recordPlaceIn(out), grades));
  const history = recordGrades(place, cells);
  replaceFiles(folder, new Map([...history, [name, termCsv(term)]]));
}

function mayWriteTable(name: string, { folder, file }: RecordPlace): boolean {
  const { ledgers, written } = readRecords(folder) ?? {};
  if (!existsSync(join(folder, name))) return name !== RECORDS;
  if (ledgers?.[file] !== undefined && written?.[name] !== undefined) return true;
  // After records were given up, only the history next to it shows whose table it is.
  return name.endsWith('.csv') && historiesIn(folder).includes(file);
}

function termCsv({ columns, rows, hasFreeDays }: Term): string {
  const titles = columns.map(({ title, percent }) => `${title} (${percent} %)`);
  const head = ['name', 'id', ...titles, 'total', 'bonus', ...(hasFreeDays ? ['free late days left'] : []), 'notes'];
  const lines = rows.map(({ name, id, grades, total, bonus, freeDays }) => {
    const notes = columns.flatMap(({ title }, nth) =>
      grades[nth]?.notes.length ? `${title.replace(/^lab/, 'Lab')}: ${grades[nth].notes.join(' ')}` : [],
    );
    return [name, id, ...grades.map(gradeCell), total, bonus, ...(hasFreeDays ? [freeDays] : []), notes.join(' ')];
  });
  return csvOf([head, ...lines], true);
}
