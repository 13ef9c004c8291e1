/** Connects the panes of a lab's page: a grading ticks off the lesson, a failure leads to its run, and so on. */
import { html, nothing, render } from 'lit-html';
import { decodeTranscript } from '../../engine/trace/transcript.ts';
import { hintsOf } from '../../grading/course/hints.ts';
import { stepTodosIn } from '../../grading/course/lesson-steps.ts';
import type { Diagnostics } from '../../grading/diagnostics/type-checker.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import { lineAfterEdits } from '../../views/reports/code-marks.ts';
import { withWarnings } from '../../views/reports/diagnostics.ts';
import { editsSince } from '../../views/reports/edits.ts';
import { headlineOf } from '../../views/reports/headline.ts';
import { isBlocked } from '../../views/reports/problems.ts';
import { scoreWords } from '../../views/reports/text.ts';
import type { Topic } from '../../views/reports/topics.ts';
import { decodeBase64 } from '../page/base64.ts';
import { Panes } from '../page/panes.browser.ts';
import { runIn } from '../playground/inputs.ts';
import { type PlaygroundOptions, PlaygroundView } from '../playground/page/playground.browser.ts';
import type { CodeView } from '../report/code-view.ts';
import type { Hints } from '../report/report-host.ts';
import { ReportView } from '../report/report-view.browser.ts';
import { prose } from '../report/words.browser.ts';
import type { LessonCommand } from './commands.ts';
import { addressOf, Lesson } from './lesson.browser.ts';
import { ENDING, type LessonData, OVERVIEW, WHOLE } from './lesson-data.ts';
import { LessonText } from './lesson-text.browser.ts';
import type { Files, LabPageData, Outcome, Request, TestsDone } from './page-data.ts';
import { failedBeforeIn, type LessonProgress, progressAfter } from './progress.ts';
import type { GradingState } from './step-result.browser.ts';

export interface Place {
  readonly file: string;
  readonly line: number;
}

type Graded = Extract<Outcome, { kind: 'graded' }>;

/** Where the program lives, and who grades it. */
export interface Workspace
  extends CodeView,
    Pick<PlaygroundOptions, 'code' | 'challengeUrl' | 'hasFiles' | 'shareRun'> {
  /** A request with `show` is about the program of the last report. Once `signal` is aborted, the result is ignored. */
  grade(request: Request, signal: AbortSignal, onProgress: (tests: TestsDone) => void): Promise<Outcome>;
  /** The type errors and warnings of files that were graded, unless they come with the report. */
  diagnose?(files: Files): Promise<Diagnostics>;
  /** Scrolls the Code pane to this line. */
  reveal(place: Place): void;
  /** The student's files as they are now. */
  files(): Files;
  /** Like `reveal`, but it leaves the focus alone. Without a line, it only opens the file. */
  turnTo(file: string, line?: number): void;
  /** The lesson shows another screen: the id of a step, or another name that `openLesson` accepts. */
  onStep?(step: string): void;
  /** The playground has come into view, so it needs the current program. */
  onPlayground?(): void;
  /** A grading has given a report. Its first two arguments are what `restore` needs. */
  onResults?(outcome: Graded, request: Request, progress: LessonProgress): void;
  /** Offers to show the report's run to somebody else. */
  readonly shareReport?: () => void;
  /** Whether every part that the student has to do is done. */
  isFinished(progress: LessonProgress): boolean;
  /** A template for a link to what comes after this lab, once it is finished. */
  readonly linkOnwards?: unknown;
  /** What to say until there is a report. */
  readonly welcome: string;
}

