/** Type errors and warnings. They never affect verdicts, but they often explain a failure. */

import type { TypeProblem, Warning } from '../../grading/diagnostics/type-checker.ts';
import type { Failure, GradeReport } from '../../grading/judge/report.ts';
import { sourceFolder } from './commands.ts';
import { entryLines, header } from './counterexample.ts';
import { type Entry, entry } from './entries.ts';
import { clip } from './layout.ts';
import { plural, type Style, shown } from './style.ts';

/** How many warnings go with a topic. More would push the failure off the screen. */
const WARNINGS_MAX = 2;
/** In columns. TypeScript spells out whole types. */
const TEXT_MAX = 120;

export const withWarnings = (report: GradeReport, warnings: readonly Warning[]): GradeReport =>
  warnings.length === 0 ? report : { ...report, warnings: [...warnings] };

type Place = Pick<Warning, 'file' | 'line'>;

const isAt = (it: Place, where: Place | null | undefined): boolean => it.file === where?.file && it.line === where.line;

/** These ask for an annotation, and say nothing about what the code does. */
const isFormality = ({ text }: TypeProblem): boolean =>
  /implicitly has|of type 'unknown'|[tT]ype '[^']*\bJson\b/.test(text);

/** A misspelt name is `undefined` at run time, which can break anything. */
const isTypo = ({ text }: TypeProblem): boolean => /does not exist (on|in) type/.test(text);

/** Lower for an error that is more likely to be a bug. A value that may be missing usually is not. */
function rankOf(error: TypeProblem): number {
  if (isFormality(error)) return 3;
  if (isTypo(error)) return 0;
  return /is possibly '|\| (undefined|null)' is not assignable|Cannot find name/.test(error.text) ? 2 : 1;
}

/** Those in the file of `where` come first, and of those, the nearest. */
function nearestFirst<T extends Place>(all: readonly T[], where: Place | null | undefined): T[] {
  const distanceOf = ({ file, line }: T) => (file === where?.file ? Math.abs(line - where.line) : Number.MAX_VALUE);
  return all.toSorted((a, b) => distanceOf(a) - distanceOf(b));
}

export interface DiagnosticEntries {
  /** A section that goes before the failure, if a type error explains it. */
  readonly cause: Entry[];
  /** For the topic's own section: the warnings, and any other type error. */
  readonly others: Entry[];
}

/** A type error counts as the cause only if the program threw at its line. Elsewhere, it may never have run. */
export function diagnosticEntries(
  report: GradeReport,
  typeErrors: readonly TypeProblem[],
  failure: Failure | undefined,
  style: Pick<Style, 'unicode' | 'ellipsis'>,
): DiagnosticEntries {
  const where = failure?.where;
  const warnings = nearestFirst(report.warnings ?? [], where);
  const others = warningEntries(warnings, WARNINGS_MAX, style);
  // A warning says more than a type error on the same line does.
  const errors = nearestFirst(shown(typeErrors, style.unicode), where)
    .filter((it) => !warnings.slice(0, WARNINGS_MAX).some((warning) => isAt(it, warning)))
    .sort((a, b) => rankOf(a) - rankOf(b));
  const cause = errors.find((it) => failure?.verdict === 'threw' && isAt(it, where) && !isFormality(it));
  const error = cause ?? errors[0];
  if (error === undefined) return { cause: [], others };
  const more = errors.length === 1 ? '' : ` (and ${plural(errors.length - 1, 'more type error')})`;
  const text = clip(error.text, TEXT_MAX, style.ellipsis) + more;
  if (cause === undefined) return { cause: [], others: [...others, ...entry.source('Type error', error, text)] };
  return { cause: [...entry.sentence('TypeScript', text, 'threw'), ...entry.source('Where', error)], others };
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

/** The warnings apart from any topic, after a blank line. Empty if there are none. */
export function warningSection(given: GradeReport, style: Style, most = 1): string[] {
  if (given.warnings === undefined) return [];
  const report = shown(given, style.unicode);
  return [
    '',
    header(WARNINGS, style),
    ...entryLines(
      warningEntries(report.warnings ?? [], most, style),
      style,
      sourceFolder(report.lab.id, report.program),
    ),
  ];
}
