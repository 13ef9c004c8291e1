/**
 * Text for a terminal: escapes students' strings and computes their width in columns. The tables are used instead of
 * `\p{…}`, whose meaning depends on the JavaScript engine's Unicode version.
 */

type Range = readonly [from: number, to: number];

/**
 * Characters that move the cursor, or hide or reorder the text around them: control, bidirectional, lone surrogates.
 */
const unsafe: readonly Range[] = [
  [0x00, 0x1f],
  [0x7f, 0x9f],
  [0xad, 0xad],
  [0x61c, 0x61c],
  [0x180e, 0x180e],
  [0x200b, 0x200b],
  [0x200e, 0x200f],
  [0x2028, 0x202e],
  [0x2060, 0x206f],
  [0xd800, 0xdfff],
  [0xfeff, 0xfeff],
  [0xfff0, 0xfffb],
  [0xe0000, 0xe00ff],
];

/** Combining marks and joiners of common scripts. Any that are missing count as one column, which is safe. */
const zeroWidth: readonly Range[] = [
  [0x300, 0x36f],
  [0x483, 0x489],
  [0x591, 0x5bd],
  [0x610, 0x61a],
  [0x64b, 0x65f],
  [0x93c, 0x93c],
  [0x941, 0x948],
  [0x94d, 0x94d],
  [0xe31, 0xe31],
  [0xe34, 0xe3a],
  [0xe47, 0xe4e],
  [0x1ab0, 0x1aff],
  [0x1dc0, 0x1dff],
  [0x200c, 0x200d],
  [0x20d0, 0x20ff],
  [0xfe20, 0xfe2f],
];

/** East Asian wide, and characters drawn as emoji by default. */
const doubleWidth: readonly Range[] = [
  [0x1100, 0x115f],
  [0x231a, 0x231b],
  [0x2329, 0x232a],
  [0x23e9, 0x23ec],
  [0x23f0, 0x23f0],
  [0x23f3, 0x23f3],
  [0x25fd, 0x25fe],
  [0x2614, 0x2615],
  [0x2630, 0x2637],
  [0x2648, 0x2653],
  [0x267f, 0x267f],
  [0x268a, 0x268f],
  [0x2693, 0x2693],
  [0x26a1, 0x26a1],
  [0x26aa, 0x26ab],
  [0x26bd, 0x26be],
  [0x26c4, 0x26c5],
  [0x26ce, 0x26ce],
  [0x26d4, 0x26d4],
  [0x26ea, 0x26ea],
  [0x26f2, 0x26f3],
  [0x26f5, 0x26f5],
  [0x26fa, 0x26fa],
  [0x26fd, 0x26fd],
  [0x2705, 0x2705],
  [0x270a, 0x270b],
  [0x2728, 0x2728],
  [0x274c, 0x274c],
  [0x274e, 0x274e],
  [0x2753, 0x2755],
  [0x2757, 0x2757],
  [0x2795, 0x2797],
  [0x27b0, 0x27b0],
  [0x27bf, 0x27bf],
  [0x2b1b, 0x2b1c],
  [0x2b50, 0x2b50],
  [0x2b55, 0x2b55],
  [0x2e80, 0x303e],
  [0x3041, 0xa4cf],
  [0xa960, 0xa97c],
  [0xac00, 0xd7a3],
  [0xf900, 0xfaff],
  [0xfe10, 0xfe19],
  [0xfe30, 0xfe6b],
  [0xff01, 0xff60],
  [0xffe0, 0xffe6],
  [0x16fe0, 0x1b2ff],
  [0x1f000, 0x1faff],
  [0x20000, 0x3fffd],
];

function within(ranges: readonly Range[], point: number): boolean {
  for (const [from, to] of ranges) if (point <= to) return point >= from;
  return false;
}

/** The same text, with escapes for every character that a terminal would interpret or hide. */
export function harmless(text: string): string {
  let out = '';
  for (const character of text) out += within(unsafe, character.codePointAt(0) ?? 0) ? escaped(character) : character;
  return out;
}

const named: { readonly [character: string]: string } = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };
const escaped = (character: string): string =>
  named[character] ?? `\\u{${(character.codePointAt(0) ?? 0).toString(16)}}`;

/**
 * The same JSON, with escapes for the characters that `harmless` escapes. `JSON.stringify` already escapes the
 * first 32.
 */
