/** Lets a reader step through a diagram: slider, buttons, arrow keys, or a click on a row. */
import { html, nothing, render } from 'lit-html';
import { type pictureElement, svgElement } from '../picture/markup.browser.ts';
import { type Relation, relationsTo, type SpaceTime, statesAt } from './rows.ts';
import { layoutOf, namesOf, ROW, rowsOf, TOP, WHOLE_MAX } from './svg.ts';

/** A long run is drawn in blocks of this many rows. */
const BLOCK = 16;

/**
 * Adds the controls to `holder` and takes over drawing into `svg`. Returns a function that jumps to a row. Without
 * `drawState` there is no picture of state. `onRow` is called whenever the reader goes to a row.
 */
export function stepThrough(
  run: SpaceTime,
  svg: SVGSVGElement,
  holder: HTMLElement,
  drawState?: typeof pictureElement,
  onRow?: (row: number) => void,
): (row: number) => void {
  const { rows, words } = run;
  const layout = layoutOf(run);
  const panel = document.createElement('div');
  panel.className = 'stepper';
  render(
    html`<div class="buttons">
        <button type="button">← ${words.previous}</button>
        <input type="range" min="0" max=${rows.length - 1} aria-label=${words.event}>
        <button type="button">${words.next} →</button>
      </div>
      <p class="legend">
        <span class="past">● ${words.past}</span> · <span class="future">● ${words.future}</span> ·
        ○ ${words.concurrent}
      </p>
      <div class="account" tabindex="0">
        <div class="event" aria-live="polite"></div><div class="state"></div><table aria-label=${words.states}></table>
      </div>`,
    panel,
  );
  holder.append(panel);
  const part = <T extends HTMLElement>(selector: string) => panel.querySelector(selector) as T; // written above
  const slider = part<HTMLInputElement>('input');

  let now = 0;
  let relations: readonly Relation[] = [];
  let drawn = '';
  /** Converts a vertical screen position to a row. */
  const rowAt = (y: number) => {
    const { top, height } = svg.getBoundingClientRect();
    return (((y - top) * layout.height) / height - TOP) / ROW;
  };
  const draw = () => {
    const isLong = rows.length > WHOLE_MAX;
    const from = isLong ? Math.max(0, (Math.floor(rowAt(0) / BLOCK) - 1) * BLOCK) : 0;
    const to = isLong ? (Math.ceil(rowAt(innerHeight) / BLOCK) + 1) * BLOCK : rows.length;
    if (drawn === `${now} ${from} ${to}`) return;
    drawn = `${now} ${from} ${to}`;
    svg.replaceChildren(...[...namesOf(run, layout), ...rowsOf(run, layout, from, to, relations)].map(svgElement));
  };
  const go = (row: number) => {
    now = Math.max(0, Math.min(rows.length - 1, row));
    relations = relationsTo(rows, now);
    slider.value = String(now);
    slider.setAttribute('aria-valuetext', `${now + 1} / ${rows.length}`);
    render(eventOf(run, now), part('.event'));
    const shown = run.pictures?.findLast(({ event }) => event <= (rows[now]?.n ?? 0));
    part('.state').replaceChildren(shown && drawState ? drawState(shown.picture) : '');
    render(tableOf(run, now), part('table'));
    onRow?.(now);
    reveal(svg, (TOP + ROW * now) / layout.height, panel);
    draw();
  };

  slider.addEventListener('input', () => go(Number(slider.value)));
  part('button:first-of-type').addEventListener('click', () => go(now - 1));
  part('button:last-of-type').addEventListener('click', () => go(now + 1));
  svg.addEventListener('click', ({ clientY }) => {
    go(Math.floor(rowAt(clientY)));
    slider.focus({ preventScroll: true });
  });
  panel.addEventListener('keydown', (event) => {
    const steps: Record<string, number> = { ArrowLeft: -1, ArrowUp: -1, ArrowRight: 1, ArrowDown: 1 };
    const step = steps[event.key];
    if (step === undefined || event.altKey || event.target === part('.account')) return;
    event.preventDefault();
    event.stopPropagation(); // on a slide, the same keys turn the page
    go(now + step);
  });
  if (rows.length > WHOLE_MAX) for (const type of ['scroll', 'resize']) addEventListener(type, draw, true);
  slider.focus({ preventScroll: true });
  return go;
}

/** Scrolls until the row at this fraction of the diagram's height is in view, and not behind the controls. */
function reveal(svg: SVGSVGElement, share: number, panel: HTMLElement): void {
  const box = svg.getBoundingClientRect();
  const controls = panel.getBoundingClientRect();
  const y = box.top + share * box.height;
  const isBelow = controls.left < box.right && controls.top > box.top;
  const top = 3 * ROW;
  const bottom = Math.min(innerHeight, isBelow ? controls.top : innerHeight) - 2 * ROW;
  const by = y < top ? y - top : Math.max(0, y - bottom);
  const isFar = Math.abs(by) > bottom / 2;
  (svg.closest('.scroller') ?? window).scrollBy({ top: isFar ? y - bottom / 2 : by, behavior: 'instant' });
}

function eventOf({ rows }: SpaceTime, now: number) {
  const { n, ms, lines: [cause = '', ...effects] = [] } = rows[now] ?? {};
  const list = effects.map((effect) => html`<li>${effect}</li>`);
  return html`<b>#${n} · ${ms} ms · ${cause}</b>${list.length === 0 ? nothing : html`<ul>${list}</ul>`}`;
}

function tableOf(run: SpaceTime, now: number) {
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