export class LabPage {
  readonly panes = new Panes(() => this.onPanes());
  /** Undefined if the lab runs no nodes. */
  readonly playground: PlaygroundView | undefined;
  readonly reportView: ReportView;
  private readonly data: LabPageData;
  private readonly workspace: Workspace;
  private readonly lead = document.createElement('div');
  private readonly footer = document.createElement('footer');
  private lesson: Lesson | undefined;
  private progress: LessonProgress = { done: [] };
  /** The steps and parts that the last report has newly ticked off. */
  private finished: readonly string[] = [];
  private grading: { readonly abort: AbortController; readonly request: Request; tests?: TestsDone } | undefined;
  /** The failure or test to show once the grading in progress has ended. */
  private queued: string | undefined;
  private request: Request = {};
  private askedByLesson: GradingState['asked'];
  private failedBefore: Request['failedBefore'];
  private report: GradeReport | undefined;
  /** The program that the report is about. */
  private graded: Files = {};
  /** Why the last grading gave no report. */
  private failure: string | undefined;
  /** How often the program has changed: by now, and by the time that the last report was asked for. */
  private edits = 0;
  private editsGraded = 0;
  /** The report was restored from a visit at which the tests were different. */
  private hasOldTests = false;
  private hasPlayed = false;
  private hasShownFinale = false;
  /** See `revealFailure`. */
  private isFailureUnseen = false;
  /** The lesson is turning by itself, and the student has typed since the grading began, so the code must stay. */
  private isTyping = false;

  constructor(data: LabPageData, workspace: Workspace) {
    this.data = data;
    this.workspace = workspace;
    const { panes } = this;
    const results = document.createElement('div');
    this.lead.className = 'lead';
    this.footer.className = 'status';
    panes.element('results').append(this.lead, results);
    panes.offerBeside('code', 'Beside the code');
    panes.keepAbove('code', 'run');
    document.querySelector('.shell')?.append(this.footer);
    const links = {
      openSource: (place: Place) => this.openSource(place),
      hrefOf: (path: string, topic?: Topic) => this.hrefOf(path, topic),
    };
    const hasPlayground = data.menu.worlds.length > 0;
    const { code, challengeUrl, hasFiles, shareRun } = workspace;
    const lab = { id: data.manifest.id, suiteHash: data.suiteHash };
    const options = { ...links, lab, menu: data.menu, code, challengeUrl, hasFiles, shareRun };
    this.playground = hasPlayground ? new PlaygroundView(panes.element('playground'), options) : undefined;
    this.playground?.setVisible(false);
    this.reportView = new ReportView(results, panes.element('run'), {
      editsSince,
      ...links,
      openSource: (place) => this.openSource(this.afterEdits(place)),
      scrollCode: (place, isOutlined) => workspace.scrollTo(this.afterEdits(place), isOutlined),
      onEvent: () => this.markCode(),
      revealRun: () => panes.show('run'),
      showFailure: (failure) => this.showRun(failure),
      openTest: (test) => this.showRun(test),
      hintsFor: (topic) => this.hintsFor(topic),
      share: workspace.shareReport,
      onChange: () => {
        this.lesson?.draw();
        this.markCode();
      },
      ...(hasPlayground && { continueFrom: ({ base64 }, event) => this.continueFrom(base64, event) }),
    });
    this.draw();
  }

  /** Call it once. `step`: where to open, unless the page's address names a place. Default: the overview. */
  openLesson(data: LessonData, progress = this.progress, step?: string): void {
    this.lesson = new Lesson(this.panes.element('lesson'), data, {
      reportView: this.reportView,
      text: new LessonText(this.data, data.reader, (command) => void this.runCommand(command)),
      results: () => ({
        progress: this.progress,
        report: this.report,
        failure: this.failure,
        isStale: this.staleness !== undefined,
        isGrading: this.grading !== undefined,
        asked: this.askedByLesson,
      }),
      hintsFor: (topic) => this.hintsFor(topic),
      achievementOf: (part) =>
        this.data.manifest.parts.find(({ id }) => id === part && this.progress.done.includes(id))?.achievement,
      nextLab: () => this.finishedCard(),
      gradeEverything: () => void this.gradeAndShow(),
      reveal: () => this.panes.show('lesson'),
      onScreen: (screen) => {
        if (!this.isTyping) this.turnToCode();
        this.markCode();
        this.workspace.onStep?.(screen);
        if (screen === ENDING) this.offerFinale();
      },
    });
    this.progress = this.report ? progressAfter(progress, this.report, this.lesson.steps) : progress;
    this.lesson.open(step);
    this.reportView.redraw(); // its hints and links come from the lesson
  }

