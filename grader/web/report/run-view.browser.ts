/** The Run pane: filters, the space-time diagram or the stage, and the details of the chosen event. */
import { html, nothing } from 'lit-html';
import { live } from 'lit-html/directives/live.js';
import type { TraceEvent } from '../../engine/trace/events.ts';
import type { SourceLine } from '../../engine/trace/provenance.ts';
import type { Counterexample } from '../../grading/judge/report.ts';
import { codeMarks, type LineMark, placeOfEvent } from '../../views/reports/code-marks.ts';
import type { ShownLine } from '../../views/reports/entries.ts';
import { EventFilter, type Filter, type Run, type Scope } from '../../views/reports/event-filter.ts';
import { namedIn } from '../../views/reports/named.ts';
import { count, plural } from '../../views/reports/style.ts';
import { spaceTimeOf } from '../../views/viewer/space-time.ts';
import { DiagramView } from '../page/diagram.browser.ts';
import { arrowSteps, legendOf } from '../page/stepper.browser.ts';
import { banner } from '../stage/banner.browser.ts';
import type { Scene } from '../stage/scene.ts';
import { stage } from '../stage/stage.browser.ts';
import { bannerOf } from '../stage/violation.ts';
import { eventAccount, fieldsAfter, marksOf, stateAfter } from './event-details.browser.ts';
import { failureAt, failureEvent, sceneAfter, sentenceAbout } from './run-scene.ts';
import { checkedMarks, checkedPlace, ErrorBoundary, type GoTo, type LinkContext } from './words.browser.ts';

const scopeWords: Record<Scope, readonly [name: string, meaning: string]> = {
  key: ['Key events', 'The events that explain the failure, and the faults'],
  busy: ['Hide idle', 'Hides heartbeats and other routine events that change nothing'],
  all: ['All', 'Every event of the run'],
};

const motions: { readonly [rows: number]: Scene['motion'] } = { 1: 'forward', [-1]: 'backward' };

/** As in `report.css`, in pixels: the margins of the diagram. */
const MARGINS = 12;
const CHARACTERS_PER_100_PIXELS = 26;

/** A run, and where the reader is in it. */
interface Reading {
  readonly run: Run;
  /** The lines that the report points to. */
  lines: readonly ShownLine[];
  readonly filters: EventFilter;
  filter: Filter;
  /** The events that pass the filter, one for each row of the diagram. */
  events: readonly TraceEvent[];
  row: number;
  /** Set if the reader has come from the row before, or from the one after. */
  motion?: Scene['motion'];
  diagram?: DiagramView;
  /** The limit with which the diagram's rows were built, in characters. */
  textMax?: number;
  /** See `RunView.marks`. */
  marks?: readonly LineMark[];
}

export class RunView {
  private readonly boundary: ErrorBoundary;
  private readonly sizes = new ResizeObserver(() => this.attempt(() => this.onResize()));
  /** The branches of the tree of fields that the reader has opened. */
  private readonly expanded = new Set<string>();
  private context: LinkContext;
  private reading: Reading | undefined;
  /** Whether the pane was in view when it was last fitted. */
  private wasVisible = false;
  /** The stage takes the place of the diagram, and of the code above it. The choice outlasts a run. */
  private wantsStage = false;

  constructor(pane: HTMLElement, context: LinkContext) {
    this.boundary = new ErrorBoundary(pane, 'run-view');
    this.context = context;
    this.sizes.observe(pane);
  }

  /** `why`: the reason that there is no run. */
  clear(why: string): void {
    this.reading = undefined;
    this.attempt(() => this.boundary.draw(html`<p class="empty">${why}</p>`));
  }

  /**
   * The run must have events. If it is the same as before, the reader keeps their place. `lines`: those that the report
   * points to.
   */
  show(run: Run, context: LinkContext, lines: readonly ShownLine[]): void {
    // The paths of the files would make the list of effects hard to read.
    this.context = { ...context, folder: '' };
    this.attempt(() => {
      if (this.reading && isSame(this.reading.run, run)) {
        this.reading.lines = lines;
        this.draw(this.reading);
        return this.mark(this.reading);
      }
      const filters = new EventFilter(run);
      this.reading = { run, lines, filters, filter: filters.initial, events: [], row: 0 };
      this.refilter(this.reading, {}, 'ending' in run ? firstPrinted(run) : openingOf(run, lines));
    });
  }

  /** The number of the chosen event. */
  get event(): number | undefined {
    return this.reading?.events[this.reading.row]?.n;
  }

  /** The marks for the code. Undefined until the reader has seen the run, and so knows which event they are about. */
  get marks(): readonly LineMark[] | undefined {
    return this.reading?.marks;
  }

