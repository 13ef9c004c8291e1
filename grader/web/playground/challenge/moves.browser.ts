/** A button for each move: first those of each node, and then the messages. */
import { html, nothing } from 'lit-html';
import { classMap } from 'lit-html/directives/class-map.js';
import { repeat } from 'lit-html/directives/repeat.js';
import { colourClass } from '../../../views/picture/svg.ts';
import { chip } from '../page/widgets.browser.ts';
import type { Controller } from './controller.browser.ts';
import { type Delivery, type Display, isDelivery, tutorialStep } from './display.ts';
import type { MoveOption, Position } from './position.ts';
import { hintList, outputList } from './texts.browser.ts';

export function moveButtons(controller: Controller, display: Display) {
  const { position, waiting } = display;
  const none = html`<p class="quiet">No message is waiting.</p>`;
  return html`<div class="choices" role="group" aria-label="Moves" tabindex="-1">
    ${position.nodes.map((node) => nodeRow(controller, display, node))}
    <p class="list-title">Deliver a message${waiting.length > 0 ? ` (${waiting.length} waiting)` : nothing}</p>
    <div class="move-list deliveries" role="group" aria-label="Waiting messages">
      ${waiting.length === 0 ? none : buttons(controller, display, waiting)}
    </div>
    ${deliverAgain(controller, display)} ${outputList(position)} ${hintList(controller)}
  </div>`;
}

function nodeRow(controller: Controller, display: Display, { id, isUp }: Position['nodes'][number]) {
  const firstKind = display.actors.get(id);
  if (firstKind === undefined) return nothing;
  const { options, picture } = display.position;
  const own = options.filter((it) => it.node === id && !isDelivery(it));
  const colour = colourClass(picture.rows.find(({ node }) => node === id)?.colour);
  const none = html`<p class="quiet">${isUp ? noneLeft(firstKind) : 'It is down.'}</p>`;
  return html`<div class="node-moves" role="group" aria-label=${id} data-node=${id} tabindex="-1">
    <b class="node-name ${isUp ? colour : 'is-down'}" aria-hidden="true">${id}</b>
    <div class="move-list">${own.length === 0 ? none : buttons(controller, display, own)}</div>
  </div>`;
}

function noneLeft(kind: MoveOption['kind']): string {
  if (kind === 'request') return 'No requests left.';
  return kind === 'fire' ? 'No timer is set.' : 'No crashes left.';
}

function deliverAgain(controller: Controller, display: Display) {
  const delivered = display.position.options.filter(({ message }) => message?.wasDelivered);
  if (delivered.length === 0) return nothing;
  const hasSuggestion = delivered.some((it) => isSuggested(controller, display, it));
  return html`<details ?open=${hasSuggestion}><summary>Deliver again (${delivered.length})</summary>
    <div class="move-list deliveries">${buttons(controller, display, delivered)}</div>
  </details>`;
}

function isSuggested({ text }: Controller, { position }: Display, { move }: MoveOption): boolean {
  const step = tutorialStep(text, position.moves);
  return step !== undefined && text.tutorial?.[step]?.move === move;
}

/** A refused move only looks disabled, so that it can be reached and pressed to find out why. */
function buttons(controller: Controller, display: Display, options: readonly MoveOption[]) {
  const button = (option: MoveOption) => {
    const { move, refusal } = option;
    const suggested = isSuggested(controller, display, option);
    return html`<button type="button" class=${classMap({ suggested })} data-move=${move} title=${refusal ?? nothing}
      aria-disabled=${refusal !== undefined} aria-current=${suggested ? 'step' : nothing}
      @click=${(event: MouseEvent) => controller.choose(option, event)}
      >${isDelivery(option) ? messageLabel(option, display.added.includes(option)) : moveLabel(option)}</button>`;
  };
  return repeat(options, ({ move }) => move, button);
}

function moveLabel({ kind, label }: MoveOption) {
  const labels = {
    deliver: html`Deliver <b>${label}</b>`,
    fire: html`Fire <b>${label}</b> timer`,
    request: html`Request: <b>${label}</b>`,
    crash: 'Crash',
    restart: 'Restart',
  };
  return labels[kind];
}

function messageLabel({ node, message: { from, text, mark, copies } }: Delivery, isNew: boolean) {
  const [type, ...fields] = text.split(/(?=\()/);
  return html`${chip(mark)}<span class=${classMap({ 'is-new': isNew })}><b>${from} → ${node}</b> ${type}<wbr
    ><span class="quiet">${fields.join('')}</span>${copies > 1 ? html` <b>(${copies} copies)</b>` : nothing}</span>`;
}

/** Takes the place of all other buttons while the view steps through a solution. */
export function nextMoveButton(controller: Controller, { position: { moves, options } }: Display) {
  const { solution = [] } = controller;
  const next = options.find(({ move }) => move === solution[moves.length]);
  const onClick = (event: MouseEvent) => next && controller.choose(next, event);
  return html`<div class="choices" tabindex="-1">
    <button type="button" class="primary" @click=${onClick}
      >Next move (${moves.length + 1} of ${solution.length})</button>
  </div>`;
}