export const harmlessJson = (json: string): string =>
  json.replace(/[^\0-~]/gu, (character) =>
    within(unsafe, character.codePointAt(0) ?? 0)
      ? character.replace(/[\s\S]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
      : character,
  );

/** A non-breaking space for `wrap`, which prints it as an ordinary space. */
export const glue = '\u00a0';

/** ASCII spellings of the symbols in drawings, rules and messages. */
export const spelled: { readonly [character: string]: string } = {
  '→': '->',
  '←': '<-',
  '↔': '<->',
  '⇒': '=>',
  '⇔': '<=>',
  '≤': '<=',
  '≥': '>=',
  '≠': '!=',
  '≺': '<',
  '≪': '<<',
  '∥': '||',
  '·': '*',
  '×': 'x',
  '−': '-',
  '–': '-',
  '—': '-',
  '…': '...',
  '‘': "'",
  '’': "'",
  '“': '"',
  '”': '"',
  '′': "'",
  '±': '+/-',
  '§': 'section ',
  '★': '*',
  '✗': 'x',
  '✖': 'X',
  '①': '(1)',
  '②': '(2)',
  Δ: 'Delta',
  δ: 'delta',
  ε: 'epsilon',
  κ: 'kappa',
  μ: 'mu',
  µ: 'u',
  ξ: 'xi',
  σ: 'sigma',
  τ: 'tau',
  '₀': '0',
  '₁': '1',
  '₂': '2',
  '₃': '3',
};

/** The same text in ASCII, except for `glue`; a character without a spelling becomes an escape. */
export function asciiOf(text: string): string {
  let out = '';
  for (const character of text)
    out +=
      (character.codePointAt(0) ?? 0) < 0x80 || character === glue
        ? character
        : (spelled[character] ?? escaped(character));
  return out;
}

/** The width in columns; never an underestimate. */
export function widthOf(text: string): number {
  let width = 0;
  for (const character of text) width += columnsOf(character.codePointAt(0) ?? 0);
  return width;
}

/** U+FE0F selects the emoji form, which is one column wider, so it counts as that column. */
function columnsOf(point: number): number {
  if (point < 0x300) return 1;
  if (within(zeroWidth, point)) return 0;
  return within(doubleWidth, point) ? 2 : 1;
}

/** At most `max` columns; an ellipsis replaces the part that is cut off. */
export function shorten(text: string, max: number, ellipsis = '…'): string {
  if (widthOf(text) <= max) return text;
  return takeColumns(text, max - widthOf(ellipsis)) + takeColumns(ellipsis, max);
}

/** The same, but cut in the middle, because names tend to differ at the end. */
export function shortenMiddle(text: string, max: number, ellipsis = '…'): string {
  const space = max - widthOf(ellipsis);
  if (widthOf(text) <= max || space < 2) return shorten(text, max, space < 2 ? '' : ellipsis);
  let tail = '';
  for (const character of [...text].reverse()) {
    if (widthOf(character + tail) > Math.floor(space / 2)) break;
    tail = character + tail;
  }
  return takeColumns(text, space - widthOf(tail)) + ellipsis + tail;
}

/** The longest prefix of `text` that takes at most `max` columns. */
export function takeColumns(text: string, max: number): string {
  let taken = '';
  let width = 0;
  for (const character of text) {
    width += columnsOf(character.codePointAt(0) ?? 0);
    if (width > max) break;
    taken += character;
  }
  return taken;
}

/**
 * Lines of at most `max` columns, the second and later ones indented by two. Anything beyond `linesMax` lines becomes
 * an ellipsis.
 */
export function wrap(text: string, max: number, linesMax: number, ellipsis = '…'): string[] {
  const lines: string[] = [];
  let rest = text;
  while (rest !== '') {
    const indent = lines.length === 0 || max < 10 ? '' : '  ';
    const space = Math.max(1, max - indent.length);
    if (lines.length === linesMax - 1) {
      lines.push(indent + shorten(rest, space, ellipsis));
      break;
    }
    const head = headOf(rest, space);
    lines.push(indent + head.trimEnd());
    rest = rest.slice(head.length).trimStart();
  }
  return lines.map((line) => line.replaceAll(glue, ' '));
}

/**
 * Up to `max` columns of `text`, cut after a space (or else a comma, bracket or colon) if that keeps 2/5 of the line.
 * Failing that, it is cut after the last whole word, if there is one.
 */
function headOf(text: string, max: number): string {
  if (widthOf(text) <= max) return text;
  const head = takeColumns(text, max);
  if (text[head.length] === ' ') return head;
  for (const stop of [' ', ',', '(', ':']) {
    const at = head.lastIndexOf(stop);
    if (at * 5 >= head.length * 2) return head.slice(0, at + 1);
  }
  const words = /^.*([\s,(:=[{|]|\D\.)/.exec(head)?.[0];
  if (words !== undefined) return words;
  return head === '' ? ([...text][0] ?? '') : head; // a wide character in a one-column line; the last line clips it
}

export const padEnd = (text: string, width: number): string => text + ' '.repeat(Math.max(0, width - widthOf(text)));

/** Whether the sentence has this name as a whole word: "t1 and t10" mentions t1, but "t10" does not. */
export function mentions(sentence: string, name: string): boolean {
  if (name === '') return false;
  const isInWord = (place: number) => /\w/.test(sentence.charAt(place));
  for (let at = sentence.indexOf(name); at >= 0; at = sentence.indexOf(name, at + 1))
    if (!isInWord(at - 1) && !isInWord(at + name.length)) return true;
  return false;
}

/** "a, b and c" */
export const listOf = (items: readonly string[], conjunction: 'and' | 'or' = 'and'): string =>
  items.length < 2 ? items.join('') : `${items.slice(0, -1).join(', ')} ${conjunction} ${items.at(-1)}`;
