/** Loads a chapter's file whose code becomes part of the site. */
import { CourseError } from '../../grading/course/errors.ts';
import { bundleCourse } from '../../grading/loader/course-modules.ts';
import { dependenciesOf } from '../../grading/loader/imports.ts';
import { readSource } from './sources.ts';

/** The exports of the file as it is now. Throws a CourseError, or whatever the file throws. */
export async function loadPublished(root: string, file: string) {
  // The published code is minified, so the scan for leaks would not recognise a solution in it.
  const { files } = dependenciesOf([file], (path) => (path.startsWith('grader/') ? undefined : readSource(root, path)));
  const secret = [...files.keys()].find((path) => path.startsWith('solutions/'));
  if (secret !== undefined) throw new CourseError(`Students get this file's code, so it must not import ${secret}.`);
  const { load } = await bundleCourse([file], root, { figure: () => import('#figure') });
  return load(file);
}
