/** Lockstep's mark: two staircases that climb together. */
import { markupOf, type Shape, SVG_NAMESPACE, shape } from '../../views/picture/markup.ts';

const staircase = (x: number, y: number, colour: string): Shape =>
  shape('path', { d: `M${x} ${y}h7v-7h7v-7h4.5`, style: `fill:none;stroke:${colour};stroke-width:3.4` });

/** In a square of 24 units. */
const staircases = (upper: string, lower: string): Shape[] => [staircase(0, 16, upper), staircase(5.5, 21.5, lower)];

/** For a page that includes `viewer.css`; its size follows the text's. Show it with `markupOf` or `svgElement`. */
export const mark: Shape = shape(
  'svg',
  { class: 'brand-mark', viewBox: '0 0 24 24', 'aria-hidden': 'true' },
  staircases('var(--ink)', 'var(--act)'),
);

/** An SVG file. The mark is on a tile, because a browser's tab or a README may have any background. */
export const markFile: string = markupOf(
  shape('svg', { xmlns: SVG_NAMESPACE, viewBox: '-4 -4 32 32' }, [
    shape('title', {}, ['Lockstep']),
    shape('rect', { x: -4, y: -4, width: 32, height: 32, rx: 7, fill: '#f7f4ed' }),
    ...staircases('#1a1d27', '#1d4ed8'),
  ]),
);
