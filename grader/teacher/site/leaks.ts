/**
 * Searches a built site for the text that its edition withholds. It reads the sources line by line and does not use the
 * Markdown parser, so it still works where the parser or a renderer is wrong.
 */
import { scanForLeaks } from '../handout/canaries.ts';
import type { Problem, Source } from './sources.ts';

export interface Guarded extends Pick<Source, 'file' | 'text'> {
  /** The names of the directives whose content must not appear. */
  readonly withheld: readonly string[];
}

/** Fewer letters than this can match by chance. Short answers rely on `markers.ts`. */
const LINE_MIN = 20;
/** A whole answer of this many letters is a leak even where the author has repeated it in public text. */
const WHOLE_MIN = 40;

/** Markdown whose letters do not appear as such in HTML. */
const markup = new RegExp(
  [
    /\$\$[\s\S]*?\$\$|\$[^$\n]*\$/, // formulas
    /\]\([^)]*\)|\[[@^!][^\]]*\]|:[a-z]+\[[^\]]*\]/, // targets of links, citations, footnotes, alerts and mentions
    /<[^>\n]*>|&#?\w+;/, // HTML
    /^[ \t>]*(?:(?:::|```|~~~).*|\d+[.)]|Alt:)/, // directives, fences and the numbers of a list
  ]
    .map(({ source }) => source)
    .join('|'),
  'gm',
);

/** Only letters and digits are compared, so punctuation, emphasis and line breaks make no difference. */
const lettersOf = (text: string): string => text.toLowerCase().replace(/[^\p{L}\p{N}]+/gu, '');
const piecesOf = (markdown: string): string[] => markdown.split(markup).map(lettersOf);
/** A Chinese character says about as much as three letters. */
const weightedLength = (letters: string): number => letters.replace(/\p{Script=Han}/gu, '...').length;

interface Secret {
  readonly file: string;
  readonly line: number;
  readonly name: string;
  readonly lines: string[];
}

function splitOffSecrets({ file, text, withheld }: Guarded): { readonly secrets: Secret[]; readonly rest: string } {
  const secrets: Secret[] = [];
  const rest: string[] = [];
  let depth = 0;
  for (const [place, line] of text.split('\n').entries()) {
    const [marker, name = ''] = /^[\s>*+\d.)-]*:::+ ?([\w-]*)/.exec(line) ?? [];
    if (depth > 0) {
      secrets.at(-1)?.lines.push(line);
      if (marker !== undefined) depth += name === '' ? -1 : 1;
    } else if (withheld.includes(name)) {
      secrets.push({ file, line: place + 1, name, lines: [] });
      depth = 1;
    } else rest.push(line);
  }
  return { secrets, rest: rest.join('\n') };
}

/** For HTML and SVG, the text that a reader sees, followed by the comments and the attributes that hold words. */
function searchable(path: string, content: string | Uint8Array): string {
  const text = String(typeof content === 'string' ? content : Buffer.from(content)).replace(/&#?\w+;/g, '');
  if (!/\.(html|svg)$/i.test(path)) return lettersOf(text);
  const unseen = text.match(/<!--[\s\S]*?-->|="[^"]* [^"]*"/g) ?? [];
  return lettersOf(text.replace(/<[^>]*>/g, '') + unseen.join(''));
}

/** In characters. */
const CHUNK = 8;

/** Without the remainder at the end. */
const chunksOf = (text: string): string[] =>
  Array.from({ length: Math.floor(text.length / CHUNK) }, (_, nth) => text.slice(nth * CHUNK, (nth + 1) * CHUNK));

/**
 * Returns a test that is true for every substring of `text`, and false for most other strings. It saves searching
 * megabytes for each of thousands of lines. Wherever a substring starts, one of its first characters starts a chunk of
 * `text`, and from there on they have the same chunks.
 */
export function substringFilter(text: string): (piece: string) => boolean {
  const chunks = new Set(chunksOf(text));
  const offsets = [...Array(CHUNK).keys()];
  return (piece) => offsets.some((offset) => chunksOf(piece.slice(offset)).every((chunk) => chunks.has(chunk)));
}

/**
 * One problem for each withheld block that `files` contain, either as a whole or a line of it. A line that is also in
 * the rest of the `sources` or in the `quoted` texts does not count, because an answer may repeat what is public.
 */
export function leaksIn(
  files: ReadonlyMap<string, string | Uint8Array>,
  sources: readonly Guarded[],
  quoted: readonly string[],
): Problem[] {
  const parts = sources.map(splitOffSecrets);
  const known = [...parts.map(({ rest }) => rest), ...quoted]
    .flatMap((text) => [piecesOf(text).join(''), lettersOf(text)])
    .join(' ');
  const texts = [...files].map(([path, content]) => [path, searchable(path, content)] as const);
  const mayOccur = substringFilter(texts.map(([, text]) => text).join(''));
  return parts
    .flatMap(({ secrets }) => secrets)
    .flatMap(({ file, line, name, lines }) => {
      const whole = piecesOf(lines.join('\n')).sort((a, b) => b.length - a.length);
      const isTelling = weightedLength(whole.join('')) >= WHOLE_MIN && weightedLength(whole[0] ?? '') >= LINE_MIN;
      const mayBeWhole = isTelling && whole.every(mayOccur);
      const own = lines
        .flatMap(piecesOf)
        .filter((it) => weightedLength(it) >= LINE_MIN && mayOccur(it) && !known.includes(it));
      const paths = texts.flatMap(([path, text]) => {
        const has = (piece: string) => text.includes(piece);
        return (mayBeWhole && whole.every(has)) || own.some(has) ? path : [];
      });
      const text =
        `Students would see the text of this :::${name} in ${paths.join(', ')}. ` +
        'Look for a copy of it in the notes, a translation, a snippet or an image, and remove or reword one of the two.';
      return paths.length === 0 ? [] : { file, line, text };
    });
}

/**
 * The scan that the student copy gets: a sentence for each file that has part of a solution, the course key, or a
 * teacher's mark. See `Built` for `files` and `code`.
 */
export function canariesIn(
  { files, code }: Record<'files' | 'code', ReadonlyMap<string, string | Uint8Array>>,
  keys: readonly string[],
  root: string,
): string[] {
  const texts = [...files, ...code].flatMap(([path, it]) => (typeof it === 'string' ? [[path, it] as const] : []));
  return scanForLeaks(new Map(texts), { solutions: [] }, keys, root).leaks;
}
