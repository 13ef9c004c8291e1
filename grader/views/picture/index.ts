/**
 * Draws a picture of state (`Picture`, from `engine/trace/picture.ts`). `svg.ts` draws it for a page, both in Node.js
 * and in the browser, with the styles in `picture.css`. `panels.ts` puts several in a file, and `lines.ts` draws one
 * as text. This module knows nothing of any lab.
 */

export { type Panel, panelsFile, panelsSvg } from './panels.ts';
