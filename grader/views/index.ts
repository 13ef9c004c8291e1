/**
 * Views: presents runs and reports as text, HTML and SVG. Import it as `#views`.
 *
 * Nothing here runs a test or prints. `diagram/` draws a run in the terminal, `viewer/` draws it in a browser,
 * `picture/` draws the state of its nodes, and `reports/` formats the result of grading.
 */
export * from './diagram/index.ts';
export * from './page/index.ts';
export * from './picture/index.ts';
export * from './reports/index.ts';
export * from './viewer/index.ts';
