/** Type errors and warnings. They never affect verdicts, but they often explain a failure. */

import type { TypeProblem, Warning } from '../../grading/diagnostics/type-checker.ts';
import type { Failure, GradeReport } from '../../grading/judge/report.ts';
import { distinctBy } from '../diagram/kinds.ts';
import { folderOfLines, repeatCommand } from './commands.ts';
import { entryLines, header } from './counterexample.ts';
import { type Entry, entry } from './entries.ts';
import { listed, mayHaveRun, mayUseFile } from './executed.ts';
import { clip } from './layout.ts';
import { plural, type Style, sanitised } from './style.ts';
import { isUntouched } from './unstarted.ts';

/** How many warnings go with a topic. More would push the failure off the screen. */
const WARNINGS_MAX = 2;
/** In columns. TypeScript spells out whole types. */
const TEXT_MAX = 120;

export const withWarnings = (report: GradeReport, warnings: readonly Warning[]): GradeReport =>
  warnings.length === 0 ? report : { ...report, warnings: [...warnings] };

type Place = Pick<Warning, 'file' | 'line'>;

const isAt = (it: Place, where: Place | null | undefined): boolean => it.file === where?.file && it.line === where.line;

/** These ask for an annotation or for narrowing. Correct code has them too, so they explain no failure. */
const isFormality = ({ text, missingType }: TypeProblem): boolean =>
  missingType !== undefined ||
  /implicitly has|is possibly '|of type 'unknown'|[tT]ype '[^']*\bJson\b|on type '(never|\{\}|object)'/.test(text) ||
  /\| (null|undefined)' is not assignable/.test(text);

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

/**
 * The warnings for a topic, and a type error that is likely to be a bug. They follow what the run shows. Nothing is
 * said about a line that the failure's run does not execute, unless its error is the reason. `subject` is `untested` if
 * no run established some rule, and undefined if nothing has gone wrong yet.
 */
export function diagnosticEntries(
  report: GradeReport,
  typeErrors: readonly TypeProblem[],
  subject: Failure | 'untested' | undefined,
  style: Pick<Style, 'unicode' | 'ellipsis'>,
): Entry[] {
  if (subject === undefined) return foldedEntries(report, typeErrors, style);
  const failure = subject === 'untested' ? undefined : subject;
  const where = failure?.where;
  const run = failure?.counterexample ?? { events: [] };
  const hasRun = (it: Place) => mayHaveRun(run, it);
  const warnings = nearestFirst((report.warnings ?? []).filter(hasRun), where);
  const spelledOut = warnings.slice(0, WARNINGS_MAX);
  const more = warnings.slice(WARNINGS_MAX);
  // A warning says more than a type error on the same line does.
  const errors = nearestFirst(sanitised(typeErrors, style.unicode), where).filter(
    (it) => !spelledOut.some((warning) => isAt(it, warning)),
  );
  const likely =
    errors.find((it) => failure?.verdict === 'threw' && isAt(it, where) && !isFormality(it)) ??
    errors.find((it) => isLikelyBug(it) && hasRun(it)) ??
    errors.find((it) => explainsDeadCode(it) && mayUseFile(run, it.file));
  return [
    ...spelledOut.flatMap((it) => entry.source('Warning', it, it.message)),
    ...(more.length === 0
      ? []
      : entry.sentence('', `${plural(more.length, 'more warning')}: ${placeList(more, style)}`)),
    ...typeErrorEntries(likely, style),
  ];
}

const typeErrorEntries = (error: TypeProblem | undefined, { ellipsis }: Pick<Style, 'ellipsis'>): Entry[] =>
  error === undefined ? [] : entry.source('Type error', error, clip(error.text, TEXT_MAX, ellipsis));

const placeList = (places: readonly Place[], { ellipsis }: Pick<Style, 'ellipsis'>): string =>
  clip(places.map(({ file, line }) => `${file}:${line}`).join(', '), TEXT_MAX, ellipsis);

/**
 * While nothing fails, warnings are only mentioned. So that a student's first lines get some feedback even if the tests
 * still stop at the todo, their first type error is shown too. A skeleton has none.
 */
function foldedEntries(
  report: GradeReport,
  typeErrors: readonly TypeProblem[],
  style: Pick<Style, 'unicode' | 'ellipsis'>,
): Entry[] {
  const { warnings = [] } = report;
  const error = isUntouched(report) ? typeErrors.find((it) => !isFormality(it)) : undefined;
  const label = warnings.length === 1 ? 'Warning' : 'Warnings';
  const mention = `At ${placeList(warnings, style)}. No points are lost for that.`;
  return [
    ...typeErrorEntries(sanitised(error, style.unicode), style),
    ...(warnings.length === 0 ? [] : entry.sentence(label, mention)),
  ];
}

/** A blank line, `foldedEntries`, and the command that spells them all out. Empty if there are none. */
export function foldedWarningLines(given: GradeReport, typeErrors: readonly TypeProblem[], style: Style): string[] {
  const report = sanitised(given, style.unicode);
  const entries = foldedEntries(report, typeErrors, style);
  if (entries.length === 0) return [];
  const command = entry.command('', repeatCommand(report, '--verbose'));
  return ['', ...entryLines([...entries, ...command], style, folderOfLines(report.lab.id, report.program))];
}

export const WARNINGS = 'Warnings, which cost nothing';

/** How many lines a remark names. */
const LINES_MAX = 6;

/**
 * Every warning, and then every type error, with one entry for each cause: a missing type, or else the same words in
 * the same file.
 */
export function remarkEntries(
  { warnings = [] }: GradeReport,
  typeErrors: readonly TypeProblem[],
  { ellipsis }: Pick<Style, 'ellipsis'>,
): Entry[] {
  const all = [
    ...warnings.map((it) => ({ label: 'Warning', place: it, line: it.line, text: it.message })),
    ...typeErrors.map(({ file, line, column, text, missingType: missing }) =>
      missing === undefined
        ? { label: 'Type error', place: { file, line, column }, line, text: clip(text, TEXT_MAX, ellipsis) }
        : {
            label: 'Missing type',
            place: { file, line: missing.line, column: missing.column },
            line,
            text: missing.advice,
          },
    ),
  ];
  const keyOf = ({ place, text }: (typeof all)[number]) => `${place.file} ${text}`;
  return distinctBy(all, keyOf).flatMap((first) => {
    const { label, place, text } = first;
    const lines = new Set(all.filter((it) => keyOf(it) === keyOf(first)).map(({ line }) => line));
    const others = [...lines].filter((line) => line !== place.line).map(String);
    if (others.length === 0) return entry.source(label, place, text);
    return entry.source(
      label,
      place,
      `${text} This also concerns ${others.length === 1 ? 'line' : 'lines'} ${listed(others, LINES_MAX)}.`,
    );
  });
}

/** A blank line, and all of `remarkEntries`. Empty if there are none. */
export function warningSection(given: GradeReport, typeErrors: readonly TypeProblem[], style: Style): string[] {
  const report = sanitised(given, style.unicode);
  const entries = remarkEntries(report, sanitised(typeErrors, style.unicode), style);
  if (entries.length === 0) return [];
  return ['', header(WARNINGS, style), ...entryLines(entries, style, folderOfLines(report.lab.id, report.program))];
}
