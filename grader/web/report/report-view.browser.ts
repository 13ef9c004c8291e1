/** A report in a page. It fills the Results pane, and shows the run of the chosen item in the Run pane. */
import { html, nothing } from 'lit-html';
import { repeat } from 'lit-html/directives/repeat.js';
import type { SourceLine } from '../../engine/trace/provenance.ts';
import type { Failure, GradeReport } from '../../grading/judge/report.ts';
import { codeMarks, type LineMark } from '../../views/reports/code-marks.ts';
import { folderOfLines } from '../../views/reports/commands.ts';
import { consequenceEntries } from '../../views/reports/consequence.ts';
import { remarkEntries, WARNINGS } from '../../views/reports/diagnostics.ts';
import type { ShownLine } from '../../views/reports/entries.ts';
import type { Run } from '../../views/reports/event-filter.ts';
import { DEMONSTRATIONS, NOT_SHOWN } from '../../views/reports/experiments.ts';
import { CONSEQUENCE, harmRunOf, isShownAsHarm, sharesHarmRun } from '../../views/reports/harm.ts';
import { type TopicSummary, topicSummary } from '../../views/reports/headline.ts';
import { runOfTopic } from '../../views/reports/opened-run.ts';
import { passedTestOf } from '../../views/reports/passed-run.ts';
import {
  isBlocked,
  lacksOnlyOptionalFiles,
  showsOnlyProblems,
  sideProblemWords,
} from '../../views/reports/problems.ts';
import { plainPage, plural, sanitised, styleOf } from '../../views/reports/style.ts';
import { demonstrationEntries, openedEntries, type TopicEntries } from '../../views/reports/topic-entries.ts';
import { isDone, type Topic, topicsOf } from '../../views/reports/topics.ts';
import { isUntouched } from '../../views/reports/unstarted.ts';
import { HintLog } from './hints.browser.ts';
import { measurements } from './measurements.browser.ts';
import { ruleList, scoreBoard, scoreNotes, testList } from './points.browser.ts';
import type { ReportHost, ShownReport } from './report-host.ts';
import { printedList } from './run-summary.browser.ts';
import { RunView } from './run-view.browser.ts';
import { briefDetails, explanation, linesOfTopic, savingOf, topicDetails } from './topic-details.browser.ts';
import {
  checkedMarks,
  checkedPlace,
  ErrorBoundary,
  entryList,
  type GoTo,
  type LinkContext,
  markOf,
  prose,
  toneOf,
} from './words.browser.ts';

/** Something that the reader can choose: a topic, its consequence, the run that was asked for, or a demonstration. */
interface Item extends TopicSummary {
  readonly id: string;
  readonly run: Run | undefined;
  readonly topic?: Topic;
  /** What is said about an item that is not a topic. */
  readonly entries?: TopicEntries;
  /** For a consequence: the violated protocol step that it follows. */
  readonly follows?: Failure;
}

/** An item, for another pane to show. */
export interface Card extends Omit<Item, 'run' | 'entries'> {
  /** A template. It throws if the report is forged, so draw it in an `ErrorBoundary`. */
  details(): unknown;
  /** Undefined if it has no run to draw. */
  readonly showRun: (() => void) | undefined;
}

/** Where the reader is: the id of the item that they chose, and the number of an event in its run. */
export interface ReportPosition {
  readonly item?: string | undefined;
  readonly event?: number | undefined;
}

/** The id of the item for `report.run`. No topic's id has a space. */
const OPENED = 'opened run';

const consequenceId = ({ id }: Failure): string => `consequence of ${id}`;

export class ReportView {
  readonly hints = new HintLog(() => this.redraw());
  /** The items of the report, most important first. */
  cards: readonly Card[] = [];
  private readonly boundary: ErrorBoundary;
  private readonly runView: RunView;
  private readonly host: ReportHost;
  private shown: ShownReport | undefined;
  /** Identifies the last grading. The same one may be shown again, with its type errors and warnings. */
  private grading: GradeReport['tests'] | undefined;
  /** The id of the item that is expanded. Default: the first. */
  private chosen: string | undefined;
  /** The item that the reader chose. It stays chosen for as long as the program compiles and the reports have it. */
  private wanted: string | undefined;
  /** The failure whose run the host was asked for. `isAnswered`: the host has graded again, and found none. */
  private request: { id: string; isAnswered: boolean } | undefined;
  /** See `waitForReader`. */
  private isWaiting = false;
  /** The test whose run the host was asked for. */
  private opening: string | undefined;
  /** The run that goes with the chosen item. */
  private run: Run | undefined;
  /** The item that is expanded. */
  private item: Item | undefined;

