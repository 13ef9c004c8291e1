/** What stands above the stage: a sentence about the last move, and a line of advice. */
import { html, nothing, type TemplateResult } from 'lit-html';
import { classMap } from 'lit-html/directives/class-map.js';
import type { Controller, ScreenState } from './controller.browser.ts';
import { deadEndOf, movesFollowed, tutorialStep } from './display.ts';
import type { Position } from './position.ts';
import { sentence } from './sentence.ts';
import { withCode } from './texts.browser.ts';

/** In characters. A longer sentence is set in smaller type, so that its box never grows. */
const SHORT_SENTENCE_MAX = 84;

export function lastMove(controller: Controller, state: ScreenState): TemplateResult {
  const [lead, rest] = wordsFor(controller, state);
  const isLong = lead.length + rest.length > SHORT_SENTENCE_MAX;
  return html`<p class=${classMap({ 'last-move': true, 'is-long': isLong })}><b>${lead}</b> ${rest}</p>`;
}

function wordsFor({ refusal }: Controller, { shown, replay }: ScreenState): [lead: string, rest: string] {
  // Beside a refusal, the last move would look like the one that was refused.
  if (refusal !== '') return ['Not now.', refusal];
  const move = shown.history.at(-1);
  if (move !== undefined) return [sentence(move.cause), move.effects];
  if (replay !== undefined) return [sentence(replay.title), 'It starts from here.'];
  return ['Your move.', invitation(shown)];
}

function invitation({ waiting }: Position): string {
  if (waiting.length === 0) return 'Nothing happens until you press one of the blue buttons.';
  return 'Press a blue button, or press an envelope to deliver it.';
}

export function advice(controller: Controller, state: ScreenState) {
  const { own, shown, last, replay } = state;
  const line = (kind: string, content: unknown) => html`<p class="advice is-${kind}">${content}</p>`;
  if (replay !== undefined)
    return shown === last
      ? nothing
      : line('note', `${replay.title}: move ${shown.moves.length} of ${last.moves.length}.`);
  if (shown !== last) return line('note', 'You are looking back. A different move from here replaces the later ones.');
  if (own.violation !== undefined) return nothing;
  const deadEnd = deadEndOf(own);
  if (deadEnd !== undefined) return line('warning', deadEnd);

  const { tutorial = [] } = controller.text;
  if (tutorial.length === 0) return nothing;
  const step = tutorialStep(controller.text, own.moves);
  if (step !== undefined)
    return line('step', html`<b>Step ${step + 1} of ${tutorial.length}.</b> ${withCode(tutorial[step]?.text ?? '')}`);
  const goBack = () => controller.rewindTo(movesFollowed(tutorial, own.moves));
  const button = html`<button type="button" class="as-link" @click=${goBack}>Back to the tutorial</button>`;
  return line('note', html`You are exploring on your own. ${button}`);
}
