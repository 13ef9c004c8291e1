/** What `watch` shows of a half-finished program, in a window of 80 × 24. */
import { expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { inEveryHandler } from '#dev/printing';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { brokenRule } from '../../grading/loader/logbook.ts';
import { plainPage } from '../../views/reports/style.ts';
import { renderText } from '../../views/reports/text.ts';
import { plainRenderer } from './plain.ts';
import { play, quick } from './play.fixture.ts';
import { screen } from './screen.ts';
import { hintsFor } from './state.ts';

const short = { quick: true, failFast: true, longTests: [] };
const addTodo = (id: string): [string, string] => [
  'export class',
  `import { todo } from '#contract'; () => todo('${id}: x'); export class`,
];

const jobs = gradingOf('09-mapreduce-gfs-bigtable');
const threeSteps = jobs.programOf({ kind: 'before-step', id: 'A4' }, { 'worker.ts': [addTodo('A4')] });
const report = await jobs.reportOf({ program: inEveryHandler(threeSteps, "console.log('HERE')"), part: 'A', ...short });
const graded = { ...quick({}), report };

test('a printed line is in view with the next step, however little of the diagram is', () => {
  for (const height of [14, 18, 24, 32, 50]) {
    const text = screen(play([graded], { height }).state).join('\n');
    expect(text).toContain('HERE');
    expect(text).toContain('Next: A4');
  }
  expect(plainRenderer()(play([graded], { diagrams: false }).state)).toContain('HERE');
});

test('a hint that is not about the step says so', () => {
  expect(
    screen(play([graded, 'h']).state)
      .join(' ')
      .replace(/ +/g, ' '),
  ).toContain('The lesson explains step A4');
});

test.each([
  ['B2', 'id, ticket });', 'late-answers-are-told-once'],
  ['A1', 'id, ticket: 99 });', 'answer-matches'],
])('the hints for step %s are about the rule that its check violates', async (id, output, rule) => {
  const lab = loadManifest('00-warm-up');
  const { programOf, reportOf } = gradingOf(lab.id);
  const program = programOf(
    { kind: 'before-step', id: 'B2' },
    { 'client.ts': [addTodo(id), ['id, ticket });', output]] },
  );
  const { state } = play([{ ...graded, report: await reportOf({ program, part: id.charAt(0), ...short }) }]);
  expect(hintsFor({ ...state, lab })?.rule).toBe(rule);
  expect(brokenRule(state.logbook, state.lab.id, id.charAt(0))).toBe(rule);
});

test('--show accepts the next step', () => {
  expect(renderText(report, { ...plainPage, show: 'A4' })).not.toContain('not among');
});
