/** Self-contained files: the page of a counterexample, and an SVG diagram for use in other programs. */
import { markupOf, shape } from '../picture/markup.ts';
import { bundle } from './bundle.ts';
import { layoutOf } from './layout.ts';
import { type ShownRun, spaceTimeOf } from './space-time.ts';
import { escaped, namesOf, svgOf, WHOLE_MAX } from './svg.ts';

const here = (name: string) => new URL(name, import.meta.url);

/** `title`: plain text. `body`: HTML. */
export const pageOf = async (title: string, body: string): Promise<string> => `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escaped(title)}</title>
<style>${await bundle(here('./run-page.css'))}</style>
${body}
</html>
`;

/** `about`: HTML to show next to the diagram. Clicking an element with `data-event="17"` goes to that event. */
export async function runPage(title: string, about: string, run: ShownRun): Promise<string> {
  const spaceTime = spaceTimeOf(run);
  const layout = layoutOf(spaceTime);
  const alt = `Space-time diagram of ${run.events.length} events. The controls read them out one by one.`;
  // The script redraws the diagram from this data as soon as the page loads, so the HTML has only the first rows.
  // Drawing all of them would take quadratic time (labels avoid each other), and the browser would have to parse them.
  const data = JSON.stringify(spaceTime).replaceAll('<', '\\u003c');
  return pageOf(
    title,
    `<main class="run"><div class="about" tabindex="0"><h1>${escaped(title)}</h1>${about}</div>
<div class="scroller" tabindex="0" role="group" aria-label="Diagram" style="--width:${layout.width}px">
<svg class="space-time names" width="${layout.width}" height="30" viewBox="0 0 ${layout.width} 30" aria-hidden="true">${namesOf(spaceTime, layout).map(markupOf).join('')}</svg>
${svgOf(spaceTime, alt, [], WHOLE_MAX)}</div>
<section class="inspector" tabindex="0" aria-label="Fields" hidden><h2></h2><div></div></section></main>
<script type="application/json" id="run">${data}</script>
<script>${await bundle(here('./run-page.browser.ts'))}</script>`,
  );
}

export async function svgFile(run: ShownRun, alt: string): Promise<string> {
  const style = shape('style', {}, [await bundle(here('./diagram.css'))]);
  const background = shape('rect', { width: '100%', height: '100%', fill: '#fff' });
  return `${svgOf(spaceTimeOf(run), alt, [style, background])}\n`;
}
