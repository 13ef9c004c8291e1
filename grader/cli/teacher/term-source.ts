/** Which results `gradebook`, `appeal` and `desk` work on. */
import { resolve } from 'node:path';
import { UsageError } from '../../grading/course/errors.ts';
import type { TermSource } from '../../teacher/class/gradebook/term.ts';
import { loadCourseFile } from '../../teacher/course/course-file.ts';

/** `typed`: folders, by default the course's results. `example`: a command that names one. Throws a UsageError. */
export function termSourceOf(typed: readonly string[], root: string, cwd: string, example: string): TermSource {
  const course = loadCourseFile(root);
  const folders = typed.length > 0 ? typed.map((it) => resolve(cwd, it)) : [course?.results ?? []].flat();
  if (folders.length === 0)
    throw new UsageError(`There is no course.yaml to say where the results are. Name their folders: ${example}`);
  return { folders, course, cwd, isTyped: typed.length > 0 };
}
