/** The Lesson pane. It shows one step at a time, with its result and its hints, and each screen has an address. */
import { html, nothing, render } from 'lit-html';
import { keyed } from 'lit-html/directives/keyed.js';
import { hintsOfStep } from '../../grading/course/lesson.ts';
import { partOfStep } from '../../grading/course/lesson-steps.ts';
import { passedTestOfStep } from '../../views/reports/passed-run.ts';
import type { Topic } from '../../views/reports/topics.ts';
import type { Hints } from '../report/report-host.ts';
import type { Card, ReportView } from '../report/report-view.browser.ts';
import { ErrorBoundary, prose } from '../report/words.browser.ts';
import {
  anchorIn,
  ENDING,
  isAssigned,
  type LessonData,
  OVERVIEW,
  type PartData,
  type StepData,
  screenAt,
  screensOf,
  stepsIn,
  stepsLeft,
  WHOLE,
} from './lesson-data.ts';
import type { LessonText } from './lesson-text.browser.ts';
import { cardFor, type GradingState, stepResult, stepStateOf, tickOf } from './step-result.browser.ts';

/** What the pane needs from the page around it. */
interface LessonHost {
  readonly reportView: ReportView;
  readonly text: LessonText;
  results(): GradingState;
  hintsFor(topic: Topic): Hints;
  /** What the student has achieved, if this part is done. */
  achievementOf(part: string): string | undefined;
  /** A template that leads to the next lab, or `nothing` while this one is not finished. */
  nextLab(): unknown;
  gradeEverything(): void;
  /** Brings the pane to the front. */
  reveal(): void;
  onScreen(screen: string): void;
}

export const addressOf = (screen: string): string => `#step=${screen}`;

export class Lesson {
  /** See `screensOf`. */
  screen = '';
  private readonly data: LessonData;
  private readonly host: LessonHost;
  private readonly screens: readonly string[];
  private readonly nav = Object.assign(document.createElement('nav'), { className: 'step-nav', ariaLabel: 'Steps' });
  private readonly article = Object.assign(document.createElement('article'), { className: 'lesson', tabIndex: 0 });
  private readonly result: ErrorBoundary;

  /** Takes over the children of `pane`. It shows nothing until `open` is called. */
  constructor(pane: HTMLElement, data: LessonData, host: LessonHost) {
    this.data = data;
    this.host = host;
    this.screens = screensOf(data);
    const result = document.createElement('div');
    this.result = new ErrorBoundary(result, 'report-view');
    this.nav.hidden = this.screens.length === 0;
    pane.replaceChildren(this.nav, this.article, result);
    pane.removeAttribute('tabindex'); // the article scrolls, not the pane
  }

  /** The ids of the steps that the course assigns. */
  get steps(): string[] {
    return this.data.steps.map(({ id }) => id).filter((id) => isAssigned(this.data, id));
  }

  /** Undefined if the screen is not a step. */
  get step(): StepData | undefined {
    return this.data.steps.find(({ id }) => id === this.screen);
  }

  /** Shows the screen that the page's address names, or else `wanted`, and follows the address from then on. */
  open(wanted = OVERVIEW): void {
    const start = screenAt(this.data, `step=${wanted}`) ?? OVERVIEW;
    // Back must return to this screen even after a reload, when `wanted` is another.
    if (location.hash === '' && this.screens.length > 0) history.replaceState(null, '', addressOf(start));
    const follow = () => {
      this.nav.querySelector<HTMLElement>(':popover-open')?.hidePopover();
      this.host.reveal();
      this.showAddress(start);
      // The arrows keep the focus, so that they can be pressed again. Any other link has just disappeared.
      if (!document.activeElement?.matches('.step-nav > a')) this.article.focus({ preventScroll: true });
    };
    addEventListener('hashchange', follow);
    addEventListener('click', ({ target }) => {
      // A link to the current address changes nothing, but the pane may be behind another.
      if (target instanceof Element && target.closest('a')?.getAttribute('href') === location.hash) follow();
    });
    this.showAddress(start);
  }

  /** Like following a link, but the focus stays where it is. */
  goTo(screen: string): void {
    if (screen === this.screen || !this.screens.includes(screen)) return;
    history.pushState(null, '', addressOf(screen));
    this.showAddress(screen);
  }

