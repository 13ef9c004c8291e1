/** Lets a reader step through a diagram: slider, buttons, arrow keys, or a click on a row. */
import { html, nothing, render } from 'lit-html';
import { ROW } from '../../views/viewer/layout.ts';
import { type SpaceTime, statesAt } from '../../views/viewer/rows.ts';
import type { DiagramView } from './diagram.browser.ts';
import { pictureElement } from './markup.browser.ts';

/** Adds the controls to `holder`. Returns a function that jumps to a row. */
export function stepThrough(diagram: DiagramView, holder: HTMLElement): (row: number) => void {
  const { run, svg } = diagram;
  const { rows, words } = run;
  const panel = document.createElement('div');
  panel.className = 'stepper';
  render(
    html`<div class="buttons">
        <button type="button">← ${words.previous}</button>
        <input type="range" min="0" max=${rows.length - 1} aria-label=${words.event}>
        <button type="button">${words.next} →</button>
      </div>
      ${legendOf(run)}
      <div class="account" tabindex="0">
        <div class="event" aria-live="polite"></div><div class="state"></div>
        <table class="statuses" aria-label=${words.states}></table>
      </div>`,
    panel,
  );
  holder.append(panel);
  const part = <T extends HTMLElement>(selector: string) => panel.querySelector(selector) as T; // written above
  const slider = part<HTMLInputElement>('input');

  let now = 0;
  const go = (row: number) => {
    now = Math.max(0, Math.min(rows.length - 1, row));
    slider.value = String(now);
    slider.setAttribute('aria-valuetext', `#${rows[now]?.n}, ${now + 1} / ${rows.length}`);
    render(eventDescription(run, now), part('.event'));
    const shown = run.pictures?.findLast(({ event }) => event <= (rows[now]?.n ?? 0));
    part('.state').replaceChildren(shown ? pictureElement(shown.picture, part('.account').clientWidth) : '');
    render(statusRows(run, now), part('table'));
    reveal(diagram, now, panel);
    diagram.choose(now);
  };

  slider.addEventListener('input', () => go(Number(slider.value)));
  part('button:first-of-type').addEventListener('click', () => go(now - 1));
  part('button:last-of-type').addEventListener('click', () => go(now + 1));
  svg.addEventListener('click', ({ clientY }) => {
    go(diagram.rowAt(clientY));
    slider.focus({ preventScroll: true });
  });
  panel.addEventListener('keydown', (event) => {
    const step = arrowSteps[event.key];
    if (step === undefined || event.altKey || event.target === part('.account')) return;
    event.preventDefault();
    event.stopPropagation(); // on a slide, the same keys turn the page
    go(now + step);
  });
  for (const type of ['scroll', 'resize']) addEventListener(type, () => diagram.draw(), true);
  slider.focus({ preventScroll: true });
  return go;
}

export const arrowSteps: { readonly [key: string]: number } = {
  ArrowLeft: -1,
  ArrowUp: -1,
  ArrowRight: 1,
  ArrowDown: 1,
};

export const legendOf = ({ words }: SpaceTime) =>
  html`<p class="legend">
    <span class="past">● ${words.past}</span> · <span class="future">● ${words.future}</span> ·
    ○&nbsp;${words.concurrent}
  </p>`;

/** Scrolls until the row is in view, and not behind the controls. */
function reveal(diagram: DiagramView, row: number, panel: HTMLElement): void {
  const box = diagram.svg.getBoundingClientRect();
  const controls = panel.getBoundingClientRect();
  const y = diagram.topOf(row);
  const isBelow = controls.left < box.right && controls.top > box.top;
  const top = 3 * ROW;
  const bottom = Math.min(innerHeight, isBelow ? controls.top : innerHeight) - 2 * ROW;
  const by = y < top ? y - top : Math.max(0, y - bottom);
  const isFar = Math.abs(by) > bottom / 2;
  scrollBy({ top: isFar ? y - bottom / 2 : by, behavior: 'instant' });
}

function eventDescription({ rows }: SpaceTime, now: number) {
  const { n, ms, lines: [cause = '', ...effects] = [] } = rows[now] ?? {};
  const list = effects.map((effect) => html`<li>${effect}</li>`);
  return html`<b>#${n} · ${ms} ms · ${cause}</b>${list.length === 0 ? nothing : html`<ul>${list}</ul>`}`;
}

/** The rows of a table with each node's status after this row. */
export function statusRows(run: SpaceTime, now: number) {
  const states = statesAt(run, now);
  const fields = [...new Set(states.flatMap((state) => [...state.keys()]))];
  const lines = run.lanes.map((name, lane) => {
    const isDown = run.spans.some((it) => it.kind === 'down' && it.lane === lane && it.from <= now && now < it.to);
    const cells = fields.map((field) => {
      const { value = '', before } = states[lane]?.get(field) ?? {};
      if (before === undefined) return html`<td>${value}</td>`;
      return html`<td class="changed">${before === '' ? nothing : html`<del>${before}</del> `}<ins>${value}</ins></td>`;
    });
    const state = isDown ? html`<td colspan=${Math.max(1, fields.length)}><i>${run.words.down}</i></td>` : cells;
    return html`<tr><th scope="row">${name}</th>${state}</tr>`;
  });
  const heads = [run.words.node, ...fields].map((field) => html`<th scope="col">${field}</th>`);
  return html`<tr>${heads}</tr>${lines}`;
}
