/**
 * The frame that a lab's page, the HTML report and the playground share: a bar, and two sides with tabs.
 *
 * `shell.ts` writes it, `shell.css` lays it out, and `panes.browser.ts` switches between its panes. `document.ts`
 * wraps it in a document with a content security policy.
 */
export { dataScript, headOf, type Policy, singleFilePage } from './document.ts';
export { shellOf } from './shell.ts';
