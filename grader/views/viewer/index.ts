/**
 * The viewer draws a run as an SVG space-time diagram that a reader can step through. It is used for the figures in the
 * lecture notes, for `show` and for counterexample pages. It neither judges nor simulates.
 *
 * `space-time.ts` turns events into rows (main type: `SpaceTime`, in `rows.ts`), with text from `words.ts`. `svg.ts`
 * draws the rows where `layout.ts` puts them, both in Node.js and in the browser. `diagram.browser.ts` fits them into a
 * page, and `stepper.browser.ts` steps through them. `pages.ts` makes self-contained files. Files named `*.browser.ts`
 * use the DOM's types (`grader/tools/site/tsconfig.json`) and are built by `bundle.ts`.
 */
export { bundle } from './bundle.ts';
export { pageOf, svgFile } from './pages.ts';
export type { SpaceTime } from './rows.ts';
export { type ShownRun, spaceTimeOf } from './space-time.ts';
export { escaped, svgOf } from './svg.ts';
export { type Language, languages, wordsIn } from './words.ts';
