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

/** Splits a picture into parts that each have as many columns as will fit, and at least one. No box is split. */
export function columnBands(picture: Picture, fits: (band: Picture) => boolean): Picture[] {
  const boxes = picture.rows.flatMap((row) => row.boxes);
  const ends = picture.columns
    .map((_, column) => column + 1)
    .filter((end) => !boxes.some(({ column, span = 1 }) => column < end && end < column + span));
  const bands: Picture[] = [];
  for (let from = 0; ends.some((end) => end > from);) {
    const options = ends.filter((end) => end > from);
    const tooFar = options.findIndex((end) => !fits(columnsOf(picture, from, end)));
    const to = options.at(tooFar < 0 ? -1 : Math.max(0, tooFar - 1)) ?? picture.columns.length;
    bands.push(columnsOf(picture, from, to));
    from = to;
  }
  return bands.length === 0 ? [picture] : bands;
}

/** The part of a picture from the column `from` up to but not including `to`. */
function columnsOf(picture: Picture, from: number, to: number): Picture {
  const rows = picture.rows.map((row) => {
    const inside = row.boxes.filter(({ column }) => from <= column && column < to);
    return { ...row, boxes: inside.map((box) => ({ ...box, column: box.column - from })) };
  });
  return { ...picture, columns: picture.columns.slice(from, to), rows };
}
