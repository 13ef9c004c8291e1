/**
 * Draws a picture of state (`Picture`, from `engine/trace/picture.ts`). `svg.ts` draws it for a page, both in Node.js
 * and in the browser, with the styles in `picture.css`. `panels.ts` puts several in a grid, and `lines.ts` draws one
 * as text. This module knows nothing of any lab.
 */

export { type Panel, panelsSvg } from './panels.ts';
export { panelsFile } from './panels-file.ts';
