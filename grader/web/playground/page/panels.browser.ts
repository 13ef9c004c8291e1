/** The panels beside the cluster: the state of the nodes, the events, and the messages in flight. */
import { html, nothing } from 'lit-html';
import { classMap } from 'lit-html/directives/class-map.js';
import { guard } from 'lit-html/directives/guard.js';
import { live } from 'lit-html/directives/live.js';
import { repeat } from 'lit-html/directives/repeat.js';
import { fieldTree } from '../../page/fields.browser.ts';
import { pictureElement } from '../../page/markup.browser.ts';
import type { Frame, FrameEvent, FrameMessage, FrameNode } from '../frame.ts';
import type { Player } from './player.browser.ts';
import { chip, inputOf } from './widgets.browser.ts';

/** A picture shrinks to fit, but only this far. Then it scrolls. */
const PICTURE_SCALE_MIN = 0.7;

const tab = (label: string, isChosen: boolean, choose: () => void) =>
  html`<button type="button" class="switch" aria-pressed=${isChosen} @click=${choose}>${label}</button>`;

export function statePanel(player: Player, frame: Frame, node: FrameNode | undefined) {
  if (node === undefined) return html`<div class="state">${picture(frame)}</div>`;
  const showsFields = player.stateTab === 'fields';
  return html`<div class="state">
    <div class="heading">
      ${tab('State', !showsFields, () => player.showTab({ stateTab: 'picture' }))}
      ${tab(`Fields of ${node.id}`, showsFields, () => player.showTab({ stateTab: 'fields' }))}
    </div>
    ${showsFields ? fields(player, node) : picture(frame)}
  </div>`;
}

/** The legend is text of the page, so that it keeps its size when the picture shrinks. */
function picture({ picture }: Frame) {
  const draw = () => {
    const element = pictureElement({ ...picture, legend: '' });
    element.setAttribute('preserveAspectRatio', 'xMinYMin');
    element.style.minWidth = `${PICTURE_SCALE_MIN * Number(element.getAttribute('width'))}px`;
    element.style.minHeight = `${PICTURE_SCALE_MIN * Number(element.getAttribute('height'))}px`;
    return element;
  };
  return html`<div class="picture-box" tabindex="0" role="group" aria-label="State">${guard([JSON.stringify(picture)], draw)}</div>
    <p class="key">${picture.legend}</p>`;
}

function fields({ expanded }: Player, { isUp, fields }: FrameNode) {
  const none = html`<i>${isUp ? 'This node is part of the test, and does not run your code.' : 'It is not running.'}</i>`;
  // Drawing the tree again only when it changes keeps the keyboard's focus in it.
  const tree = guard([JSON.stringify(fields), isUp], () =>
    fields ? fieldTree(fields.now, fields.before, expanded) : none,
  );
  return html`<div class="inspector" tabindex="0" role="group" aria-label="Fields">${tree}</div>`;
}

export function listPanel(player: Player, frame: Frame) {
  const inFlight = `In flight (${frame.messageCount})`;
  const showsEvents = player.listTab === 'events';
  return html`<div class="list">
    <div class="heading">
      ${tab('Events', showsEvents, () => player.showTab({ listTab: 'events' }))}
      ${tab(inFlight, !showsEvents, () => player.showTab({ listTab: 'messages' }))}
      ${showsEvents ? eventFilter(player, frame) : nothing}
    </div>
    ${showsEvents ? eventList(player, frame) : messageList(player, frame)}
  </div>`;
}

function messageList(player: Player, { messages }: Frame) {
  if (messages.length === 0) return html`<p class="key">No message is in flight.</p>`;
  const item = ({ key, from, to, text, mark }: FrameMessage) =>
    html`<li><button type="button" aria-pressed=${key === player.message} title=${text}
      @click=${() => player.select(undefined, key)}>${chip(mark)} <b>${from} → ${to}</b> ${text}</button></li>`;
  return html`<ul class="messages">${repeat(messages, ({ key }) => key, item)}</ul>`;
}

function eventFilter(player: Player, { nodes }: Frame) {
  const { text, node, showsIdle } = player.filter;
  const option = ({ id }: FrameNode) => html`<option value=${id} .selected=${live(id === node)}>${id}</option>`;
  return html`<div class="filter">
    <input type="search" aria-label="Filter the events" placeholder="Filter" .value=${text}
      @input=${(event: Event) => player.setFilter({ text: inputOf(event).value })}>
    <select aria-label="Show the events of" @change=${(event: Event) => player.setFilter({ node: inputOf(event).value })}>
      <option value="" .selected=${live(node === '')}>All</option>${nodes.map(option)}
    </select>
    <label title="Also show heartbeats, and other events that only send messages and reset timers">
      <input type="checkbox" .checked=${showsIdle}
        @change=${(event: Event) => player.setFilter({ showsIdle: inputOf(event).checked })}> Idle</label>
  </div>`;
}

function eventList(player: Player, { events, latest }: Frame) {
  const { isClockRunning, filter } = player;
  // Someone who steps through the run must see each step, even an idle one.
  const addsLatest = latest && !isClockRunning && filter.text === '' && filter.node === '' && events[0]?.n !== latest.n;
  const listed = (addsLatest ? [latest, ...events] : events).toReversed(); // time flows down, as in a diagram
  if (listed.length === 0)
    return html`<p class="key">${latest ? 'No event matches.' : 'Nothing has happened yet.'}</p>`;
  const item = ({ n, step, text }: FrameEvent) => {
    const [, label = '', rest = text] = /^(#\d+(?: [\d.]+ ms)?)(.*)$/s.exec(text) ?? [];
    const current = n === latest?.n && !isClockRunning;
    const rewind = ({ currentTarget }: Event) => {
      // The event is about to be the last one, and the end of the list is at 0.
      const button = currentTarget as HTMLButtonElement; // it has the listener
      button.closest('.log')?.scrollTo(0, 0);
      player.go({ kind: 'seek', step });
    };
    return html`<li class=${classMap({ current, idle: current && addsLatest === true })}><button type="button"
      title=${text} @click=${rewind}><i>${label}</i>${rest}</button></li>`;
  };
  return html`<div class=${classMap({ log: true, paused: !isClockRunning })}>
    <ul class="events">${repeat(listed, ({ n }) => n, item)}</ul>
  </div>`;
}
