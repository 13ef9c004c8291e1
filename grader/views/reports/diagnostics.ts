/** Type errors and warnings. They never affect verdicts, but they often explain a failure. */

import type { TypeProblem, Warning } from '../../grading/diagnostics/type-checker.ts';
import type { Failure, GradeReport } from '../../grading/judge/report.ts';
import { folderOfLines } from './commands.ts';
import { entryLines, header } from './counterexample.ts';
import { type Entry, entry } from './entries.ts';
import { mayHaveRun, mayUseFile } from './executed.ts';
import { clip } from './layout.ts';
import { plural, type Style, sanitised } from './style.ts';

/** How many warnings go with a topic. More would push the failure off the screen. */
const WARNINGS_MAX = 2;
/** In columns. TypeScript spells out whole types. */
const TEXT_MAX = 120;

export const withWarnings = (report: GradeReport, warnings: readonly Warning[]): GradeReport =>
  warnings.length === 0 ? report : { ...report, warnings: [...warnings] };

type Place = Pick<Warning, 'file' | 'line'>;

const isAt = (it: Place, where: Place | null | undefined): boolean => it.file === where?.file && it.line === where.line;

/** These ask for an annotation or for narrowing, and say nothing about what the code does. */
const isFormality = ({ text }: TypeProblem): boolean =>
  /implicitly has|of type 'unknown'|[tT]ype '[^']*\bJson\b|on type '(never|\{\}|object)'/.test(text);

/** Most type errors are in code that works. These are not. */
const likelyBugs = [
  // A misspelt name, which is `undefined` at run time, or a misspelt string.
  /does not exist (on|in) type/,
  /^(Argument of type|Type) '"[^"]+"' is not assignable to (parameter of )?type '["A-Z]/,
  // A missing argument, `return` or `break`.
  /Expected \d.* arguments?, but got|must return a value|^Fallthrough case/,
  // A condition whose result is always the same.
  /have no overlap|will always return|is always (truthy|falsy)/,
];

const isLikelyBug = (error: TypeProblem): boolean =>
  !isFormality(error) && likelyBugs.some((it) => it.test(error.text));

/** These say why some code never runs: a `case` that cannot match, a misnamed handler, or a method that is replaced. */
const explainsDeadCode = ({ text }: TypeProblem): boolean =>
  /is not comparable to type '(?!never')|'override' modifier because it is not declared|^Duplicate function/.test(text);

/** Those in the file of `where` come first, and of those, the nearest. */
function nearestFirst<T extends Place>(all: readonly T[], where: Place | null | undefined): T[] {
  const distanceOf = ({ file, line }: T) => (file === where?.file ? Math.abs(line - where.line) : Number.MAX_VALUE);
  return all.toSorted((a, b) => distanceOf(a) - distanceOf(b));
}

export interface DiagnosticEntries {
  /** A section that goes before the failure, if a type error explains it. */
  readonly cause: Entry[];
  /** For the topic's own section: the warnings, and a type error that is likely to be a bug. */
  readonly others: Entry[];
}

/**
 * A type error counts as the cause only if the program threw at its line. Nothing is said about a line that the
 * failure's run does not execute, unless its error is the reason. `subject` is `untested` if no run established some
 * rule, and undefined if nothing has gone wrong yet.
 */
export function diagnosticEntries(
  report: GradeReport,
  typeErrors: readonly TypeProblem[],
  subject: Failure | 'untested' | undefined,
  style: Pick<Style, 'unicode' | 'ellipsis'>,
): DiagnosticEntries {
  const failure = subject === 'untested' ? undefined : subject;
  const where = failure?.where;
  const run = failure?.counterexample ?? { events: [] };
  const hasRun = (it: Place) => mayHaveRun(run, it);
  const warnings = nearestFirst((report.warnings ?? []).filter(hasRun), where);
  const others = warningEntries(warnings, WARNINGS_MAX, style);
  // A warning says more than a type error on the same line does.
  const errors = nearestFirst(sanitised(typeErrors, style.unicode), where).filter(
    (it) => !warnings.slice(0, WARNINGS_MAX).some((warning) => isAt(it, warning)),
  );
  const clippedText = ({ text }: TypeProblem) => clip(text, TEXT_MAX, style.ellipsis);
  const cause = errors.find((it) => failure?.verdict === 'threw' && isAt(it, where) && !isFormality(it));
  if (cause !== undefined)
    return {
      cause: [...entry.sentence('TypeScript', clippedText(cause), 'threw'), ...entry.source('Where', cause)],
      others,
    };
  if (subject === undefined) return { cause: [], others };
  const likely =
    errors.find((it) => isLikelyBug(it) && hasRun(it)) ??
    errors.find((it) => explainsDeadCode(it) && mayUseFile(run, it.file));
  return { cause: [], others: [...others, ...(likely ? entry.source('Type error', likely, clippedText(likely)) : [])] };
}

/** Spells out the first `most`, and names the lines of the others. */
function warningEntries(warnings: readonly Warning[], most: number, { ellipsis }: Pick<Style, 'ellipsis'>): Entry[] {
  const entries = warnings.slice(0, most).flatMap((it) => entry.source('Warning', it, it.message));
  const others = warnings.slice(most).map(({ file, line }) => `${file}:${line}`);
  if (others.length === 0) return entries;
  const text = `${plural(others.length, 'more warning')}: ${others.join(', ')}`;
  return [...entries, ...entry.sentence('', clip(text, TEXT_MAX, ellipsis))];
}

export const WARNINGS = 'Warnings, which cost nothing';

/**
 * The first `most` warnings apart from any topic, and then the type errors, after a blank line. Empty if there are
 * none.
 */
export function warningSection(
  given: GradeReport,
  style: Style,
  most = 1,
  typeErrors: readonly TypeProblem[] = [],
): string[] {
  const report = sanitised(given, style.unicode);
  const entries = [
    ...warningEntries(report.warnings ?? [], most, style),
    ...sanitised(typeErrors, style.unicode).flatMap((it) =>
      entry.source('Type error', it, clip(it.text, TEXT_MAX, style.ellipsis)),
    ),
  ];
  if (entries.length === 0) return [];
  return ['', header(WARNINGS, style), ...entryLines(entries, style, folderOfLines(report.lab.id, report.program))];
}
