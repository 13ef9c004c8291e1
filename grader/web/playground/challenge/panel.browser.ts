/** The side panel of a challenge, which is a sheet on a phone, and its hints. */
import { html, nothing, type TemplateResult } from 'lit-html';
import { icon } from '../../stage/icons.browser.ts';
import type { Controller, ScreenState } from './controller.browser.ts';
import type { ShownText } from './display.ts';
import type { Position } from './position.ts';
import { countOfMoves } from './progress.ts';
import { withCode } from './texts.browser.ts';

/** From top to bottom. Each that a host supplies replaces the default. */
export interface PanelParts {
  /** Default: the title, the goal and the task; after a win, what went wrong. */
  readonly header?: TemplateResult | undefined;
  /** Default: after a win, what fixes the flaw. */
  readonly body?: TemplateResult | undefined;
  /** They stay in view while the rest scrolls. Default: the number of moves, and Hint. */
  readonly actions?: TemplateResult | undefined;
  /** A line of code for the strip that opens the sheet on a phone. */
  readonly strip?: string | undefined;
  /** What that strip says after a win. Default: the number of moves. */
  readonly summary?: string | undefined;
}

/** `links`: those of the top bar, for which a phone has no room there. */
export function sidePanel(controller: Controller, state: ScreenState, parts: PanelParts, links: unknown) {
  const { text } = controller;
  const { own } = state;
  const isWon = own.violation !== undefined;
  const header = parts.header ?? (isWon ? victory(text, own) : statement(text, own));
  return html`<div class="side-panel">
    <div class="panel-text" role="group" aria-label="About ${text.title}" tabindex="0">
      <div class="panel-header">${header}</div>
      ${parts.body ?? (isWon ? remedy(text) : nothing)}
    </div>
    <div class="panel-actions">${parts.actions ?? progress(controller, state)}</div>
    <div class="sheet-links">${links}</div>
  </div>`;
}

export function statement({ title, objective, task }: ShownText, { limits }: Position): TemplateResult {
  return html`<h2>${title}</h2>
    <p class="objective"><b>Goal:</b> ${withCode(objective)}</p>
    <p>${withCode(task)}</p>
    <p class="quiet">This challenge allows ${limits}.</p>`;
}

export function wonIn({ moves, fewestMoves }: Position): TemplateResult {
  const comparison = moves.length > fewestMoves ? `. It can be done in ${fewestMoves}` : ', the fewest possible';
  return html`<p class="won-in">${icon('check')}<span>Broken in ${countOfMoves(moves)}${comparison}</span></p>`;
}

function victory({ moral }: ShownText, position: Position): TemplateResult {
  return html`${wonIn(position)}
    <h2>What went wrong</h2>
    <p class="objective">${withCode(position.violation ?? '')}</p>
    ${moral === undefined ? nothing : html`<p>${withCode(moral)}</p>`}`;
}

export function remedy({ fix, whyNoRepair, shipped }: ShownText) {
  const section = (title: string, text: string | undefined) =>
    text === undefined ? nothing : html`<h3>${title}</h3><p>${withCode(text)}</p>`;
  return html`${section('Why there is no line to fix', whyNoRepair)}
    ${section(whyNoRepair === undefined ? 'What fixes it' : 'What helps', fix)}
    ${section('In a real system', shipped && `${shipped.system} ${shipped.version} shipped this bug.`)}`;
}

function progress(controller: Controller, state: ScreenState) {
  const { own, replay } = state;
  if (replay !== undefined) {
    return html`${nextMoveButton(controller, state)}
      <button type="button" class="pill" @click=${() => controller.stopWatching()}>Back to your game</button>`;
  }
  if (own.violation !== undefined) return nothing;
  return html`<div class="score">
    <p><b>${countOfMoves(own.moves)}.</b> It can be done in ${own.fewestMoves}.</p>${hintButton(controller)}
  </div>`;
}

/** It is never really disabled, because it would lose the keyboard's focus. */
export function nextMoveButton(controller: Controller, { shown, last }: ScreenState, label = 'Next move') {
  return html`<button type="button" class="pill primary" aria-disabled=${shown === last}
    @click=${() => controller.lookAt(shown.moves.length + 1)}>${label}</button>`;
}

export function hintButton(controller: Controller) {
  const { text, hintsShown } = controller;
  if (!text.hints?.length) return nothing;
  const toggle = () => (hintsShown === 0 ? controller.showHint() : controller.hideHints());
  return html`<button type="button" class="pill" aria-expanded=${hintsShown > 0} @click=${toggle}>Hint</button>`;
}

export function hintCard(controller: Controller) {
  const { hintsShown } = controller;
  const { hints = [] } = controller.text;
  if (hintsShown === 0) return nothing;
  const hint = (text: string, i: number) =>
    html`<p class="hint" tabindex="-1"><b>Hint ${i + 1} of ${hints.length}.</b> ${withCode(text)}</p>`;
  const more = html`<button type="button" class="as-link" @click=${() => controller.showHint()}>Another hint</button>`;
  return html`<div class="hint-card" role="group" aria-label="Hints">
    ${hints.slice(0, hintsShown).map(hint)}
    <div>
      ${hintsShown < hints.length ? more : nothing}
      <button type="button" class="as-link" @click=${() => controller.hideHints()}>Close</button>
    </div>
  </div>`;
}

/** Only a phone shows it. */
export function sheetStrip(controller: Controller, { own }: ScreenState, { strip, summary }: PanelParts) {
  const isWon = own.violation !== undefined;
  const task = strip === undefined ? html`<span>How does this protocol work?</span>` : html`<code>${strip}</code>`;
  const label = strip === undefined ? 'The task' : 'Task and flaw';
  const kind = strip === undefined ? '' : 'has-flaw';
  return html`<button type="button" class="sheet-strip ${isWon ? 'is-won' : kind}"
    aria-expanded=${controller.isSheetOpen} @click=${() => controller.toggleSheet()}>
    ${isWon ? html`<span>${summary ?? `Broken in ${countOfMoves(own.moves)}`}</span>` : task}
    <b>${isWon ? 'Continue' : label}${icon('up')}</b>
  </button>`;
}