  /**
   * Goes to an event, and widens the filter if that hides it. The arrow keys then step on from there. `place`: the line
   * to show. Default: the event's handler.
   */
  goTo(event?: number, place?: SourceLine): void {
    const { reading } = this;
    if (reading === undefined) return;
    this.attempt(() => {
      if (place !== undefined) this.setView(reading, false); // the stage hides the code
      this.part(this.showsStage(reading) ? '.steps input' : '.scroller').focus({ preventScroll: true });
      // The pane may have appeared just now, before the observer has noticed.
      this.fit();
      if (event !== undefined) this.select(reading, event);
      this.scrollCode(reading, place);
    });
  }

  /** Shows the stage, at the failure if the run has one. */
  goToStage(): void {
    const { reading } = this;
    if (reading === undefined) return;
    this.attempt(() => this.setView(reading, true));
    this.goTo('because' in reading.run ? failureEvent(reading.run) : undefined);
  }

  private showsStage({ run }: Reading): boolean {
    return this.wantsStage && run.stage !== undefined;
  }

  private setView(reading: Reading, wantsStage: boolean): void {
    if (this.wantsStage === wantsStage) return;
    this.wantsStage = wantsStage;
    this.draw(reading);
    this.fit();
  }

  private select(reading: Reading, event: number): void {
    const has = (events: readonly TraceEvent[]) => events.some(({ n }) => n === event);
    if (has(reading.events)) return this.go(reading, nearest(reading.events, event));
    const [scope = 'all'] = [...reading.filters.scopes].find(([, events]) => has(events)) ?? [];
    this.refilter(reading, { scope, node: '', text: '' }, event);
  }

  /** Something that the reader does. Only that moves the code, because they may be typing when a new run arrives. */
  private act(reading: Reading, work: () => void): void {
    this.attempt(() => {
      work();
      this.scrollCode(reading);
    });
  }

  private scrollCode({ events, row, lines }: Reading, wanted?: SourceLine): void {
    const event = events[row];
    const place = wanted ?? (event && placeOfEvent(lines, event));
    if (place !== undefined && this.isVisible)
      this.context.host.scrollCode?.(checkedPlace(place), wanted !== undefined);
  }

  private mark(reading: Reading): void {
    if (!this.isVisible && reading.marks === undefined) return;
    reading.marks = checkedMarks(codeMarks(reading.lines, reading.events[reading.row]));
    this.context.host.onEvent?.();
  }

  private get isVisible(): boolean {
    return this.boundary.element.offsetWidth > 0;
  }

  private attempt(work: () => void): void {
    if (!this.boundary.attempt(work)) this.reading = undefined;
  }

  private part<T extends Element = HTMLElement>(selector: string): T {
    return this.boundary.element.querySelector(selector) as T; // `draw` has made it
  }

  /** `event`: the number of the event to choose, or to get close to. */
  private refilter(reading: Reading, change: Partial<Filter>, event = reading.events[reading.row]?.n ?? 0): void {
    const { run } = reading;
    reading.filter = { ...reading.filter, ...change };
    reading.events = reading.filters.apply(reading.filter);
    const shown = reading.events.length < run.events.length ? new Set(reading.events.map(({ n }) => n)) : undefined;
    const { nodes, events, isUntimed, played } = run;
    const named = 'because' in run ? namedIn(run) : {};
    const marks = marksOf(run);
    // The diagram needs its element, and the details need the diagram's rows.
    delete reading.diagram;
    if (!this.boundary.element.querySelector('.scroller')) this.draw(reading);
    const textMax = this.textMax();
    const spaceTime = spaceTimeOf({
      nodes,
      events,
      isUntimed,
      played,
      ...named,
      marks,
      shown,
      textMax,
      namesEverySend: true,
    });
    reading.textMax = textMax;
    reading.diagram = new DiagramView(spaceTime, this.part<SVGSVGElement>('svg.rows'), this.room());
    reading.diagram.drawNames(this.part<SVGSVGElement>('svg.names'));
    this.go(reading, nearest(reading.events, event));
  }

  private go(reading: Reading, row: number): void {
    reading.motion = motions[row - reading.row];
    reading.row = Math.max(0, Math.min(reading.events.length - 1, row));
    const width = this.accountWidth();
    this.draw(reading);
    if (this.accountWidth() !== width) this.draw(reading);
    this.reveal(reading);
    reading.diagram?.choose(reading.row);
    this.mark(reading);
  }

  /** A hidden pane has no width. It is fitted when it appears. */
  private room(): number {
    const { clientWidth } = this.part('.scroller');
    return clientWidth === 0 ? Number.POSITIVE_INFINITY : clientWidth - MARGINS;
  }

  /** The room for a picture. It is not known until the details have been drawn. */
  private accountWidth(): number {
    return this.boundary.element.querySelector('.states')?.clientWidth || Number.POSITIVE_INFINITY;
  }