  /** Takes over the children of both elements. */
  constructor(results: HTMLElement, run: HTMLElement, host: ReportHost) {
    this.host = host;
    this.boundary = new ErrorBoundary(results, 'report-view');
    this.runView = new RunView(run, this.linkContext());
    this.runView.clear('There is no run yet. Once your program has been graded, you can step through one here.');
  }

  show(given: ShownReport): void {
    this.attempt(() => {
      const before = this.shown?.report;
      this.shown = undefined;
      this.cards = [];
      this.run = undefined;
      this.item = undefined;
      // A worker's message can hold more than JSON can, such as something that lit-html would take for a template.
      const { files, ...data }: ShownReport = JSON.parse(JSON.stringify({ ...given, baselines: undefined }));
      this.shown = { ...sanitised(data, true), files, baselines: given.baselines, editsSince: this.host.editsSince };
      const { report } = this.shown;
      const isAwaited = this.opening !== undefined && this.opening === openedTest(report);
      if (given.report.tests !== this.grading) this.follow(this.shown, before, isAwaited);
      this.grading = given.report.tests;
      this.draw();
      if (isAwaited) this.revealChosen();
      if (isAwaited && report.run?.events.length) this.host.revealRun();
    });
  }

  /** Asks the host for no run of the first report until the reader chooses an item, so that nothing runs unasked. */
  waitForReader(): void {
    this.isWaiting = true;
  }

  choose(topicId: string): void {
    this.isWaiting = false;
    this.expand(topicId);
    const place = this.firstLine();
    if (place !== undefined) this.host.scrollCode?.(place, false);
  }

  /** The marks for the code: those of the chosen event once the reader has seen it, and until then those of `item`. */
  marks(item: Pick<Item, 'topic'> | undefined = this.item): readonly LineMark[] {
    return this.runView.marks ?? checkedMarks(codeMarks(this.linesOf(item)));
  }

  /** The line at which to open the code for an item. Default: the one that is expanded. */
  firstLine(item: Pick<Item, 'topic'> | undefined = this.item): SourceLine | undefined {
    const [first] = this.linesOf(item);
    return first && checkedPlace(first);
  }

  private linesOf(item: Pick<Item, 'topic'> | undefined): readonly ShownLine[] {
    const { shown } = this;
    let lines: readonly ShownLine[] = [];
    this.boundary.attempt(() => {
      if (shown && item?.topic) lines = linesOfTopic(shown, item.topic);
    });
    return lines;
  }

  private expand(topicId: string): void {
    this.wanted = topicId;
    this.chosen = topicId;
    if (this.request?.id !== topicId) this.request = undefined;
    this.attempt(() => {
      this.draw();
      this.revealChosen();
    });
  }

  get position(): ReportPosition {
    return { item: this.chosen, event: this.runView.event };
  }

  /** Goes as close to the position as this report allows. */
  moveTo({ item, event }: ReportPosition): void {
    if (item !== undefined) this.expand(item);
    if (event !== undefined) this.runView.goTo(event);
  }

  redraw(): void {
    this.attempt(() => this.draw());
  }

  /** What the program printed in the run that is shown, or `nothing`. Draw it in an `ErrorBoundary`. */
  printed(): unknown {
    if (this.run === undefined) return nothing;
    // The lesson shows this under any step, even one that has nothing to do with the run.
    const title = 'test' in this.run ? `Printed in the test ${this.run.test}` : 'Printed in the selected run';
    return printedList(this.run, title, (event) => this.goTo(event));
  }

  /** Asks the host for a run of this test or check, and turns to it when it arrives. */
  openTest(test: string): void {
    this.opening = test;
    this.attempt(() => this.draw());
    this.host.openTest?.(test);
  }

  /** The host will not deliver the run that it was asked for. */
  cancel(): void {
    this.opening = undefined;
    if (this.request) this.request.isAnswered = true;
    this.attempt(() => this.draw());
  }

