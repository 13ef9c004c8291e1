/**
 * The part of the classroom that runs in the student copy. The copy contains only what this file imports, and students
 * install only the packages that those files need.
 */

export { writeFiles } from './files.ts';
export { hostedRequest, hostedResults } from './hosted.ts';
export { carryOut, planUndo, planUpdate } from './student-copy/update.ts';
