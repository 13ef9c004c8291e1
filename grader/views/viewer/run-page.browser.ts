/** The script for a counterexample's page (`pages.ts`). */
import { noFields, withChanges } from '#engine';
import { pictureElement } from '../picture/markup.browser.ts';
import { DiagramView } from './diagram.browser.ts';
import { fieldTree } from './fields.browser.ts';
import type { SpaceTime } from './rows.ts';
import { stepThrough } from './stepper.browser.ts';

const one = <T extends Element>(selector: string) => document.querySelector(selector) as T; // the page has it
const run = JSON.parse(one('#run').textContent) as SpaceTime;
const expanded = new Set<string>();

/** Shows the fields of this row's node. The test's own nodes have none to show. */
function showFields(now: number): void {
  const { n, lane = -1, fields } = run.rows[now] ?? {};
  const node = fields?.node ?? run.lanes[lane];
  const earlier = run.rows.slice(0, now).flatMap((row) => (row.fields?.node === node && row.fields?.changes) || []);
  const before = withChanges(noFields, earlier);
  const after = withChanges(before, fields?.changes ?? []);
  one<HTMLElement>('.inspector').hidden = after.entries.length === 0;
  one('.inspector h2').textContent = `Fields of ${node} after #${n}`;
  one('.inspector div').replaceChildren(fieldTree(after, before, expanded));
}

const go = stepThrough(new DiagramView(run, one('svg[role=img]')), one('main'), pictureElement);
showFields(0);
const rowOf = (event: number) => run.rows.findIndex(({ n }) => n === event);

for (const button of document.querySelectorAll<HTMLElement>('[data-event]'))
  button.addEventListener('click', () => go(rowOf(Number(button.dataset.event))));
const lastMark = run.rows.findLastIndex(({ mark }) => mark !== undefined);
go(lastMark < 0 ? run.rows.length - 1 : lastMark);
