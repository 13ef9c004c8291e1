/** What the Run pane says about the chosen event: what it did and on which lines, and the state after it. */
import { html, nothing } from 'lit-html';
import {
  describeCut,
  describeEffect,
  describeFact,
  describeNodeError,
  FACT_WIDTH,
  STEP_MARK,
} from '../../engine/trace/describe.ts';
import type { HandlerEvent, Note, TraceEvent } from '../../engine/trace/events.ts';
import type { Picture } from '../../engine/trace/picture.ts';
import type { Place } from '../../engine/trace/provenance.ts';
import { type Composite, noFields, withChanges } from '../../engine/trace/values.ts';
import { certainChanges, changesLead, isRestart, showsChanges } from '../../views/diagram/changes.ts';
import { errorPlaceOf, isCutShort } from '../../views/reports/code-marks.ts';
import { earlierCaption, stateCaption } from '../../views/reports/counterexample.ts';
import { factsOf, type Run } from '../../views/reports/event-filter.ts';
import { filesOfNodes } from '../../views/reports/handlers.ts';
import { originOfField, originOfMessage } from '../../views/reports/origins.ts';
import { plural } from '../../views/reports/style.ts';
import { type SpaceTime, statesAt } from '../../views/viewer/rows.ts';
import { fieldTree, unlessSelecting } from '../page/fields.browser.ts';
import { pictureElement } from '../page/markup.browser.ts';
import { statusRows } from '../page/stepper.browser.ts';
import { failureAt, isStaged } from './run-scene.ts';
import { type GoTo, type LinkContext, placeLink, prose } from './words.browser.ts';

/** A handler can do thousands of things. */
const EFFECTS_MAX = 140;

/** The numbers of the events that are marked ① and ②. */
export const marksOf = (run: Run): number[] => factsOf(run).map(({ event }) => event);

export const markBadge = (factIndex: number) => html`<span class="badge">${factIndex + 1}</span>`;

export const stepBadge = html`<span class="badge">${STEP_MARK}</span>`;

export const violatedStepOf = (run: Run) => ('facts' in run ? run.violatedStep : undefined);

export function eventAccount(run: Run, event: TraceEvent, ms: string, goTo: GoTo, context: LinkContext) {
  const badges = marksOf(run).map((marked, index) => (marked === event.n ? markBadge(index) : nothing));
  if (violatedStepOf(run)?.event === event.n) badges.unshift(stepBadge);
  return html`<div class="event" aria-live="polite">
    <h2>${badges}<span class="when">#${event.n}${ms === '' ? '' : ` · ${ms} ms`}</span>
      ${causeOf(run, event, goTo)}</h2>
    ${event.kind === 'handler' ? [effectList(run, event, context), whyNoLines(run, event, context)] : nothing}
  </div>`;
}

/** What the event is. A message leads to its send. */
function causeOf(run: Run, event: TraceEvent, goTo: GoTo) {
  const text = describeFact(event, 0);
  const origin = originOfMessage(run.events, event);
  if (origin === undefined) return text;
  const go = () => goTo(origin.event, origin.place);
  const sent = `(sent in #${origin.event})`;
  return html`<span class="has-origin" @click=${unlessSelecting(go)}>${text.replace(` ${sent}`, '')}</span>
    <button type="button" class="link" @click=${go}>${sent}</button>`;
}

/** Why the Code pane marks no line as having run, if that is so. */
function whyNoLines(run: Run, event: HandlerEvent, { files }: LinkContext) {
  const own = filesOfNodes(run.events);
  if (files === undefined || own.size === 0) return nothing;
  const remark = (text: string) => html`<p class="quiet">${text}</p>`;
  if (!own.has(event.node) && (run.played?.includes(event.node) || run.events[0]?.n === 0))
    return remark(`${event.node} is part of the test, so none of your code runs in this event.`);
  if (isCutShort(event))
    return remark(`${event.node} crashes partway through this handler, so the lines that ran are not known.`);
  return event.ran?.length ? nothing : remark('No lines of your code were recorded for this event.');
}

/** Links to a line and to the calls that led to it, to follow what happened there. */
function placeLinks(place: Place | null | undefined, context: LinkContext) {
  if (!place) return nothing;
  const callers = (place.callers ?? []).map((caller, depth, all) => {
    const isSameFile = caller.file === (all[depth - 1] ?? place).file;
    const link = placeLink(caller, context, isSameFile ? String(caller.line) : undefined);
    return html`${depth === 0 ? ', called from' : ','} ${link}`;
  });
  return html` <small class="place">${placeLink(place, context)}${callers}</small>`;
}

