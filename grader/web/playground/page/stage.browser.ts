/** Puts the parts of the playground together. `playground.css` decides where they go. */
import { html, nothing } from 'lit-html';
import { guard } from 'lit-html/directives/guard.js';
import type { Frame } from '../frame.ts';
import type { Size } from '../geometry.ts';
import { timeline } from './bars.browser.ts';
import { clusterDrawing } from './cluster.browser.ts';
import { messageControls, nodeControls } from './controls.browser.ts';
import { listPanel, statePanel } from './panels.browser.ts';
import type { Player } from './player.browser.ts';
import { verdict } from './verdict.browser.ts';
import { button, chip } from './widgets.browser.ts';

/** All that is below the toolbar. `size`: that of the element `.drawing`, once it is known. */
export function playgroundContent(player: Player, size: Size | undefined) {
  const { frame, notice } = player;
  if (frame === undefined)
    return html`<div class="waiting">${verdict(player, frame)}<p role="status">${notice}</p></div>`;
  return html`${stage(player, frame, size)}${timeline(player, frame)}`;
}

function stage(player: Player, frame: Frame, size: Size | undefined) {
  const message = frame.messages.find(({ key }) => key === player.message);
  const node = frame.nodes.find(({ id }) => id === player.node) ?? frame.nodes[0];
  const selected = message ?? node;
  const select = (node?: string, message?: string) => player.select(node, message);
  // These parts do not change with the clock.
  const inputs = [frame, selected, player.isClockRunning, player.stateTab, player.listTab];
  const controls = () =>
    message ? messageControls(player, frame, message) : node && nodeControls(player, frame, node);
  const panels = () => html`${statePanel(player, frame, node)}${listPanel(player, frame)}`;
  return html`<div class="stage" aria-busy=${player.isOpening}>
    <div class="scene">
      <div class="drawing">${clusterDrawing(frame, player.now, { selected, select }, size)}</div>
      <p class="legend">${[...player.legend].map(([type, mark]) => html`<span>${chip(mark)} ${type}</span>`)}</p>
      <div class="actions"><div class="selection">${guard(inputs, controls)}</div>${noticeOf(player)}</div>
    </div>
    <div class="side">${verdict(player, frame)}${guard(inputs, panels)}</div>
    <p class="spoken" role="status">${player.isPlaying ? '' : frame.latest?.text}</p>
  </div>`;
}

/** The element is always there, so that a screen reader announces its changes. */
function noticeOf(player: Player) {
  const { notice, refused } = player;
  const insist = refused ? button('Do it anyway', () => player.insist(refused)) : nothing;
  return html`<div class="notice" role="status">${notice === '' ? nothing : html`<p>${notice} ${insist}</p>`}</div>`;
}
