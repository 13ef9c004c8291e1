/** For tests of course folders: the course that `grader/docs/course-folder.md` describes. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { kitRoot } from '../../grading/loader/root.ts';

/** Adds the ABD register as the teacher's own lab 20, and the guide's course file, which changes lab 00's points. */
export function followGuide(root: string): void {
  for (const top of ['labs', 'solutions'])
    cpSync(join(kitRoot, 'grader/teacher/course/example', top, 'abd'), join(root, top, '20-abd'), { recursive: true });
  const guide = readFileSync(join(kitRoot, 'grader/docs/course-folder.md'), 'utf8');
  writeFileSync(join(root, 'course.yaml'), /```yaml\n(.*?)```/s.exec(guide)?.[1] ?? '');
}
