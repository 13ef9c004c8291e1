/** What a report says about a topic, as labelled entries. A terminal shows them as lines, and a page as a list. */
import type { Verdict } from '../../grading/judge/report.ts';

/** A place in the program's source. Without a line, it is the whole file. */
export interface Place {
  readonly file: string;
  readonly line?: number;
  readonly column?: number;
}

/** A line of the program that a report points to. */
export interface ShownLine {
  readonly file: string;
  readonly line: number;
  /** Without its indentation. Absent if the reader of the report does not have the program. */
  readonly source?: string | undefined;
  /** What happened there. It may be empty. */
  readonly text: string;
  /** The number of the event in which that happened, and its node. Absent if the line did not run in a handler. */
  readonly event?: number | undefined;
  readonly node?: string | undefined;
  /** It differs from the earlier version of the program. */
  readonly isEdited?: boolean | undefined;
  /** If an edit has broken a step: the lines that this one replaces, or that were deleted before it. */
  readonly removed?: readonly string[] | undefined;
}

export interface LinesEntry {
  readonly kind: 'lines';
  /** The likeliest to explain the failure first. There are at most eight. */
  readonly lines: readonly ShownLine[];
  /** The step or the part that has passed with the earlier version. Absent if no line needs a mark for an edit. */
  readonly since?: string | undefined;
}

/** What the `+` in front of a line means. */
export const editMarkWords = (since: string): string =>
  `marks your changes since ${since.length === 1 ? `part ${since}` : since} worked`;

const REMOVED_MAX = 3;

/** The code that an edit has removed, as rows to show below its line. Only the first has a label. */
export function removedRows({ removed = [], isEdited }: ShownLine): { label: string; code: string; isCut: boolean }[] {
  const label = isEdited ? 'before' : 'deleted';
  return removed.slice(0, REMOVED_MAX).map((code, i) => ({
    label: i === 0 ? label : '',
    code,
    isCut: i === REMOVED_MAX - 1 && removed.length > REMOVED_MAX,
  }));
}

/** An entry whose label is empty continues the one before it. */
export type Entry = { readonly label: string } & (
  | { readonly kind: 'sentence'; readonly text: string; readonly verdict?: Verdict | undefined }
  | { readonly kind: 'source'; readonly place: Place; readonly text?: string | undefined }
  | LinesEntry
  /** `path`: a Markdown file of the course, perhaps with a `#section`. */
  | { readonly kind: 'document'; readonly path: string }
  | { readonly kind: 'command'; readonly text: string }
);

/** Each returns a list, which is empty if there is nothing to say. */
export const entry = {
  sentence: (label: string, text: string | null | undefined, verdict?: Verdict): Entry[] =>
    text === null || text === undefined ? [] : [{ kind: 'sentence', label, text, verdict }],
  source: (label: string, place: Place | null, text?: string): Entry[] =>
    place === null ? [] : [{ kind: 'source', label, place, text }],
  document: (label: string, path: string): Entry[] => [{ kind: 'document', label, path }],
  command: (label: string, text: string): Entry[] => [{ kind: 'command', label, text }],
};

/** "labs/00-warm-up/client.ts:12:5". `folder`: '' for none. */
export function placeText({ file, line, column }: Place, folder: string): string {
  const numbers = [line, column].flatMap((it) => (it ? `:${it}` : []));
  return `${folder === '' ? '' : `${folder}/`}${file}${numbers.join('')}`;
}
