/**
 * Reports: formats what the judge found. These are pure functions from a `GradeReport` (or a program's compile
 * problems, or a replayed run) to a string. This module never prints, judges or reads a clock. To add a format, add a
 * file next to `text.ts` and export it here.
 *
 * How a counterexample gets from the simulator to the screen:
 *
 * 1. `judgeRun` (`grading/judge/runs/judge-run.ts`) simulates a run to its end, and checks each rule until it is
 *    violated.
 * 2. `Tally.add` (`grading/judge/runs/tally.ts`) keeps the few failing runs of a test that are worth showing.
 * 3. `shortest` (`grading/judge/runs/shrink-counterexample.ts`) shrinks them and picks one.
 * 4. `describeCounterexample` (`grading/judge/runs/counterexample.ts`) replays it and records its events as a
 *    `Counterexample` (`grading/judge/report.ts`).
 * 5. `renderText` (`text.ts`) picks the most important failure of each part.
 * 6. `counterexampleSection` (`counterexample.ts`) formats the rule, violation, diagram, likely cause and commands.
 * 7. `excerpt` (`views/diagram/excerpt.ts`) picks the events that are relevant to the violation.
 * 8. `diagram` (`views/diagram/diagram.ts`) draws them, with text from `rowsOf` (`views/diagram/rows.ts`) and lines
 *    from `drawRow` (`views/diagram/canvas.ts`).
 * 9. `showReport` (`tools/cli/commands/grade.ts`) prints the text; `watch` and `replay` print their own. `html.ts`
 *    passes the whole run to `views/viewer/`.
 *
 * A model check enters at step 4, with the path that its search found. An endless run skips steps 2 to 4:
 * `describeEndless` (`grading/judge/runs/endless.ts`) keeps its last events.
 */
export { gradeCommand, handoutPath, quoted, shortLab, sourceFolder, transcriptPath } from './commands.ts';
export { drawingLines, type FailedTest, isFailed, isSaved } from './counterexample.ts';
export { capSentences, chargeSentence, isListed, scoreSentences } from './deductions.ts';
export { distributions } from './distributions.ts';
export { renderCounterexamplePage, renderHtml, renderRunPage } from './html.ts';
export { renderJson } from './json.ts';
export { renderJunit } from './junit.ts';
export { clip, ends, hang, padEnd, padStart } from './layout.ts';
export { isLabDone, type Milestone, milestoneLines } from './milestone.ts';
export { renderProblems } from './problems.ts';
export { progressWords } from './progress.ts';
export {
  count,
  plainPage,
  plural,
  type Standing,
  type Style,
  shown,
  standingOf,
  styleOf,
  type TextOptions,
  verdictWords,
} from './style.ts';
export { pointsNotJudged, type ReportTextOptions, renderCounterexample, renderText, scoreWords } from './text.ts';
export { type Topic, topicLines, topicsOf } from './topics.ts';
export { isUntouched } from './unstarted.ts';
