/**
 * Joins the labs and the other marks into one table for the term. It works the grades out again from what `class`
 * saved, so it follows the current course file and adjustments.
 */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { UsageError } from '../../../grading/course/errors.ts';
import { shownFrom } from '../../../student/hand-in/files.ts';
import type { CourseFile } from '../../course/course-file.ts';
import { COURSE_FILE } from '../../course/entries.ts';
import { foldersToLock } from '../open-uploads.ts';
import type { Recorded, SavedStudent } from '../records/records.ts';
import { readRecords, withSnapshot } from '../records/store.ts';
import { readRoster } from '../roster/read-roster.ts';
import { byNameAndId, idsOf, type Member, type Sheet } from '../roster/roster.ts';
import { dismissalsFor, prevailingAdjustment } from './adjustments.ts';
import { type Grade, rounded } from './grade.ts';
import { readMarks, studentAmong } from './marks.ts';
import { addGrades, type Person, peopleIn } from './people.ts';
import { recordedAt, recordPlaceIn } from './record.ts';
import {
  assessmentFolders,
  type EditedFile,
  gradeHash,
  resultFolders,
  type SavedClass,
  savedClasses,
  savedIn,
} from './saved.ts';

export interface TermRow extends Pick<Member, 'name' | 'id' | 'aliases'> {
  /** One for each column. Undefined: the student was not in that lab's class. */
  readonly grades: readonly (Grade | undefined)[];
  /** Weighted means over the columns that count for this student. Undefined until each of those has a grade. */
  readonly total: number | undefined;
  readonly bonus: number | undefined;
  /** How many free late days are left. Undefined if that is not known. */
  readonly freeDays: number | undefined;
  /** Both are by the assignment's name. */
  readonly saved: ReadonlyMap<string, SavedStudent>;
  readonly adjustments: Person['adjustments'];
  /** See `Entry.keys`. Undefined unless the student is known to be on Canvas. */
  readonly canvasKeys: readonly string[] | undefined;
}

export interface TermColumn {
  /** The lab and its first part, or the title. */
  readonly id: string;
  readonly title: string;
  /** Of the total. */
  readonly percent: number;
  /** The file with the marks, unless it is a lab. */
  readonly file?: string | undefined;
}

/** The arguments of `termOf`. */
export interface TermSource {
  readonly folders: readonly string[];
  /** Whether the teacher named the folders. Otherwise, there is just the one from the course file. */
  readonly isTyped: boolean;
  readonly course: CourseFile | undefined;
  readonly cwd: string;
}

/** A column's title is "lab 05", "lab 09A", or the name of a column of marks. */
export interface Term {
  /** The columns that have results. */
  readonly columns: readonly TermColumn[];
  /** One for each of the first columns. */
  readonly labs: readonly SavedClass[];
  /** Those into which the labs' grades are imported, or whose roster the course has. */
  readonly platforms: readonly Sheet['platform'][];
  /** Sorted by name. */
  readonly rows: readonly TermRow[];
  readonly hasFreeDays: boolean;
  /** The columns in the course file that have a weight but no results, in words. */
  readonly ungraded: readonly string[];
  /** The files that show why grades are pending, as the user knows them. */
  readonly pendingIn: readonly string[];
  /** The titles of the labs whose feedback and exports no longer have these grades, or lack a choice of upload. */
  readonly stale: readonly string[];
  /** A lab's folder of results → the grades of its class. */
  readonly classes: ReadonlyMap<string, readonly Recorded[]>;
  /** The files that the grades depend on. */
  readonly inputs: readonly string[];
}

export const columnTitle = ({ assignment }: Pick<SavedClass, 'assignment'>): string => `lab ${assignment.name}`;

