/** Parts of a counterexample as static HTML, for the pages that have no panes. */
import type { Counterexample } from '../../grading/judge/report.ts';
import { drawnEvents } from '../diagram/key-events.ts';
import { waitEvents } from '../diagram/wait-events.ts';
import { markupOf } from '../picture/markup.ts';
import { pictureShape } from '../picture/svg.ts';
import { escaped } from '../picture/svg-text.ts';
import { spaceTimeOf } from '../viewer/space-time.ts';
import { svgOf } from '../viewer/svg.ts';
import { drawingLines, earlierCaption, stateCaption } from './counterexample.ts';
import { namedIn } from './named.ts';
import { plainPage, sanitised, styleOf } from './style.ts';
import { roundCaption } from './wait-words.ts';

/** Few monospaced fonts have circled digits, and a wider one would shift its line of a diagram. */
export const preOf = (text: string): string =>
  text === '' ? '' : `<pre tabindex="0">${escaped(text).replace(/[①②]/g, '<span class="narrow">$&</span>')}</pre>`;

/**
 * HTML without a script: the key events, the drawing, and the last picture of state. Each figure has its width
 * in pixels in the CSS variable `--width`. The counterexample must have events. `room`: as in `layoutOf`.
 */
export function counterexampleFigures(given: Counterexample, room?: number): string {
  const counterexample = sanitised(given, true);
  const { nodes, events, facts, pictures, earlier, wait, isUntimed, caveat } = counterexample;
  const kept = drawnEvents(counterexample);
  const figure = (svg: string, caption: string) =>
    `<figure tabindex="0" style="--width:${/ width="([\d.]+)"/.exec(svg)?.[1]}">${svg}` +
    `<figcaption>${caption}</figcaption></figure>`;
  const waiting = wait && waitEvents(counterexample, wait);
  const run = spaceTimeOf({
    nodes,
    events,
    marks: facts.map(({ event }) => event),
    ...namedIn(counterexample),
    isUntimed,
    shown: kept.size < events.length ? kept : undefined,
  });
  const alt = `Space-time diagram. ${run.rows.map(({ lines }) => lines.join(', ')).join('. ')}.`;
  const captions = [
    ...facts.map(({ event, text }, index) => `${'①②'.charAt(index)} #${event}: ${escaped(text)}`),
    ...(waiting?.round.size ? [`${roundCaption(waiting.isWholeRound)}: #${[...waiting.round].join(', #')}.`] : []),
    ...(kept.size < events.length ? [`The diagram shows ${kept.size} of ${events.length} events.`] : []),
    ...(caveat === undefined ? [] : [escaped(caveat)]),
  ];
  const last = pictures?.at(-1);
  return (
    figure(svgOf(run, alt, [], room), captions.join('<br>')) +
    preOf(drawingLines(counterexample, styleOf(plainPage)).join('\n')) +
    (earlier === undefined ? '' : figure(markupOf(pictureShape(earlier.picture)), earlierCaption(earlier))) +
    (last === undefined ? '' : figure(markupOf(pictureShape(last.picture)), escaped(stateCaption(counterexample))))
  );
}
