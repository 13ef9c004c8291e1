/**
 * Classroom: everything a teacher needs around the grader during a term. It distributes the course, collects and grades
 * a class, and returns the results. It never prints. Main function: `runClass` (`class.ts`).
 *
 * - `student-copy/`: `contents.ts` decides what the copy contains, `make.ts` builds it, and `update.ts` updates it.
 * - `open-uploads.ts` finds each student's program, and `open-class.ts` reads what else `class` needs.
 * - `roster/`: who is in the class, according to Moodle, Canvas or a CSV.
 * - `quiz/`: prints the questions that the judge makes from each student's program.
 * - `gradebook/`: turns points into grades, with the late policy and the adjustments; `term.ts` joins the labs, and
 *   `record.ts` guards the grades that have been given.
 * - `submissions/`: turns folders and archives into programs. To support a new export, add a layout to `layouts.ts`.
 * - `grading/`: `grade-class.ts` decides what to grade; `graders.ts` grades locally, `queue.ts` on other machines.
 * - `results/`: pure functions from reports to feedback, tables and other tools' formats; `folder.ts` writes them.
 * - `for-students.ts` is the entry for the commands that run in the student copy, which does not contain this file.
 * - `similarity/`: compares the programs with each other, with solutions/ and with earlier terms.
 * - `autograder.ts` grades on hosted platforms, and `new-lab.ts` copies `example/`.
 */

export {
  assignmentOf,
  type CourseFile,
  loadCourseFile,
  partsIn,
  scheduleOf,
  testedParts,
  today,
} from '../course-file/index.ts';
export { autograderFiles } from './autograder.ts';
export { type GradedClass, runClass } from './class.ts';
export { remove, shownFrom, writeFiles, writeZip } from './files.ts';
export { cellOf } from './gradebook/grade.ts';
export { type Released, releasedBy } from './gradebook/released.ts';
export { termOf, writeGradebook } from './gradebook/term.ts';
export type { ClassProgress } from './grading/grade-class.ts';
export { localGraders } from './grading/graders.ts';
export type { Platform } from './hosted.ts';
export { newLab } from './new-lab.ts';
export { type ClassOptions, type OpenClass, openClass } from './open-class.ts';
export { claimFolder } from './results/folder.ts';
export { diffLines, namesOf, overviewLines, pointsOf, reviewLines, tableLines } from './results/tables.ts';
export { accountWords } from './results/uploads.ts';
export { noteReleases } from './similarity/released.ts';
export { attemptsAt } from './student-copy/destination.ts';
export { earlierCopy, makeStudentCopy } from './student-copy/make.ts';
export type { Change, Plan } from './student-copy/update.ts';

/** Loaded on demand, because its packages are slow to load. */
export const loadQueue = () => import('./grading/queue.ts');
