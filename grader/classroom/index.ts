/**
 * Classroom: a term around the grader. It hands the course out, collects and grades a class, and gives the results back. It never
 * prints. Main function: `runClass` (`class.ts`).
 *
 * - `handout/`: the students' copy. `contents.ts` says what it holds, `make.ts` makes it, `update.ts` brings it up to date.
 * - `submissions/`: from folders and archives to programs. A new platform's export is a layout in `layouts.ts`.
 * - `grading/`: `grade-class.ts` decides what must be graded; `graders.ts` does so here, `queue.ts` on other machines.
 * - `results/`: pure functions from reports to feedback, tables and other programs' formats; `folder.ts` writes them.
 * - `autograder.ts`: grading on Gradescope and the like. `similarity.ts`. `new-lab.ts` copies `example/`.
 */
export { autograderFiles, type Host, hostedRequest, hostedResults } from './autograder.ts';
export { type GradedClass, runClass } from './class.ts';
export { writeFiles, writeZip } from './files.ts';
export type { ClassProgress } from './grading/grade-class.ts';
export { defaultJobs, localGraders } from './grading/graders.ts';
export { earlierCopy, makeHandout } from './handout/make.ts';
export { type Change, undoUpdate, update } from './handout/update.ts';
export { newLab } from './new-lab.ts';
export { claimFolder } from './results/folder.ts';
export { diffLines, overviewLines, pointsOf, reviewLines, tableLines } from './results/tables.ts';
export { collect } from './submissions/collect.ts';

/** Loaded only for a queue: its packages take long. */
export const loadQueue = () => import('./grading/queue.ts');
