/** Type errors never affect verdicts, because the program runs without its types, but they often explain a failure. */
import type { Failure, GradeReport, TypeProblem } from '#grading';
import { command, header, labelled } from './counterexample.ts';
import { clip } from './layout.ts';
import { plural, type Style, shown, standingOf } from './style.ts';

/** A misspelt name is `undefined` at run time, which can break anything. */
const isTypo = ({ text }: TypeProblem): boolean => /does not exist (on|in) type|Cannot find name/.test(text);

/** Whether type errors could explain anything in the report. A Todo and a file that cannot run explain themselves. */
export const mayHaveTypeErrors = ({ problems, failures, parts }: GradeReport): boolean =>
  problems.length === 0 &&
  (failures.length === 0
    ? parts.some(({ bonus, properties }) => !bonus && properties.some((it) => standingOf(it) === 'not-established'))
    : failures.some(({ verdict }) => verdict !== 'todo'));

export interface TypeErrorSection {
  /** Whether it goes before the failure, as its probable cause. */
  readonly isCause: boolean;
  /** Empty if there are no type errors. */
  readonly lines: readonly string[];
}

/** Shows the error that most likely explains the failure, and counts the others. `folder`: where their files are. */
export function typeErrorSection(
  errors: readonly TypeProblem[],
  failure: Failure | undefined,
  folder: string,
  style: Style,
): TypeErrorSection {
  const where = failure?.where;
  const isThere = (it: TypeProblem) => it.file === where?.file && it.line === where.line;
  const error =
    errors.find(isThere) ?? errors.find(isTypo) ?? errors.find((it) => it.file === where?.file) ?? errors[0];
  if (error === undefined) return { isCause: false, lines: [] };
  const isCause = isTypo(error) || failure?.verdict === 'threw';
  const { file, line, column, text } = shown(error, style.unicode);
  const more = errors.length === 1 ? '' : ` (and ${plural(errors.length - 1, 'more type error')})`;
  const lines = [
    header(
      `Type error ${style.dot} ${isCause ? 'fix this first' : 'it costs no points, but may explain a failure'}`,
      style,
    ),
    ...labelled('TypeScript', clip(text, textMax, style.ellipsis) + more, style, isCause ? 'threw' : undefined),
    ...command('Where', `${folder}/${file}:${line}:${column}`, style),
  ];
  return { isCause, lines };
}

/** In columns. TypeScript spells out whole types. */
const textMax = 160;
