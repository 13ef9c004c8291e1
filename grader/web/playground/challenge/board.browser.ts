/** The part of a challenge that stays in view: the goal, the number of moves, the cluster, and the last move. */
import { html, nothing } from 'lit-html';
import { classMap } from 'lit-html/directives/class-map.js';
import { guard } from 'lit-html/directives/guard.js';
import { pictureElement } from '../../page/markup.browser.ts';
import { heightFor, type Size } from '../geometry.ts';
import { clusterDrawing } from '../page/cluster.browser.ts';
import type { Controller } from './controller.browser.ts';
import { type Display, deadEndOf, movesFollowed, sceneOf, tutorialStep } from './display.ts';
import type { MoveSummary, Position } from './position.ts';
import { withCode } from './texts.browser.ts';

/** A picture shrinks to fit, but only this far. Then it wraps. */
const PICTURE_SCALE_MIN = 0.75;

/** `elapsed`: ms since the last move. `size`: that of the element `.cluster-box`, once it is known. */
export function board(controller: Controller, display: Display, elapsed: number, size: Size | undefined) {
  const { position } = display;
  const { showsPicture } = controller;
  const ids = position.nodes.map(({ id }) => id);
  const onClick = (event: MouseEvent) => chooseInDrawing(controller, display, event);
  return html`<div class=${classMap({ board: true, 'shows-picture': showsPicture })}>
    <p class="objective"><b>Goal:</b> ${withCode(controller.text.objective)}</p>
    ${scoreBar(controller, position)}
    <div class="cluster-box" style="--needed: ${heightFor(ids, position.layout)}px" @click=${onClick}>
      ${clusterDrawing(sceneOf(display, elapsed), elapsed, undefined, size)}
    </div>
    ${lastMove(controller, position)} ${tutorial(controller, position)} ${picture(position, size?.width)}
  </div>`;
}

/** The buttons are never really disabled, because they would lose the keyboard's focus. */
function scoreBar(controller: Controller, { moves, fewestMoves }: Position) {
  const isAtStart = moves.length === 0;
  return html`<div class="score-bar">
    <p><b>Moves: ${moves.length}</b><span class="separator"> · </span><span>fewest possible: ${fewestMoves}</span></p>
    <button type="button" class="flip" aria-pressed=${controller.showsPicture}
      @click=${() => controller.togglePicture()}>State</button>
    <button type="button" aria-disabled=${isAtStart} @click=${() => controller.undo()}>Undo</button>
    <button type="button" aria-disabled=${isAtStart} @click=${() => controller.rewindTo(0)}>Start again</button>
  </div>`;
}

/** Only a shortcut for a finger or a mouse: every move also has a button. */
function chooseInDrawing(controller: Controller, { waiting }: Display, event: MouseEvent): void {
  const target = event.target as Element; // only elements are clicked
  const { node, message } = target.closest<SVGElement>('[data-node], [data-message]')?.dataset ?? {};
  const delivery = waiting.find(({ move }) => move === message);
  if (delivery !== undefined) controller.choose(delivery, event);
  else if (node !== undefined) controller.focusNode(node);
}

function lastMove({ notice, solution }: Controller, position: Position) {
  const warning = notice || deadEndOf(position);
  const prompt = solution === undefined ? 'Choose a move' : 'Press Next move';
  const invitation = html`<p class="quiet invitation">${prompt}, and its effects will appear here.</p>`;
  // Below a refusal, the last move would look like the one that was refused.
  const description = position.lastMove === undefined ? invitation : summary(position.lastMove);
  return html`<div class="last-move" role="status" aria-label="The last move" tabindex="0">
    ${warning === undefined ? nothing : html`<p class="refusal">${warning}</p>`}
    ${notice === '' ? description : nothing}
  </div>`;
}

function summary({ node, cause, changes, effects }: MoveSummary) {
  return html`<p><b>${cause}.</b> ${changes.map((it) => html`<span class="change">${it}</span> `)}</p>
    ${effects.length === 0 ? nothing : html`<p>${node} ${effects.join(', and ')}.</p>`}`;
}

/** All steps lie on top of each other and only one is visible, so the box never changes its height. */
function tutorial(controller: Controller, { moves, violation }: Position) {
  const steps = controller.text.tutorial ?? [];
  if (steps.length === 0 || violation !== undefined) return nothing;
  const current = tutorialStep(controller.text, moves);
  const paragraphs = steps.map(
    ({ text }, i) =>
      html`<p class=${classMap({ current: i === current })}><b>${i + 1} of ${steps.length}.</b> ${withCode(text)}</p>`,
  );
  const goBack = () => controller.rewindTo(movesFollowed(steps, moves));
  const strayed = html`<p class="current strayed">You are exploring on your own.
    <button type="button" @click=${goBack}>Back to the tutorial</button></p>`;
  return html`<div class="tutorial" aria-live="polite">${paragraphs}${current === undefined ? strayed : nothing}</div>`;
}

/** The legend is text of the page, so that it keeps its size when the picture shrinks. */
function picture({ picture }: Position, width: number | undefined) {
  const draw = () => pictureElement({ ...picture, legend: '' }, width && width / PICTURE_SCALE_MIN);
  return html`<div class="state-box" role="group" aria-label="State" tabindex="0">
    ${guard([picture, width], draw)}<p class="quiet">${picture.legend}</p>
  </div>`;
}
