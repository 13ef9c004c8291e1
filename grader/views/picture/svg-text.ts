/** Text in SVG: how to escape it, and how many pixels it takes. */

export const escaped = (text: string): string => text.replace(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);

const NARROW = ' ,.:;()[]filjrt';

/**
 * A slightly generous estimate, because no font metrics are available and every machine must produce the same picture.
 */
export const widthOf = (text: string, size: number): number =>
  [...text].reduce((sum, sign) => sum + (sign >= '\u2e80' ? 1 : NARROW.includes(sign) ? 0.38 : 0.62), 0) * size;

/** Breaks text into lines of at most `width` pixels, because SVG does not. It breaks at spaces where it can. */
export function linesOf(text: string, width: number, size: number): string[] {
  const lines: string[] = [];
  for (const word of text.split(' ').filter(Boolean)) {
    const longer = `${lines.at(-1)} ${word}`;
    if (lines.length > 0 && widthOf(longer, size) <= width) lines[lines.length - 1] = longer;
    else lines.push(...piecesOf(word, width, size));
  }
  return lines;
}

/** A word that is too long for a line breaks after punctuation, or else anywhere. */
function piecesOf(word: string, width: number, size: number): string[] {
  if (widthOf(word, size) <= width) return [word];
  const parts = word.split(/(?<=[,({[=/])/).flatMap((part) => (widthOf(part, size) <= width ? part : [...part]));
  const pieces: string[] = [];
  for (const part of parts) {
    const longer = `${pieces.at(-1)}${part}`;
    if (pieces.length > 0 && widthOf(longer, size) <= width) pieces[pieces.length - 1] = longer;
    else pieces.push(part);
  }
  return pieces;
}
