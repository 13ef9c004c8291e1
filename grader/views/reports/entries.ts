/** What a report says about a topic, as labelled entries. A terminal shows them as lines, and a page as a list. */
import type { RanFunction } from '../../engine/trace/events.ts';
import type { Verdict } from '../../grading/judge/report.ts';

/** A place in the program's source. Without a line, it is the whole file. */
export interface Place {
  readonly file: string;
  readonly line?: number;
  readonly column?: number;
}

/** An entry whose label is empty continues the one before it. */
export type Entry = { readonly label: string } & (
  | { readonly kind: 'sentence'; readonly text: string; readonly verdict?: Verdict | undefined }
  /** `ran`: the function at that place, which a page quotes with the lines that ran. */
  | { readonly kind: 'source'; readonly place: Place; readonly text?: string | undefined; readonly ran?: RanFunction }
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
