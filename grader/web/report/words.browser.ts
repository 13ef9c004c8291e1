/** The small pieces that a report's page is made of: sentences, links, entries and marks. */
import { html, nothing, render, type TemplateResult } from 'lit-html';
import type { SourceLine } from '../../engine/trace/provenance.ts';
import type { LineMark } from '../../views/reports/code-marks.ts';
import { sentenceMax } from '../../views/reports/counterexample.ts';
import {
  type Entry,
  editMarkWords,
  type LinesEntry,
  type Place,
  placeText,
  removedRows,
  type ShownLine,
} from '../../views/reports/entries.ts';
import { clip, countRepeats } from '../../views/reports/layout.ts';
import { plainPage, type Standing, styleOf, verdictWords } from '../../views/reports/style.ts';
import type { Topic } from '../../views/reports/topics.ts';
import { colouredLine, listing } from './listing.browser.ts';
import type { ReportHost, ShownReport } from './report-host.ts';

/** Goes to an event of the run, in the Run pane. `place`: the line to go to. Default: the event's handler. */
export type GoTo = (event: number, place?: SourceLine) => void;

/** What a template needs to link to the program and to the course. */
export interface LinkContext {
  readonly host: ReportHost;
  readonly files: ShownReport['files'];
  /** The prefix for the program's files; '' for none. */
  readonly folder: string;
  /** The topic that is being explained, if any. */
  readonly topic?: Topic | undefined;
  /** Undefined if there is no run to go to. */
  readonly goTo?: GoTo | undefined;
}

export const showsCommands = ({ host }: LinkContext): boolean => host.showFailure === undefined;

/** A sentence, in which `backticks` mark code. */
export function prose(text: string): (TemplateResult | string)[] {
  const pieces = clip(countRepeats(text), sentenceMax, '…').split(/`([^`]+)`/);
  return pieces.map((piece, i) => (i % 2 === 0 ? piece : html`<code>${piece}</code>`));
}

/** The CSS class that gives a standing its colour. */
export function toneOf(standing: Standing): string {
  if (standing === 'passed') return 'is-passed';
  if (standing === 'todo' || standing === 'remark') return 'is-todo';
  if (standing === 'not-established') return 'is-open';
  return standing === 'not-yet' ? 'is-waiting' : 'is-failed';
}

/** A mark is on the first screen, so it uses the same everyday word as the count of tests. */
const markWords: Record<Standing, string> = { ...verdictWords, 'not-established': 'inconclusive' };

export const markOf = (standing: Standing) =>
  html`<span class="standing ${toneOf(standing)}" role="img" aria-label=${markWords[standing]}
    title=${markWords[standing]}>${styleOf(plainPage).mark(standing)}</span>`;

const sourceOf = (file: string, { files = {} }: LinkContext): string | undefined =>
  Object.hasOwn(files, file) ? files[file] : undefined;

/** `text`: what the link says. Default: the file and the line. */
export function placeLink(place: Place, { host, folder }: LinkContext, text?: string) {
  if (host.openSource === undefined) return html`<code>${text ?? placeText(place, folder)}</code>`;
  const open = () => openSource(host, place.file, place.line);
  const label = text ?? placeText({ file: place.file, line: place.line ?? 0 }, '');
  return html`<button type="button" class="link" @click=${open}><code>${label}</code></button>`;
}

/** A forged report may have anything in place of a file or a line. */
export const checkedPlace = ({ file, line }: Place): SourceLine => ({
  file: String(file),
  line: Math.max(1, Math.trunc(Number(line)) || 1),
});

export const checkedMarks = (marks: readonly LineMark[]): LineMark[] =>
  marks.map((it) => ({ ...it, ...checkedPlace(it), text: String(it.text).replaceAll('`', '') }));

const openSource = (host: ReportHost, file: string, line = 1) => host.openSource?.(checkedPlace({ file, line }));

/** Makes a click on a line of a listing open it. The keyboard has the `placeLink` that goes with it. */
export function clickable(code: TemplateResult, file: string, { host }: LinkContext) {
  if (host.openSource === undefined) return code;
  const open = ({ target }: Event) => {
    const line = target instanceof Element ? target.closest('[data-line]')?.getAttribute('data-line') : undefined;
    if (line && getSelection()?.isCollapsed !== false) openSource(host, file, Number(line));
  };
  return html`<div class="clickable" @click=${open}>${code}</div>`;
}

function documentTitle(file: string): string {
  if (file.startsWith('lectures/')) return 'Lecture notes';
  return file.endsWith('/spec.md') ? 'Specification' : 'Open the lesson';
}

