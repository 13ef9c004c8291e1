/**
 * The playground: a page in which a program runs in the real simulator, steered by hand. Main type: `Session`.
 *
 * Everything runs in the browser, so it also works as a single file. `load-lab.ts` bundles `lab.ts` with a lab's
 * worlds, rules and picture. A page mounts a `PlaygroundView` (`page/playground.browser.ts`), which runs that bundle in
 * a worker, sends it commands (`page-data.ts`), and draws the frames that come back (`frame.ts`).
 *
 * To add an action, start in `engine/simulator/actions.ts`.
 */
export { type Animation, animationOf } from './animation.ts';
export type { PlayedRun } from './frame.ts';
export { type PageProgram, runIn } from './inputs.ts';
export { liveOf, type Menu } from './lab.ts';
export {
  buildFor,
  graphFile,
  graphFiles,
  type IncludedTests,
  type LoadedLab,
  loadLab,
  messageOf,
  workerCode,
} from './load-lab.ts';
export { pageProgram, standalonePage } from './page.ts';
