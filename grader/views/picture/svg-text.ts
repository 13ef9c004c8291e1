/** Text in SVG: how to escape it, and how many pixels it takes. */

export const escaped = (text: string): string => text.replace(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);

/**
 * A slightly generous estimate, because no font metrics are available and every machine must produce the same picture.
 */
export const widthOf = (text: string, size: number): number =>
  [...text].reduce((sum, sign) => sum + (sign >= '\u2e80' ? 1 : /[ ,.:;()[\]filjrt]/.test(sign) ? 0.38 : 0.62), 0) *
  size;

/** Breaks text at spaces into lines of at most `width` pixels, because SVG does not. */
export function linesOf(text: string, width: number, size: number): string[] {
  const lines: string[] = [];
  for (const word of text.split(' ').filter(Boolean)) {
    const longer = `${lines.at(-1)} ${word}`;
    if (lines.length > 0 && widthOf(longer, size) <= width) lines[lines.length - 1] = longer;
    else lines.push(word);
  }
  return lines;
}