  /** About three lines of text. It changes in steps, because every change builds the rows again. */
  private textMax(): number {
    return CHARACTERS_PER_100_PIXELS * Math.max(3, Math.round(this.part('.scroller').clientWidth / 100));
  }

  private onResize(): void {
    const hasAppeared = this.isVisible && !this.wasVisible;
    this.fit();
    if (hasAppeared && this.reading) this.scrollCode(this.reading);
  }

  private fit(): void {
    const { reading } = this;
    this.wasVisible = this.isVisible;
    if (reading?.diagram === undefined || !this.isVisible) return;
    if (reading.marks === undefined) this.mark(reading);
    if (reading.textMax !== this.textMax()) return this.refilter(reading, {});
    this.draw(reading);
    reading.diagram.fit(this.room());
    reading.diagram.drawNames(this.part<SVGSVGElement>('svg.names'));
    this.reveal(reading);
    reading.diagram.draw();
  }

  /** Scrolls to the chosen row. */
  private reveal({ diagram, row, events }: Reading): void {
    const scroller = this.part('.scroller');
    if (diagram === undefined || events.length === 0 || scroller.hidden) return;
    const top = this.part('svg.names').getBoundingClientRect().bottom;
    const { bottom } = scroller.getBoundingClientRect();
    const above = diagram.topOf(Math.max(0, row - 1)) - top;
    const below = diagram.topOf(Math.min(events.length, row + 2)) + 8 - bottom;
    // In a short pane, its neighbours must not push the chosen row out of view.
    const least = diagram.topOf(row + 1) - bottom;
    const most = diagram.topOf(row) - top;
    scroller.scrollTop += Math.min(most, Math.max(least, above < 0 ? above : Math.max(0, below)));

    this.part('.account').scrollTop = 0;
  }

  private draw(reading: Reading): void {
    const { diagram, events } = reading;
    const onKey = (event: KeyboardEvent) => {
      const step = arrowSteps[event.key];
      if (step === undefined || event.altKey) return;
      event.preventDefault();
      event.stopPropagation(); // the playground has a use for the arrow keys too
      this.act(reading, () => this.go(reading, reading.row + step));
    };
    const onClick = ({ clientY }: MouseEvent) =>
      this.act(reading, () => this.go(reading, diagram?.rowAt(clientY) ?? 0));
    this.boundary.draw(html`${this.filterBar(reading)}
      <div class="scroller" tabindex="0" role="group" aria-label="Diagram. The arrow keys choose an event."
        ?hidden=${this.showsStage(reading)} @keydown=${onKey}
        @scroll=${() => this.attempt(() => reading.diagram?.draw())}>
        <svg class="space-time names" aria-hidden="true"></svg>
        <svg class="space-time rows" role="img" aria-label="Space-time diagram of ${events.length} events"
          @click=${onClick}></svg>
      </div>
      ${events.length === 0 ? this.noMatch(reading) : this.details(reading, onKey)}`);
  }

  private filterBar(reading: Reading) {
    const { run, filters, filter } = reading;
    const change = (to: Partial<Filter>) => this.act(reading, () => this.refilter(reading, to));
    const scopes = [...filters.scopes].map(([scope, events]) => {
      const [name, meaning] = scopeWords[scope];
      return html`<button type="button" aria-pressed=${scope === filter.scope} title=${meaning}
        @click=${() => change({ scope })}>${name} <small>${count(events.length)}</small></button>`;
    });
    const choice = html`<div class="scopes" role="group" aria-label="Events to show">${scopes}</div>`;
    const option = (node: string, text: string) =>
      html`<option value=${node} .selected=${live(node === filter.node)}>${text}</option>`;
    const view = (name: string, isStage: boolean) =>
      html`<button type="button" aria-pressed=${isStage === this.wantsStage}
        @click=${() => this.act(reading, () => this.setView(reading, isStage))}>${name}</button>`;
    const views = html`<div class="scopes views" role="group" aria-label="View">
      ${view('Diagram', false)}${view('Stage', true)}
    </div>`;
    return html`<div class="filters">
      ${run.stage === undefined ? nothing : views}
      ${scopes.length > 1 ? choice : html`<p class="quiet">${plural(run.events.length, 'event')}</p>`}
      <select aria-label="Node" @change=${(event: Event) => change({ node: inputValue(event) })}>
        ${option('', 'All nodes')}${run.nodes.map((node) => option(node, node))}
      </select>
      <input type="search" aria-label="Filter the events by text" placeholder="Filter by text"
        .value=${live(filter.text)} @input=${(event: Event) => change({ text: inputValue(event) })}>
    </div>`;
  }

