/**
 * The playground: a page in which a program runs in the real simulator, steered by hand. Main type: `Session`.
 *
 * Everything runs in the browser, so the page also works as a single file. `load-lab.ts` bundles `lab.ts` with a lab's
 * worlds, rules and picture. The page (`page/`) runs that bundle in a worker, sends it commands (`page-data.ts`), and
 * draws the frames that come back (`frame.ts`). The server (`serve.ts`) only supplies programs and state graphs.
 *
 * To add an action, start in `engine/simulator/actions.ts`.
 */
export type { PlayedRun } from './frame.ts';
export { liveOf } from './lab.ts';
export { buildFor, graphFiles, type LoadedLab, loadLab } from './load-lab.ts';
export { pageAssets, pageProgram, standalonePage } from './page.ts';
export { serve } from './serve.ts';
