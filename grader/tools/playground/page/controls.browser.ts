/** The controls: the timeline, and what can be done to the selected node or message. */
import { html, nothing } from 'lit-html';
import { guard } from 'lit-html/directives/guard.js';
import { ifDefined } from 'lit-html/directives/if-defined.js';
import { live } from 'lit-html/directives/live.js';
import { repeat } from 'lit-html/directives/repeat.js';
import type { Move } from '#engine';
import { fieldTree } from '#views/browser';
import type { Frame, FrameMessage, FrameNode } from '../frame.ts';
import { chip, conditionOf } from './cluster.browser.ts';
import { type Player, speeds } from './player.browser.ts';

const keyNames: { readonly [key: string]: string } = { ArrowLeft: '←', ArrowRight: '→' };

/** `key`: a shortcut, named as in `aria-keyshortcuts`. `shortcuts.browser.ts` finds the button by that attribute. */
export const button = (label: string, onClick: () => unknown, key?: string, isDisabled = false) =>
  html`<button type="button" @click=${onClick} aria-keyshortcuts=${ifDefined(key)} ?disabled=${isDisabled}
    >${label}${key === undefined ? nothing : html`<kbd aria-hidden="true">${keyNames[key] ?? key}</kbd>`}</button>`;

const msOf = (micros: number): string => `${(micros / 1000).toFixed(1)} ms`;
const inputIn = ({ target }: Event): string => (target as HTMLInputElement).value; // only inputs call this

export function timeline(player: Player, frame: Frame) {
  const isOver = frame.ending !== undefined;
  const seek = (step: number) => player.go({ kind: 'seek', step });
  const isPlaying = player.isPlaying && !isOver;
  return html`<div class="timeline">
    <span class="play">${button(isPlaying ? 'Pause' : 'Play', () => player.setPlaying(!isPlaying), 'Space', isOver)}</span>
    ${button('Back', () => player.go({ kind: 'back' }), 'ArrowLeft', frame.step === 0)}
    ${button('Step', () => player.go({ kind: 'forward' }), 'ArrowRight', isOver)}
    <input type="range" aria-label="Timeline" aria-valuetext=${msOf(frame.at)} min="0" max=${frame.steps}
      .value=${live(String(frame.step))} @input=${(event: Event) => seek(Number(inputIn(event)))}>
    <span class="clock">${msOf(player.now)}</span>
    <label>Speed <select @change=${(event: Event) => player.setSpeed(Number(inputIn(event)))}>
      ${speeds.map((it) => html`<option value=${it} .selected=${live(it === player.speed)}>${it}×</option>`)}
    </select></label>
  </div>`;
}

export function nodeControls(player: Player, frame: Frame, it: FrameNode) {
  const node = it.id;
  const act = (kind: 'crash' | 'restart' | 'pause' | 'resume') => () => player.act({ kind, node });
  const peers = frame.nodes.map(({ id }) => id).filter((id) => id !== node);
  const isCut = (from: string, to: string) => frame.cuts.some(([a, b]) => a === from && b === to);
  const cutPeers = peers.filter((peer) => isCut(node, peer) || isCut(peer, node));
  const linkedPeers = peers.filter((peer) => !isCut(node, peer) || !isCut(peer, node));
  const links = (kind: 'cut' | 'heal', others: readonly string[]) => () =>
    player.act(...others.map((to): Move => ({ kind, from: node, to })));
  const toggle = (label: string, name: string, isOn: boolean, from: string, to: string, oneWay: boolean) =>
    html`<button type="button" aria-label="Cut ${name}" title="Cut ${name}" aria-pressed=${isOn}
      @click=${() => player.act({ kind: isOn ? 'heal' : 'cut', from, to, oneWay })}>${label}</button>`;
  const link = (peer: string) =>
    html`<span class="link"
      >${toggle(peer, `${node} and ${peer} apart`, isCut(node, peer) && isCut(peer, node), node, peer, false)}${toggle(
        '→',
        `${node} to ${peer}`,
        isCut(node, peer),
        node,
        peer,
        true,
      )}${toggle('←', `${peer} to ${node}`, isCut(peer, node), peer, node, true)}</span>`;
  const timer = ({ name }: FrameNode['timers'][number], i: number) =>
    button(name, () => player.act({ kind: 'fire', node, timer: name }), i === 0 ? 'T' : undefined);
  const request = (label: string, i: number) =>
    button(label, () => player.press(node, label), i === 0 ? 'R' : undefined, !it.isUp);
  const output = ({ at, text }: FrameNode['outputs'][number]) =>
    html`<span title=${text}><i>${msOf(at)}</i> ${text}</span>`;
  const requests = [...it.buttons.map(request), ...(player.challenge ? [] : [customRequest(player, it)])];
  return html`<h2>Node ${node} <small>${conditionOf(it) || it.status}</small></h2>
    <dl class="controls">
      <dt>Faults</dt><dd>
        ${button(it.isUp ? 'Crash' : 'Restart', act(it.isUp ? 'crash' : 'restart'), 'C')}
        ${button(it.isPaused ? 'Resume node' : 'Pause node', act(it.isPaused ? 'resume' : 'pause'), 'P')}
        ${button('Isolate', links('cut', linkedPeers), 'I', linkedPeers.length === 0)}
        ${button('Heal', links('heal', cutPeers), 'H', cutPeers.length === 0)}</dd>
      ${peers.length === 0 ? nothing : html`<dt>Cut a link</dt><dd>${peers.map(link)}</dd>`}
      <dt>Fire a timer</dt><dd>${it.timers.length === 0 ? html`<i>none is set</i>` : it.timers.map(timer)}</dd>
      ${requests.length === 0 ? nothing : html`<dt>Request</dt><dd>${requests}</dd>`}
      ${it.outputs.length === 0 ? nothing : html`<dt>Latest output</dt><dd class="outputs">${it.outputs.map(output)}</dd>`}
    </dl>`;
}