  /** Turns to the step that the student is working on, if they have got ahead of the screen that is shown. */
  resume(): void {
    const { done, next } = this.progress;
    const { screen = '', card } = this.lesson ?? {};
    const isFailing = this.reportView.cards.some(({ id, standing }) => id === next && standing !== 'todo');
    const isBehind = screen === OVERVIEW ? isFailing || done.length > 0 : isFailing && done.includes(screen);
    if (!isBehind || card !== undefined || next === undefined) return;
    this.isTyping = this.edits > this.editsGraded;
    this.lesson?.goTo(next);
    this.isTyping = false;
  }

  /** Shows the results of an earlier visit, without running anything. Call it after `openLesson`. */
  restore(outcome: Graded, request: Request, hasOldTests: boolean): void {
    this.hasOldTests = hasOldTests;
    this.failedBefore = request.failedBefore;
    this.accept(outcome, request);
    this.draw();
  }

  /** Replaces any grading in progress. Resolves to the report, if this grading gave one. */
  async grade(request: Request = {}): Promise<GradeReport | undefined> {
    this.grading?.abort.abort();
    const grading: LabPage['grading'] = { abort: new AbortController(), request };
    const { signal } = grading.abort;
    const asked = { failedBefore: this.failedBefore, ...request };
    this.grading = grading;
    const edits = request.show === undefined ? this.edits : this.editsGraded;
    this.draw();
    const outcome = await this.workspace
      .grade(asked, signal, (tests) => {
        grading.tests = tests;
        this.draw();
      })
      .catch((error: Error): Outcome => ({ kind: 'failed', text: error.message }));
    if (signal.aborted) return undefined;
    if (outcome.kind === 'failed') {
      this.failure = outcome.text;
      this.endWithoutReport();
      return undefined;
    }
    const { queued } = this;
    this.grading = undefined;
    this.queued = undefined;
    this.failure = undefined;
    this.editsGraded = edits;
    this.hasOldTests = false;
    const wasUnfinished = this.report !== undefined && !this.workspace.isFinished(this.progress);
    this.accept(outcome, asked);
    this.workspace.onResults?.(outcome, asked, this.progress);
    this.draw();
    if (request.show === undefined && this.finished.length > 0) this.panes.element('results').scrollTo(0, 0);
    if (queued !== undefined) this.showRun(queued);
    else if (wasUnfinished) this.offerFinale();
    return outcome.report;
  }

  /** Grades, and turns to the results unless the lesson shows what they say. */
  async gradeAndShow(request: Request = {}): Promise<void> {
    const graded = this.grade(request);
    const signal = this.grading?.abort.signal;
    const report = await graded;
    if (signal?.aborted) return;
    this.resume();
    const standing = report && headlineOf(report).standing;
    const { step, card } = this.lesson ?? {};
    const isInStep = step !== undefined && (card !== undefined || standing !== 'failed');
    if (request.isFull || !(isInStep || standing === 'todo')) this.panes.prepare('results');
    if (report !== undefined) this.openFailure();
  }

  /** Turns to the first line of the failure that is in view, unless the student has typed since it was graded. */
  openFailure(): void {
    const place = this.reportView.firstLine(this.itemInView());
    this.isFailureUnseen = place !== undefined;
    if (place === undefined) return;
    this.revealFailure();
    if (this.staleness === undefined) this.workspace.turnTo(place.file, place.line);
  }

  /** The scores above a failure may push its lines off the screen. A hidden pane cannot scroll. */
  private revealFailure(): void {
    if (!this.isFailureUnseen || !this.panes.isVisible('results')) return;
    this.isFailureUnseen = false;
    this.reportView.revealChosen();
  }

