/** The controls that a click on a node or a message opens. */
import { html, nothing } from 'lit-html';
import { ifDefined } from 'lit-html/directives/if-defined.js';
import type { Move } from '../../../engine/simulator/actions.ts';
import { isCut } from '../../stage/tear.ts';
import type { Frame, FrameMessage, FrameNode } from '../frame.ts';
import { messageOffers, nodeOffers, type Offer } from '../moves.ts';
import type { Player } from './player.browser.ts';
import { button, keyHint } from './widgets.browser.ts';

/** A button whose moves are ruled out only looks disabled, so that it can be reached and pressed to find out why. */
function moveButton(player: Player, { label, moves, key }: Offer) {
  const reason = player.restrictionOn(moves)?.reason;
  return html`<button type="button" @click=${() => player.act(...moves)} aria-keyshortcuts=${ifDefined(key)}
    aria-disabled=${reason === undefined ? nothing : 'true'} title=${ifDefined(reason)}
    >${label}${keyHint(key)}</button>`;
}

function row(player: Player, offers: readonly Offer[]) {
  const buttons = offers.filter(({ moves }) => moves.length > 0).map((it) => moveButton(player, it));
  return buttons.length === 0 ? nothing : html`<div class="choices">${buttons}</div>`;
}

export function nodeMenu(player: Player, frame: Frame, node: FrameNode) {
  const { power, pause, links, requests, timers } = nodeOffers(frame, node);
  const peers = frame.nodes.map(({ id }) => id).filter((id) => id !== node.id);
  return html`<div class="play-menu">
    ${row(player, [power, pause, ...links])}${row(player, [...requests, ...timers])}
    ${peers.length === 0 ? nothing : linkControls(player, frame, node.id, peers)}${customRequest(player, node)}
    <p>${button('Show its fields', () => player.showPanel('fields'))}</p>
  </div>`;
}

export const messageMenu = (player: Player, frame: Frame, message: FrameMessage) =>
  html`<div class="play-menu">${row(player, messageOffers(frame, message))}</div>`;

function linkControls(player: Player, frame: Frame, node: string, peers: readonly string[]) {
  const toggle = (label: string, from: string, to: string, oneWay: boolean) => {
    const isOn = isCut(frame.cuts, from, to) && (oneWay || isCut(frame.cuts, to, from));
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
  return html`<details><summary>Cut a link</summary><div class="choices">${peers.map(link)}</div></details>`;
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
