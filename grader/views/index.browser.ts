/** The entry for code that runs in a browser, `#views/browser`. It has the DOM's types and nothing from Node.js. */
export { download } from './page/download.browser.ts';
export { offerTheme, Panes, pageData } from './page/panes.browser.ts';
export { panelsElement, pictureElement } from './picture/markup.browser.ts';
export { colourClass } from './picture/svg.ts';
export { withWarnings } from './reports/diagnostics.ts';
export { explanationOf } from './reports/explanation.ts';
export { headlineOf } from './reports/headline.ts';
export { renderJson } from './reports/json.ts';
export { listing } from './reports/listing.browser.ts';
export type { ReportHost, ShownReport } from './reports/report-host.ts';
export { ReportView } from './reports/report-view.browser.ts';
export { scoreWords } from './reports/text.ts';
export { DiagramView } from './viewer/diagram.browser.ts';
export { fieldTree } from './viewer/fields.browser.ts';
export { stepThrough } from './viewer/stepper.browser.ts';
