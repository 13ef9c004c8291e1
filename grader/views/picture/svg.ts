/** Draws a picture as SVG, both at build time and in the browser. Lengths are in pixels. */
import type { Box, Colour, Picture, PictureRow } from '../../engine/trace/picture.ts';
import { columnBands, columnWidths, extentOf } from './columns.ts';
import { type Shape, shape, svgShape, textShape } from './markup.ts';
import { pixelWidth, wrapToPixels } from './svg-text.ts';

const COLOURS = 8;
const GAP = 3;
export const PADDING = 6;
const LEGEND_LINE = 16;

/** The CSS class that sets `--fill` to this colour. Text in `--ink` is legible on it, in both themes. */
export const colourClass = (colour?: Colour): string =>
  `colour-${typeof colour === 'number' ? Math.abs(Math.trunc(colour)) % COLOURS : (colour ?? 'none')}`;

export interface Drawing {
  readonly width: number;
  readonly height: number;
  readonly content: Shape[];
}

/** The picture with its legend, for a page that includes `viewer.css`. `room`: see `wrappedDrawingOf`. */
export function pictureShape(picture: Picture, room = Number.POSITIVE_INFINITY): Shape {
  const rows = wrappedDrawingOf(picture, pictureLayout([picture]), room);
  const width = Math.max(rows.width, Math.min(room, 360));
  const legend = legendOf(picture.legend, width, rows.height);
  const content = [...rows.content, ...legend.content];
  return svgAround({ width, height: rows.height + legend.height, content }, inWords(picture));
}

export const svgAround = (drawing: Drawing, alt: string): Shape =>
  svgShape('state-picture', drawing, alt, drawing.content);

export function legendOf(legend: string, width: number, top: number): Drawing {
  const lines = wrapToPixels(legend, width - 2 * PADDING, 11);
  const content = lines.map((line, i) => textShape('key', PADDING, top + (i + 1) * LEGEND_LINE, line));
  return { width, height: lines.length * LEGEND_LINE + PADDING, content };
}

/** What a screen reader says instead of the picture. */
function inWords({ legend, columns, rows }: Picture): string {
  const boxInWords = ({ column, text, detail, isTentative }: Box) =>
    `${columns[column]}: ${[text, detail, isTentative && '(dashed)'].filter(Boolean).join(' ')}`;
  const rowInWords = ({ node, isDown, summary, boxes }: PictureRow) =>
    `${[[node, isDown && 'down', summary].filter(Boolean).join(', '), ...boxes.map(boxInWords)].join('; ')}.`;
  return [legend, ...rows.map(rowInWords)].join(' ');
}

interface Layout {
  /** The width of a node's name tag, and the x coordinate of the first column. */
  readonly tag: number;
  readonly left: number;
  /** The height of a box. */
  readonly box: number;
}

/** Pictures that share a layout line up with each other. */
export function pictureLayout(pictures: readonly Picture[]): Layout {
  const rows = pictures.flatMap((picture) => picture.rows);
  const tag = Math.ceil(Math.max(28, ...rows.map(({ node }) => pixelWidth(node, 14) + 12)));
  const summaries = rows.flatMap(summaryLines);
  const summary = Math.ceil(Math.max(0, ...summaries.map((line) => pixelWidth(line, 12) + 6)));
  const hasDetails = rows.some(({ boxes }) => boxes.some(({ detail }) => detail !== undefined));
  return { tag, left: PADDING + tag + 8 + summary, box: hasDetails ? 36 : 30 };
}

/** At most two lines, as even as the commas allow, so that the boxes get most of the width. */
function summaryLines({ summary, isDown }: PictureRow): string[] {
  if (isDown) return summary.length > 16 ? halves(`down, ${summary}`) : ['down', summary];
  return summary.length > 12 ? halves(summary) : [summary];
}

function halves(summary: string): string[] {
  const breaks = [...summary.matchAll(summary.includes(', ') ? /, /g : / /g)];
  const offCentre = ({ index }: { index: number }) => Math.abs(2 * index - summary.length);
  const [best] = breaks.sort((a, b) => offCentre(a) - offCentre(b));
  return best === undefined ? [summary] : [summary.slice(0, best.index), summary.slice(best.index + best[0].length)];
}