const expanded = new Set<string>();

export function fieldList({ id, isUp, fields }: FrameNode) {
  const none = html`<i>${isUp ? 'This node is part of the test, and does not run your code.' : 'It is not running.'}</i>`;
  // Drawing the tree again only when it changes keeps the keyboard's focus in it.
  const tree = guard([JSON.stringify(fields), isUp], () =>
    fields ? fieldTree(fields.now, fields.before, expanded) : none,
  );
  return html`<details class="inspector" open><summary>Fields of ${id}</summary>
    <div tabindex="0" role="group" aria-label="Fields">${tree}</div></details>`;
}

function customRequest(player: Player, { id: node, sample }: FrameNode) {
  const send = (event: SubmitEvent) => {
    event.preventDefault();
    const text = String(new FormData(event.target as HTMLFormElement).get('request')); // a form submits
    try {
      void player.act({ kind: 'request', node, request: JSON.parse(text) });
    } catch {
      player.say(`That is not JSON. A request looks like this: ${sample}`);
    }
  };
  return html`<details><summary>Write your own</summary><form @submit=${send}>
    <input name="request" aria-label="The request, as JSON" spellcheck="false" .value=${sample}><button>Send</button>
  </form></details>`;
}

export function messageControls(player: Player, frame: Frame, { from, to, type, nth, text, mark }: FrameMessage) {
  const name = { from, to, type, ...(nth > 1 && { nth }) };
  const act = (kind: 'deliver' | 'drop' | 'duplicate') => () => player.act({ kind, ...name });
  const delay = () => player.act({ kind: 'delay', ...name, ms: 2 * frame.msPerSecond });
  const isLocal = from === to;
  return html`<h2>Message from ${from} to ${to}</h2>
    <p class="content">${chip(mark)} <code>${text}</code></p>
    <p class="row">${button('Deliver', act('deliver'), 'D')} ${button('Drop', act('drop'), 'X', isLocal)}
      ${button('Delay', delay, 'L', isLocal)} ${button('Duplicate', act('duplicate'), 'U', isLocal)}</p>`;
}

export function messageList(player: Player, { messages, messageCount }: Frame, selected: unknown) {
  const item = (it: FrameMessage) =>
    html`<li><button type="button" aria-pressed=${it === selected} title=${it.text}
      @click=${() => player.select(undefined, it.key)}>${chip(it.mark)} <b>${it.from} → ${it.to}</b> ${it.text}</button></li>`;
  return html`<section class="list"><h2>In flight <small>${messageCount}</small></h2>
    <ul>${repeat(messages, ({ key }) => key, item)}</ul></section>`;
}

export function eventList(player: Player, { events, ending }: Frame) {
  const item = ({ step, text }: Frame['events'][number]) =>
    html`<li><button type="button" title=${text} @click=${() => player.go({ kind: 'seek', step })}>${text}</button></li>`;
  return html`<section class="list ${player.isPlaying && !ending ? '' : 'paused'}">
    <h2>Events <small>choose one to rewind to it</small></h2>
    <ul>${repeat(events, ({ n }) => n, item)}</ul></section>`;
}
