/** Works out the overview from the teacher's own files. `handout` records it in the student copy. */
import type { Overview } from '../../grading/loader/student-copy.ts';
import { loadCourseFile } from '../../teacher/course/course-file.ts';
import { formatTime } from '../../teacher/course/time.ts';
import { courseTitle } from '../../teacher/site/course-title.ts';

/** Throws a UsageError if the course file has mistakes. */
export function overviewOf(root: string, course = loadCourseFile(root)): Overview {
  const deadlines = (course?.assignments ?? []).flatMap(({ lab, parts, due }) =>
    due === undefined ? [] : { lab: lab.id, parts: parts ?? lab.parts.map(({ id }) => id), due: formatTime(due) },
  );
  return { title: courseTitle(root, course), timeZone: course?.timeZone, deadlines };
}