/** The columns that do not fit into `room` pixels continue below. */
function wrappedDrawingOf(picture: Picture, layout: Layout, room: number): Drawing {
  const whole = drawingOf(picture, layout);
  if (whole.width <= room) return whole;
  const content: Shape[] = [];
  let width = 0;
  let height = 0;
  for (const columns of columnBands(picture, (it) => drawingOf(it, layout).width <= room)) {
    const band = drawingOf(columns, layout);
    content.push(shape('g', { transform: `translate(0 ${height})` }, band.content));
    width = Math.max(width, band.width);
    height += band.height + PADDING;
  }
  return picture.columns.length === 0 ? whole : { width, height, content };
}

/** The headings and the rows, without the legend. */
export function drawingOf(picture: Picture, layout: Layout): Drawing {
  const { columns, rows } = picture;
  const widths = columnWidths(
    picture,
    (heading) => Math.ceil(Math.max(layout.box, pixelWidth(heading, 11) + 4)),
    ({ text, detail = '' }) => Math.max(pixelWidth(text, 14) + 12, pixelWidth(detail, 10.5) + 8),
    GAP,
  );
  const xOf = (column: number) => layout.left + extentOf(widths, 0, column, GAP) + GAP;
  const width = xOf(columns.length) + PADDING - GAP;
  const top = columns.length === 0 ? 0 : 19;
  const pitch = layout.box + 8;
  const headings = columns.map((heading, i) => textShape('heading', xOf(i) + (widths[i] ?? 0) / 2, 13, heading));
  const drawn = rows.flatMap((row, i) => {
    const y = top + i * pitch + 4;
    const band = row.isHighlighted && !row.isDown ? [rect('band', 0, y - 4, width, pitch, 8)] : [];
    const boxes = new Map(row.boxes.map((box) => [box.column, box]));
    const cells: Shape[] = [];
    for (let column = 0; column < columns.length;) {
      const box = boxes.get(column);
      const span = Math.max(1, box?.span ?? 1);
      const x = xOf(column);
      const extent = extentOf(widths, column, span, GAP);
      if (box === undefined) cells.push(rect('slot', x, y, extent, layout.box, 4));
      else cells.push(...boxShapes(box, x, y, extent, layout.box));
      column += span;
    }
    return [...band, ...labelShapes(row, y + layout.box / 2, layout), ...cells];
  });
  return { width, height: top + rows.length * pitch, content: [...headings, ...drawn] };
}

function labelShapes(row: PictureRow, middle: number, { tag }: Layout): Shape[] {
  const { node, colour, isDown, isHighlighted } = row;
  const kind = isDown ? 'tag down' : `tag ${colourClass(colour)}${isHighlighted ? ' highlighted' : ''}`;
  const lines = summaryLines(row).filter((line) => line !== '');
  const summary = lines.map((line, i) => {
    const emphasis = i === 0 ? emphasisClass(row) : '';
    return textShape(`summary${emphasis}`, PADDING + tag + 8, middle + 4 + 14 * i - 7 * (lines.length - 1), line);
  });
  const name = textShape('name', PADDING + tag / 2, middle + 4.5, node);
  return [rect(kind, PADDING, middle - 14, tag, 28, 14), name, ...summary];
}

function emphasisClass({ isDown, isHighlighted }: PictureRow): string {
  if (isDown) return ' down';
  return isHighlighted ? ' highlighted' : '';
}

function boxShapes(box: Box, x: number, y: number, width: number, height: number): Shape[] {
  const outline = rect(`box ${colourClass(box.colour)}${box.isTentative ? ' tentative' : ''}`, x, y, width, height, 4);
  const centre = x + width / 2;
  if (box.detail === undefined) return [outline, textShape('value', centre, y + height / 2 + 4.5, box.text)];
  return [outline, textShape('value', centre, y + 16, box.text), textShape('detail', centre, y + 29.5, box.detail)];
}

const rect = (kind: string, x: number, y: number, width: number, height: number, radius: number): Shape =>
  shape('rect', { class: kind, x, y, width, height, rx: radius });
