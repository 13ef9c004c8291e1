/** Returns the course key, creating one if the course has never had one. */

import { UsageError } from '../../grading/course/errors.ts';
import { howToMakeOne, KEY_FILE, makeCourseKey, readCourseKey } from '../../grading/loader/course-key.ts';
import { shownFrom } from '../../student/hand-in/files.ts';
import { resultFolders } from '../../teacher/class/gradebook/saved.ts';
import { readRecords } from '../../teacher/class/records/store.ts';
import { loadCourseFile } from '../../teacher/course/course-file.ts';
import type { Context } from '../context.ts';
import { paragraph } from '../say.ts';

/** Throws a UsageError if the key is gone, but was used in the course's results or in one of these `folders`. */
export function courseKey(root: string, { env, terminal, cwd }: Context, folders: readonly string[] = []): string {
  const known = readCourseKey(root, env);
  if (known !== undefined) return known;
  const results = loadCourseFile(root)?.results;
  const used = [...folders, ...resultFolders(results === undefined ? [] : [results])].find((folder) => {
    const { grading, quiz, exam } = readRecords(folder) ?? {};
    return grading !== undefined || quiz !== undefined || exam !== undefined;
  });
  if (used !== undefined)
    throw new UsageError(
      `${KEY_FILE} is missing or empty, but ${shownFrom(cwd, used)} was made with a course key. Git ignores that ` +
        'file, so a new clone lacks it. Copy it from your backup or a colleague, or set LOCKSTEP_KEY. If the key ' +
        `is lost, save a new one in ${KEY_FILE}; the recorded grades stay. ${howToMakeOne}`,
    );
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
