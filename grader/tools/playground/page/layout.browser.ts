/** Puts the parts of the playground together. `playground.css` decides where they go. */
import { html, nothing } from 'lit-html';
import { guard } from 'lit-html/directives/guard.js';
import { live } from 'lit-html/directives/live.js';
import { pictureElement } from '#views/browser';
import type { Frame } from '../frame.ts';
import { chip, clusterDrawing } from './cluster.browser.ts';
import {
  button,
  eventList,
  fieldList,
  messageControls,
  messageList,
  nodeControls,
  timeline,
} from './controls.browser.ts';
import { OPENED_RUN, type Player } from './player.browser.ts';
import { saveButtons } from './saving.browser.ts';
import { verdict } from './verdict.browser.ts';

export function layoutOf(player: Player) {
  const { frame, notice, chosen } = player;
  if (chosen === undefined) return nothing;
  const waiting = () => html`<div class="stage"><div class="side">${verdict(player, frame)}${notice}</div></div>`;
  return html`${toolbar(player)}${frame ? stage(player, frame) : waiting()}`;
}

function toolbar(player: Player) {
  const isInChapter = player.options.challenge !== undefined;
  const isWorld = player.options.menu.worlds.some(({ test }) => test === player.chosen);
  return html`<div class="toolbar">
    ${isInChapter ? nothing : menu(player)}
    ${button('Start again', () => player.startAgain())}
    ${isWorld ? button('New seed', () => player.startAgain(player.run.seed + 1)) : nothing}
    ${isInChapter ? nothing : saveButtons(player)}
  </div>`;
}

function menu(player: Player) {
  const { opened, chosen, program } = player;
  const { worlds, challenges } = player.options.menu;
  const options = (items: readonly { readonly test: string; readonly title: string }[]) =>
    items.map(({ test, title }) => html`<option value=${test} .selected=${live(test === chosen)}>${title}</option>`);
  const whose = program === undefined || program.label === 'handed in' ? 'Your program' : `The ${program.label}`;
  const choose = ({ target }: Event) => player.start((target as HTMLSelectElement).value);
  return html`<select aria-label="World or challenge" @change=${choose}>
    ${options(opened ? [{ test: OPENED_RUN, title: `The run of ${opened.run.test}` }] : [])}
    <optgroup label=${whose}>${options(worlds)}</optgroup>
    ${challenges.length === 0 ? nothing : html`<optgroup label="Challenges">${options(challenges)}</optgroup>`}
  </select>`;
}

function stage(player: Player, frame: Frame) {
  const message = frame.messages.find(({ key }) => key === player.message);
  const node = frame.nodes.find(({ id }) => id === player.node) ?? frame.nodes[0];
  const selected = message ?? node;
  const selection = { selected, select: (node?: string, message?: string) => player.select(node, message) };
  // These parts change with the frame, not with the clock.
  const panels = () =>
    html`<div class="state" tabindex="0" role="group" aria-label="State">${pictureElement(frame.picture)}</div>
      <section class="selection">
        ${message ? messageControls(player, frame, message) : node && nodeControls(player, frame, node)}
      </section>
      <div class="lists">${messageList(player, frame, selected)}${eventList(player, frame)}</div>`;
  const checked = frame.rules.length === 1 ? `only ${frame.rules[0]}` : `${frame.rules.length || 'no'} rules`;
  return html`<div class="stage" aria-busy=${player.isOpening}>
      <div class="scene">${clusterDrawing(frame, player.now, selection)}
        <p class="legend">${[...player.legend].map(([type, mark]) => html`<span>${chip(mark)} ${type}</span>`)}</p>
        <p class="keys">Select a node (<kbd>1</kbd> to <kbd>9</kbd>) or a message (<kbd>M</kbd>).
          <kbd>+</kbd> and <kbd>-</kbd> change the speed.
          ${player.challenge ? nothing : html`<span title=${frame.rules.join(', ')}>Checking ${checked}.</span>`}</p>
        ${guard([node], () => (node && !player.challenge ? fieldList(node) : nothing))}
      </div>
      <div class="side">${verdict(player, frame)}${guard([frame, selected, player.isPlaying], panels)}</div>
      <p class="notice" role="status">${player.notice}</p>
      <p class="spoken" role="status">${player.isPlaying ? '' : frame.events[0]?.text}</p>
    </div>
    ${timeline(player, frame)}`;
}
