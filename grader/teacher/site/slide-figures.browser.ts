/** Draws the figures that `slide-figures.ts` lays out. */
import { type Shape, shape } from '../../views/picture/markup.ts';
import { gridOf, type Panel } from '../../views/picture/panels.ts';
import { svgAround } from '../../views/picture/svg.ts';
import { layoutOf, ROW, xOf, yOf } from '../../views/viewer/layout.ts';
import type { SpaceTime } from '../../views/viewer/rows.ts';
import { laneNameShapes, rowShapes } from '../../views/viewer/svg.ts';
import { svgElement } from '../../web/page/markup.browser.ts';
import { load } from './load.browser.ts';

/** The space for a drawing, in its own units. The slide enlarges it 1.6 times, so its text is about 21 px high. */
const WIDTH = 800;
const HEIGHT = 350;

/** Lifelines that are closer together leave no room for the labels of messages. */
const GAP_MIN = 72;
/** How far the label of a message may reach above its row. */
const OVERHANG = 7;

/** A short run is drawn in a smaller space of the same shape, which the slide then enlarges more. */
function spaceFor(run: SpaceTime): { readonly width: number; readonly height: number } {
  const smaller = [0.6, 0.7, 0.8, 0.9].map((share) => ({ width: share * WIDTH, height: share * HEIGHT }));
  const fitting = smaller.find(({ width, height }) => {
    const layout = layoutOf(run, width);
    return layout.height <= height && layout.gap >= GAP_MIN;
  });
  return fitting ?? { width: WIDTH, height: HEIGHT };
}

/** The first `shown` rows. A long run scrolls under the names of its nodes, so its text need not shrink. */
function diagram(run: SpaceTime, shown: number): Shape {
  const space = spaceFor(run);
  const layout = layoutOf(run, space.width);
  const { width, tops } = layout;
  const header = yOf(layout, -0.5);
  const height = space.height - header;
  const now = yOf(layout, shown - 0.5);
  // One row stays free, to show where the messages in flight are heading.
  const bottom = shown < run.rows.length ? now + ROW : now;
  const top = tops.find((y) => y + height >= bottom) ?? header;
  const end = yOf(layout, run.rows.length - 0.5);
  const ahead = run.lanes.map((_, lane) => shape('path', { class: 'ahead', d: `M${xOf(layout, lane)} ${now}V${end}` }));
  const overhang = top === header ? OVERHANG : 0;
  const viewBox = `0 ${top - overhang} ${width} ${height + overhang}`;
  const viewport = { y: header - overhang, width, height: height + overhang, viewBox };
  return shape('svg', { class: 'space-time', viewBox: `0 0 ${width} ${space.height}` }, [
    ...laneNameShapes(run, layout),
    // This line shows that earlier rows have scrolled away.
    ...(top > header ? [shape('path', { class: 'lifeline', d: `M0 ${header}H${width}` })] : []),
    shape('svg', viewport, [...ahead, ...rowShapes(run, layout, 0, shown)]),
  ]);
}

/** The latest panel, beside the one before it if both fit, so that the audience can see what has changed. */
function latestPanels(panels: readonly Panel[]): Shape {
  const pair = gridOf(panels.slice(-2), WIDTH);
  return svgAround(pair.height <= HEIGHT ? pair : gridOf(panels.slice(-1), WIDTH), '');
}

const loaded = new Map<string, Promise<SpaceTime | Panel[]>>();

const framesOf = (figure: Element) => [...figure.querySelectorAll<HTMLElement>(':scope > i')];

/** Shows the frame that the presenter has reached. */
export async function drawFigure(figure: HTMLElement): Promise<void> {
  const url = figure.dataset.run ?? figure.dataset.panels ?? '';
  const loading = loaded.get(url) ?? load(url);
  loaded.set(url, loading);
  loading.catch(() => loaded.delete(url)); // the next key press tries again
  const data = await loading;

  const frame = framesOf(figure).findLast((it) => it.matches('.visible, :not(.fragment)'));
  const shown = Number(frame?.dataset.shown);
  for (const [index, text] of figure.querySelectorAll('.narration > p').entries())
    text.classList.toggle('current', index === Number(frame?.dataset.text));
  const drawing = figure.querySelector('.drawing');
  if (!Array.isArray(data)) drawing?.replaceChildren(svgElement(diagram(data, shown)));
  else if (shown > 0) drawing?.replaceChildren(svgElement(latestPanels(data.slice(0, shown))));
  else drawing?.replaceChildren();
}

/** A page for each event would be too many. Replaces the figure's slide with one for each text, and for the end. */
export function splitForPrint(figure: HTMLElement): void {
  const slide = figure.closest('section') as HTMLElement; // every figure is on a slide
  const frames = framesOf(figure);
  const pages = frames.flatMap((frame, index) => {
    if (frame.dataset.text === frames[index - 1]?.dataset.text && frame !== frames.at(-1)) return [];
    const page = slide.cloneNode(true) as HTMLElement; // a clone has the type of its original
    for (const [other, copy] of page.querySelectorAll('.unfolding > i').entries()) {
      if (other === index) copy.classList.remove('fragment');
      else copy.remove();
    }
    return page;
  });
  slide.replaceWith(...pages);
}