function effectList(run: Run, event: HandlerEvent, context: LinkContext) {
  const { effects, places, notes = [], nodeError, cut } = event;
  const items = effects.map(
    (effect, i) =>
      html`<li>${describeEffect(effect, FACT_WIDTH, run.isUntimed)}${placeLinks(places?.[i], context)}</li>`,
  );
  for (const note of notes.toReversed())
    items.splice(Math.min(note.after, effects.length), 0, html`<li>${printedLine(note, context)}</li>`);
  const all = [...changeItems(run, event, context), ...items];
  const more = all.length - EFFECTS_MAX;
  // A restart that lists nothing may still have recovered its fields.
  if (all.length === 0 && !nodeError && !cut)
    return isRestart(event) ? nothing : html`<p class="quiet">The handler does nothing.</p>`;
  // The links say where it is.
  const what = nodeError && describeNodeError({ kind: nodeError.kind, text: nodeError.text });
  const error = what && [prose(what), placeLinks(errorPlaceOf(event), context)];
  return html`<ul>
    ${error && html`<li class="is-failed">${error}</li>`}
    ${all.slice(0, EFFECTS_MAX)}${more > 0 ? html`<li>and ${plural(more, 'more line')}</li>` : nothing}
    ${cut && html`<li class="is-failed">${describeCut(event)}</li>`}
  </ul>`;
}

const handlersUpTo = ({ events }: Run, { n, node }: Pick<HandlerEvent, 'n' | 'node'>): HandlerEvent[] =>
  events.filter((it) => it.kind === 'handler').filter((it) => it.node === node && it.n <= n);

function changeItems(run: Run, event: HandlerEvent, context: LinkContext) {
  if (!showsChanges(event)) return [];
  const listedIn = (it: HandlerEvent | undefined) => it?.changes?.filter(({ text }) => text) ?? [];
  const previous = handlersUpTo(run, event).at(-2);
  const changes = certainChanges(listedIn(event), isCutShort(previous) ? listedIn(previous) : []);
  const lead = changesLead(event);
  return changes.map(
    ({ text, at }) => html`<li>${lead} <code class="changed">${text}</code>${placeLinks(at, context)}</li>`,
  );
}

function printedLine({ at, text }: Note, context: LinkContext) {
  if (at === undefined) return html`<i>${text}</i>`;
  return html`prints <samp>${text}</samp>${placeLinks(at, context)}`;
}

/**
 * The pictures of state, from the failure on. The stage shows only the end of a long log, whereas they keep the entries
 * that conflict. An event that the stage cannot show gets each node's status.
 */
export function stateAfter(run: Run, event: TraceEvent, spaceTime: SpaceTime, row: number, room: number) {
  const drawn = (title: string, picture: Picture) =>
    html`<h3>${title}</h3><div class="state">${pictureElement(picture, room)}</div>`;
  // It is evidence for the violation, so it stays in view from then on, wherever the pane opens.
  const earlier = 'earlier' in run ? run.earlier : undefined;
  const before = earlier && earlier.event < event.n ? drawn(earlierCaption(earlier), earlier.picture) : nothing;
  const last = run.pictures?.at(-1);
  const isAtEnd = event.n === run.events.at(-1)?.n || failureAt(run, event) !== undefined;
  if (last !== undefined && isAtEnd) return html`${drawn(stateCaption(run), last.picture)}${before}`;
  if (isStaged(run, event) || statesAt(spaceTime, row).every((state) => state.size === 0)) return before;
  return html`<h3>State after #${event.n}</h3><table class="statuses">${statusRows(spaceTime, row)}</table>${before}`;
}

/** The fields of the event's node. The test's own nodes have none to show. `expanded`: see `fieldTree`. */
export function fieldsAfter(run: Run, event: TraceEvent, expanded: Set<string>, goTo: GoTo) {
  if (!('node' in event)) return nothing;
  const handlers = handlersUpTo(run, event);
  const last = handlers.pop();
  if (last === undefined) return nothing;
  const certain = isCutShort(last) ? handlers : [...handlers, last];
  const originOf = (path: readonly string[]) => {
    const origin = originOfField(certain, path);
    return origin && { event: origin.event, go: () => goTo(origin.event, origin.place) };
  };
  const drawn = (when: string, fields: Composite, old = fields) =>
    fields.entries.length === 0
      ? nothing
      : html`<h3>Fields of ${event.node} ${when}</h3>${fieldTree(fields, old, expanded, originOf)}`;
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
