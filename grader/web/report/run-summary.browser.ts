/** What the Results pane says about a run. Whatever names an event is a button that goes to it. */
import { html, nothing } from 'lit-html';
import type { Note } from '../../engine/trace/events.ts';
import type { Counterexample } from '../../grading/judge/report.ts';
import { waitEvents } from '../../views/diagram/wait-events.ts';
import { drawingLines } from '../../views/reports/counterexample.ts';
import { entry } from '../../views/reports/entries.ts';
import { factsOf, type Run } from '../../views/reports/event-filter.ts';
import { plainPage, plural, styleOf } from '../../views/reports/style.ts';
import { endRows, roundCaption, waitCaptions } from '../../views/reports/wait-words.ts';
import { markBadge, stepBadge, violatedStepOf } from './event-details.browser.ts';
import { entryList, type GoTo, type LinkContext, prose } from './words.browser.ts';

export function factList(run: Run, goTo: GoTo) {
  if (run.events.length === 0) return nothing;
  const row = (badge: unknown, event: number, text: string) =>
    html`<li><button type="button" class="fact" title="Go to this event" @click=${() => goTo(event)}>
      ${badge}<span><b>#${event}</b> ${prose(text)}</span>
    </button></li>`;
  const step = violatedStepOf(run);
  const facts = [
    ...(step === undefined ? [] : [row(stepBadge, step.event, `violates ${step.id}`)]),
    ...factsOf(run).map(({ event, text }, index) => row(markBadge(index), event, text)),
  ];
  return facts.length === 0 ? nothing : html`<ul class="fact-list">${facts}</ul>`;
}

/** The clients' operations, the quorums, or a cycle of transactions. */
export function drawingOf(run: Counterexample) {
  const text = drawingLines(run, styleOf({ ...plainPage, width: 60 })).map((line) => line.slice(2));
  if (text.length === 0) return nothing;
  // Few monospaced fonts have circled digits, and a wider one would shift its line.
  const pieces = text
    .join('\n')
    .trimEnd()
    .split(/([①②])/);
  const aligned = pieces.map((piece, i) => (i % 2 === 0 ? piece : html`<span class="circled">${piece}</span>`));
  return html`<pre class="drawing" tabindex="0">${aligned}</pre>`;
}

/** What a stuck run keeps doing, and its final state. */
export function waitSummary(run: Counterexample, goTo: GoTo, context: LinkContext) {
  if (run.wait === undefined || run.events.length === 0) return nothing;
  const drawn = waitEvents(run, run.wait);
  const round = [...drawn.round].sort((a, b) => a - b);
  const buttons = round.map((n) => html` <button type="button" class="link" @click=${() => goTo(n)}>#${n}</button>`);
  const end = endRows(run, run.wait).flatMap(({ term, sentences }) =>
    sentences.flatMap((text, i) => entry.sentence(i === 0 ? term : '', text)),
  );
  return html`${round.length === 0 ? nothing : html`<p>${roundCaption(drawn.isWholeRound)}:${buttons}</p>`}
    <details><summary>${waitCaptions.end}</summary>${entryList(end, context)}</details>`;
}

/** Of more printed lines than this, only the first and the last are listed. The Run pane has them all. */
const PRINTED_MAX = 60;

export function printedList(run: Run, title: string, goTo: GoTo) {
  const printedLine = ({ at, text }: Note) =>
    html`<samp title=${at ? `${at.file}:${at.line}` : nothing}>${text}</samp>`;
  const lines = (run.call?.notes ?? []).map((note) => html`<li>${printedLine(note)}</li>`);
  for (const event of run.events) {
    if (event.kind !== 'handler') continue;
    const { n, node } = event;
    const button = html`<button type="button" class="link" @click=${() => goTo(n)}>#${n} ${node}</button>`;
    for (const note of event.notes ?? []) lines.push(html`<li>${button}${printedLine(note)}</li>`);
  }
  if (lines.length === 0) return nothing;
  const hidden = lines.length - PRINTED_MAX;
  if (hidden > 0) lines.splice(PRINTED_MAX / 3, hidden, html`<li><i>… ${plural(hidden, 'more line')} …</i></li>`);
  return html`<p class="label">${title}</p><ul class="printed" tabindex="0" aria-label=${title}>${lines}</ul>`;
}
