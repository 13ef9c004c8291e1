/** Draws one message. */
import { html, nothing } from 'lit-html';
import { classMap } from 'lit-html/directives/class-map.js';
import { tintOf } from './card.browser.ts';
import { positioned } from './elements.browser.ts';
import type { Point } from './geometry.ts';
import type { SceneMessage } from './scene.ts';
import { messageWords } from './words.ts';

export interface EnvelopeOptions {
  /** Takes the place of "s1 to s2", unless the message has a note. */
  readonly route?: string | undefined;
  readonly classes?: { readonly [name: string]: boolean };
  /** Its place on the stage, if it has one. */
  readonly at?: Point | undefined;
  /** Opens its menu. */
  readonly open: () => void;
  /** Called when the pointer arrives or leaves. */
  readonly point?: (isPointedAt: boolean) => void;
}

/** The button stays where it is, and only the paper in it travels, so input never waits for an animation. */
export function envelope(message: SceneMessage, { route, classes, at, open, point }: EnvelopeOptions) {
  const { key, from, to, phrase, raw, note, move, menu, isLost = false, isSelected = false } = message;
  const onClick = () => (menu === undefined ? move?.make() : open());
  const isPlayable = move !== undefined || menu !== undefined;
  const states = {
    'is-playable': isPlayable,
    'is-lost': isLost,
    'is-selected': isSelected,
    'is-suggested': move?.isSuggested === true,
  };
  const seal =
    phrase.seal === undefined ? nothing : html`<span class="stage-seal ${tintOf(phrase.seal)}">${phrase.seal}</span>`;
  const verb = move === undefined || menu !== undefined ? 'Message' : 'Deliver';
  const refusal = move?.refusal === undefined ? nothing : html`<b>${move.refusal}</b> `;
  // A phrase that needs two lines breaks at its punctuation, if it has any.
  const clauses = phrase.words.split(/(?<=[,.]) /).map((it, i) => html`${i > 0 ? ' ' : nothing}<span>${it}</span>`);
  const content = html`<span class="stage-paper" aria-hidden="true">${flap}${seal}
      <b>${clauses}</b><small>${note ?? route ?? `${from} to ${to}`}</small></span>
    <span class="stage-spoken">${verb} ${messageWords(message)}:</span>
    <span class="stage-raw">${refusal}<code>${raw}</code></span>`;
  return html`<button type="button" class=${classMap({ 'stage-envelope': true, ...states, ...classes })}
    style=${positioned(at)} data-message=${key} data-move=${move?.name ?? nothing}
    aria-disabled=${!isPlayable || move?.refusal !== undefined ? 'true' : nothing}
    aria-current=${move?.isSuggested ? 'step' : nothing} aria-haspopup=${menu === undefined ? nothing : 'dialog'}
    @click=${onClick} @pointerenter=${() => point?.(true)} @pointerleave=${() => point?.(false)}>${content}</button>`;
}

const flap = html`<svg class="stage-flap" viewBox="0 0 100 18" preserveAspectRatio="none">
  <path d="M1 0l49 17L99 0" vector-effect="non-scaling-stroke"/></svg>`;
