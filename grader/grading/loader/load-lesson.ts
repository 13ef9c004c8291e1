/** Reads a lab's lesson for the terminal. */
import { join } from 'node:path';
import { type Lesson, parseLesson } from '../course/lesson.ts';
import { readText } from './read-text.ts';
import { courseRoot } from './root.ts';

/** A lesson that cannot be read is empty, because grading does not need it. */
export function loadLesson(lab: string, root: string = courseRoot): Lesson {
  const file = readText(join(root, 'labs', lab, 'README.md'));
  return parseLesson(file.kind === 'text' ? file.text : '', 'terminal');
}