function documentLink(path: string, { host, topic }: LinkContext) {
  const isInCourse = /^(labs|lectures)(\/\w[\w.-]*)+(#[^\s/]*)?$/.test(path);
  const href = isInCourse ? host.hrefOf?.(path, topic) : undefined;
  if (href === undefined) return html`<code>${path}</code>`;
  const [file = '', section] = path.split('#');
  const name = documentTitle(file);
  const target = href.startsWith('#') ? nothing : '_blank';
  return html`<a href=${href} target=${target} rel="noopener">${name}${section && `: ${section}`}</a>`;
}

export function entryList(entries: readonly Entry[], context: LinkContext) {
  const items = entries
    .filter(({ kind }) => kind !== 'command' || showsCommands(context))
    .map((it) => html`${it.label === '' ? nothing : html`<dt>${it.label}</dt>`}${valueOfEntry(it, context)}`);
  return items.length === 0 ? nothing : html`<dl class="entries">${items}</dl>`;
}

function valueOfEntry(entry: Entry, context: LinkContext) {
  switch (entry.kind) {
    case 'sentence':
      return html`<dd class=${entry.verdict ? `verdict ${toneOf(entry.verdict)}` : nothing}>${prose(entry.text)}</dd>`;
    case 'source': {
      const { file, line } = entry.place;
      const source = sourceOf(file, context);
      // A todo's line says the same as its text.
      const code = source && line && entry.label !== 'Write' ? oneLine(source, line) : undefined;
      return html`<dd>${placeLink(entry.place, context)}<p>${prose(entry.text ?? '')}</p></dd>
        ${code ? html`<dd class="wide">${clickable(code, file, context)}</dd>` : nothing}`;
    }
    case 'lines':
      return shownLines(entry, context);
    case 'document':
      return html`<dd>${documentLink(entry.path, context)}</dd>`;
    case 'command':
      return html`<dd><code class="command">${entry.text}</code></dd>`;
    default:
      return entry satisfies never;
  }
}

const oneLine = (source: string, line: number): TemplateResult =>
  listing(source.split(/\r?\n/)[line - 1]?.trim() ?? '', { firstLine: line });

function shownLines({ lines, since }: LinesEntry, context: LinkContext) {
  return html`<dd>these lines${since && html` (<b class="edited">+</b> ${editMarkWords(since)})`}</dd>
    <dd class="wide"><ol class="shown-lines">${lines.map((it) => shownLine(it, since !== undefined, context))}</ol></dd>`;
}

/** Two rows, so that eight fit on a laptop's screen: the place with its code, and the event with what happened. */
function shownLine(shown: ShownLine, marksEdits: boolean, context: LinkContext) {
  const { file, line, source = '', text, event, node = '', isEdited } = shown;
  const { goTo } = context;
  const when = `#${event} ${node}`.trim();
  const eventLink = goTo
    ? html`<button type="button" class="link" title="Go to this event"
        @click=${() => goTo(Number(event), { file, line })}>${when}</button>`
    : html`<small>${when}</small>`;
  const happened = html`<p class="happened" title=${text}>${event === undefined ? nothing : eventLink} ${prose(text)}</p>`;
  const edited = marksEdits && isEdited ? html`<b class="edited">+ </b>` : nothing;
  const removed = removedRows(shown).map(
    ({ label, code, isCut }) =>
      html`<p><small>${label}</small><code title=${code}><del>${code}</del>${isCut ? ' …' : nothing}</code></p>`,
  );
  return html`<li>
    <p>${placeLink({ file, line }, context)}<code title=${source}>${edited}${colouredLine(source)}</code></p>
    ${event === undefined && text === '' ? nothing : happened}
    ${removed}
  </li>`;
}

/** An element whose content is drawn from data that may be forged. An exception spoils only this element. */
export class ErrorBoundary {
  private readonly parent: HTMLElement;
  private readonly kind: string;
  element: HTMLElement;

  /** Replaces the children of `parent` with an element of the CSS class `kind`. */
  constructor(parent: HTMLElement, kind: string) {
    this.parent = parent;
    this.kind = kind;
    this.element = this.fresh();
  }

  draw(content: unknown): void {
    render(content, this.element);
  }

  /** If `work` throws, an error card takes the place of the content. Returns whether it succeeded. */
  attempt(work: () => void): boolean {
    try {
      work();
      return true;
    } catch (error) {
      // A template that was interrupted cannot be updated.
      this.element = this.fresh();
      this.draw(html`<div class="card failed" role="alert">
        <b>This result cannot be shown.</b> Its data is damaged, or this is a bug in Lockstep.
        <p><code>${String(error).slice(0, 300)}</code></p>
      </div>`);
      return false;
    }
  }

  private fresh(): HTMLElement {
    const element = document.createElement('div');
    element.className = this.kind;
    this.parent.replaceChildren(element);
    return element;
  }
}
