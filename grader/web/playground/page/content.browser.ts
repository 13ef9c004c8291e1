/** Puts the parts of the playground together. `playground.css` decides where they go. */
import { html, nothing } from 'lit-html';
import { guard } from 'lit-html/directives/guard.js';
import { stage } from '../../stage/stage.browser.ts';
import type { Frame } from '../frame.ts';
import { timeline } from './bars.browser.ts';
import { sidePanel } from './panels.browser.ts';
import type { Player } from './player.browser.ts';
import { optionsOf, sceneOf } from './scene.browser.ts';
import { failureBanner, verdict } from './verdict.browser.ts';
import { button } from './widgets.browser.ts';

/** All that is below the toolbar. */
export function playgroundContent(player: Player) {
  const { frame, notice } = player;
  if (frame === undefined)
    return html`<div class="waiting">${verdict(player, frame)}<p role="status">${notice}</p></div>`;
  // The panel does not change with the clock.
  const inputs = [frame, player.node, player.isClockRunning, player.tab, player.isPanelOpen];
  return html`<div class="play-area" aria-busy=${player.isOpening}>
      <div class="play-main">
        ${verdict(player, frame)}${failureBanner(frame) ?? headline(player)}
        <div class="play-stage">${stage(sceneOf(player, frame), optionsOf(player))}</div>
      </div>
      ${noticeOf(player, frame)}${guard(inputs, () => sidePanel(player, frame))}
    </div>
    ${timeline(player, frame)}`;
}

/** A screen reader would never catch up with a run that is playing, so it is told only about single steps. */
const headline = ({ isClockRunning, sentence }: Player) =>
  html`<p class="play-sentence" role="status" aria-live=${isClockRunning ? 'off' : 'polite'}>${sentence}</p>`;

/** The element is always there, so that a screen reader announces its changes. */
function noticeOf(player: Player, { messages, messageCount }: Frame) {
  const { notice, refused } = player;
  const crowd = messageCount > messages.length ? `Only ${messages.length} of ${messageCount} messages are shown.` : '';
  const text = notice || crowd;
  const insist = refused ? button('Do it anyway', () => player.insist(refused)) : nothing;
  return html`<div class="notice" role="status">${text === '' ? nothing : html`<p>${text} ${insist}</p>`}</div>`;
}
