/**
 * Reports: what the judge found, as something to read. Pure functions from a `GradeReport` (or the problems of a source, or a
 * replayed run) to a string. This room never prints, never judges and knows no clock. A new format is a file beside `text.ts`
 * and a line here.
 *
 * How a failing run gets from the simulator to the screen:
 *
 * 1. `judgeRun` (`judge/runs/judge-run.ts`) plays a run to its end, and judges each rule until it breaks.
 * 2. `Tally.add` (`judge/runs/tally.ts`) keeps the few failing runs of a test that are worth showing.
 * 3. `shortest` (`judge/runs/shrink-failure.ts`) makes them simpler and picks one.
 * 4. `describeFailure` (`judge/runs/failure.ts`) plays it again, this time with its events: a `Failure` (`judge/report.ts`).
 * 5. `renderText` (`text.ts`) picks the most important failure of each part.
 * 6. `failureSection` (`failure.ts`) writes it: rule, contradiction, diagram, likely cause, commands.
 * 7. `excerpt` (`trace/excerpt.ts`) picks the events that matter for the contradiction.
 * 8. `diagram` (`trace/diagram.ts`) draws them: words by `rowsOf` (`trace/rows.ts`), lines by `drawRow` (`trace/canvas.ts`).
 * 9. `showReport` (`cli/commands/grade.ts`) prints the text; `watch` and `replay` print theirs. `html.ts` gives the whole run to `viewer/`.
 *
 * An exploration enters at step 4, with the path that its search found. An endless run skips steps 2 to 4:
 * `describeEndless` (`judge/runs/endless.ts`) keeps its last events.
 */
export { type Cheer, cheerLines, isLabDone } from './cheer.ts';
export { quoted, shortLab, sourceFolder, transcriptPath } from './commands.ts';
export { type FailedTest, isKept } from './failure.ts';
export { renderFailurePage, renderHtml, renderRunPage } from './html.ts';
export { renderJson } from './json.ts';
export { renderJunit } from './junit.ts';
export { clip, ends, hang } from './layout.ts';
export { renderProblems } from './problems.ts';
export { progressWords } from './progress.ts';
export { count, plural, type Standing, type Style, shown, standingOf, styleOf, type TextOptions } from './style.ts';
export { pointsNotJudged, type ReportTextOptions, renderFailure, renderText, scoreWords } from './text.ts';
export { type Topic, topicLines, topicsOf } from './topics.ts';
export { isUntouched } from './unstarted.ts';
