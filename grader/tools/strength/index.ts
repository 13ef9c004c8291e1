/**
 * Strength: how many known-wrong programs a lab's tests catch, how reliably, and how many points a mistake costs on
 * unrelated rules. Variants, ported variants and mutants must fail; the solution and the alternatives must pass. This
 * module never prints and writes only temporary files: the CLI passes in cached results and saves each new one. Its
 * main type is `Statistics`. To add a metric, compute it in `statistics.ts` and show it in `page.ts`.
 */

export { gradeAll, type Progress } from './grade-all.ts';
export { renderPage, smallestSetSentences, strengthFile } from './page.ts';
export { loadPrograms, type Programs } from './programs.ts';
export { decodeResults, encodeResults, type Results } from './results.ts';
export { markedPage, measurementOf, staleness } from './staleness.ts';
export { type Statistics, statisticsOf } from './statistics.ts';
export { summaryPage } from './summary.ts';
export { collateralText, surenessText } from './variant-statistics.ts';
