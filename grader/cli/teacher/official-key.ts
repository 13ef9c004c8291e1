/** Returns the course key, creating one if there is none. */
import { KEY_FILE, makeCourseKey, readCourseKey } from '../../grading/loader/course-key.ts';
import type { Context } from '../context.ts';
import { paragraph } from '../say.ts';

export function courseKey(root: string, { env, terminal }: Context): string {
  const known = readCourseKey(root, env);
  if (known !== undefined) return known;
  const key = makeCourseKey(root);
  terminal.err(
    paragraph(
      terminal,
      `Official seeds are derived from a secret key, which has been saved in ${KEY_FILE}. ` +
        'Back it up and share it with your assistants: regrading with a different key may give different points.',
    ),
  );
  return key;
}
