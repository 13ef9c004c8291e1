/** Self-contained files: a page of plain HTML, and an SVG diagram for use in other programs. */
import { shape } from '../../views/picture/markup.ts';
import { escaped } from '../../views/picture/svg-text.ts';
import { type ShownRun, spaceTimeOf } from '../../views/viewer/space-time.ts';
import { svgOf } from '../../views/viewer/svg.ts';
import { bundle } from './bundle.ts';
import { inlineFont } from './font.ts';

/** `title`: plain text. `body`: HTML. */
export const staticPage = async (title: string, body: string): Promise<string> => `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escaped(title)}</title>
<style>${inlineFont()}${await bundle(new URL('./plain-page.css', import.meta.url))}</style>
${body}
</html>
`;

export async function svgFile(run: ShownRun, alt: string): Promise<string> {
  const style = shape('style', {}, [await bundle(new URL('./diagram.css', import.meta.url))]);
  const background = shape('rect', { width: '100%', height: '100%', fill: '#fff' });
  return `${svgOf(spaceTimeOf(run), alt, [style, background])}\n`;
}
