import { expect, test } from 'vitest';
import { longRun } from '#dev/long-run';
import { refOf } from '../../engine/trace/events.ts';
import type { Counterexample } from '../../grading/judge/report.ts';
import { factLines } from './counterexample.ts';
import { explanationOf } from './explanation.ts';
import { counterexampleFigures } from './figures.ts';
import { plainPage, styleOf } from './style.ts';

test.each([
  [2, 4],
  [4, 4],
])('facts in #%d and #%d have the same marks in the text, a figure and the playground', (...events) => {
  const facts = events.map((event, effect) => ({ ref: refOf(event, effect), event, atMicros: 0, text: 'A fact.' }));
  // These views need no other fields.
  const run = { ...longRun(6), facts, because: '' } as unknown as Counterexample;
  const figure = counterexampleFigures(run);
  const text = factLines(run, styleOf(plainPage)).join();
  const explanation = JSON.stringify(explanationOf(run, ''));
  for (const view of [text, figure, explanation]) expect(view.match(/[①②]/g)).toEqual(['①', '②']);
  expect(figure.match(/(?<=class="number"[^>]*>)\d/g)).toEqual(['1', '2']);
});
