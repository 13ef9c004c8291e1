/** Sizes the columns of a picture, in pixels or in characters. */
import type { Box, Picture } from '../../engine/trace/picture.ts';

/** Each column is at least `least(heading)` wide, and grows until its boxes fit. `gap` lies between two columns. */
export function columnWidths(
  { columns, rows }: Picture,
  least: (heading: string) => number,
  needs: (box: Box) => number,
  gap: number,
): number[] {
  const widths = columns.map(least);
  const boxes = rows.flatMap((row) => row.boxes).sort((a, b) => (a.span ?? 1) - (b.span ?? 1));
  for (const box of boxes) {
    const { column, span = 1 } = box;
    const extra = Math.ceil((needs(box) - extentOf(widths, column, span, gap)) / span);
    for (let i = column; extra > 0 && i < column + span; i++) widths[i] = (widths[i] ?? 0) + extra;
  }
  return widths;
}

/** The width of `span` columns and the gaps between them. */
export const extentOf = (widths: readonly number[], column: number, span: number, gap: number): number =>
  widths.slice(column, column + span).reduce((sum, width) => sum + width + gap, -gap);