  /** What the lesson shows below its step. Undefined if the results are in front, where it is the expanded item. */
  private itemInView() {
    return this.panes.selected.includes('lesson') ? (this.lesson?.card ?? {}) : undefined;
  }

  private markCode(): void {
    if (this.report === undefined) return;
    this.workspace.mark({ lines: this.reportView.marks(this.itemInView()), graded: this.graded });
  }

  /** Where a line of the graded program is now. */
  private afterEdits({ file, line }: Place): Place {
    const graded = this.graded[file];
    const now = this.workspace.files()[file];
    return { file, line: typeof graded === 'string' && now !== undefined ? lineAfterEdits(line, graded, now) : line };
  }

  /** Says why the page cannot grade. */
  fail(text: string): void {
    this.failure = text;
    this.draw();
  }

  /** Shows this topic of the report with its run, or the run that the report has of the test with this id. */
  choose(topic: string): void {
    this.panes.show('results');
    if (this.report?.run?.isNamed && this.report.run.test === topic) return this.reportView.cards[0]?.showRun?.();
    this.reportView.choose(topic);
    this.reportView.cards.find(({ id }) => id === topic)?.showRun?.();
  }

  /** The program has changed since it was last graded. */
  markStale(): void {
    this.edits++;
    this.draw();
  }

  /** `start` opens something in the playground. Default: the world for the part that the student is working on. */
  play(start?: (playground: PlaygroundView) => void): void {
    if (this.playground === undefined) return;
    this.hasPlayed ||= start !== undefined;
    this.panes.show('playground');
    start?.(this.playground);
  }

  /**
   * A finished lab ends with its cluster running. That happens by itself only once, and only if it takes nothing away:
   * not while the student types or plays, and not in front of the lesson on a phone.
   */
  private offerFinale(): void {
    const isBusy = this.staleness !== undefined || this.panes.selected.includes('playground');
    if (this.hasShownFinale || isBusy || this.playground === undefined || this.report === undefined) return;
    if (!this.workspace.isFinished(this.progress)) return;
    this.hasShownFinale = true;
    this.hasPlayed = true;
    this.panes.prepare('playground');
    this.playground.start({ faults: this.partsDone });
  }

  /** "ABC" */
  private get partsDone(): string {
    return this.data.manifest.parts.flatMap(({ id }) => (this.progress.done.includes(id) ? id : [])).join('');
  }

  /** Looking at a run must not cancel a grading that the student has asked for, so it waits for that. */
  private showRun(show: string): void {
    if (this.grading !== undefined && this.grading.request.show === undefined) this.queued = show;
    else void this.grade({ ...this.request, show });
  }

  private endWithoutReport(): void {
    this.grading = undefined;
    this.queued = undefined;
    this.reportView.cancel();
    this.draw();
  }

  private accept(outcome: Graded, request: Request): void {
    const { report } = outcome;
    const before = this.progress;
    this.report = report;
    this.graded = outcome.files;
    this.request = request;
    if (request.isFull) this.failedBefore = failedBeforeIn(report);
    this.progress = progressAfter(before, report, this.lesson?.steps ?? []);
    if (request.show === undefined) this.finished = this.progress.done.filter((id) => !before.done.includes(id));
    this.reportView.show(outcome);
    void this.workspace.diagnose?.(outcome.files).then(({ typeErrors, warnings }) => {
      if (this.report === report && typeErrors.length + warnings.length > 0)
        this.reportView.show({ ...outcome, report: withWarnings(report, warnings), typeErrors });
    });
  }

