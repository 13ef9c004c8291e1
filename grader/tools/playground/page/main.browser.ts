/** The playground's page: its layout, its keyboard shortcuts, and its connection to the server. */
import { html, nothing, render } from 'lit-html';
import { guard } from 'lit-html/directives/guard.js';
import { live } from 'lit-html/directives/live.js';
import { pictureElement } from '#views/browser';
import type { Frame } from '../frame.ts';
import type { PageData, PageProgram } from '../page-data.ts';
import {
  button,
  eventList,
  fieldList,
  messageControls,
  messageList,
  nodeControls,
  timeline,
} from './controls.browser.ts';
import { Player, speeds } from './player.browser.ts';
import { ring } from './ring.browser.ts';
import { saveButtons } from './saving.browser.ts';
import { Simulator } from './simulator.browser.ts';
import { verdict } from './verdict.browser.ts';

const embedded = (id: string) => JSON.parse(document.getElementById(id)?.textContent ?? '');
const data: PageData = embedded('data');
const { worlds, challenges } = data.menu;

let isStale = true;
const simulator = new Simulator(embedded('worker'), data.labCode);
let player: Player; // `start` sets it before anything is drawn

/** The value of the menu item for the run from a file. */
const SAVED = 'saved';
let chosen = '';

function choose(test: string, seed = 1): void {
  chosen = test;
  void player.open(test === SAVED && data.saved ? data.saved : { test, seed, actions: [] });
  render(page(), document.body);
}

function header() {
  const options = (items: readonly { readonly test: string; readonly title: string }[]) =>
    items.map(({ test, title }) => html`<option value=${test} .selected=${live(test === chosen)}>${title}</option>`);
  const whose = player.program.label === 'handed in' ? 'Your program' : `The ${player.program.label}`;
  const isWorld = worlds.some(({ test }) => test === chosen);
  return html`<header>
    <h1>${data.lab.title}</h1>
    <select aria-label="World or challenge" @change=${({ target }: Event) => choose((target as HTMLSelectElement).value)}>
      ${options(data.saved ? [{ test: SAVED, title: 'The run from the file' }] : [])}
      <optgroup label=${whose}>${options(worlds)}</optgroup>
      ${challenges.length === 0 ? nothing : html`<optgroup label="Challenges">${options(challenges)}</optgroup>`}
    </select>
    ${button('Start again', () => choose(chosen, player.run.seed))}
    ${isWorld ? button('New seed', () => choose(chosen, player.run.seed + 1)) : nothing}
    ${saveButtons(player)} ${button('Theme', switchTheme)}
  </header>`;
}

function switchTheme(): void {
  const { dataset } = document.documentElement;
  const isDark = dataset.theme ? dataset.theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
  dataset.theme = isDark ? 'light' : 'dark';
}

function body(frame: Frame) {
  const message = frame.messages.find(({ key }) => key === player.message);
  const node = frame.nodes.find(({ id }) => id === player.node) ?? frame.nodes[0];
  const selected = message ?? node;
  // These parts change with the frame, not with the clock.
  const panels = () =>
    html`<section class="state" tabindex="0" aria-label="State">${pictureElement(frame.picture)}</section>
      <section class="selection">
        ${message ? messageControls(player, frame, message) : node && nodeControls(player, frame, node)}
      </section>
      <div class="lists">${messageList(player, frame, selected)}${eventList(player, frame)}</div>`;
  const checked = frame.rules.length === 1 ? `only ${frame.rules[0]}` : `${frame.rules.length || 'no'} rules`;
  return html`<main aria-busy=${player.isOpening}>
      <div class="cluster">${ring(player, frame, selected)}
        <p class="keys">Select a node (<kbd>1</kbd> to <kbd>9</kbd>) or a message (<kbd>M</kbd>).
          <kbd>+</kbd> and <kbd>-</kbd> change the speed.
          ${player.challenge ? nothing : html`<span title=${frame.rules.join(', ')}>Checking ${checked}.</span>`}</p>
        ${guard([node], () => (node && !player.challenge ? fieldList(node) : nothing))}
      </div>
      <div class="side">${verdict(player, frame)}${guard([frame, selected, player.isPlaying], panels)}</div>
      <p class="notice" role="status">${player.notice}</p>
      <p class="spoken" role="status">${player.isPlaying ? '' : frame.events[0]?.text}</p>
    </main>
    ${timeline(player, frame)}`;
}

const page = ({ frame, notice } = player) =>
  html`${header()}${frame ? body(frame) : html`<main><div class="side">${verdict(player, frame)}${notice}</div></main>`}`;

let last = performance.now();
function animate(now: number): void {
  requestAnimationFrame(animate);
  player.tick(now - last);
  last = now;
  if (!isStale) return;
  isStale = false;
  render(page(), document.body);
}

function onKey(event: KeyboardEvent): void {
  const { target, key, shiftKey } = event;
  const isOn = (selector: string) => target instanceof Element && target.matches(selector);
  if (event.ctrlKey || event.metaKey || event.altKey || isOn('input:not([type=range])')) return;
  if ((key === ' ' && isOn('button, summary, select')) || (key.startsWith('Arrow') && isOn('input, select'))) return;
  const { nodes = [], messages = [] } = player.frame ?? {};
  const name = key === ' ' ? 'Space' : key.length === 1 ? key.toUpperCase() : key;
  const shortcut = document.querySelector<HTMLElement>(`[aria-keyshortcuts="${CSS.escape(name)}"]`);
  if (shortcut !== null) shortcut.click();
  else if (/^[1-9]$/.test(key)) player.select(nodes[Number(key) - 1]?.id);
  else if (/^[-+=]$/.test(key)) player.setSpeed(speeds[speeds.indexOf(player.speed) + (key === '-' ? -1 : 1)]);
  else if (name === 'M') {
    const place = messages.findIndex((it) => it.key === player.message);
    const next = shiftKey ? Math.max(place, 0) - 1 : (place + 1) % messages.length;
    player.select(undefined, messages.at(next)?.key);
  } else return;
  event.preventDefault();
}

// After a click with the mouse, Space and the arrow keys should still steer the run, and not operate that control.
let isByMouse = false;
for (const type of ['pointerdown', 'keydown'])
  addEventListener(type, () => {
    isByMouse = type === 'pointerdown';
  });
for (const [type, control] of [
  ['click', 'button'],
  ['change', 'select'],
] as const)
  addEventListener(type, ({ target }) => {
    if (isByMouse && target instanceof Element) target.closest(control)?.blur();
  });

function start(program: PageProgram): void {
  player = new Player(data, program, simulator, () => {
    isStale = true;
  });
  const wanted = new URLSearchParams(location.hash.slice(1) || data.start);
  const first =
    challenges.find(({ id }) => id === wanted.get('challenge')) ??
    worlds.find(({ parts }) => parts.includes(wanted.get('part') ?? '')) ??
    worlds[0];
  choose(data.saved ? SAVED : (first?.test ?? ''));
  addEventListener('keydown', onKey);
  requestAnimationFrame(animate);
}

function followServer(): void {
  const server = new EventSource('programs');
  server.addEventListener('message', (event) => {
    const program: PageProgram = JSON.parse(event.data);
    if (player === undefined) start(program);
    else if (program.sourceHash !== player.program.sourceHash || program.problems !== player.program.problems)
      void player.reload(program);
  });
  server.addEventListener('error', () => {
    server.close(); // a new server has a new address
    const text = 'The command has ended, so this page no longer updates when you save.';
    if (player === undefined) document.body.append(text);
    else player.say(text);
  });
}

if (data.program === undefined) followServer();
else start(data.program);
