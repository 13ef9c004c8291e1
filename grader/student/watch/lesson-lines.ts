/** Formats the steps and hints of a lesson for a terminal. */
import type { Hints } from '../../grading/course/hints.ts';
import type { Lesson } from '../../grading/course/lesson.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import { folderOfLines, lessonPath } from '../../views/reports/commands.ts';
import { entryLines, labelled } from '../../views/reports/counterexample.ts';
import { entry } from '../../views/reports/entries.ts';
import { hang } from '../../views/reports/layout.ts';
import { workEntries } from '../../views/reports/next-step.ts';
import { type Style, sanitised } from '../../views/reports/style.ts';
import { stepHeader } from '../../views/reports/topic-lines.ts';
import type { Topic } from '../../views/reports/topics.ts';
import { markdownLines } from './markdown-lines.ts';

/** `level` counts from 1. */
export function hintLines(lead: string, { texts, step }: Hints, level: number, lab: string, style: Style): string[] {
  const text = texts[level - 1] ?? '';
  return step === undefined
    ? hang(lead, sanitised(text, style.unicode), style.width)
    : markdownLines(lead, text, lab, style);
}

/** Where to write the step, and its text. The first step of a part starts with the part's introduction. */
export function stepLines(
  report: GradeReport,
  topic: Extract<Topic, { kind: 'next-step' }>,
  lesson: Lesson,
  style: Style,
): string[] {
  const lab = report.lab.id;
  const step = sanitised(topic.step, style.unicode);
  const { text = '', uses = [] } = lesson.steps.find(({ id }) => id === step.id) ?? {};
  const part = step.done.length === 0 ? lesson.parts.find(({ id }) => id === step.part) : undefined;
  const paragraphs = [part?.introduction ?? '', text];
  if (uses.length > 0) paragraphs.push(`Uses: ${uses.map((name) => `\`${name}\``).join(', ')}`);
  const entries = [...workEntries(step), ...entry.document('Lesson', lessonPath(lab))];
  return [
    stepHeader(topic, style),
    ...labelled(`Step ${step.id}`, step.title, style),
    ...entryLines(entries, style, folderOfLines(lab, report.program)),
    '',
    ...markdownLines('  ', paragraphs.join('\n\n'), lab, style),
  ];
}
