/** A challenge of the playground's menu. It needs the whole screen, so this only leads to its own page. */
import { html } from 'lit-html';
import { shortLab } from '../../../views/reports/commands.ts';
import { withCode } from '../challenge/texts.browser.ts';
import type { Menu } from '../lab.ts';
import type { PlaygroundOptions } from './player.browser.ts';

export function challengeCard(challenge: Menu['challenges'][number], { lab, challengeUrl }: PlaygroundOptions) {
  const { id, title, objective, task } = challenge;
  const way =
    challengeUrl === undefined
      ? html`To play it, run <code>npx lockstep play ${shortLab(lab.id)} --challenge ${id}</code>`
      : html`<a class="button primary" href=${challengeUrl(id)} target="_blank">Play it in a new tab</a>`;
  return html`<div class="challenge-card">
    <h2>${title}</h2>
    <p><b>${withCode(objective)}</b></p>
    <p>${withCode(task)}</p>
    <p>${way}</p>
  </div>`;
}
