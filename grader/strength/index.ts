/**
 * Strength: how many known-wrong programs the tests of a lab catch, how surely, and what else a mistake costs. Variants,
 * slips and mutants must fail, the solution and the alternatives must pass. This room never prints, and writes only temporary
 * files: the command line hands it the results of earlier runs and takes each new one. Its main type is `Figures`. Add a new
 * figure in `figures.ts`, and show it in `page.ts`.
 */
export { type Figures, figuresOf } from './figures.ts';
export { gradeAll, type Progress } from './grade-all.ts';
export { renderPage, smallestSetSentences, strengthFile } from './page.ts';
export { loadPrograms, type Programs } from './programs.ts';
export { decodeResults, encodeResults, type Results } from './results.ts';
export { staleness } from './staleness.ts';
export { summaryFile, withTable } from './summary.ts';
export { collateralText, surenessText } from './variant-figures.ts';
