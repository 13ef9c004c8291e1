/** Panels as a standalone SVG file. */
import { readFile } from 'node:fs/promises';
import { markupOf, shape } from '../../views/picture/markup.ts';
import { gridOf, type Panel } from '../../views/picture/panels.ts';
import { svgAround } from '../../views/picture/svg.ts';

/** It has a white background, so it is legible on a dark page too. */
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
