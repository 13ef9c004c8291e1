/** What can be done to the selected node or message. */
import { html, nothing } from 'lit-html';
import { ifDefined } from 'lit-html/directives/if-defined.js';
import type { Move } from '../../../engine/simulator/actions.ts';
import type { Frame, FrameMessage, FrameNode } from '../frame.ts';
import type { Press } from '../move-names.ts';
import { conditionOf } from './cluster.browser.ts';
import type { Player } from './player.browser.ts';
import { chip, formatTime, keyHint } from './widgets.browser.ts';

/** A button whose moves are ruled out only looks disabled, so that it can be reached and pressed to find out why. */
function moveButton(player: Player, label: string, moves: readonly (Move | Press)[], key?: string) {
  const reason = player.restrictionOn(moves)?.reason;
  return html`<button type="button" @click=${() => player.act(...moves)} aria-keyshortcuts=${ifDefined(key)}
    ?disabled=${moves.length === 0} aria-disabled=${reason === undefined ? nothing : 'true'} title=${reason ?? label}
    >${label}${keyHint(key)}</button>`;
}

const row = (label: string, items: readonly unknown[]) =>
  items.length === 0 ? nothing : html`<div class="row"><span class="label">${label}</span><div>${items}</div></div>`;

const isCut = ({ cuts }: Frame, from: string, to: string) => cuts.some(([a, b]) => a === from && b === to);

export function nodeControls(player: Player, frame: Frame, selected: FrameNode) {
  const node = selected.id;
  const peers = frame.nodes.map(({ id }) => id).filter((id) => id !== node);
  const links = (kind: 'cut' | 'heal', others: readonly string[]) =>
    others.map((to): Move => ({ kind, from: node, to }));
  const cutPeers = peers.filter((peer) => isCut(frame, node, peer) || isCut(frame, peer, node));
  const linkedPeers = peers.filter((peer) => !isCut(frame, node, peer) || !isCut(frame, peer, node));
  const faults = [
    moveButton(player, selected.isUp ? 'Crash' : 'Restart', [{ kind: selected.isUp ? 'crash' : 'restart', node }], 'C'),
    moveButton(
      player,
      selected.isPaused ? 'Resume node' : 'Pause node',
      [{ kind: selected.isPaused ? 'resume' : 'pause', node }],
      'P',
    ),
    moveButton(player, 'Isolate', links('cut', linkedPeers), 'I'),
    moveButton(player, 'Heal', links('heal', cutPeers), 'H'),
  ];
  const requests = selected.buttons.map((label, i) =>
    moveButton(player, label, selected.isUp ? [{ kind: 'press', node, label }] : [], i === 0 ? 'R' : undefined),
  );
  const timers = selected.timers.map(({ name }, i) =>
    moveButton(player, name, [{ kind: 'fire', node, timer: name }], i === 0 ? 'T' : undefined),
  );
  const outputs = selected.outputs.map(
    ({ at, text }) =>
      html`<span class="line" title=${text}><i>${frame.isUntimed ? '' : formatTime(at)}</i> ${text}</span>`,
  );
  const status = conditionOf(selected) || selected.status;
  return html`<h2 class="line" title=${status}>Node ${node} <small>${status}</small></h2>
    <div class="row"><div>${faults}</div></div>
    ${row('Request', requests)} ${row('Fire', timers)} ${row('Output', outputs)}
    <div class="more">
      ${peers.length === 0 ? nothing : linkControls(player, frame, node, peers)}
      ${customRequest(player, selected)}
    </div>`;
}

function linkControls(player: Player, frame: Frame, node: string, peers: readonly string[]) {
  const toggle = (label: string, from: string, to: string, oneWay: boolean) => {
    const isOn = isCut(frame, from, to) && (oneWay || isCut(frame, to, from));
    const move: Move = { kind: isOn ? 'heal' : 'cut', from, to, oneWay };
    const name = oneWay ? `Cut ${from} to ${to}` : `Cut ${from} and ${to} apart`;
    const reason = player.restrictionOn([move])?.reason;
    return html`<button type="button" aria-label=${name} title=${reason ?? name} aria-pressed=${isOn}
      aria-disabled=${reason === undefined ? nothing : 'true'} @click=${() => player.act(move)}>${label}</button>`;
  };
  const link = (peer: string) => {
    const toggles = [toggle(peer, node, peer, false), toggle('→', node, peer, true), toggle('←', peer, node, true)];
    return html`<span class="link">${toggles}</span>`;
  };
  return html`<details><summary>Cut a link</summary><div class="row"><div>${peers.map(link)}</div></div></details>`;
}

function customRequest(player: Player, { id: node, sample }: FrameNode) {
  const send = (event: SubmitEvent) => {
    event.preventDefault();
    const form = event.target as HTMLFormElement; // only a form fires `submit`
    const text = String(new FormData(form).get('request'));
    try {
      player.act({ kind: 'request', node, request: JSON.parse(text) });
    } catch {
      player.say(`That is not JSON. A request looks like this: ${sample}`);
    }
  };
  return html`<details><summary>Write a request</summary><form @submit=${send}>
    <input name="request" aria-label="The request, as JSON" spellcheck="false" .value=${sample}><button>Send</button>
  </form></details>`;
}

export function messageControls(player: Player, frame: Frame, { from, to, type, nth, text, mark }: FrameMessage) {
  const name = { from, to, type, ...(nth > 1 && { nth }) };
  // A node's message to itself never crosses the network.
  const fault = (label: string, move: Move, key: string) => moveButton(player, label, from === to ? [] : [move], key);
  return html`<h2>Message from ${from} to ${to}</h2>
    <div class="row"><div>
      ${moveButton(player, 'Deliver', [{ kind: 'deliver', ...name }], 'D')}
      ${fault('Drop', { kind: 'drop', ...name }, 'X')}
      ${fault('Delay', { kind: 'delay', ...name, ms: 2 * frame.msPerSecond }, 'L')}
      ${fault('Duplicate', { kind: 'duplicate', ...name }, 'U')}
    </div></div>
    <p class="content">${chip(mark)} <code>${text}</code></p>`;
}
