/** A desk over a course in this process, without HTTP. */
import type { Line } from '../../web/desk/api.ts';
import { loadCourseFile } from '../course/course-file.ts';
import { Desk, type DeskOptions } from './desk.ts';

/** A command only returns its words. */
export const deskOptions = (root: string, patience = 60_000): DeskOptions => ({
  root,
  source() {
    const course = loadCourseFile(root);
    return { folders: [course?.results ?? root], course, cwd: root, isTyped: false };
  },
  title: () => 'A course',
  runCommand: async (words) => ({ command: words.join(' '), output: '', isOk: true }),
  patience,
});

export const deskAt = (root: string, patience?: number): Desk => new Desk(deskOptions(root, patience));

/** A student's page, as one tab has it. Each change is based on what the tab last saw. */
export function openTab(desk: Desk, id: string, lab = '00') {
  let page = desk.student({ id });
  const column = () => page.columns.find(({ title }) => title === `lab ${lab}`);
  const adjust = async (change: { add: Line } | { remove: number }) => {
    page = await desk.adjust({ lab, id, version: column()?.lab?.version ?? '', change });
    return column()?.cell;
  };
  return {
    column,
    /** Both return the new grade. */
    add: (kind: string, value: string, student = id) => adjust({ add: { student, kind, value, reason: 'Because' } }),
    undo: (nth: number) => adjust({ remove: nth }),
  };
}
