/** The prose of a challenge: its task, its hints, the explanation after a win, the log and the rules. */
import { html, nothing, type TemplateResult } from 'lit-html';
import type { Controller } from './controller.browser.ts';
import type { ShownText } from './display.ts';
import type { Position } from './position.ts';

/** Shows what is in backticks as code. */
export const withCode = (text: string) =>
  text.split(/`([^`]+)`/).map((it, i) => (i % 2 === 0 ? it : html`<code>${it}</code>`));

export function introduction({ task }: ShownText, position: Position | undefined) {
  return html`<p class="setting">${withCode(task)}
      ${position === undefined ? nothing : html`<span class="quiet">This challenge allows ${position.limits}.</span>`}
    </p>`;
}

export function victory({ text, solution }: Controller, position: Position, afterWin: TemplateResult | undefined) {
  const { moral, fix, shipped } = text;
  const heading = solution === undefined ? 'You did it' : 'Solved';
  const { moves, fewestMoves, violation } = position;
  const count = moves.length === 1 ? '1 move' : `${moves.length} moves`;
  const comparison = moves.length > fewestMoves ? `It can be done in ${fewestMoves}.` : 'It cannot be done in fewer.';
  const section = (title: string, text: string | undefined) =>
    text === undefined ? nothing : html`<h3>${title}</h3><p>${withCode(text)}</p>`;
  return html`<div class="victory" role="group" aria-label=${heading} tabindex="-1">
    <h2>${heading} in ${count}</h2>
    <p class="quiet">${comparison}</p>
    <p class="violation">${withCode(violation ?? '')}</p>
    <div class="after-win">${afterWin}</div>
    ${section('What went wrong', moral)} ${section('What fixes it', fix)}
    ${section('In a real system', shipped && `${shipped.system} ${shipped.version} shipped this bug.`)}
  </div>`;
}

/** Many goals are about outputs. */
export function outputList({ nodes }: Position) {
  const lines = nodes
    .filter(({ outputs }) => outputs.length > 0)
    .map(({ id, outputs }) => html`<p class="quiet"><b>${id}:</b> ${outputs.join(', ')}</p>`);
  return lines.length === 0 ? nothing : html`<p class="list-title">Outputs so far</p>${lines}`;
}

export function hintList(controller: Controller) {
  const { hintsShown } = controller;
  const { hints = [] } = controller.text;
  if (hints.length === 0) return nothing;
  const hint = (text: string, i: number) =>
    html`<p class="hint" tabindex="-1"><b>Hint ${i + 1} of ${hints.length}.</b> ${withCode(text)}</p>`;
  const next = html`<button type="button" @click=${() => controller.showHint()}
    >${hintsShown === 0 ? 'Show a hint' : 'Show another hint'}</button>`;
  return html`<div class="hint-list">
    ${hints.slice(0, hintsShown).map(hint)} ${hintsShown < hints.length ? next : nothing}
  </div>`;
}

/** What a move did. Move 0 is all that happened before the player's first. */
function moveLog({ log }: Position, move: number) {
  const paragraph = ({ text }: Position['log'][number]) => {
    const [cause, ...effects] = text.split(/(?=; )/);
    return html`<p><b>${cause}</b>${effects.join('')}</p>`;
  };
  return log.filter((it) => it.move === move).map(paragraph);
}

/** What a player looks up now and then. */
export function reference(position: Position) {
  const status = ({ id, isUp, status, outputs }: Position['nodes'][number]) =>
    html`<dt>${id}</dt>
      <dd><p>${isUp ? status || 'up' : 'down'}</p>${outputs.map((it) => html`<p>Output: ${it}</p>`)}</dd>`;
  const entry = (_: string, i: number) => html`<dt>Move ${i + 1}</dt><dd>${moveLog(position, i + 1)}</dd>`;
  return html`<div class="look-up">
    <details><summary>How to play</summary>${rules(position)}</details>
    <details><summary>Each node’s status</summary><dl>${position.nodes.map(status)}</dl></details>
    <details><summary>Everything that has happened</summary>
      <dl class="move-log"><dt>Start</dt><dd>${moveLog(position, 0)}</dd>${position.moves.map(entry)}</dl>
    </details>
  </div>`;
}

export const deliveryRules: { readonly [Network in Position['network']]: string } = {
  set: 'You may deliver messages in any order, and more than once. To lose one, just leave it.',
  multiset: 'You may deliver messages in any order, but each only once. To lose one, just leave it.',
  fifo: 'Messages from one node to another arrive in the order in which they were sent, and only once.',
};

function rules({ network, cuts }: Position) {
  return html`<ul>
    <li>The nodes follow their program, but you decide what happens next. Each button makes one move.</li>
    <li>There is no clock. A timer fires only when you fire it.</li>
    <li>A node that crashes loses its memory and its timers, and restarts with only what it has stored durably.</li>
    <li>The dots are messages. Each waits until you deliver it, with its button or by tapping the dot.</li>
    <li>${deliveryRules[network]}</li>
    ${cuts.length === 0 ? nothing : html`<li>No message gets through a link that is crossed out.</li>`}
    <li>A dashed button is a move that is not allowed now. Press it to find out why.</li>
    <li>Moves that you undo do not count.</li>
  </ul>`;
}
