/**
 * Formats the problems that keep a program from running: the location, the source line with a caret, what is wrong and
 * how to fix it.
 */
import type { GradeReport } from '../../grading/judge/report.ts';
import type { Problem } from '../../grading/loader/program.ts';
import { hang } from './layout.ts';
import { plainPage, plural, type Style, sanitised, styleOf, type TextOptions } from './style.ts';

const shownMax = 5;

/** `folder` is the prefix for file names ("labs/01-lamport-clock"), or '' if none is needed. */
export const renderProblems = (problems: readonly Problem[], folder = '', options: TextOptions = plainPage): string =>
  `${problemSection(problems, 'The program cannot run yet', folder, options)
    .map((line) => line.trimEnd())
    .join('\n')}\n`;

export const cannotRunWords = ({ tests }: GradeReport): string =>
  `${tests.every((test) => test.verdict === 'rejected') ? 'The' : 'Part of the'} program cannot run yet`;

export const inSourceOrder = (problems: readonly Problem[]): Problem[] =>
  problems.toSorted((a, b) => {
    if (a.file !== b.file) return a.file < b.file ? -1 : 1;
    return a.line - b.line || a.column - b.column;
  });

export function problemSection(
  problems: readonly Problem[],
  title: string,
  folder: string,
  options: TextOptions,
): string[] {
  const style = styleOf(options);
  const sorted = inSourceOrder(problems);
  const lines = [style.ink.bold(`${title}: ${plural(problems.length, 'problem')} in its source.`)];
  for (const problem of sorted.slice(0, shownMax))
    lines.push('', ...problemLines(sanitised(tabless(problem), options.unicode), folder, style));
  if (sorted.length > shownMax) lines.push('', `... and ${sorted.length - shownMax} more. Fix the ones above first.`);
  return lines;
}

// A tab would misalign the caret.
const tabless = (problem: Problem): Problem => ({ ...problem, source: problem.source.replace(/\t/g, ' ') });

function problemLines(problem: Problem, folder: string, style: Style): string[] {
  const { ink } = style;
  const place = problem.line === 0 ? '' : `:${problem.line}${problem.column === 0 ? '' : `:${problem.column}`}`;
  return [
    ink.bold(`${folder === '' ? '' : `${folder}/`}${problem.file}${place}`),
    ...(problem.source === '' ? [] : sourceLines(problem, style)),
    ...hang('  ', problem.text, style.width).map((line) => ink.red(line)),
    ...hang('  Fix: ', problem.fix, style.width),
  ];
}

/** The source line with a caret under the column. A line wider than the terminal is scrolled to the left. */
function sourceLines(problem: Problem, style: Style): string[] {
  const gutter = `  ${problem.line} ${style.unicode ? '│' : '|'} `;
  const room = style.width - gutter.length;
  const source = problem.source.trimEnd();
  const column = Math.max(0, problem.column - 1);
  const from = source.length <= room ? 0 : Math.max(0, Math.min(column - Math.floor(room / 2), source.length - room));
  const line = `${style.ink.dim(gutter)}${source.slice(from, from + room)}`;
  if (problem.column === 0) return [line];
  return [line, `${' '.repeat(gutter.length + column - from)}${style.ink.red('^')}`];
}
