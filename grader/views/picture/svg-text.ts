/** Text in SVG: how to escape it, and how many pixels it takes. */

export const escaped = (text: string): string =>
  text.replace(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);

const FIRST_CJK = '\u2e80';
const NARROW = ' ,.:;()[]filjrt';

/**
 * A slightly generous estimate, because no font metrics are available and every machine must produce the same picture.
 */
export function pixelWidth(text: string, size: number): number {
  let width = 0;
  for (const character of text) {
    if (character >= FIRST_CJK) width += 1;
    else width += NARROW.includes(character) ? 0.38 : 0.62;
  }
  return width * size;
}

/** Within a few percent of Helvetica, for where every pixel counts. */
export function tightPixelWidth(text: string, size: number): number {
  let width = 0;
  for (const character of text) {
    if (NARROW.includes(character)) width += 0.3;
    else if (character > '\u00ff') width += 1;
    else if ('mMW@%'.includes(character)) width += 0.9;
    else width += character === 'w' || character !== character.toLowerCase() ? 0.72 : 0.56;
  }
  return width * size;
}

/** Breaks text into lines of at most `width` pixels, because SVG does not. It breaks at spaces where it can. */
export function wrapToPixels(text: string, width: number, size: number, measure = pixelWidth): string[] {
  const fits = (line: string) => measure(line, size) <= width;
  const lines: string[] = [];
  for (const word of text.split(' ').filter(Boolean)) {
    const longer = `${lines.at(-1)} ${word}`;
    if (lines.length > 0 && fits(longer)) lines[lines.length - 1] = longer;
    else lines.push(...piecesOf(word, fits));
  }
  return lines;
}

/** A word that is too long for a line breaks after punctuation, or else anywhere. */
function piecesOf(word: string, fits: (text: string) => boolean): string[] {
  if (fits(word)) return [word];
  const parts = word.split(/(?<=[,({[=/])/).flatMap((part) => (fits(part) ? part : [...part]));
  const pieces: string[] = [];
  for (const part of parts) {
    const longer = `${pieces.at(-1)}${part}`;
    if (pieces.length > 0 && fits(longer)) pieces[pieces.length - 1] = longer;
    else pieces.push(part);
  }
  return pieces;
}
