/** Fits text into the columns of a terminal. Colours must be added afterwards. */
import { padEnd, takeColumns, widthOf } from '../../engine/trace/text.ts';

export { padEnd };
export const padStart = (text: string, width: number): string => ' '.repeat(Math.max(0, width - widthOf(text))) + text;

/** Truncates a string to `width` columns, with an ellipsis. */
export function clip(text: string, width: number, ellipsis: string): string {
  if (widthOf(text) <= width) return text;
  return (
    takeColumns(text, Math.max(0, width - widthOf(ellipsis))).trimEnd() + takeColumns(ellipsis, Math.max(0, width))
  );
}

/**
 * Writes many repeats of a few letters as `(long * 100)`. Tests use such strings as large values, which would bury the
 * rest of a sentence. Unlike truncating, this keeps whatever makes two values differ.
 */
export const countRepeats = (text: string): string =>
  text.replace(/([a-z]{1,8}?)\1{19,}/gi, (all, unit: string) => `(${unit} * ${all.length / unit.length})`);

/** Wraps a string at spaces into lines of at most `width` columns. A word longer than a line is split. */
export function wrap(text: string, width: number): string[] {
  const room = Math.max(8, width);
  const lines: string[] = [];
  for (const paragraph of text.split('\n')) {
    let line = '';
    for (let word of paragraph.split(/\s+/).filter((word) => word !== '')) {
      if (line !== '' && widthOf(line) + 1 + widthOf(word) <= room) {
        line += ` ${word}`;
        continue;
      }
      if (line !== '') lines.push(line);
      // Measuring the rest of a long word again for each line would take quadratic time.
      line = takeColumns(word, room); // never empty: no character is wider than `room` ≥ 8
      while (line.length < word.length) {
        lines.push(line);
        word = word.slice(line.length);
        line = takeColumns(word, room);
      }
    }
    lines.push(line);
  }
  return lines;
}

/** Wraps a paragraph with a hanging indent. The first line starts with `lead`. */
export function hang(lead: string, text: string, width: number): string[] {
  const indent = ' '.repeat(widthOf(lead));
  return wrap(text, width - widthOf(lead)).map((line, i) => ((i === 0 ? lead : indent) + line).trimEnd());
}

/** Aligns one string left and another right on the same line. */
export function leftAndRight(left: string, right: string, width: number, ellipsis: string): string {
  const room = width - widthOf(right) - 2;
  return padEnd(clip(left, room, ellipsis), room + 2) + right;
}
