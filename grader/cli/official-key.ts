/** The course key, for the commands that make one if there is none. */
import { KEY_FILE, makeCourseKey, readCourseKey } from '../course/course-key.ts';
import type { Context } from './context.ts';
import { paragraph } from './say.ts';

export function courseKey(root: string, { env, terminal }: Context): string {
  const known = readCourseKey(root, env);
  if (known !== undefined) return known;
  const key = makeCourseKey(root);
  terminal.err(
    paragraph(
      terminal,
      `The seeds that count are drawn from a secret, which is now in ${KEY_FILE}. Keep a copy, and give it to your assistants: with another key a regrading may give other points.`,
    ),
  );
  return key;
}
