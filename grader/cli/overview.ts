/** The course's title and deadlines, in either kind of copy. */
import { type Overview, readRecord } from '../grading/loader/student-copy.ts';
import type { Context } from './context.ts';

/** Undefined in a student copy from version 1.0. Throws a UsageError if the course file has mistakes. */
export async function readOverview(context: Context): Promise<Overview | undefined> {
  const { root } = await context.course();
  if (context.isStudentCopy) return readRecord(root)?.overview;
  // The student copy lacks this file. `load.mjs` allows that only for paths that start with ./teacher/.
  const { overviewOf } = await import('./teacher/overview.ts');
  return overviewOf(root);
}
