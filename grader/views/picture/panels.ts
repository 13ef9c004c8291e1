/** Several pictures of one run in a grid, like the panels of a figure in a paper. */
import { readFile } from 'node:fs/promises';
import type { Picture } from '#engine';
import { markupOf, type Shape, shape } from './markup.ts';
import { type Drawing, drawingOf, layoutOf, legendOf, PADDING, svgAround, text } from './svg.ts';
import { linesOf, widthOf } from './svg-text.ts';

export interface Panel {
  readonly caption: string;
  readonly picture: Picture;
}

const WIDTH = 850;
const MARGIN = 10;
const GUTTER = 20;
const CAPTION_LINE = 18;

/** For a page that includes `viewer.css`. */
export const panelsSvg = (panels: readonly Panel[], alt: string): string => markupOf(svgAround(gridOf(panels), alt));

/** A standalone SVG file. It has a white background, so it is legible on a dark page too. */
export async function panelsFile(panels: readonly Panel[], alt: string): Promise<string> {
  const grid = gridOf(panels);
  const css = await readFile(new URL('./picture.css', import.meta.url), 'utf8');
  const background = shape('rect', { width: '100%', height: '100%', rx: 8, fill: '#fff' });
  const content = [shape('style', {}, [lightTheme(css)]), background, ...grid.content];
  return `${markupOf(svgAround({ ...grid, content }, alt))}\n`;
}

/** The same styles with literal colours, which programs other than browsers need. */
const lightTheme = (css: string): string =>
  css
    .replace(/\/\*.*?\*\//gs, '')
    .replace(/light-dark\((#\w+), #\w+\)/g, '$1')
    .replace(/--fill: (#\w+)/g, 'fill: $1')
    .replace(/fill: var\(--fill\);/g, '')
    .replace(/\s+/g, ' ')
    .trim();

function gridOf(panels: readonly Panel[]): Drawing {
  const layout = layoutOf(panels.map(({ picture }) => picture));
  const drawn = panels.map(({ caption, picture }) => ({ caption, ...drawingOf(picture, layout) }));
  const least = Math.max(180, ...drawn.map(({ width }) => width));
  const room = WIDTH - 2 * MARGIN + GUTTER;
  const rows = Math.ceil(panels.length / Math.max(1, Math.floor(room / (least + GUTTER))));
  const across = Math.ceil(panels.length / rows);
  // Captions may use some of the spare width.
  const wanted = Math.ceil(Math.max(...panels.map(({ caption }) => widthOf(caption, 13)))) + PADDING;
  const cell = Math.max(least, Math.min(wanted, least + 140, Math.floor(room / across) - GUTTER));
  const content: Shape[] = [];
  let y = MARGIN;
  for (let first = 0; first < drawn.length; first += across) {
    const row = drawn.slice(first, first + across);
    const captions = row.map(({ caption }) => linesOf(caption, cell - PADDING, 13));
    const top = CAPTION_LINE * Math.max(...captions.map((lines) => lines.length)) + 4;
    for (const [i, panel] of row.entries()) {
      const x = MARGIN + i * (cell + GUTTER);
      for (const [n, line] of (captions[i] ?? []).entries())
        content.push(text('caption', x + PADDING, y + 14 + n * CAPTION_LINE, line));
      content.push(shape('g', { transform: `translate(${x} ${y + top})` }, panel.content));
    }
    y += top + Math.max(...row.map(({ height }) => height)) + GUTTER;
  }
  const width = across * (cell + GUTTER) - GUTTER;
  const legend = legendOf(panels.at(-1)?.picture.legend ?? '', width, y - GUTTER + 4);
  content.push(shape('g', { transform: `translate(${MARGIN})` }, legend.content));
  return { width: width + 2 * MARGIN, height: y - GUTTER + legend.height + MARGIN, content };
}
