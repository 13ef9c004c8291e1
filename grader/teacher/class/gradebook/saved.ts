/** What `class` saves about each student's work, so that the grades can be worked out again without the uploads. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { UsageError } from '../../../grading/course/errors.ts';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import { shownFrom } from '../../../student/hand-in/files.ts';
import { type Assignment, assignmentOf } from '../../course/assignments.ts';
import type { CourseFile } from '../../course/course-file.ts';
import { COURSE_FILE } from '../../course/entries.ts';
import type { Table } from '../csv.ts';
import { hashOf } from '../grading/version.ts';
import type { Saved, SavedStudent } from '../records/records.ts';
import { readRecords } from '../records/store.ts';
import { namesIn } from '../records/traces.ts';
import { rememberedIn } from '../results/folder.ts';
import { EDITED } from '../results/own-files.ts';
import { ADJUSTMENTS, type Adjustment } from './adjustments.ts';
import type { Grade, Work } from './grade.ts';
import { type Terms, termsOf } from './lateness.ts';
import { parseAdjustments, readAdjustments } from './read-adjustments.ts';

/** A hash of all that a student is told about a grade. It shows when their feedback has become stale. */
export const gradeHash = ({ status, points, bonus, notes }: Grade): string => hashOf([status, points, bonus, notes]);

/** `more`: further fields for each of `all`. */
export const savedOf = (
  lab: Omit<Saved, 'students'>,
  all: readonly { work: Work; grade: Grade }[],
  more: readonly Partial<SavedStudent>[] = [],
): Saved => ({
  ...lab,
  students: all.map(({ work, grade }, nth) => ({ work, told: gradeHash(grade), ...more[nth] })),
});

/** Where the adjustments are, unless the teacher has chosen another file. `out`: a lab's folder of results. */
export const adjustmentsIn = (out: string, course: CourseFile | undefined): string =>
  join(course?.results ?? out, ADJUSTMENTS);

/** The one that `class` last read for this lab. */
export function adjustmentsFileOf(out: string, course: CourseFile | undefined): string {
  const chosen = rememberedIn(out).adjustments;
  return chosen ? resolve(out, chosen) : adjustmentsIn(out, course);
}

/** Saved work, with the terms and the adjustments as they are now. */
export interface SavedClass extends Saved {
  readonly out: string;
  readonly assignment: Assignment;
  readonly terms: Terms;
  readonly adjustments: readonly Adjustment[];
  /** It may not exist yet. */
  readonly adjustmentsFile: string;
  /** The paths of its roster and its adjustments. */
  readonly inputs: readonly string[];
}

/** The folders of results that are among these absolute paths, or up to two levels below them. */
export const resultFolders = (folders: readonly string[]): string[] =>
  recordFolders(folders).filter((it) => readRecords(it)?.grading !== undefined);

/** The same for the folders of quizzes and exams. */
export const assessmentFolders = (folders: readonly string[]): string[] =>
  recordFolders(folders).filter((it) => readRecords(it)?.grading === undefined);

const recordFolders = (folders: readonly string[]): string[] => [...new Set(folders.flatMap((it) => resultsIn(it, 2)))];

function resultsIn(folder: string, depth: number): string[] {
  const { grading, quiz, exam } = readRecords(folder) ?? {};
  if ((grading ?? quiz ?? exam) !== undefined) return [folder];
  const inner =
    depth === 0 ? [] : namesIn(folder).filter((name) => name !== EDITED && !/^(\.|node_modules$)/.test(name));
  return inner.flatMap((name) => resultsIn(join(folder, name), depth - 1));
}

/** Undefined if the grading in that folder of results has never finished. */
export const savedIn = (out: string): Saved | undefined => readRecords(out)?.work;

export const isSavedFor = ({ lab, parts }: Assignment, saved: Saved | undefined): boolean =>
  lab.id === saved?.lab && String(parts) === String(saved.parts);

/** What a file of adjustments would contain after an edit. */
export interface EditedFile {
  readonly file: string;
  readonly table: Table;
}

/** Sorted by name, and without the labs that the course file does not list. Throws a UsageError. */
export function savedClasses(
  outs: readonly string[],
  course: CourseFile | undefined,
  cwd: string,
  edited?: EditedFile,
): SavedClass[] {
  const found: SavedClass[] = [];
  for (const out of outs) {
    const shown = shownFrom(cwd, out);
    const saved = savedIn(out);
    if (saved === undefined)
      throw new UsageError(`The grading in ${shown} did not finish. Run \`class\` again to complete it.`);
    const listed = course?.assignments ?? [assignmentOf(loadManifest(saved.lab), undefined)];
    if (!listed.some(({ lab }) => lab.id === saved.lab)) continue;
    const assignment = listed.find((it) => isSavedFor(it, saved));
    if (assignment === undefined)
      throw new UsageError(
        `Lab ${saved.lab.slice(0, 2)} was graded on different parts from those in ${COURSE_FILE}. ` +
          `Run \`class\` again. If you have split the lab since, move ${shown} away.`,
      );
    const other = found.find((it) => it.assignment.name === assignment.name);
    if (other !== undefined)
      throw new UsageError(
        `Lab ${assignment.name} has results in both ${shownFrom(cwd, other.out)} and ${shown}. ` +
          'Move one away, or name the folders to use.',
      );
    const { adjustments: chosen, roster, due } = rememberedIn(out);
    const file = adjustmentsFileOf(out, course);
    const typed = { [assignment.name]: due };
    const onDisk = () => (chosen || existsSync(file) ? readAdjustments(file, shownFrom(cwd, file), course, typed) : []);
    const adjustments = file === edited?.file ? parseAdjustments(edited.table, course, typed) : onDisk();
    const inputs = roster ? [file, resolve(out, roster)] : [file];
    const terms = termsOf(assignment, course, due);
    found.push({ ...saved, out, assignment, terms, adjustments, adjustmentsFile: file, inputs });
  }
  return found.sort((a, b) => (a.assignment.name < b.assignment.name ? -1 : 1));
}
