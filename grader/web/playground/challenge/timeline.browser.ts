/**
 * The moves so far, as a small space-time diagram with a column for each. Column 0 is the start. An invisible range
 * input covers the diagram, so the browser takes care of dragging, touch, keys and screen readers.
 */
import { html, nothing, svg } from 'lit-html';
import { classMap } from 'lit-html/directives/class-map.js';
import { live } from 'lit-html/directives/live.js';
import { icon } from '../../stage/icons.browser.ts';
import type { Controller, ScreenState } from './controller.browser.ts';
import { hintButton, nextMoveButton } from './panel.browser.ts';
import { bendBetween, type Spot, stretchesOf } from './timeline-lines.ts';

const icons = { deliver: 'message', fire: 'timer', request: 'request', crash: 'crash', restart: 'restart' } as const;

/** A short game does not stretch its few columns across the whole screen. */
const COLUMNS_MIN = 6;
/** More columns than this are too narrow for their labels. */
const LABELLED_COLUMNS_MAX = 11;

/** Places in the diagram, as percentages. */
interface Grid {
  readonly x: (move: number) => string;
  readonly y: (lane: number) => string;
  readonly laneOf: (node: string) => number;
}

/** The buttons are never really disabled, because they would lose the keyboard's focus. */
export function timeline(controller: Controller, state: ScreenState) {
  const { own, replay, last } = state;
  const isAtStart = own.moves.length === 0 && replay === undefined;
  const hint = own.violation === undefined ? hintButton(controller) : nothing;
  const phoneButton = replay === undefined ? hint : nextMoveButton(controller, state, 'Next');
  return html`<div class="move-timeline" role="group" aria-label="Moves so far" style="--rows: ${last.nodes.length}">
    <div class="rewind">
      <button type="button" aria-disabled=${isAtStart} @click=${() => controller.undo()}
        >${icon('undo')}<span>${replay === undefined ? 'Undo' : 'Your game'}</span></button>
      <button type="button" aria-disabled=${isAtStart} @click=${() => controller.rewindTo(0)}
        >${icon('first')}<span>Start over</span></button>
    </div>
    <div class="track-window">${track(controller, state)}</div>
    <div class="phone-button">${phoneButton}</div>
  </div>`;
}

function track(controller: Controller, state: ScreenState) {
  const { last, shown } = state;
  const made = last.moves.length;
  const now = shown.moves.length;
  const columns = Math.max(made, last.fewestMoves, COLUMNS_MIN) + 1;
  const ids = last.nodes.map(({ id }) => id);
  const nameLength = Math.max(...ids.map(({ length }) => length));
  const grid: Grid = {
    x: (move) => `${(100 * (move + 0.5)) / columns}%`,
    y: (lane) => `${(100 * (lane + 0.5)) / ids.length}%`,
    laneOf: (node) => ids.indexOf(node),
  };
  const where = now === 0 ? 'The start' : `Move ${now} of ${made}: ${shown.history.at(-1)?.cause}`;
  const onInput = ({ target }: { target: HTMLInputElement }) => controller.lookAt(target.valueAsNumber);
  const step = (name: string, count: number) =>
    html`<button type="button" tabindex="-1" aria-label=${name} @click=${() => controller.lookAt(count)}></button>`;
  return html`<div class=${classMap({ track: true, 'is-crowded': columns > LABELLED_COLUMNS_MAX })}
    style="--columns: ${columns}; --made: ${made}; --now: ${now}; --name-length: ${nameLength}">
    <div class="columns-of-moves" aria-hidden="true">
      <div class=${classMap({ 'move-column': true, 'is-start': true, 'is-now': now === 0 })}>
        <div class="lanes">${ids.map((id, lane) => html`<b style="--lane: ${grid.y(lane)}">${id}</b>`)}</div>
      </div>
      ${Array.from({ length: columns - 1 }, (_, i) => column(state, i + 1, grid))}
    </div>
    ${lines(state, grid)}
    <input type="range" aria-label="Look back" aria-valuetext=${where} min="0" max=${made} .value=${live(String(now))}
      @input=${onInput}>
    <div class="handle">${step('Earlier', now - 1)}<b aria-hidden="true">${now}</b>${step('Later', now + 1)}</div>
  </div>`;
}

function column({ last, shown, ending }: ScreenState, number: number, grid: Grid) {
  const move = last.history[number - 1];
  const isNeeded = number <= last.fewestMoves;
  if (move === undefined)
    return html`<div class="move-column is-empty">${isNeeded ? html`<i>${number}</i>` : nothing}</div>`;
  const symbol = icon(move.gainsAuthority ? 'crown' : icons[move.kind]);
  const classes = {
    'move-column': true,
    'is-now': number === shown.moves.length,
    'is-later': number > shown.moves.length,
    'is-decisive': shown === last && ending?.moves.includes(number) === true,
    'gains-authority': move.gainsAuthority,
    diverges: move.divergesFromDisk,
  };
  return html`<div class=${classMap(classes)}>
    <i>${number}</i>
    <div class="lanes"><span style="--lane: ${grid.y(grid.laneOf(move.node))}">${symbol}</span></div>
    <small class="what">${move.label}</small><small class="who">${move.node}</small>
  </div>`;
}

/** Each node's lifeline, which is dotted while the node is down, and an arrow for each message that has arrived. */
function lines({ last, shown, ending }: ScreenState, grid: Grid) {
  const { history, nodes } = last;
  const line = (from: Spot, to: Spot, kind = '') => svg`<line class=${kind}
    x1=${grid.x(from.move)} y1=${grid.y(from.lane)} x2=${grid.x(to.move)} y2=${grid.y(to.lane)} />`;
  const lifelines = nodes.map(({ id, isUp }, lane) => {
    const stretches = stretchesOf(history, id, isUp).map((it) =>
      line({ move: it.from, lane }, { move: it.to, lane }, it.isUp ? 'up' : 'down'),
    );
    return svg`${stretches}
      <line class="to-come" x1=${grid.x(history.length + 0.5)} y1=${grid.y(lane)} x2="100%" y2=${grid.y(lane)} />`;
  });
  const events = history.map(({ node }, i): Spot => ({ move: i + 1, lane: grid.laneOf(node) }));
  const arrows = history.map(({ message }, i) => {
    if (message === undefined || message.from === message.to) return nothing;
    const from = { move: message.sentIn || 0.5, lane: grid.laneOf(message.from) };
    const to = { move: i + 1, lane: grid.laneOf(message.to) };
    const bend = bendBetween(from, to, events);
    const classes = {
      arrow: true,
      'is-later': i >= shown.moves.length,
      'is-decisive': shown === last && ending?.messages.some(({ key }) => key === message.key) === true,
    };
    return svg`<g class=${classMap(classes)}>${bend ? [line(from, bend), line(bend, to)] : line(from, to)}</g>`;
  });
  // The tip stops short of the line's end, at the edge of the event's circle.
  const tip = (id: string) => svg`<marker id=${id} viewBox="0 0 8 8" refX="19" refY="4" markerWidth="8" markerHeight="8"
    markerUnits="userSpaceOnUse" orient="auto"><path d="M0 0l8 4-8 4z" /></marker>`;
  return html`<svg class="lifelines" aria-hidden="true">
    ${['move-tip', 'move-tip-violated', 'move-tip-held'].map(tip)}${lifelines}${arrows}
  </svg>`;
}
