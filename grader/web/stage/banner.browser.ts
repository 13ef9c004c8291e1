/** The banner above a stage that says how a run has ended. It needs `stage.css`. */
import { html } from 'lit-html';
import { icon } from './icons.browser.ts';
import type { Blame } from './scene.ts';

export interface Banner {
  readonly outcome: Blame['outcome'];
  /** Each is a string or a template. */
  readonly title: unknown;
  readonly text: unknown;
}

/** The host decides whether a screen reader announces it. */
export const banner = ({ outcome, title, text }: Banner) =>
  html`<div class="stage-banner is-${outcome}">${icon(outcome)}<div><h2>${title}</h2><p>${text}</p></div></div>`;