/** `folders`: absolute; folders of results, or folders up to two levels above them. Throws a UsageError. */
export function termOf(
  folders: readonly string[],
  course: CourseFile | undefined,
  cwd: string,
  {
    edited,
    outs = resultFolders(folders),
  }: { readonly edited?: EditedFile | undefined; readonly outs?: readonly string[] } = {},
): Term {
  const { assignments = [], marks = [], late, roster = [] } = course ?? {};
  const classes = savedClasses(outs, course, cwd, edited);
  const people = peopleIn(classes).sort((a, b) => byNameAndId(a.latest, b.latest));
  addGrades(people, classes, course);
  const { students, platforms } = classes.length > 0 ? enrolmentIn(classes, people) : enrolmentOn(folders, course, cwd);

  const columns = classes.map(
    (it): WeightedColumn => ({
      id: `${it.lab} ${it.parts?.[0] ?? it.assignment.lab.parts[0]?.id}`,
      title: columnTitle(it),
      weight: it.assignment.weight,
      shown: shownFrom(cwd, join(it.out, 'review.txt')),
      grades: people.map(({ grades }) => grades.get(it.assignment.name)),
    }),
  );
  const ungraded = assignments
    .filter((assignment) => assignment.weight > 0 && !classes.some((it) => it.assignment === assignment))
    .map((assignment) => columnTitle({ assignment }));
  for (const column of marks) {
    const { name, weight, file } = column;
    const shown = shownFrom(cwd, file);
    if (existsSync(file))
      columns.push({ id: name, title: name, weight, shown, file, grades: readMarks(column, shown, students) });
    else if (weight > 0) ungraded.push(`${name} (${shown})`);
  }

  const weights = columns.map(({ weight }) => weight);
  const sum = weights.reduce((a, b) => a + b) || 1;
  const pending = columns.filter(({ grades }) => grades.some((it) => it?.status === 'pending'));
  const isStale = (saved: SavedClass) => {
    if (haveDismissalsChanged(saved) || students.some((it) => awaitsRegrade(it, saved))) return true;
    const told = new Map<object, string>(saved.students.map((it) => [it.work, it.told]));
    return gradesIn(saved, people).some(({ work, grade }) => told.get(work) !== gradeHash(grade));
  };
  return {
    columns: columns.map(({ id, title, weight, file }) => ({
      id,
      title,
      file,
      percent: rounded((100 * weight) / sum),
    })),
    labs: classes,
    platforms,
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

/** Like `termOf`, but a lab whose first grading has not finished has no results. `class` may be at work on it. */
export function termSoFar({ folders, course, cwd }: TermSource, edited?: EditedFile): Term {
  return withSnapshot(() => termOf(folders, course, cwd, { edited, outs: finishedIn(folders) }));
}

/** Its `labs`, which are quicker to get. */
export const labsSoFar = ({ folders, course, cwd }: TermSource): SavedClass[] =>
  withSnapshot(() => savedClasses(finishedIn(folders), course, cwd));

const finishedIn = (folders: readonly string[]): string[] => resultFolders(folders).filter(savedIn);

interface WeightedColumn extends Omit<TermColumn, 'percent'> {
  readonly weight: number;
  /** The file that shows why a grade is pending. */
  readonly shown: string;
  readonly grades: readonly (Grade | undefined)[];
}

interface Enrolment extends Pick<Term, 'platforms'> {
  readonly students: readonly Omit<TermRow, 'grades' | 'total' | 'bonus' | 'freeDays'>[];
}

function enrolmentIn(classes: readonly SavedClass[], people: readonly Person[]): Enrolment {
  const byWork = new Map(classes.flatMap(({ students }) => students.map((it) => [it.work, it] as const)));
  const students = people.map(({ latest: { name, id }, works, adjustments }) => {
    // Each of a person's works is from one of the classes.
    const saved = new Map([...works].map(([lab, work]) => [lab, byWork.get(work) as SavedStudent]));
    const aliases = [...new Set([...works.values()].flatMap(idsOf))];
    const canvasKeys = [...saved.values()].findLast((it) => it.canvasKeys)?.canvasKeys;
    return { name, id, aliases, saved, adjustments, canvasKeys };
  });
  // Moodle's participant numbers mean nothing outside their assignment.
  const platforms = classes.flatMap(({ platform, hasTermIds }) => (platform && hasTermIds ? platform : []));
  return { students, platforms: [...new Set(platforms)] };
}

/** An exam may be marked before any lab is graded. Only the roster then says who is in the class. */
function enrolmentOn(folders: readonly string[], course: CourseFile | undefined, cwd: string): Enrolment {
  const first = course?.assignments[0];
  const hasMarks = course && folders.includes(course.results) && course.marks.some(({ file }) => existsSync(file));
  if (hasMarks && course.roster !== undefined && first !== undefined) {
    const { members, sheet } = readRoster(course.roster, shownFrom(cwd, course.roster), first);
    const students = members.toSorted(byNameAndId).map(({ name, id, aliases, entry }) => {
      const canvasKeys = sheet?.platform === 'canvas' ? entry?.keys : undefined;
      return { name, id, aliases, saved: new Map(), adjustments: new Map(), canvasKeys };
    });
    return { students, platforms: sheet === undefined ? [] : [sheet.platform] };
  }
  const alternative = hasMarks ? ` To count only the other marks, set "roster" in ${COURSE_FILE}.` : '';
  throw new UsageError(
    `No lab has results in ${folders.map((it) => shownFrom(cwd, it)).join(', ')}.${alternative} To grade a lab, run: ` +
      `npx lockstep class ${first?.name ?? 'LAB'} SUBMISSIONS`,
  );
}

/** `word`: an id or a name. Throws a UsageError. */
export const studentNamed = (word: string, { rows }: Term): TermRow =>
  rows.find(({ id }) => id === word) ?? studentAmong(word, rows);

/** `word`: an assignment's name, such as "05" or "09B", or its number. Throws a UsageError. */
export function labNamed(word: string, labs: readonly SavedClass[]): SavedClass {
  const name = word.toUpperCase().replace(/^\d(?!\d)/, '0$&');
  const found = labs.find(({ assignment }) => assignment.name === name || assignment.lab.id === word);
  if (found !== undefined) return found;
  const graded = labs.map(({ assignment }) => assignment.name).join(', ');
  throw new UsageError(`There are no results for lab "${word}". These labs have some: ${graded || 'none'}.`);
}

/** Whether an upload has been dismissed since the last run of `class`, or such a line has been removed. */
function haveDismissalsChanged({ assignment, adjustments, dismissed = [] }: SavedClass): boolean {
  const paths = dismissalsFor(assignment.name, adjustments).map(({ path }) => path);
  return !isDeepStrictEqual(new Set(paths), new Set(dismissed));
}

/** Whether an adjustment has changed which upload counts or may count for the student, and `class` has not seen it. */
export function awaitsRegrade(
  { saved, adjustments }: Pick<TermRow, 'saved' | 'adjustments'>,
  lab: SavedClass,
): boolean {
  const { assignment, review } = lab;
  const student = saved.get(assignment.name);
  if (student?.work.score === 'missing' && haveDismissalsChanged(lab)) return true;
  const claim = prevailingAdjustment(adjustments.get(assignment.name) ?? [], 'upload');
  return review !== undefined && claim?.path !== student?.claim;
}

/**
 * A lab's grades as they should be recorded. One that awaits a regrade stays as it was, because a time of submission
 * that is recorded with the old upload would be taken to be that upload's.
 */
export function gradesToRecord({ rows, classes }: Term, saved: SavedClass): Recorded[] {
  const waiting = rows.filter((row) => awaitsRegrade(row, saved));
  const ids = new Set(waiting.map((row) => row.saved.get(saved.assignment.name)?.work.id));
  const recorded = recordedAt(recordPlaceIn(saved.out));
  return (classes.get(saved.out) ?? []).flatMap((it) =>
    ids.has(it.work.id) ? recorded.filter(({ work }) => work.id === it.work.id) : it,
  );
}

/** What to lock in order to record the term's grades. */
export const foldersOfTerm = ({ folders, course }: TermSource): string[] =>
  resultFolders(folders).flatMap((out) => foldersToLock({ course, out }));

/** The folders of the quizzes and exams among the results, and of any others that the course file counts. */
export function assessmentsOfTerm({ folders, course }: TermSource): string[] {
  const counted = course?.marks.map(({ file }) => dirname(file)) ?? [];
  const isAssessment = (folder: string) => Boolean(readRecords(folder)?.exam ?? readRecords(folder)?.quiz);
  return [...new Set([...assessmentFolders(folders), ...counted.filter(isAssessment)])];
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
