/**
 * The public program of a challenge that can be fixed. In its main file, the comments `excerpt:start` and `excerpt:end`
 * surround the lines that the page shows, and `flaw:start` and `flaw:end` those among them that the player can replace.
 */
import type { BuildInput } from '../../../grading/compiler/build-program.ts';
import type { BuiltProgram } from '../../../grading/compiler/program.ts';
import { CourseError } from '../../../grading/course/errors.ts';

/** JSON data. Paths start at the course's root. */
export interface FlawedProgram {
  /** The file with the marked lines. */
  readonly main: string;
  /** The names of the classes that it exports for the challenge's nodes. */
  readonly classes: readonly string[];
  /** Path → text. */
  readonly files: { readonly [path: string]: string };
}

/** The lines that the page shows, without their common indentation. */
export interface Excerpt {
  readonly before: readonly string[];
  readonly flawed: readonly string[];
  readonly after: readonly string[];
}

/** Lines of a file, counted from 1. `to` is the last one. */
export interface LineRange {
  readonly file: string;
  readonly from: number;
  readonly to: number;
}

/** A built program, and where its flawed lines are, or those that have replaced them. */
export interface MarkedProgram {
  readonly built: BuiltProgram;
  readonly lines: LineRange;
}

/** More would not fit beside the stage. */
const EXCERPT_LINES_MAX = 14;
/** Stands for the code between two parts of an excerpt. */
const GAP = '// …';

const markerIn = (line: string) => /^\s*\/\/ ((?:excerpt|flaw):(?:start|end))\s*$/.exec(line)?.[1];
const linesOf = ({ main, files }: FlawedProgram): string[] => (files[main] ?? '').split(/\r?\n/);
export const indentOf = (line: string): number => line.length - line.trimStart().length;

/** Removes the indentation that all these lines have. */
export function dedented(lines: readonly string[]): string[] {
  const indent = Math.min(...lines.filter((it) => it.trim() !== '').map(indentOf));
  return lines.map((it) => it.slice(indent));
}

/** Throws a CourseError if the comments are misplaced. */
export function excerptOf(program: FlawedProgram): Excerpt {
  const lines = linesOf(program);
  const markers = lines.flatMap((it) => markerIn(it) ?? []).join(' ');
  const plain = 'excerpt:start excerpt:end';
  if (!new RegExp(`^(${plain} )*excerpt:start flaw:start flaw:end excerpt:end( ${plain})*$`).test(markers))
    throw new CourseError(
      `${program.main} needs the comments "// flaw:start" and "// flaw:end" once, between "// excerpt:start" and ` +
        '"// excerpt:end". Each needs a line of its own.',
    );
  const shown: string[] = [];
  let isShown = false;
  let flawStart = 0;
  let flawEnd = 0;
  for (const line of lines) {
    const marker = markerIn(line);
    if (marker === undefined && isShown) shown.push(line);
    if (marker === 'excerpt:start' && shown.length > 0) shown.push(' '.repeat(indentOf(line)) + GAP);
    if (marker === 'excerpt:start' || marker === 'excerpt:end') isShown = marker === 'excerpt:start';
    if (marker === 'flaw:start') flawStart = shown.length;
    if (marker === 'flaw:end') flawEnd = shown.length;
  }
  if (flawStart === flawEnd) throw new CourseError(`${program.main} has no line between its two "flaw" comments.`);
  if (shown.length > EXCERPT_LINES_MAX)
    throw new CourseError(`${program.main} shows ${shown.length} lines, but only ${EXCERPT_LINES_MAX} fit.`);
  const all = dedented(shown);
  return { before: all.slice(0, flawStart), flawed: all.slice(flawStart, flawEnd), after: all.slice(flawEnd) };
}

/** Where the flawed lines are, or where `replacement` is in the result of `buildInputOf`. */
export function flawedRange(program: FlawedProgram, replacement?: string): LineRange {
  const markers = linesOf(program).map(markerIn);
  const from = markers.indexOf('flaw:start') + 2;
  const to = replacement === undefined ? markers.indexOf('flaw:end') : from + replacement.split('\n').length - 1;
  return { file: program.main, from, to };
}

export const isInRange = ({ file, from, to }: LineRange, at: { readonly file: string; readonly line: number }) =>
  at.file === file && at.line >= from && at.line <= to;

/** What the compiler needs. `replacement` takes the place of the flawed lines. */
export function buildInputOf(program: FlawedProgram, replacement?: string): BuildInput {
  const { main, classes } = program;
  const files = new Map(Object.entries(program.files));
  const { from, to } = flawedRange(program);
  if (replacement !== undefined)
    files.set(
      main,
      linesOf(program)
        .toSpliced(from - 1, to - from + 1, replacement)
        .join('\n'),
    );
  return { files, entries: classes.map((name) => ({ file: main, export: name })), measuresCoverage: true };
}
