/**
 * Course folders: a teacher's repository that has the kit as a dependency. `init.ts` creates one. Before each command,
 * `install.ts` copies in the kit's labs and chapters that course.yaml lists, so that the rest of Lockstep sees a single
 * tree. Main function: `installCourse`.
 */
export { initCourse } from './init.ts';
export { adopt, installCourse } from './install.ts';