  /** Undefined if the lesson has no such step, or no hints for it. */
  hintsOf(id: string): Hints | undefined {
    const step = this.data.steps.find((it) => it.id === id);
    const about = this.host.results().report?.nextSteps?.find((it) => it.id === id)?.about;
    const hints = step === undefined ? [] : hintsOfStep(step, about);
    const all = hints.map((it) => ({ title: it.title, content: this.host.text.of(it.html) }));
    return all.length === 0 ? undefined : { id, about, all };
  }

  /** The item of the report that is shown below the step. */
  get card(): Card | undefined {
    if (!this.steps.includes(this.screen)) return undefined;
    return cardFor(this.screen, this.host.results(), this.host.reportView.cards);
  }

  draw(): void {
    const { screen, step, card } = this;
    const { reportView } = this.host;
    const hints = this.hintsBeside(card);
    this.article.dataset.screen = screen;
    render(this.navigation(), this.nav);
    render(keyed(screen, html`${this.content()}${hints && reportView.hints.cards(hints)}`), this.article);
    this.result.attempt(() => this.result.draw(step && keyed(screen, this.resultBox(step, card, hints))));
  }

  /** The hints about the failure that is shown, unless the student is more likely to want those of the step. */
  private hintsBeside(card: Card | undefined): Hints | undefined {
    const { report, progress } = this.host.results();
    const topic = card?.topic;
    // A single test is one that this step has asked the student to run.
    if (topic?.part === undefined || report?.asked.test !== null) return this.hintsOf(this.screen);
    const hasMovedOn = topic.part.id !== partOfStep(this.screen) && !progress.done.includes(this.screen);
    return hasMovedOn ? this.hintsOf(this.screen) : this.host.hintsFor(topic);
  }

  private showAddress(otherwise: string): void {
    const fragment = location.hash.slice(1);
    const target = () => this.article.querySelector(`[id="${CSS.escape(anchorIn(fragment))}"]`);
    const staysWhole = this.screen === WHOLE && target() !== null;
    const screen = staysWhole ? WHOLE : (screenAt(this.data, fragment) ?? otherwise);
    if (screen !== this.screen) {
      this.screen = screen;
      this.draw();
      this.article.scrollTo(0, 0);
      this.host.onScreen(screen);
    }
    target()?.scrollIntoView();
  }

  private neighbour(by: -1 | 1): string | undefined {
    return this.screen === WHOLE ? undefined : this.screens[this.screens.indexOf(this.screen) + by];
  }

  private screenTitle(screen: string) {
    const step = this.data.steps.find(({ id }) => id === screen);
    if (step !== undefined) return html`${this.tick(screen)}${screen} · ${prose(step.title)}`;
    const names: Record<string, string> = { [OVERVIEW]: 'Overview', [ENDING]: 'Finish', [WHOLE]: 'Whole lesson' };
    return names[screen] ?? this.data.parts.find(({ id }) => id === screen)?.title;
  }

  private tick(id: string) {
    return tickOf(stepStateOf(id, this.host.results()));
  }

  private navigation() {
    const arrow = (to: string | undefined, label: string, sign: string) =>
      html`<a class="button" role="link" href=${to ? addressOf(to) : nothing} aria-disabled=${to === undefined}
        aria-label=${label} title=${label}>${sign}</a>`;
    const link = (screen: string) =>
      html`<a href=${addressOf(screen)} aria-current=${screen === this.screen ? 'step' : nothing}
        ?autofocus=${screen === this.screen}>${this.screenTitle(screen)}</a>`;
    const parts = this.data.parts.map((part) => {
      const steps = stepsIn(this.data, part.id);
      if (steps.length === 0) return link(part.id);
      const note = part.isAssigned ? nothing : ' (not assigned)';
      return html`<p>${prose(part.title)}${note}</p>${steps.map(({ id }) => link(id))}`;
    });
    const title = this.screenTitle(this.screen);
    return html`${arrow(this.neighbour(-1), 'Previous step', '←')}
      <button type="button" popovertarget="step-list" title="All steps"><span>${title}</span></button>
      <div id="step-list" popover>${link(OVERVIEW)}${parts}<hr>${link(ENDING)}${link(WHOLE)}</div>
      ${arrow(this.neighbour(1), 'Next step', '→')}`;
  }