  /** Carries the reader's choice over to a new grading. `isAwaited`: it has the run that they asked for. */
  private follow(shown: ShownReport, before: GradeReport | undefined, isAwaited: boolean): void {
    const { report } = shown;
    if (before !== undefined) this.isWaiting = false;
    const isUnanswered = report.failures.some((it) => it.id === this.request?.id && lacksRun(report, it));
    if (this.request && isUnanswered && report.sourceHash === before?.sourceHash) this.request.isAnswered = true;
    else this.request = undefined;

    this.opening = undefined;
    // The failure of a single test may be one that a whole report leaves out, because its step is not written yet.
    if (before?.asked.test && report.asked.test === null) this.wanted = undefined;
    const opened = openedTest(report);
    if (isAwaited || (opened !== undefined && opened !== (before && openedTest(before)))) this.wanted = OPENED;
    const isListed = itemsOf(shown, this.wanted).some(({ id }) => id === this.wanted);
    if (!isListed && !isBlocked(report)) this.wanted = undefined;
    const isBroken = isBlocked(report) && report.sourceHash !== before?.sourceHash;
    this.chosen = isBroken && !isAwaited ? undefined : this.wanted;
  }

  private attempt(work: () => void): void {
    if (!this.boundary.attempt(work)) this.runView.clear('There is no run, because the result cannot be shown.');
    this.host.onChange?.();
  }

  private linkContext(): LinkContext {
    const { host, shown } = this;
    const hasPaths = shown !== undefined && host.openSource === undefined && host.showFailure === undefined;
    return {
      host,
      files: shown?.files,
      folder: hasPaths ? folderOfLines(shown.report.lab.id, shown.report.program) : '',
    };
  }

  /** Scrolls as little as it takes to show the expanded item from its heading to its lines. */
  revealChosen(): void {
    for (const part of ['.shown-lines', '> h3'])
      this.boundary.element.querySelector(`.item.chosen ${part}`)?.scrollIntoView({ block: 'nearest' });
  }

  private draw(): void {
    const { shown, chosen: id } = this;
    if (shown === undefined) return;
    const { report } = shown;
    const context = this.linkContext();
    const items = itemsOf(shown, id);
    const demonstrations = items.filter((it) => it.topic === undefined && it.follows === undefined && it.id !== OPENED);
    const topics = items.filter((it) => !demonstrations.includes(it) && (it.id === id || !isRepeat(it, items)));
    const chosen = items.find((it) => it.id === id) ?? topics[0];
    const isLooking = this.lookFor(report, chosen?.topic);
    // Lines that were printed in another run could be confused with those of the chosen one.
    const other = chosen?.run === undefined && !isLooking && !showsOnlyProblems(report) ? report.run : undefined;
    const run = chosen?.run ?? other;
    this.run = run;
    this.item = chosen;
    this.cards = items.map((it) => this.cardOf(shown, it));
    const listOf = (some: readonly Item[]) =>
      repeat(
        some,
        (it) => it.id,
        (it) => this.itemSection(it, it === chosen ? this.itemBody(shown, it, isLooking) : undefined),
      );
    const openTest = this.host.openTest && ((test: string) => this.openTest(test));
    const whole =
      () => html`${scoreBoard(report)}${missingFilesNote(report)}${greeting(report)}${passedRunOffer(report, openTest)}
      ${other && printedList(other, `Printed in the test ${other.test}`, (event) => this.goTo(event))}
      ${listOf(topics)}
      ${isUntouched(report) ? nothing : scoreNotes(report, context)}
      ${demonstrations.length === 0 ? nothing : html`<h2>${DEMONSTRATIONS}</h2>${listOf(demonstrations)}`}
      ${diagnosticList(shown, context)}
      ${measurements(report, context)}${ruleList(report)}${testList(report, openTest)}
      <p class="opening" role="status">${this.opening === undefined ? nothing : `Running ${this.opening} …`}</p>`;
    this.boundary.draw(showsOnlyProblems(report) ? listOf(topics) : whole());
    if (run?.events.length) this.runView.show(run, context, run === other ? [] : this.linesOf(chosen));
    else this.runView.clear(isLooking ? LOOKING : whyNoRun(report, chosen, this.host, this.isWaiting));
  }

  /** Asks the host for a failure's run, once. Returns whether it is being looked for. */
  private lookFor(report: GradeReport, topic: Topic | undefined): boolean {
    if (topic?.kind !== 'failure' || !lacksRun(report, topic.failure) || !this.host.showFailure) return false;
    if (this.isWaiting) return false;
    if (this.request?.id !== topic.id) {
      this.request = { id: topic.id, isAnswered: false };
      // Later, because the host may answer at once, in the middle of this drawing.
      queueMicrotask(() => this.host.showFailure?.(String(topic.id)));
    }
    return !this.request.isAnswered;
  }

