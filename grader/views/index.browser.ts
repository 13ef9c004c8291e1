/** The entry for code that runs in a browser, `#views/browser`. It has the DOM's types and nothing from Node.js. */
export { stepThrough } from './viewer/stepper.browser.ts';
export { escaped } from './viewer/svg.ts';
