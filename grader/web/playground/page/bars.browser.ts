/** The bar above the playground, with its menu, and the timeline below it. */
import { html, nothing } from 'lit-html';
import { live } from 'lit-html/directives/live.js';
import type { Frame } from '../frame.ts';
import { OPENED_RUN, type Player, speeds } from './player.browser.ts';
import { saveControl } from './saving.browser.ts';
import { button, dropDown, formatTime, inputOf } from './widgets.browser.ts';

export function toolbar(player: Player) {
  return html`<div class="toolbar">${menu(player)} ${player.challenge ? nothing : runControls(player)}</div>`;
}

function runControls(player: Player) {
  const isWorld = player.options.menu.worlds.some(({ test }) => test === player.chosen);
  return html`${button('Start again', () => player.startAgain())}
    ${isWorld ? button('New seed', () => player.startAgain(player.run.seed + 1)) : nothing}
    ${isWorld ? faultsButton(player) : nothing}
    <p class="key tip">Click a node for more moves.</p>
    <div class="end">${saveControl(player)} ${dropDown('Help', help(player))}</div>`;
}

function faultsButton(player: Player) {
  if (!player.hasRandomFaults) return button('Random faults', () => player.setRandomFaults(true));
  return html`<button type="button" class="primary" title="Stop the random faults, and make your own moves"
    @click=${() => player.setRandomFaults(false)}>Take over</button>`;
}

function menu(player: Player) {
  const { opened, chosen, program } = player;
  const { worlds, challenges } = player.options.menu;
  const option = (item: string, title: string) =>
    html`<option value=${item} .selected=${live(item === chosen)}>${title}</option>`;
  const challengeOptions = challenges.map(({ id, title }) => option(id, title));
  const whose = program === undefined || program.label === 'handed in' ? 'Your program' : `Program: ${program.label}`;
  return html`<select aria-label="World or challenge" @change=${(event: Event) => player.start(inputOf(event).value)}>
    ${opened ? option(OPENED_RUN, `The run of ${opened.run.test}`) : nothing}
    <optgroup label=${whose}>${worlds.map(({ test, title }) => option(test, title))}</optgroup>
    ${challenges.length === 0 ? nothing : html`<optgroup label="Challenges">${challengeOptions}</optgroup>`}
  </select>`;
}

function help({ frame }: Player) {
  const rules = frame?.rules ?? [];
  return html`<p>Each node shows its memory above its disk, and its next timer as a dial. Click a node or an envelope
      for all that you can do to it. Choose an event to rewind to it.</p>
    <dl>
      <dt><kbd>1</kbd> to <kbd>9</kbd></dt><dd>select a node</dd>
      <dt><kbd>M</kbd></dt><dd>select the next message</dd>
      <dt><kbd>C</kbd> <kbd>P</kbd> <kbd>I</kbd> <kbd>H</kbd></dt><dd>crash, pause, isolate or reconnect the node</dd>
      <dt><kbd>R</kbd> <kbd>T</kbd></dt><dd>send it a request, or fire its next timer</dd>
      <dt><kbd>D</kbd> <kbd>X</kbd> <kbd>L</kbd> <kbd>U</kbd></dt><dd>deliver, drop, delay or duplicate the message</dd>
      <dt><kbd>+</kbd> <kbd>-</kbd></dt><dd>change the speed</dd>
    </dl>
    ${rules.length === 0 ? nothing : html`<p class="key">This run is checked against ${rules.join(', ')}.</p>`}`;
}

export function timeline(player: Player, frame: Frame) {
  const isOver = frame.ending !== undefined;
  const isPlaying = player.isPlaying && !isOver;
  const seek = (event: Event) => player.go({ kind: 'seek', step: Number(inputOf(event).value) });
  const option = (it: number) => html`<option value=${it} .selected=${live(it === player.speed)}>${it}×</option>`;
  return html`<div class="time-bar">
    <button type="button" class="primary" aria-keyshortcuts="Space" ?disabled=${isOver}
      @click=${() => player.setPlaying(!isPlaying)}>${isPlaying ? 'Pause' : 'Play'}<kbd aria-hidden="true">Space</kbd></button>
    ${button('Back', () => player.go({ kind: 'back' }), 'ArrowLeft', frame.step === 0)}
    ${button('Step', () => player.go({ kind: 'forward' }), 'ArrowRight', isOver)}
    <input type="range" aria-label="Timeline" aria-valuetext=${clockText(frame, frame.at)} min="0" max=${frame.steps}
      .value=${live(String(frame.step))} @input=${seek}>
    <span class="clock">${clockText(frame, player.now)}</span>
    <select aria-label="Speed" title="Speed" @change=${(event: Event) => player.setSpeed(Number(inputOf(event).value))}>
      ${speeds.map(option)}
    </select>
  </div>`;
}

const clockText = ({ isUntimed, step }: Frame, at: number): string => (isUntimed ? `step ${step}` : formatTime(at));