  /** Default: the event that is chosen already. */
  private goTo(event?: number, place?: SourceLine): void {
    this.host.revealRun();
    this.runView.goTo(event, place);
  }

  private itemSection({ id, standing, title, text, topic, follows }: Item, body: unknown) {
    const isChosen = body !== undefined;
    // The body of a failure starts by saying the same.
    const isFailure = topic ? topic.kind !== 'next-step' || topic.step.isAttempted : follows !== undefined;
    const isRepeated = isChosen && isFailure;
    return html`<section class="item ${toneOf(standing)} ${isChosen ? 'chosen' : ''}">
      <h3><button type="button" aria-expanded=${isChosen} @click=${() => this.choose(id)}>
        ${markOf(standing)}<b>${title}</b><small>${topic?.part && `Part ${topic.part.id}`}</small>
        ${isRepeated ? nothing : html`<span class="gist">${prose(text)}</span>`}
      </button></h3>
      ${isChosen ? html`<div class="body">${body}</div>` : nothing}
    </section>`;
  }

  private cardOf(shown: ShownReport, { run, entries, ...item }: Item): Card {
    const { id, topic } = item;
    const context = this.linkContext();
    const goTo = (event?: number, place?: SourceLine) => {
      this.isWaiting = false;
      this.expand(id);
      this.goTo(event, place);
    };
    const hasRun = Boolean(run?.events.length) || (topic?.kind === 'failure' && lacksRun(shown.report, topic.failure));
    return {
      ...item,
      details: () =>
        topic
          ? briefDetails(shown, topic, goTo, context)
          : entries && explanation(entries, run, nothing, goTo, context),
      showRun: hasRun ? () => goTo() : undefined,
    };
  }

  private itemBody(shown: ShownReport, { run, topic, entries, follows }: Item, isLooking: boolean) {
    const context = { ...this.linkContext(), topic };
    const goTo: GoTo = (event, place) => this.goTo(event, place);
    const hints = topic && this.host.hintsFor?.(topic);
    const runButton = html`<button type="button" class="primary" @click=${() => this.goTo()}>
      Step through the run
    </button>`;
    const showStage = () => {
      this.host.revealRun();
      this.runView.goToStage();
    };
    const stageButton = html`<button type="button" @click=${showStage}>See it on the stage</button>`;
    const step = topic?.kind === 'failure' && harmRunOf(topic.failure) ? topic.failure : undefined;
    const consequenceButton =
      step && html`<button type="button" @click=${() => this.choose(consequenceId(step))}>See the consequence</button>`;
    const actions = html`${hints && this.hints.cards(hints)}
      <div class="actions">
        ${run?.events.length ? runButton : nothing}${run?.stage ? stageButton : nothing}
        ${consequenceButton}${hints && this.hints.button(hints)}
        ${isLooking ? html`<span class="quiet" role="status">${LOOKING}</span>` : nothing}
      </div>`;
    if (topic !== undefined) return topicDetails(shown, topic, actions, goTo, context);
    const introduction = follows && html`<p>${CONSEQUENCE}</p>`;
    return html`${introduction}${entries && explanation(entries, run, actions, goTo, context)}`;
  }
}

const LOOKING = 'Looking for a short run …';

/** Whether asking for the failure by name would show more. A run that another failure shows already is left out too. */
function lacksRun({ tests }: GradeReport, { test, counterexample }: Failure): boolean {
  if (counterexample === null) return true;
  const kind = tests.find(({ id }) => id === test)?.kind;
  return counterexample.events.length === 0 && kind !== 'property-test' && kind !== 'statistical-test';
}

const openedTest = ({ run }: GradeReport): string | undefined => (run?.isNamed ? run.test : undefined);

/**
 * The failures that an unfinished part is expected to have are left out, unless one is `wanted`. A skeleton has only
 * its first step.
 */
