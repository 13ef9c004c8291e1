/** Draws a picture as text: `[1]` is a box, and `(1)` is one that is dashed. */

import { nodeList } from '../../engine/trace/describe.ts';
import { someRows } from '../../engine/trace/draw-picture.ts';
import type { Box, Picture, PictureRow } from '../../engine/trace/picture.ts';
import { asciiOf, padEnd, shorten, widthOf, wrap } from '../../engine/trace/text.ts';
import { columnWidths, extentOf } from './columns.ts';

const ROWS_MAX = 9;
const NAMES_MAX = 6;
const NO_DETAILS = 'The details of the boxes do not fit here.';

interface Look {
  readonly width: number;
  readonly unicode: boolean;
  /** The nodes that must keep their rows. Default: none. */
  readonly isWanted?: (node: string) => boolean;
}

/**
 * Lines of at most `width` columns. A picture that is too wide first loses the details of its boxes, then the gaps
 * between them, and then continues below.
 */
export function pictureLines(whole: Picture, { width, unicode, isWanted = () => false }: Look): string[] {
  const spelt = (text: string) => (unicode ? text : asciiOf(text));
  const cut = (text: string, max: number) => shorten(text, max, spelt('…'));
  const most = Math.max(ROWS_MAX, whole.rows.filter(({ node }) => isWanted(node)).length);
  const picture = { ...whole, columns: whole.columns.map(spelt), rows: someRows(whole.rows, most, isWanted) };
  const { columns, rows } = picture;
  const names = Math.max(0, ...rows.map(({ node }) => widthOf(spelt(node))));
  const labelOf = ({ node, isDown, summary }: PictureRow) =>
    `${padEnd(spelt(node), names)}  ${spelt([isDown && 'down', summary].filter(Boolean).join(', '))}`.trimEnd();
  const labels = rows.map((row) => cut(labelOf(row), Math.floor(width / 2)));
  const left = Math.max(0, ...labels.map(widthOf)) + 2;
  const room = width - left;

  const brief = ({ text }: Box) => spelt(text);
  const full = ({ text, detail }: Box) => spelt(detail === undefined ? text : `${text} ${detail}`);
  const attempt = (words: (box: Box) => string, gap: number) => {
    const needed = columnWidths(
      picture,
      (it) => widthOf(it) + 1 - gap,
      (it) => widthOf(words(it)) + 2,
      gap,
    );
    return {
      words,
      gap,
      widths: needed.map((it) => Math.min(it, room)),
      total: extentOf(needed, 0, columns.length, gap),
    };
  };
  const { words, gap, widths } =
    [attempt(full, 1), attempt(brief, 1)].find(({ total }) => total <= room) ?? attempt(brief, 0);

  const cellsOf = ({ boxes }: PictureRow, from: number, to: number): string => {
    let line = '';
    for (const box of boxes) {
      const start = Math.max(from, box.column);
      const end = Math.min(to, box.column + (box.span ?? 1));
      if (start >= end) continue;
      const inside = Math.max(0, extentOf(widths, start, end - start, gap) - 2);
      const text = padEnd(cut(words(box), inside), inside);
      line =
        padEnd(line, extentOf(widths, from, start - from, gap) + gap) + (box.isTentative ? `(${text})` : `[${text}]`);
    }
    return line;
  };
  // A heading starts above the text of its boxes, if there is room.
  const headingOf = (heading: string, size: number) =>
    padEnd(widthOf(heading) < size ? ` ${heading}` : cut(heading, size), size);

  const lines: string[] = [];
  let from = 0;
  do {
    let to = from + 1;
    while (to < columns.length && extentOf(widths, from, to + 1 - from, gap) <= room) to++;
    const headings = columns.slice(from, to).map((heading, i) => headingOf(heading, widths[from + i] ?? 0));
    if (headings.length > 0) lines.push(' '.repeat(left) + headings.join(' '.repeat(gap)));
    lines.push(...rows.map((row, i) => padEnd(labels[i] ?? '', left) + cellsOf(row, from, to)));
    from = to;
  } while (from < columns.length);

  const omitted = whole.rows.filter((row) => !rows.includes(row)).map(({ node }) => node);
  const legend = [
    whole.legend.replaceAll('dashed', 'in round brackets').replaceAll('Dashed', 'In round brackets'),
    ...(words === brief && rows.some(({ boxes }) => boxes.some(({ detail }) => detail)) ? [NO_DETAILS] : []),
    // `whole` may already lack some nodes, so those that are left out cannot be counted.
    ...(omitted.length === 0
      ? []
      : [`Not shown: ${nodeList(omitted.slice(0, NAMES_MAX))}${omitted.length > NAMES_MAX ? ' and others' : ''}.`]),
  ];
  const text = spelt(legend.join(' ').trim());
  return [...lines, ...(text === '' ? [] : wrap(text, width, Number.POSITIVE_INFINITY, spelt('…')))].map((line) =>
    cut(line.trimEnd(), width),
  );
}