  private async runCommand(command: LessonCommand): Promise<void> {
    const url = command.kind === 'play' && command.challenge && this.workspace.challengeUrl?.(command.challenge);
    if (url) return void window.open(url);
    if (command.kind === 'play') return this.play((playground) => playground.start(command));
    const { request } = command;
    if (request.test === undefined) {
      await this.grade(request);
      this.panes.show('results');
      return this.openFailure();
    }
    this.askedByLesson = { test: request.test, screen: this.lesson?.screen };
    const report = await this.grade(request);
    const card = report && this.reportView.cards[0];
    if (card?.showRun !== undefined) {
      this.reportView.choose(card.id);
      this.panes.prepare('run');
    }
    // Only the results have the tables and plots of a measurement.
    const isMeasured = report?.tests.some(({ measured, table }) => measured?.length || table);
    if (this.lesson?.card === undefined || isMeasured) this.panes.show('results');
  }

  /** Opens the file of the step that the lesson shows, if any, at its todo if that is still there. */
  turnToCode(): void {
    if (this.lesson?.step === undefined) return;
    const { id, file: usual } = this.lesson.step;
    const file = this.report?.nextSteps?.find((it) => it.id === id)?.file ?? usual;
    const todos = stepTodosIn(new Map(Object.entries(this.workspace.files()))).filter(({ step }) => step === id);
    const todo = todos.find((it) => it.file === file) ?? todos[0];
    // The run belongs to the step that the student is leaving.
    if (this.panes.isVisible('run') && this.lesson?.card === undefined) this.panes.prepare('code');
    if (todo !== undefined) this.workspace.turnTo(todo.file, todo.line);
    else if (file !== undefined) this.workspace.turnTo(file);
  }

  private onPanes(): void {
    this.revealFailure();
    this.markCode();
    const isVisible = this.playground !== undefined && this.panes.isVisible('playground');
    this.playground?.setVisible(isVisible);
    if (!isVisible) return;
    this.workspace.onPlayground?.();
    if (!this.hasPlayed) this.playground?.start({ part: (this.lesson?.step?.id ?? this.progress.next)?.charAt(0) });
    this.hasPlayed = true;
  }

  private continueFrom(transcript: string, event: number): void {
    const decoded = decodeTranscript(decodeBase64(transcript));
    if (decoded.kind !== 'transcript') return this.fail('This run was not saved properly. Grade again.');
    this.play((playground) => playground.openRun(runIn(decoded.transcript), event));
  }

  private openSource(place: Place): void {
    if (!this.panes.isVisible('code')) this.panes.show('code');
    this.workspace.reveal(place);
  }

