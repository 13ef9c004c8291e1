/** Says how to mark a quiz or an exam, and how its marks reach the gradebook. */
import { join } from 'node:path';
import { isWithin, shownFrom } from '../../student/hand-in/files.ts';
import { MARKS_FILE } from '../../teacher/class/gradebook/marks.ts';
import { HOW_TO_COUNT, missingEntryFor } from '../../teacher/class/marking/assessment.ts';
import type { CourseFile } from '../../teacher/course/course-file.ts';
import { quoted } from '../../views/reports/commands.ts';
import { paragraph } from '../say.ts';
import type { Terminal } from '../terminal.ts';

interface Marked {
  readonly name: string;
  readonly folder: string;
  readonly course: CourseFile | undefined;
}

export function sayHowToMark({ folder, course }: Marked, cwd: string, terminal: Terminal): void {
  const isInCourse = course !== undefined && isWithin(course.results, folder);
  terminal.out(paragraph(terminal, `The desk saves your marks in ${shownFrom(cwd, join(folder, MARKS_FILE))}:`));
  terminal.out(`  npx lockstep desk${isInCourse ? '' : ` ${quoted(shownFrom(cwd, folder))}`}\n`);
}

export function sayHowMarksCount({ name, folder, course }: Marked, root: string, terminal: Terminal): void {
  const entry = missingEntryFor({ name, folder }, course, root);
  if (entry === undefined) terminal.out(paragraph(terminal, 'When the marks are in, run `npx lockstep gradebook`.'));
  else terminal.out(`${paragraph(terminal, HOW_TO_COUNT)}  ${entry}\n`);
}