function itemsOf(shown: ShownReport, wanted: string | undefined): Item[] {
  const { report } = shown;
  const items: Item[] = topicsOf(report, wanted)
    .filter((it, place) => place === 0 || it.id === wanted || !isUntouched(report))
    .flatMap((topic) => [
      { ...topicSummary(report, topic), id: topic.id, topic, run: runOfTopic(report, topic) },
      ...(topic.kind === 'failure' ? consequenceItems(shown, topic.failure) : []),
    ]);
  const { run } = report;
  if (run?.isNamed) {
    const text = report.tests.find(({ id }) => id === run.test)?.title ?? '';
    const title = `Test ${run.test} · seed ${run.seed}`;
    items.unshift({ id: OPENED, standing: 'remark', title, text, run, entries: openedEntries(run) });
  }
  for (const { id, title, demonstration } of report.tests) {
    if (demonstration === undefined) continue;
    const item = { id: `test ${id}`, standing: 'remark', title: id } as const;
    if (demonstration === null) items.push({ ...item, text: `${title}. ${NOT_SHOWN}`, run: undefined });
    else items.push({ ...item, text: title, run: demonstration, entries: demonstrationEntries(demonstration) });
  }
  return items;
}

function consequenceItems(shown: ShownReport, step: Failure): Item[] {
  const run = harmRunOf(step);
  if (run === undefined) return [];
  const summary = { standing: 'violated', title: `Consequence: ${step.harm?.id}`, text: run.because } as const;
  return [
    { ...summary, id: consequenceId(step), run, entries: consequenceEntries(run, savingOf(shown)), follows: step },
  ];
}

/** Whether an earlier item shows its run already, as the consequence of a step. */
function isRepeat(item: Item, items: readonly Item[]): boolean {
  const { topic, follows } = item;
  const steps = items.slice(0, items.indexOf(item)).flatMap((it) => it.follows ?? []);
  if (follows !== undefined) return steps.some((step) => sharesHarmRun(step, follows));
  return topic?.kind === 'failure' && steps.some((step) => isShownAsHarm(topic.failure, step));
}

function greeting(report: GradeReport) {
  if (isUntouched(report))
    return html`<p class="card"><b>Welcome!</b> Read the lesson, and write the first step in place of its todo.</p>`;
  if (!isDone(report)) return nothing;
  const isComplete = report.points === report.of && report.asked.test === null && report.asked.part === null;
  return html`<p class="card won"><b>No test failed.</b> ${isComplete ? 'Well done!' : nothing}</p>`;
}

function passedRunOffer(report: GradeReport, open: ((test: string) => void) | undefined) {
  const test = passedTestOf(report);
  if (test === undefined || open === undefined) return nothing;
  return html`<p><button type="button" @click=${() => open(String(test))}>Show a run that passed</button></p>`;
}

/** Any other problem is an item of its own. */
const missingFilesNote = (report: GradeReport) =>
  lacksOnlyOptionalFiles(report) && report.problems.length > 0
    ? html`<p class="quiet">${sideProblemWords(report)}</p>`
    : nothing;

/** Every warning and type error. A topic has only the most relevant ones. */
function diagnosticList({ report, typeErrors = [] }: ShownReport, context: LinkContext) {
  const entries = remarkEntries(report, typeErrors, styleOf(plainPage));
  if (entries.length === 0) return nothing;
  return html`<details class="section">
    <summary>${WARNINGS} <small>${plural(entries.length, 'remark')}</small></summary>${entryList(entries, context)}
  </details>`;
}

function whyNoRun(report: GradeReport, chosen: Item | undefined, host: ReportHost, isWaiting: boolean): string {
  const topic = chosen?.topic;
  const offer = host.openTest ? ' To see a run of any test, choose it under Tests in the results.' : '';
  if (topic?.kind === 'problems') return 'There is no run, because the program cannot run yet.';
  if (chosen?.run?.call) return 'This test calls a function and starts no nodes, so there is no run to draw.';
  if (isUntouched(report)) return 'There is no run yet. Write the first step, and its run will appear here.';
  if (chosen === undefined || isDone(report)) return `No test failed, so there is no counterexample.${offer}`;
  if (topic?.kind !== 'failure') return `There is no run for “${chosen.title}”.${offer}`;
  if (isWaiting && lacksRun(report, topic.failure)) return `To see a run, choose “${chosen.title}” in the results.`;
  if (host.showFailure === undefined && lacksRun(report, topic.failure))
    return `This page has no run for ${topic.id}. The results give the command that shows it.`;
  return `No single run shows the failure ${topic.id}.${offer}`;
}
