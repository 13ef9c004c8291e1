/** The script for a counterexample's page (`pages.ts`). */
import { pictureSvg } from '../picture/svg.ts';
import type { SpaceTime } from './rows.ts';
import { stepThrough } from './stepper.browser.ts';

const one = <T extends Element>(selector: string) => document.querySelector(selector) as T; // the page has it
const run = JSON.parse(one('#run').textContent) as SpaceTime;
const go = stepThrough(run, one('svg[role=img]'), one('main'), pictureSvg);
const rowOf = (event: number) => run.rows.findIndex(({ n }) => n === event);

for (const button of document.querySelectorAll<HTMLElement>('[data-event]'))
  button.addEventListener('click', () => go(rowOf(Number(button.dataset.event))));
const lastMark = run.rows.findLastIndex(({ mark }) => mark !== undefined);
go(lastMark < 0 ? run.rows.length - 1 : lastMark);
