/**
 * Reports: formats what the judge found. These are pure functions from a `GradeReport` (or a program's compile
 * problems, or a replayed run) to a string. This module never prints, judges or reads a clock. To add a format, add a
 * file next to `text.ts` and export it here.
 *
 * How a counterexample gets from the simulator to the screen:
 *
 * 1. `judgeRun` (`grading/judge/runs/judge-run.ts`) simulates a run to its end, and checks each rule until it is
 *    violated.
 * 2. `Tally.add` (`grading/judge/runs/tally.ts`) keeps the seeds of the clearest runs for each failure of a test.
 * 3. `byImportance` (`grading/judge/lab/importance.ts`) merges the failures of all tests, and orders them.
 * 4. `failuresOf` (`grading/judge/lab/failures.ts`) picks those that are shown, and `show`
 *    (`grading/judge/runs/shrink-counterexample.ts`) shrinks their runs.
 * 5. `describeRun` (`grading/judge/runs/counterexample.ts`) replays a run and records its events as a `Counterexample`
 *    (`grading/judge/report.ts`). `findNeeded` (`grading/sandbox/guest/needed.ts`) finds those that the failure needs.
 * 6. `topicEntries` (`topic-entries.ts`) words the rule, the violation and the likely cause, and `topicLines`
 *    (`topic-lines.ts`) formats them with the diagram.
 * 7. `keyEvents` (`views/diagram/key-events.ts`) picks the events to draw. If something did not happen, `waitEvents`
 *    (`views/diagram/wait-events.ts`) does, and `endRows` (`wait-words.ts`) describes the final state.
 * 8. `diagram` (`views/diagram/diagram.ts`) draws them, with text from `phrasesOf` (`views/diagram/rows.ts`) and
 *    lines from `drawRow` (`views/diagram/canvas.ts`).
 * 9. `renderText` (`text.ts`) adds the score and the other failures; `watch` and `replay` print their own text.
 *
 * A page shows the same entries, and the whole run: `report-view.browser.ts` fills its Results pane, and
 * `run-view.browser.ts` its Run pane. `html.ts` puts both into a self-contained file.
 *
 * A model check enters at step 3, with the paths that its search found. An endless run is not shrunk:
 * `describeEndless` (`grading/judge/runs/endless.ts`) keeps its last events.
 */
export {
  failureCommand,
  gradeCommand,
  hintCommand,
  lessonPath,
  playCommand,
  programFlags,
  programName,
  quoted,
  shortLab,
  sourceFolder,
  transcriptPath,
  whereCommand,
} from './commands.ts';
export { drawingLines } from './counterexample.ts';
export { cappedPoints, capSentences, chargeSentence, isListed, scoreSentences } from './deductions.ts';
export { warningSection, withWarnings } from './diagnostics.ts';
export { distributions } from './distributions.ts';
export {
  type ExperimentReport,
  renderExperiment,
  renderExperimentPage,
  type Trial,
  type TrialWrite,
} from './experiment.ts';
export { counterexampleFigures } from './figures.ts';
export {
  renderCounterexamplePage,
  renderHtml,
  renderOpenedRunPage,
} from './html.ts';
export { renderJson } from './json.ts';
export { renderJunit } from './junit.ts';
export { clip, countRepeats, ends, hang, padEnd, padStart } from './layout.ts';
export { isLabDone, type Milestone, milestoneLines } from './milestone.ts';
export { type NemesisReport, renderNemesis, renderNemesisPage } from './nemesis.ts';
export { isUnfinished, nextStepOf } from './next-step.ts';
export { lastPrintedLines, printedLines, undrawnLines } from './opened-run.ts';
export { standingIn, worstStanding } from './overview.ts';
export { renderProblemList } from './problem-list.ts';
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
  verdictWords,
} from './style.ts';
export { noFailureLines, suspectLines } from './suspects.ts';
export {
  pointsNotJudged,
  type ReportTextOptions,
  renderCounterexample,
  renderFailure,
  renderOpenedRun,
  renderText,
  STAND_INS,
  scoreWords,
} from './text.ts';
export type { FaultSpan } from './timeline.ts';
export { topicLines } from './topic-lines.ts';
export { failureOf, type Topic, topicsOf } from './topics.ts';
