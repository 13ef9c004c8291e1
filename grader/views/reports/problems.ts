/**
 * Formats the problems that keep a program from running: the location, the source line with a caret, what is wrong and
 * how to fix it.
 */
import { listOf } from '../../engine/trace/text.ts';
import type { GradeReport, PartResult } from '../../grading/judge/report.ts';
import type { Problem } from '../../grading/loader/program.ts';
import { placeText } from './entries.ts';
import { hang } from './layout.ts';
import { plainPage, plural, type Style, sanitised, styleOf, type TextOptions } from './style.ts';

const shownMax = 5;

/** `folder` is the prefix for file names ("labs/01-lamport-clock"), or '' if none is needed. */
export const renderProblems = (problems: readonly Problem[], folder = '', options: TextOptions = plainPage): string =>
  `${problemSection(inSourceOrder(problems), 'The program cannot run yet', folder, options)
    .map((line) => line.trimEnd())
    .join('\n')}\n`;

export const cannotRunWords = ({ tests }: GradeReport): string =>
  `${tests.every((test) => test.verdict === 'rejected') ? 'The' : 'Part of the'} program cannot run yet`;

const inSourceOrder = (problems: readonly Problem[]): Problem[] =>
  problems.toSorted((a, b) => {
    if (a.file !== b.file) return a.file < b.file ? -1 : 1;
    return a.line - b.line || a.column - b.column;
  });

export const partsThatCannotRun = ({ parts, tests }: Pick<GradeReport, 'parts' | 'tests'>): PartResult[] =>
  parts.filter(({ id }) => tests.some(({ part, verdict }) => part === id && verdict === 'rejected'));

/** The tests that cannot run, apart from those of bonus parts, unless nothing else was graded. */
function blockedTests({ parts, tests }: GradeReport): GradeReport['tests'] {
  const required = parts.filter(({ bonus }) => !bonus).map(({ id }) => id);
  return tests.filter(
    ({ part, verdict }) => verdict === 'rejected' && (required.length === 0 || required.includes(part)),
  );
}

/** Whether the problems cost required points. Otherwise, they must not displace a failure that does. */
export const isBlocked = (report: GradeReport): boolean =>
  report.problems.length > 0 && blockedTests(report).length > 0;

/**
 * Whether the problems are all that there is to show. The score of code that does not compile means nothing to its
 * author. But an official report, or one on somebody else's folder, has to explain its points.
 */
export const showsOnlyProblems = (report: GradeReport): boolean =>
  isBlocked(report) && report.program === 'handed in' && report.seeds.kind !== 'official';

/** See `missingFile` in `grading/loader/program.ts`. */
const isMissing = ({ line, text }: Problem): boolean => line === 0 && text.endsWith('` is missing');

/** Whether the only problem is that files are missing which no required test needs. One line says enough about that. */
export const lacksOnlyOptionalFiles = (report: GradeReport): boolean =>
  !isBlocked(report) && report.problems.every(isMissing);

/** In source order, but the files that cost required points come first, and of the others, missing ones come last. */
export function problemsOf(report: GradeReport): Problem[] {
  const reasons = blockedTests(report).map(({ because }) => because ?? '');
  const rankOf = (it: Problem) => {
    if (reasons.some((reason) => reason.startsWith(`${it.file}:`))) return 0;
    return isMissing(it) ? 2 : 1;
  };
  return inSourceOrder(report.problems).sort((a, b) => rankOf(a) - rankOf(b));
}

/** One line about problems that cost no required points. Undefined if there are none, or if some do. */
export function sideProblemWords(report: GradeReport): string | undefined {
  const problems = problemsOf(report);
  const [first] = problems;
  if (first === undefined || isBlocked(report)) return undefined;
  const ids = partsThatCannotRun(report).map(({ id }) => id);
  const effect =
    ids.length === 0 ? 'Another problem' : `Bonus ${ids.length === 1 ? 'part' : 'parts'} ${listOf(ids)} cannot run`;
  if (isMissing(first))
    return `${effect}: ${listOf(problems.map(({ file }) => file))} ${problems.length === 1 ? 'is' : 'are'} missing.`;
  return `${effect}: ${placeText({ file: first.file, line: first.line }, '')}: ${first.text}.`;
}

/** `problems`: in the order in which to show them. */
export function problemSection(
  problems: readonly Problem[],
  title: string,
  folder: string,
  options: TextOptions,
): string[] {
  const style = styleOf(options);
  const lines = [style.ink.bold(`${title}: ${plural(problems.length, 'problem')} in its source.`)];
  for (const problem of problems.slice(0, shownMax))
    lines.push('', ...problemLines(sanitised(tabless(problem), options.unicode), folder, style));
  if (problems.length > shownMax)
    lines.push('', `... and ${problems.length - shownMax} more. Fix the ones above first.`);
  return lines;
}

// A tab would misalign the caret.
const tabless = (problem: Problem): Problem => ({ ...problem, source: problem.source.replace(/\t/g, ' ') });

function problemLines(problem: Problem, folder: string, style: Style): string[] {
  const { ink } = style;
  return [
    ink.bold(placeText(problem, folder)),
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
