/** What the Run pane says about the chosen event: what it did, the state after it, and the handler that ran. */
import { html, nothing } from 'lit-html';
import {
  describeCut,
  describeEffect,
  describeFact,
  describeNodeError,
  FACT_WIDTH,
} from '../../engine/trace/describe.ts';
import type { HandlerEvent, Note, TraceEvent } from '../../engine/trace/events.ts';
import type { Picture } from '../../engine/trace/picture.ts';
import { type Composite, noFields, withChanges } from '../../engine/trace/values.ts';
import { certainChanges, changesLead, isRestart, showsChanges } from '../../views/diagram/changes.ts';
import { earlierCaption, nodeErrorOf, stateCaption } from '../../views/reports/counterexample.ts';
import { factsOf, type Run } from '../../views/reports/event-filter.ts';
import { mainFunctionOf } from '../../views/reports/executed.ts';
import { branchOf, filesOfNodes, handlerNames, type Method, methodsOf } from '../../views/reports/handlers.ts';
import { plural } from '../../views/reports/style.ts';
import { type SpaceTime, statesAt } from '../../views/viewer/rows.ts';
import { fieldTree } from '../page/fields.browser.ts';
import { pictureElement } from '../page/markup.browser.ts';
import { statusRows } from '../page/stepper.browser.ts';
import { excerptListing } from './listing.browser.ts';
import { clickable, type LinkContext, placeLink, prose, sourceOf } from './words.browser.ts';

/** A handler can do thousands of things. */
const EFFECTS_MAX = 140;

/** The numbers of the events that are marked ① and ②. */
export const marksOf = (run: Run): number[] => factsOf(run).map(({ event }) => event);

export const markBadge = (factIndex: number) => html`<span class="badge">${factIndex + 1}</span>`;

export function eventAccount(run: Run, event: TraceEvent, ms: string, context: LinkContext) {
  const badges = marksOf(run).map((marked, index) => (marked === event.n ? markBadge(index) : nothing));
  return html`<div class="event" aria-live="polite">
    <h2>${badges}<span class="when">#${event.n}${ms === '' ? '' : ` · ${ms} ms`}</span>
      ${describeFact(event, 0)}</h2>
    ${event.kind === 'handler' ? effectList(run, event, context) : nothing}
  </div>`;
}

function effectList(run: Run, event: HandlerEvent, context: LinkContext) {
  const { effects, notes = [], nodeError, cut } = event;
  const items = effects.map((effect) => html`<li>${describeEffect(effect, FACT_WIDTH, run.isUntimed)}</li>`);
  for (const note of notes.toReversed())
    items.splice(Math.min(note.after, effects.length), 0, html`<li>${printedLine(note, context)}</li>`);
  const all = [...changeItems(run, event), ...items];
  const more = all.length - EFFECTS_MAX;
  // A restart that lists nothing may still have recovered its fields.
  if (all.length === 0 && !nodeError && !cut)
    return isRestart(event) ? nothing : html`<p class="quiet">The handler does nothing.</p>`;
  return html`<ul>
    ${nodeError && html`<li class="is-failed">${prose(describeNodeError(nodeError))}</li>`}
    ${all.slice(0, EFFECTS_MAX)}${more > 0 ? html`<li>and ${plural(more, 'more line')}</li>` : nothing}
    ${cut && html`<li class="is-failed">${describeCut(event)}</li>`}
  </ul>`;
}

/**
 * The simulator runs a handler to its end, and a crash then takes back its last effects. So some of the changes and
 * lines that were recorded for it would come after the crash.
 */
const isCutShort = (event: HandlerEvent | undefined): boolean => Boolean(event?.cut?.lost);

const handlersUpTo = ({ events }: Run, { n, node }: Pick<HandlerEvent, 'n' | 'node'>): HandlerEvent[] =>
  events.filter((it) => it.kind === 'handler').filter((it) => it.node === node && it.n <= n);

function changeItems(run: Run, event: HandlerEvent) {
  if (!showsChanges(event)) return [];
  const listedIn = (it: HandlerEvent | undefined) => it?.changes?.filter(({ text }) => text) ?? [];
  const previous = handlersUpTo(run, event).at(-2);
  const changes = certainChanges(listedIn(event), isCutShort(previous) ? listedIn(previous) : []);
  const lead = changesLead(event);
  return changes.map(({ text }) => html`<li>${lead} <code class="changed">${text}</code></li>`);
}

function printedLine({ at, text }: Note, context: LinkContext) {
  if (at === undefined) return html`<i>${text}</i>`;
  return html`${placeLink(at, { ...context, folder: '' })} prints <samp>${text}</samp>`;
}

/** Only the last events of a run have pictures. An earlier one gets each node's status, or else the last picture. */
export function stateAfter(run: Run, event: TraceEvent, spaceTime: SpaceTime, row: number, room: number) {
  const drawn = (title: string, picture: Picture) =>
    html`<h3>${title}</h3><div class="state">${pictureElement(picture, room)}</div>`;
  const isLast = event.n === run.events.at(-1)?.n;
  const title = isLast ? stateCaption(run) : `State after #${event.n}`;
  const current = run.pictures?.findLast((it) => it.event <= event.n);
  // It is evidence for the violation, so it stays in view from then on, wherever the pane opens.
  const earlier = 'earlier' in run ? run.earlier : undefined;
  const before = earlier && earlier.event < event.n ? drawn(earlierCaption(earlier), earlier.picture) : nothing;
  if (current !== undefined) return html`${drawn(title, current.picture)}${before}`;
  if (statesAt(spaceTime, row).some((state) => state.size > 0))
    return html`<h3>${title}</h3><table class="statuses">${statusRows(spaceTime, row)}</table>${before}`;
  const last = run.pictures?.at(-1);
  return last === undefined ? nothing : html`${drawn(stateCaption(run), last.picture)}${before}`;
}

