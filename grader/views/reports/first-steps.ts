/** The report on a program that `isUntouched`. It says only what to do first, and where. */

import { widthOf } from '../../engine/trace/text.ts';
import type { Failure, GradeReport } from '../../grading/judge/report.ts';
import { hintCommand, lessonPath, playCommand, shortLab } from './commands.ts';
import { hang, leftAndRight, padEnd } from './layout.ts';
import type { Style } from './style.ts';
import { heading, partName } from './summary.ts';
import { todoPlace, todoText } from './unstarted.ts';

export function firstSteps(report: GradeReport, style: Style): string[] {
  const { ink } = style;
  const lines = [heading(report, style), ''];
  for (const part of report.parts.filter((part) => part.properties.length > 0)) {
    const line = leftAndRight(`  ${partName(part, style)}`, `0 of ${part.of}`, style.width, style.ellipsis);
    lines.push(`${ink.cyan(style.mark('todo'))}${line.slice(1)}`);
  }
  lines.push(
    '',
    ...hang('', 'Your code goes in place of each todo. Start here:', style.width),
    '',
    ...steps(report, style),
  );
  return lines;
}

type Todo = Pick<Failure, 'part' | 'where' | 'because'>;

/** Code that was carried over from an earlier lab does not call the first step's method yet. */
function firstTodo({ nextSteps: [step] = [], failures }: GradeReport): Todo | undefined {
  if (step?.failure.verdict === 'todo') return step.failure;
  const [todo] = step?.todos ?? [];
  if (step !== undefined && todo !== undefined) return { part: step.part, where: todo, because: todo.text };
  return failures.find(({ verdict }) => verdict === 'todo');
}

function steps(report: GradeReport, style: Style): string[] {
  const first = firstTodo(report);
  if (first === undefined) return [];
  const run = `npx lockstep grade ${shortLab(report.lab.id)} --part ${first.part}`;
  const watch = `npx lockstep watch ${shortLab(report.lab.id)}`;
  const orWatch = `${' '.repeat(13)}${style.ink.dim('or, to grade every time you save:')} ${style.ink.cyan(watch)}`;
  return [
    step('1.', 'Read', lessonPath(report.lab.id), style),
    ...write(report, first, style),
    step('3.', 'Run', run, style),
    orWatch,
    step('4.', 'Play', playCommand(report.lab.id), style),
    `${' '.repeat(13)}${style.ink.dim('to see your program run, or try a challenge')}`,
    step('  ', 'Stuck?', hintCommand(report.lab.id, report.nextSteps?.[0]?.id ?? first.part), style),
  ];
}

const step = (number: string, verb: string, text: string, style: Style): string =>
  `  ${number} ${padEnd(verb, 6)}  ${style.ink.cyan(text)}`;

function write(report: GradeReport, first: Todo, style: Style): string[] {
  const lead = ' '.repeat(13);
  const what = todoText(first.because);
  return [
    // A skeleton cannot name this command itself, because the lab's page shows the same todo.
    what.includes('First carry over')
      ? step('2.', 'Run', `npx lockstep start ${shortLab(report.lab.id)}`, style)
      : step('2.', 'Write', todoPlace(report, first), style),
    ...hang(lead, what, style.width).map(
      (line) => line.slice(0, widthOf(lead)) + style.ink.dim(line.slice(lead.length)),
    ),
  ];
}
