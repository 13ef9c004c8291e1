/** The marks.csv of a quiz or an exam, which is the only place where its marks and comments are stored. */
import { UsageError } from '../../../grading/course/errors.ts';
import type { Marking } from '../../../web/desk/api.ts';
import { columnOf, normalText, numberIn, readTable, type Table, tableText } from '../csv.ts';
import { rowOwners } from '../exam/marks-table.ts';
import { commentTitle, markIn, questionTitle, rowFinderOf, TO_CHECK } from '../gradebook/marks.ts';
import { writeDurably } from '../records/durable.ts';
import type { Member } from '../roster/roster.ts';
import type { Answer, Assessment, Examinee, Question } from './assessment.ts';

export interface MarksRow {
  readonly line: number;
  readonly cells: string[];
  /** Undefined for a row that the examiner has added. */
  readonly owner: Examinee | undefined;
}

/** It keeps the examiner's own columns, and the order of their rows. */
export class MarksSheet implements Table {
  readonly assessment: Assessment;
  readonly shown: string;
  readonly head: string[];
  readonly rows: readonly MarksRow[];
  readonly delimiter: string;
  private readonly byOwner: ReadonlyMap<Examinee | undefined, MarksRow>;

  /** Throws a UsageError. */
  constructor(assessment: Assessment) {
    const table = readTable(assessment.file, assessment.shownFile);
    const lacking = ['id', 'mark', 'out of'].find((title) => columnOf(table, title) < 0);
    if (lacking !== undefined)
      throw new UsageError(`${table.shown}:1: The column "${lacking}" is missing. Put it back.`);
    const owners = rowOwners(table, assessment.students);
    this.assessment = assessment;
    this.shown = table.shown;
    this.delimiter = table.delimiter ?? ',';
    this.head = [...table.head];
    this.rows = table.rows.map(({ line, cells }, nth) => ({
      line,
      cells: cells.slice(0, table.head.length),
      owner: owners[nth],
    }));
    this.byOwner = new Map(this.rows.map((it) => [it.owner, it]));
  }

  /** Undefined if the examiner has deleted it, as for a student who has left. */
  rowOf({ student }: Answer): MarksRow | undefined {
    return this.byOwner.get(student);
  }

  /** The row that the gradebook reads for this student. */
  rowFor(student: Member): MarksRow | undefined {
    const find = rowFinderOf([student]);
    return this.rows.find((row) => find(this.get(row, 'id')).length > 0);
  }

  get(row: MarksRow | undefined, title: string): string {
    return normalText(row?.cells[columnOf(this, title)] ?? '');
  }

  set(row: MarksRow, title: string, value: string): void {
    this.addColumn(title);
    row.cells[columnOf(this, title)] = value;
  }

  /** A spreadsheet that separates cells with semicolons has decimal commas, and would take 1.5 for a date. */
  setMark(row: MarksRow, title: string, mark: string): void {
    this.set(row, title, this.delimiter === ';' ? mark.replace('.', ',') : mark);
  }

  /** With a decimal point, whatever the spreadsheet has written. */
  markingOf({ name, maximum }: Question, answer: Answer): Marking {
    const mark = this.get(this.rowOf(answer), questionTitle(name, maximum));
    return { mark: String(numberIn(mark) ?? mark), comment: this.get(this.rowOf(answer), commentTitle(name)) };
  }

  setMarking({ name, maximum }: Question, answer: Answer, { mark, comment }: Marking): void {
    const row = this.rowOf(answer);
    if (row === undefined) return;
    // A quiz's file starts with only a column for the total.
    for (const it of this.assessment.questions) this.addColumn(questionTitle(it.name, it.maximum));
    this.addColumn(TO_CHECK);
    this.setMark(row, questionTitle(name, maximum), mark);
    this.set(row, commentTitle(name), comment);
  }

  /** See `markIn`. Throws a UsageError that names the line. */
  resultOf(row: MarksRow): string {
    try {
      return markIn(this, row.cells);
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      throw new UsageError(`${this.shown}:${row.line}: ${error.message}`);
    }
  }

  /** Throws an `Unwritten`. */
  save(): void {
    writeDurably(this.assessment.file, tableText(this));
  }

  private addColumn(title: string): void {
    if (columnOf(this, title) >= 0) return;
    this.head.push(title);
    for (const { cells } of this.rows) cells.push('');
  }
}