/** The fields of the event's node. The test's own nodes have none to show. `expanded`: see `fieldTree`. */
export function fieldsAfter(run: Run, event: TraceEvent, expanded: Set<string>) {
  if (!('node' in event)) return nothing;
  const handlers = handlersUpTo(run, event);
  const last = handlers.pop();
  if (last === undefined) return nothing;
  const drawn = (when: string, fields: Composite, old = fields) =>
    fields.entries.length === 0
      ? nothing
      : html`<h3>Fields of ${event.node} ${when}</h3>${fieldTree(fields, old, expanded)}`;
  const earlierChanges = handlers.flatMap(({ changes = [] }) => changes);
  const before = withChanges(noFields, earlierChanges);
  if (isCutShort(last)) return isRestart(last) ? nothing : drawn(`before #${last.n}`, before);
  const after = withChanges(before, last.changes ?? []);
  if (last.n === event.n) return drawn(`after #${event.n}`, after, isCutShort(handlers.at(-1)) ? after : before);
  const isDown = run.events.some(
    (it) => it.kind === 'crash' && it.node === event.node && last.n < it.n && it.n <= event.n,
  );
  return drawn(isDown ? 'before the crash' : `after #${event.n}`, after);
}

export interface HandlerSource {
  readonly content: unknown;
  /** The line to scroll to. */
  readonly line?: number | undefined;
}

/**
 * The functions that ran, with the lines that they executed. If the run is too long to say that of this event: the
 * handler, the method to which it passes this kind of event, and any other in which it threw or printed.
 * Undefined if the page has no source, or if the run does not say which file belongs to which node.
 */
export function handlerSource(run: Run, event: TraceEvent, context: LinkContext): HandlerSource | undefined {
  const files = filesOfNodes(run.events);
  const threwIn = nodeErrorOf(run)?.at?.file;
  if (context.files === undefined || (files.size === 0 && threwIn === undefined)) return undefined;
  const remark = (text: string) => ({ content: html`<p class="quiet">${prose(text)}</p>` });
  if (event.kind !== 'handler') return remark('No handler runs in this event.');
  const file = files.get(event.node) ?? event.nodeError?.at?.file;
  if (file === undefined && (run.played?.includes(event.node) || (files.size > 0 && run.events[0]?.n === 0)))
    return remark(`${event.node} is part of the test, so none of your code runs in this event.`);
  const source = file && sourceOf(file, context);
  if (file === undefined || source === undefined) return remark(`The source of ${event.node} is not available.`);

  const has = (wanted: string) => methodsOf(source).some((method) => method.name === wanted);
  // A hosted state machine has no timers. It gets those of its host as ticks.
  const isTick = event.cause.kind === 'timer' && !has('onTimer') && has('onTick');
  const name = isTick ? 'onTick' : handlerNames[event.cause.kind];
  const places = [event.nodeError?.at, ...(event.notes ?? []).map(({ at }) => at)].filter((it) => it !== undefined);
  const excerptSection = (excerpt: Method & { file: string }, ran?: readonly number[]) => {
    const marked = places.filter((place) => place.file === excerpt.file).map(({ line }) => line);
    const code = excerptListing(sourceOf(excerpt.file, context) ?? '', excerpt.first, excerpt.last, marked, ran);
    const link = placeLink({ file: excerpt.file, line: excerpt.first }, { ...context, folder: '' });
    return html`<div><h3><code>${excerpt.name}</code> ${link}</h3>${clickable(code, excerpt.file, context)}</div>`;
  };
  const main = mainFunctionOf(event);
  if (main !== undefined) {
    const functions = [main, ...(event.ran ?? []).filter((it) => it !== main)];
    const content = functions.map(({ from, to, lines, ...it }) =>
      excerptSection({ ...it, first: from, last: to }, isCutShort(event) ? undefined : lines),
    );
    if (isCutShort(event)) {
      const why = remark(`${event.node} crashes partway through this handler, so some of this code may not have run.`);
      return { content: [why.content, content] };
    }
    const branch = branchOf(sourceOf(main.file, context) ?? '', { ...main, first: main.from, last: main.to }, event);
    return { content, line: places[0]?.line ?? branch?.line ?? main.from };
  }
  const excerpts: (Method & { file: string })[] = [];
  const isShown = (place: { file: string; line: number }) =>
    excerpts.some((it) => it.file === place.file && it.first <= place.line && place.line <= it.last);
  for (const method of methodsOf(source)) if (method.name === name) excerpts.push({ ...method, file });
  const [handler] = excerpts;
  const branch = handler && branchOf(source, handler, event);
  if (branch?.callee) excerpts.push({ ...branch.callee, file });
  for (const place of places) {
    const text = isShown(place) ? undefined : sourceOf(place.file, context);
    if (text === undefined) continue;
    const method = methodsOf(text).find(({ first, last }) => first <= place.line && place.line <= last);
    excerpts.push({ name: '', first: place.line, last: place.line, ...method, file: place.file });
  }
  if (excerpts.length === 0) return remark(`${file} has no \`${name}\` of its own.`);

  const content = excerpts.map((it) => excerptSection(it));
  return { content, line: places[0]?.line ?? branch?.callee?.first ?? branch?.line };
}
