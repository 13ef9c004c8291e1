/** Says how the marks of a quiz or an exam reach the gradebook. */
import { join, relative } from 'node:path';
import type { CourseFile } from '../../teacher/course/course-file.ts';
import { paragraph } from '../say.ts';
import type { Terminal } from '../terminal.ts';

interface Marked {
  readonly name: string;
  readonly folder: string;
  readonly course: CourseFile | undefined;
}

export function sayHowMarksCount({ name, folder, course }: Marked, root: string, terminal: Terminal): void {
  const say = (text: string) => terminal.out(paragraph(terminal, text));
  const file = join(folder, 'marks.csv');
  if (course?.marks.some((it) => it.file === file)) say('When the marks are in, run `npx lockstep gradebook`.');
  else {
    const path = JSON.stringify(relative(root, file).replaceAll('\\', '/'));
    say('To count the marks, add this under "marks:" in course.yaml, with a weight of your choice:');
    terminal.out(`  - { name: ${name}, weight: 5, file: ${path} }\n`);
  }
}