  /** The page on the site for a Markdown file of the course. */
  private hrefOf(path: string, topic?: Topic): string | undefined {
    const { manifest, site, chapters } = this.data;
    if (path.split('#')[0] === `labs/${manifest.id}/README.md`) {
      if (topic?.kind === 'next-step') return addressOf(topic.id);
      return topic?.part === undefined ? addressOf(WHOLE) : `#part-${topic.part.id}`;
    }
    const [, lab, rule = ''] = /^labs\/([\w-]+)\/spec\.md(#[\w-]*)?$/.exec(path) ?? [];
    if (lab !== undefined) return `${site}labs/${lab}-spec.html${rule}`;
    const [, chapter = '', section = ''] = /^lectures\/([\w-]+)\/notes\.md(#[\w-]*)?$/.exec(path) ?? [];
    return chapters.includes(chapter) ? `${site}${chapter}/index.html${section}` : undefined;
  }

  /** A step has its hints in the lesson. The lab's manifest has those for the failures of tests. */
  private hintsFor(topic: Topic): Hints {
    const ofStep = topic.kind === 'next-step' ? this.lesson?.hintsOf(topic.id) : undefined;
    if (ofStep !== undefined) return ofStep;
    const { manifest } = this.data;
    const part = manifest.parts.find(({ id }) => id === topic.part?.id);
    const rule = topic.kind === 'failure' ? topic.id : undefined;
    if (part === undefined) return { id: topic.id, all: [] };
    const { id, texts } = hintsOf(manifest, part, rule);
    const hintOf = (text: string, place: number) => ({
      title: `Hint ${place + 1} of ${texts.length}`,
      content: html`<p>${prose(text)}</p>`,
    });
    return { id, all: texts.map(hintOf) };
  }

  private draw(): void {
    render(this.leadCards(), this.lead);
    render(this.statusBar(), this.footer);
    this.lesson?.draw();
  }

  /** Shows what the status line is about. */
  private showDetails(): void {
    const step = this.lesson?.steps.find((id) => id === this.reportView.cards[0]?.id);
    const isInView = step === this.lesson?.screen && this.panes.isVisible('lesson');
    this.panes.show(step === undefined || isInView ? 'results' : 'lesson');
    if (step !== undefined) this.lesson?.goTo(step);
    this.openFailure();
  }

  /** What precedes the score if the report is out of date. */
  private get staleness(): string | undefined {
    if (this.hasOldTests) return 'Before the tests or the grader changed: ';
    return this.edits > this.editsGraded ? 'Before your last edit: ' : undefined;
  }

  private finishedCard() {
    if (!this.workspace.isFinished(this.progress)) return nothing;
    const play = () => this.play((playground) => playground.start({ faults: this.partsDone }));
    const watch = html`<button type="button" @click=${play}>Watch it run under faults</button>`;
    return html`<p class="card won finished"><b>You have finished this lab.</b>
      ${this.playground ? watch : nothing} ${this.workspace.linkOnwards}</p>`;
  }

  /** What the Results pane says above the report. */
  private leadCards() {
    const { report, failure, request } = this;
    // Opening a zip can finish several parts at once. The scores list them all.
    const achieved = this.data.manifest.parts.filter(({ id }) => this.finished.includes(id)).slice(-1);
    const only = [
      ...(request.part === undefined ? [] : [`part ${request.part}`]),
      ...(request.test === undefined ? [] : [`the test ${request.test}`]),
      ...(request.seed === undefined ? [] : [`seed ${request.seed}`]),
    ].join(', ');
    return html`${failure === undefined ? nothing : html`<p class="card failed">${failure}</p>`}
      ${report === undefined && failure === undefined ? html`<p class="card">${this.workspace.welcome}</p>` : nothing}
      ${achieved.map(({ id, achievement }) => html`<p class="card won"><b>Part ${id} is done.</b> ${achievement}</p>`)}
      ${this.finishedCard()}
      ${
        only !== ''
          ? html`<p class="card">These results cover only ${only}.
              <button type="button" @click=${() => this.grade()}>Grade everything</button></p>`
          : nothing
      }`;
  }

  private statusHeadline(): { readonly standing: string; readonly text: string } {
    const { grading, report, failure } = this;
    if (grading !== undefined)
      return { standing: 'busy', text: grading.request.isFull ? 'Running all tests …' : 'Grading …' };
    if (failure !== undefined) return { standing: 'failed', text: failure };
    if (report === undefined) return { standing: 'todo', text: this.workspace.welcome };
    return headlineOf(report);
  }

  private statusBar() {
    const { grading, report } = this;
    const { standing, text } = this.statusHeadline();
    const stop = () => {
      grading?.abort.abort();
      this.endWithoutReport();
    };
    const { done = 0, of = 1 } = grading?.tests ?? {};
    // The score of a program that does not compile would contradict the lesson, which keeps its ticks.
    const actions = grading
      ? html`<progress aria-label="Tests" value=${done} max=${of}></progress>
          <button type="button" @click=${stop}>Stop</button>`
      : report &&
        html`<b ?hidden=${isBlocked(report)}>${this.staleness}${scoreWords(report)}
            <small>Feedback, not your grade</small></b>
          <button type="button" @click=${() => this.showDetails()}>Details</button>
          <button type="button" title="Use every seed and schedule, as your teacher's grading does"
            @click=${() => this.gradeAndShow({ isFull: true })}>Full run</button>`;
    return html`<p role="status" data-standing=${standing} tabindex="0">${prose(text)}</p>${actions}
      ${this.workspace.isFinished(this.progress) ? this.workspace.linkOnwards : nothing}`;
  }
}
