/** CSV as spreadsheets and learning platforms read and write it. */
import { isUtf8 } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { parse } from 'csv-parse/sync';
import { stringify } from 'csv-stringify/sync';
import { UsageError } from '../../grading/course/errors.ts';
import { describeFileError } from '../../grading/loader/save.ts';

export type Cell = string | number | undefined;

/**
 * A spreadsheet would evaluate a name that starts with = + - or @, so such a name is prefixed with '. Without `bom`,
 * Excel garbles names.
 */
export const csvOf = (rows: readonly (readonly Cell[])[], bom = false, delimiter = ','): string =>
  stringify([...rows], { escape_formulas: true, record_delimiter: 'windows', bom, delimiter });

/** The cells of one line that `csvOf` wrote. */
export const cellsOf = (line: string): string[] => (parse(line)[0] ?? []).map(normalText);

export interface Row {
  /** Where the row ends in the file, from 1. */
  readonly line: number;
  /** Trimmed. There are at least as many as in the header. */
  readonly cells: readonly string[];
}

export interface Table {
  /** The file's path as the user knows it. */
  readonly shown: string;
  readonly head: readonly string[];
  /** Without empty rows. */
  readonly rows: readonly Row[];
  /** Default: a comma. */
  readonly delimiter?: string;
}

/** For a file that a person edits too. It keeps the delimiter, which is the one that their spreadsheet expects. */
export const tableText = ({ head, rows, delimiter }: Table): string =>
  csvOf([head, ...rows.map(({ cells }) => cells)], true, delimiter);

/** Reads UTF-8 or UTF-16, with commas, semicolons or tabs. Throws a UsageError. */
export function readTable(path: string, shown: string): Table {
  let bytes: Buffer;
  try {
    bytes = readFileSync(path);
  } catch (error) {
    throw new UsageError(`${shown} cannot be read: ${describeFileError(error)}.`);
  }
  const isUtf16 = bytes[0] === 0xff && bytes[1] === 0xfe;
  if (!isUtf16 && !isUtf8(bytes))
    throw new UsageError(`${shown} is not a CSV file in UTF-8. In your spreadsheet, save it as "CSV UTF-8".`);
  const text = new TextDecoder(isUtf16 ? 'utf-16le' : 'utf-8').decode(bytes).normalize('NFC');
  const delimiter = /[,;\t]/.exec(text.replace(/"[^"]*"/g, ''))?.[0] ?? ',';
  const rows: Row[] = [];
  try {
    parse(text, {
      delimiter,
      record_delimiter: ['\r\n', '\n', '\r'],
      relax_column_count: true,
      relax_quotes: true,
      on_record: (cells, { lines }) => void rows.push({ line: lines, cells: cells.map((it) => it.trim()) }),
    });
  } catch {
    const line = (rows.at(-1)?.line ?? 0) + 1;
    throw new UsageError(`${shown}:${line}: A quotation mark is not closed. Inside quotes, write "" for one.`);
  }
  const [first, ...rest] = rows.filter(({ cells }) => cells.some((it) => it !== ''));
  const head = first?.cells ?? [];
  const padded = ({ line, cells }: Row) => ({ line, cells: [...cells, ...head.slice(cells.length).map(() => '')] });
  return { shown, head, rows: rest.map(padded), delimiter };
}

/**
 * Calls `read` for each row, with its place ("marks.csv:7"). If `read` throws a UsageError for some rows, this throws
 * one that lists the first twenty, each with its place.
 */
export function readRows<T>({ shown, head, rows }: Table, read: (cells: Row['cells'], place: string) => T): T[] {
  const mistakes: string[] = [];
  const values: T[] = [];
  for (const { line, cells } of rows) {
    const place = `${shown}:${line}`;
    try {
      if (cells.slice(head.length).some((it) => it !== ''))
        throw new UsageError('There are more cells than columns. Put a value with a comma in quotes.');
      values.push(read(cells, place));
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      mistakes.push(`${place}: ${error.message}`);
      if (mistakes.length === MISTAKES_MAX) break;
    }
  }
  if (mistakes.length > 0) throw new UsageError(mistakes.join('\n'));
  return values;
}

const MISTAKES_MAX = 20;

/** With single spaces, and without the ' that `csvOf` puts in front of a formula. For comparing what a person typed. */
export const normalText = (text: string): string =>
  text
    .normalize('NFC')
    .replace(/^'(?=[=+\-@])/, '')
    .replace(/\s+/g, ' ')
    .trim();

/** The index of the first column that has one of these lower-case names, or -1. */
export const columnOf = ({ head }: Table, ...names: readonly string[]): number =>
  names.map((name) => head.findIndex((it) => it.toLowerCase() === name)).find((it) => it >= 0) ?? -1;

/** Accepts a decimal comma. Undefined if it is not a number, or is negative. */
export const numberIn = (cell = ''): number | undefined =>
  /^\d+([.,]\d+)?$/.test(cell) ? Number(cell.replace(',', '.')) : undefined;
