/**
 * A lab's page: the lesson with its steps ticked off, the results, the code, the run and the playground. Main type:
 * `LabPage`, in `lab-page.browser.ts`.
 *
 * The page is the same wherever the program lives; a `Workspace` hides the difference. Here, `serve.ts` and
 * `local.browser.ts` follow the files on disk and grade them with the CLI's judge. On the published site,
 * `site/lab/` adds an editor and grades in workers.
 */
export { type Fragment, fragmentText } from './local-data.ts';
export { labPageData, labShell } from './page.ts';
export type { LabPageData } from './page-data.ts';
export { pageAssets, type Served, type Serving, serve } from './serve.ts';