  private noMatch(reading: Reading) {
    const matches = reading.filters.apply({ ...reading.filter, scope: 'all' }).length;
    const widen = () => this.act(reading, () => this.refilter(reading, { scope: 'all' }));
    const offer = html`<button type="button" @click=${widen}>Search all events</button>`;
    return html`<p class="empty" role="status">None of these events matches. ${matches > 0 ? offer : nothing}</p>`;
  }

  private details(reading: Reading, onKey: (event: KeyboardEvent) => void) {
    const { run, diagram, events, row } = reading;
    const event = events[row];
    if (diagram === undefined || event === undefined) return nothing;
    const { context } = this;
    const go = (to: number) => this.act(reading, () => this.go(reading, to));
    const goTo: GoTo = (to, place) => this.goTo(to, place);
    const { transcript } = run;
    const play = () =>
      context.host.continueFrom?.(
        { name: String(transcript?.name), base64: String(transcript?.base64) },
        Number(event.n),
      );
    const canPlay = context.host.continueFrom !== undefined && Boolean(transcript?.base64);
    return html`<div class="steps" @keydown=${onKey}>
        <button type="button" aria-label="Previous event" aria-disabled=${row === 0}
          @click=${() => go(row - 1)}>←</button>
        <input type="range" min="0" max=${events.length - 1} .value=${live(String(row))} aria-label="Event"
          aria-valuetext="#${event.n}, ${row + 1} of ${events.length}"
          @input=${(input: Event) => go(Number(inputValue(input)))}>
        <button type="button" aria-label="Next event" aria-disabled=${row === events.length - 1}
          @click=${() => go(row + 1)}>→</button>
        ${this.showsStage(reading) ? nothing : legendOf(diagram.run)}
        ${canPlay ? html`<button type="button" @click=${play}>Continue in the playground</button>` : nothing}
        ${context.host.share && html`<button type="button" @click=${context.host.share}>Share</button>`}
      </div>
      <section class="account" tabindex="0" aria-label="The chosen event"
        @keydown=${(key: KeyboardEvent) => this.showsStage(reading) && isSideways(key) && onKey(key)}>
        ${this.showsStage(reading) ? stageAfter(reading, event) : nothing}
        ${eventAccount(run, event, diagram.run.rows[row]?.ms ?? '', goTo, context)}
        <div class="states">
          <div>${stateAfter(run, event, diagram.run, row, this.accountWidth())}</div>
          <div>${fieldsAfter(run, event, this.expanded, goTo)}</div>
        </div>
      </section>`;
  }
}

function stageAfter({ run, motion }: Reading, event: TraceEvent) {
  const scene = sceneAfter(run, event);
  const failure = failureAt(run, event);
  // The account below says the same to a screen reader.
  const sentence = html`<p class="run-sentence" aria-hidden="true"><b>#${event.n}</b> ${sentenceAbout(run, event)}</p>`;
  const missing = html`<p class="empty">This run is long, so the stage has only its first and its last events.</p>`;
  return html`<div class="run-stage">
    ${failure ? banner(bannerOf(failure)) : sentence}<div class="room">${scene ? stage({ ...scene, motion }) : missing}</div>
  </div>`;
}

/** The other two arrow keys scroll. */
const isSideways = ({ key }: KeyboardEvent): boolean => key === 'ArrowLeft' || key === 'ArrowRight';

/** Only for the events of an `<input>` or a `<select>`. */
const inputValue = ({ target }: Event): string => (target as HTMLInputElement | HTMLSelectElement).value;

const isSame = (a: Run, b: Run): boolean => a === b || JSON.stringify(a) === JSON.stringify(b);

/**
 * The handler that broke the rule, if there is one. A wait opens at its first event that is not the test's, unless
 * something happened instead: then it opens at the first of the `lines`, where the code already is.
 */
function openingOf({ focus, facts, wait, events, played = [] }: Counterexample, lines: readonly ShownLine[]): number {
  if (focus !== undefined) return focus;
  if (wait === undefined) return facts.at(-1)?.event ?? Number.POSITIVE_INFINITY;
  if (wait.instead !== undefined && lines[0]?.event !== undefined) return lines[0].event;
  const since = facts[0]?.event ?? Number.POSITIVE_INFINITY;
  return events.find((it) => it.n >= since && !('node' in it && played.includes(it.node)))?.n ?? since;
}

/** A run that does not fail starts at its first printed line, which is usually why it was opened. */
const firstPrinted = ({ events }: Run): number => events.find((it) => it.kind === 'handler' && it.notes)?.n ?? 0;

/** The place of the first event that has at least this number, or else of the last. */
function nearest(events: readonly TraceEvent[], event: number): number {
  const place = events.findIndex(({ n }) => n >= event);
  return place < 0 ? events.length - 1 : place;
}