  private content() {
    const { data, screen, step } = this;
    const { text } = this.host;
    const ending = html`${text.of(data.ending)}${this.host.nextLab()}`;
    if (screen === WHOLE)
      return html`${text.of(data.introduction)}${data.parts.map((it) => this.wholePart(it))}${ending}`;
    if (screen === ENDING) return html`${this.workLeft()}${ending}`;
    if (screen === OVERVIEW) return html`${text.of(data.introduction)}<p>${this.nextLink('Start')}</p>`;
    const part = data.parts.find(({ id }) => id === partOfStep(screen)) as PartData; // each step is in a part
    if (step === undefined) return html`${this.wholePart(part)}<p>${this.nextLink('Next')}</p>`;
    const isFirst = stepsIn(data, part.id)[0] === step;
    return html`${isFirst ? this.introductionOf(part) : nothing}
      <h3 id=${step.anchor}>${step.id} · ${prose(step.title)}</h3>
      ${this.stepBody(step)}${part.notes && html`<details><summary>Notes</summary>${text.of(part.notes)}</details>`}`;
  }

  private workLeft() {
    const { done } = this.host.results().progress;
    const { required, optional } = stepsLeft(this.data, done);
    const links = (steps: string[]) => steps.map((id) => html` ${linkTo(id)}`);
    const bonus = optional.length === 0 ? nothing : html`<br>Optional, for bonus points:${links(optional)}`;
    if (required.length === 0) return html`<p class="card won">Every required step works.${bonus}</p>`;
    return html`<p class="card">Steps left:${links(required)}${bonus}</p>`;
  }

  private introductionOf(part: PartData) {
    return html`<span id="part-${part.id}"></span><h2 id=${part.anchor}>${this.tick(part.id)}${prose(part.title)}</h2>
      ${this.host.text.of(part.html)}`;
  }

  private stepBody(step: StepData) {
    const { text } = this.host;
    const mistakes = step.mistakes.map(
      (it) => html`<div class="hint"><b>${prose(it.title)}</b>${text.of(it.html)}</div>`,
    );
    return html`${text.of(step.html)}
      ${step.uses && html`<details open><summary>Uses</summary>${text.of(step.uses)}</details>`}
      ${mistakes.length === 0 ? nothing : html`<details><summary>Common mistakes</summary>${mistakes}</details>`}`;
  }

  /** A part with all of its steps. */
  private wholePart(part: PartData) {
    const { text } = this.host;
    const steps = stepsIn(this.data, part.id).map(
      (step) => html`<h3 id=${step.anchor}><a href=${addressOf(step.id)}>${this.screenTitle(step.id)}</a></h3>
        ${this.stepBody(step)}
        ${step.hints.map((it) => html`<details><summary>Hint: ${it.title}</summary>${text.of(it.html)}</details>`)}`,
    );
    return html`${this.introductionOf(part)}${text.of(part.notes)}${steps}`;
  }

  private nextLink(label: string) {
    const later = this.screens.slice(this.screens.indexOf(this.screen) + 1);
    const next = later.find((screen) => isAssigned(this.data, screen));
    return html`<a class="button primary" href=${addressOf(next ?? ENDING)}>${label}</a>`;
  }

  private resultBox(step: StepData, card: Card | undefined, hints: Hints | undefined) {
    const { reportView } = this.host;
    const showHint = () => this.article.querySelector('.hints > :last-child')?.scrollIntoView();
    const part = partOfStep(step.id);
    const results = this.host.results();
    const passed = results.report && passedTestOfStep(results.report, step.id);
    return stepResult(step.id, results, {
      card,
      isAssigned: isAssigned(this.data, step.id),
      gradeEverything: () => this.host.gradeEverything(),
      achievement: stepsIn(this.data, part).at(-1) === step ? this.host.achievementOf(part) : undefined,
      printed: reportView.printed(),
      hintButton: hints && reportView.hints.button(hints, showHint),
      passedRunButton:
        passed && html`<button type="button" @click=${() => reportView.openTest(passed)}>See it run</button>`,
      nextLink: this.nextLink('Next'),
      linkTo,
    });
  }
}

const linkTo = (step: string) => html`<a href=${addressOf(step)}>${step}</a>`;
