/** The help of a challenge: its rules, and the log of every event. */
import { html, nothing } from 'lit-html';
import type { Position } from './position.ts';

/** Shows what is in backticks as code. */
export const withCode = (text: string) =>
  text.split(/`([^`]+)`/).map((it, i) => (i % 2 === 0 ? it : html`<code>${it}</code>`));

export const deliveryRules: { readonly [Network in Position['network']]: string } = {
  set: 'You may deliver messages in any order, and more than once. To lose one, just leave it.',
  multiset: 'You may deliver messages in any order, but each only once. To lose one, just leave it.',
  fifo: 'Messages from one node to another arrive in the order in which they were sent, and only once.',
};

export function help(position: Position) {
  const { network, cuts, limits, moves } = position;
  const entry = (_: string, i: number) => html`<dt>Move ${i + 1}</dt><dd>${moveLog(position, i + 1)}</dd>`;
  return html`<h2>How to play</h2>
    <ul>
      <li>The nodes follow their program, but you decide what happens next, one move at a time.</li>
      <li>An envelope is a message. It waits until you press it. ${deliveryRules[network]}</li>
      <li>There is no clock. A timer fires only when you press its button.</li>
      <li>A node is its memory, on top of its disk. A crash erases the memory and the timers. The disk stays.</li>
      ${cuts.length === 0 ? nothing : html`<li>No message crosses the tear in the network.</li>`}
      <li>This challenge allows ${limits}. If a move looks disabled, press it to find out why.</li>
      <li>To look back, drag the handle of the timeline, or press <kbd>←</kbd> and <kbd>→</kbd>. Moves that you undo do
        not count.</li>
    </ul>
    <details><summary>Everything that has happened</summary>
      <dl class="move-log"><dt>Start</dt><dd>${moveLog(position, 0)}</dd>${moves.map(entry)}</dl>
    </details>`;
}

function moveLog({ log }: Position, move: number) {
  const paragraph = ({ text }: Position['log'][number]) => {
    const [cause, ...effects] = text.split(/(?=; )/);
    return html`<p><b>${cause}</b>${effects.join('')}</p>`;
  };
  return log.filter((it) => it.move === move).map(paragraph);
}
