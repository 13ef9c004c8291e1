/** What the last grading says about one step. It stays in view below the step's text. */
import { html, nothing } from 'lit-html';
import { partOfStep } from '../../grading/course/lesson-steps.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import { nextStepOf } from '../../views/reports/next-step.ts';
import { partsThatCannotRun } from '../../views/reports/problems.ts';
import type { Card } from '../report/report-view.browser.ts';
import { prose } from '../report/words.browser.ts';
import type { LessonProgress } from './progress.ts';

/** What the page knows about the program. */
export interface GradingState {
  readonly progress: LessonProgress;
  readonly report: GradeReport | undefined;
  /** Why the last grading gave no report. */
  readonly failure: string | undefined;
  /** The program or the tests have changed since the report. */
  readonly isStale: boolean;
  readonly isGrading: boolean;
  /** The single test that a button in the lesson last asked for, and the screen that has the button. */
  readonly asked: { readonly test: string; readonly screen: string | undefined } | undefined;
}

type StepState = 'done' | 'failed' | 'next' | 'to do';

/** `id`: of a step or a part. */
export function stepStateOf(id: string, { progress, report }: GradingState): StepState {
  if (progress.done.includes(id)) return 'done';
  const step = report?.nextSteps?.find((it) => it.id === id);
  if (step?.isAttempted && !report?.unstarted.includes(step.part)) return 'failed';
  return id === progress.next ? 'next' : 'to do';
}

export const tickOf = (state: StepState) =>
  html`<span class="step-tick" role="img" data-state=${state} aria-label="${state}:"></span>`;

/** The item of the report that the reader of this step must see, if any. */
export function cardFor(step: string, { report, asked }: GradingState, cards: readonly Card[]): Card | undefined {
  const [first] = cards;
  if (report === undefined) return undefined;
  const problems = cards.find(({ topic }) => topic?.kind === 'problems');
  const cannotRun = partsThatCannotRun(report).some(({ id }) => id === partOfStep(step));
  if (problems !== undefined && (problems === first || cannotRun)) return problems;
  if (report.asked.test !== null) return asked?.test === report.asked.test && asked.screen === step ? first : undefined;
  const failed = cards
    .filter(({ topic, standing }) => topic?.part !== undefined && standing !== 'todo')
    .filter(({ topic, id }) => topic?.kind !== 'next-step' || id <= step);
  return (
    failed.find(({ id }) => id === step) ??
    failed.find(({ topic }) => topic?.part?.id === partOfStep(step)) ??
    // The work on this step may have broken an earlier part.
    failed.find(({ topic }) => (topic?.part?.id ?? '') < step)
  );
}

interface Parts {
  readonly card: Card | undefined;
  readonly isAssigned: boolean;
  readonly gradeEverything: () => void;
  /** Set if the step completes its part. */
  readonly achievement: string | undefined;
  /** Templates. */
  readonly printed: unknown;
  readonly hintButton: unknown;
  readonly passedRunButton: unknown;
  readonly nextLink: unknown;
  readonly linkTo: (step: string) => unknown;
}

export function stepResult(id: string, results: GradingState, parts: Parts) {
  const { card, achievement, hintButton, nextLink, linkTo } = parts;
  const { failure, report } = results;
  const state = stepStateOf(id, results);
  const onlyTest = report?.asked.test;
  // What a single test printed belongs to its card.
  const printed = onlyTest ? nothing : parts.printed;
  const gradeButton = html`<button type="button" @click=${parts.gradeEverything}>Grade everything</button>`;
  const caveat = parts.isAssigned ? caveatOf(results) : undefined;
  const box = (mark: StepState | undefined, title: unknown, actions: unknown, body: unknown) =>
    html`<section class="step-result" data-state=${mark} data-stale=${caveat !== undefined} aria-label="Result">
      <header>
        <p>${mark && tickOf(mark)}<b>${title}</b>${caveat && html` <small>${caveat}</small>`}</p>${hintButton}${actions}
      </header>
      ${body === nothing ? nothing : html`<div class="body" tabindex="0" role="group" aria-label="More">${body}</div>`}
    </section>`;

  if (!parts.isAssigned) return box(undefined, `Your course does not assign part ${partOfStep(id)}`, nextLink, nothing);
  if (failure !== undefined) return box('failed', 'There is no result', nothing, html`<p>${failure}</p>`);
  if (card !== undefined) {
    const mark = ['todo', 'remark'].includes(card.standing) ? undefined : 'failed';
    const run =
      card.showRun && html`<button type="button" class="primary" @click=${card.showRun}>Show the run</button>`;
    const actions = onlyTest ? [run, gradeButton, state === 'done' ? nextLink : nothing] : run;
    return box(mark, cardTitle(card, id, results, linkTo), actions, card.details());
  }
  if (state === 'done') {
    const won = html`<p><b>Part ${partOfStep(id)} is done.</b> ${achievement}</p>${printed}`;
    return box(state, `${id} works`, [parts.passedRunButton, nextLink], achievement === undefined ? printed : won);
  }
  if (onlyTest) return box(state, `The last grading ran only the test ${onlyTest}`, gradeButton, nothing);
  const first = report && nextStepOf(report, partOfStep(id));
  if (first !== undefined && first.id < id) return box(state, html`Do ${linkTo(first.id)} first`, nothing, printed);
  const todo = first?.failure.verdict === 'todo' ? first.failure.where : first?.todos[0];
  const title = todo ? `Not tried yet: ${todo.file} has a todo on line ${todo.line}` : 'Not tried yet';
  // The student may have written the step elsewhere, and left its todo in a method that nothing calls.
  const because = first?.id === id && first.failure.verdict !== 'todo' ? first.failure.because : '';
  const body = because ? html`<p class="quiet">What its check found: ${prose(because)}</p>${printed}` : printed;
  return box(state, title, nothing, body);
}

/** Why the result that is shown may no longer hold. */
function caveatOf({ report, failure, isStale, isGrading }: GradingState): string | undefined {
  if (isGrading) return '(being graded)';
  return isStale && report !== undefined && failure === undefined ? '(out of date: grade again)' : undefined;
}

function cardTitle({ id, topic, title }: Card, step: string, results: GradingState, linkTo: Parts['linkTo']) {
  const test = results.report?.asked.test;
  if (topic?.kind === 'next-step') return html`${id === step ? id : linkTo(id)} does not work yet`;
  if (topic?.kind === 'open') return `Part ${topic.part.id}: ${title}`;
  if (topic?.kind !== 'failure') return title;
  if (test) return `The test ${test} fails`;
  const fails = `test of part ${topic.part.id} fails`;
  return stepStateOf(step, results) === 'done' ? `${step} passes its check, but a ${fails}` : `A ${fails}`;
}
