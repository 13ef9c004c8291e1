/** Makes a command wait for any other that is using the same results. */
import { readCourseKey } from '../../grading/loader/course-key.ts';
import { shownFrom } from '../../student/hand-in/files.ts';
import { exclusively } from '../../teacher/class/records/lock.ts';
import type { Context } from '../context.ts';
import { paragraph } from '../say.ts';

/** See `exclusively`. */
export function withFolders<T>(
  folders: () => readonly string[],
  context: Context,
  act: () => T | Promise<T>,
): Promise<T> {
  const { terminal, cwd, signal } = context;
  const onWait = (folder: string) =>
    terminal.err(paragraph(terminal, `Waiting for another command that is using ${shownFrom(cwd, folder)} …`));
  return exclusively(folders, { signal, onWait }, act);
}

/** The course's folder, if the command may have to create the course key there. Two commands must not both do that. */
export const folderForNewKey = (root: string, { env }: Context): string[] =>
  readCourseKey(root, env) === undefined ? [root] : [];
