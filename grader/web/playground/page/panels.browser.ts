/** The panel beside the stage, or below it: the events, a node's own fields, and why the run has failed. */
import { html, nothing } from 'lit-html';
import { classMap } from 'lit-html/directives/class-map.js';
import { guard } from 'lit-html/directives/guard.js';
import { live } from 'lit-html/directives/live.js';
import { repeat } from 'lit-html/directives/repeat.js';
import { fieldTree } from '../../page/fields.browser.ts';
import type { Frame, FrameEvent, FrameNode } from '../frame.ts';
import type { Player } from './player.browser.ts';
import { explanation, violationIn } from './verdict.browser.ts';
import { inputOf } from './widgets.browser.ts';

export function sidePanel(player: Player, frame: Frame) {
  const { isPanelOpen } = player;
  const node = frame.nodes.find(({ id }) => id === player.node) ?? frame.nodes[0];
  const violation = violationIn(frame);
  const chosen = player.tab === 'explanation' && violation === undefined ? 'events' : player.tab;
  const tab = (id: Player['tab'], label: string) =>
    html`<button type="button" class="switch" aria-pressed=${id === chosen} @click=${() => player.showPanel(id)}
      >${label}</button>`;
  const contents = {
    events: () => html`${eventFilter(player, frame)}${eventList(player, frame)}`,
    fields: () => node && fields(player, node),
    explanation: () =>
      violation &&
      html`<div class="inspector" tabindex="0" role="group" aria-label="Explanation"
        >${explanation(player, violation)}</div>`,
  };
  return html`<div class=${classMap({ 'play-side': true, open: isPanelOpen })}>
    <div class="heading">
      ${violation ? tab('explanation', 'Explanation') : nothing}${tab('events', 'Events')}
      ${node ? tab('fields', `Fields of ${node.id}`) : nothing}
      <button type="button" class="switch fold" aria-expanded=${isPanelOpen}
        @click=${() => player.showPanel(chosen, !isPanelOpen)}>${isPanelOpen ? 'Hide' : 'Show'}</button>
    </div>
    <div class="list">${contents[chosen]()}</div>
  </div>`;
}

function fields({ expanded }: Player, { isUp, fields, status }: FrameNode) {
  const none = html`<i>${isUp ? 'This node is part of the test, and does not run your code.' : 'It is not running.'}</i>`;
  // Drawing the tree again only when it changes keeps the keyboard's focus in it.
  const tree = guard([JSON.stringify(fields), isUp], () =>
    fields ? fieldTree(fields.now, fields.before, expanded) : none,
  );
  return html`<div class="inspector" tabindex="0" role="group" aria-label="Fields">
    ${tree}${isUp && status !== '' ? html`<p class="key">Status: <code>${status}</code></p>` : nothing}
  </div>`;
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
  const item = ({ n, step, sentence, text }: FrameEvent) => {
    const [, label = '', rest = text] = /^(#\d+(?: [\d.]+ ms)?)(.*)$/s.exec(text) ?? [];
    const current = n === latest?.n && !isClockRunning;
    const rewind = ({ currentTarget }: Event) => {
      // The event is about to be the last one, and the end of the list is at 0.
      const button = currentTarget as HTMLButtonElement; // it has the listener
      button.closest('.log')?.scrollTo(0, 0);
      player.go({ kind: 'seek', step });
    };
    // A student who has added a print wants to read it.
    const isInFull = current || text.includes(' prints: ');
    const details = `${rest.trim()}.` === sentence ? nothing : html`<small>${rest}</small>`;
    return html`<li class=${classMap({ current, 'in-full': isInFull })}><button type="button" title=${text}
      @click=${rewind}><i>${label}</i> <b>${sentence}</b> ${details}</button></li>`;
  };
  return html`<div class="log">
    <ul class="events">${repeat(listed, ({ n }) => n, item)}</ul>
  </div>`;
}
