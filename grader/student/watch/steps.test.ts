/** What `watch` shows of a half-finished program. */
import { expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { inEveryHandler } from '#dev/printing';
import { loadLesson } from '../../grading/loader/load-lesson.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { currentStep } from '../../grading/loader/logbook.ts';
import type { ProgramSource } from '../../grading/loader/read-program.ts';
import { plainPage } from '../../views/reports/style.ts';
import { renderText } from '../../views/reports/text.ts';
import type { View } from './events.ts';
import { plainRenderer } from './plain.ts';
import { type Move, play, quick } from './play.fixture.ts';
import { screen, scrollingOf } from './screen.ts';

const short = { quick: true, failFast: true, longTests: [], opensRun: true };
const lab = loadManifest('00-warm-up');
const lessons = new Map([[lab.id, loadLesson(lab.id)]]);
const { programOf, reportOf } = gradingOf(lab.id);
const gradedOf = async (source: ProgramSource) => ({
  ...quick({}),
  report: await reportOf({ program: inEveryHandler(programOf(source), "console.log('HERE')"), ...short }),
});
const untried = await gradedOf({ kind: 'before-step', id: 'B1' });
const slipped = await gradedOf({ kind: 'mistake', id: 'B1: Setting the timer only once' });

const watch = (moves: Move[], changes: Partial<View> = {}) => play(moves, changes, '', { lab, lessons });
const textAfter = (...moves: Move[]) => screen(watch(moves, { height: 99 }).state).join('\n');

test.each([untried, slipped])('a printed line is in view with the step, however little of the diagram is', (graded) => {
  for (const height of [18, 24, 32, 50]) {
    const text = screen(watch([graded], { height }).state).join('\n');
    expect(text).toContain('HERE');
    expect(text).toContain('B1');
  }
  expect(plainRenderer()(watch([graded], { diagrams: false }).state)).toContain('HERE');
});

test('a step shows its text until it is attempted, and s switches between its text and its result', () => {
  expect(textAfter(untried)).toMatch(/1 of 4 steps done.*Next: B1.*Uses:/s);
  expect(textAfter(untried, 's')).not.toContain('Uses:');
  expect(textAfter(slipped)).toMatch(/B1 does not work yet.*Problem/s);
  expect(textAfter(slipped, 's')).toContain('Uses:');
});

test('the first hint is about the mistake, and the logbook remembers that for `hint`', () => {
  const about = 'Setting the timer only once';
  expect(textAfter(slipped, 'h')).toMatch(new RegExp(`Hint 1 of \\d +${about}`));
  expect(textAfter(untried, 'h')).not.toContain(about);
  expect(currentStep(watch([slipped]).state.logbook, lab.id, 'B')).toEqual({ id: 'B1', about });
});

test('no full run follows while a required step is left', () => {
  expect(watch([untried]).grading).toBeUndefined();
});

test('--show accepts the next step', () => {
  expect(renderText(untried.report, { ...plainPage, show: 'B1' })).not.toContain('not among');
});

test('a step that has been attempted does not name its file', () => {
  expect(textAfter(slipped)).not.toContain('Work in');
});

test('at 100 × 32, the report has 26 rows', () => {
  expect(scrollingOf(watch([slipped], { width: 100, height: 32 }).state).room).toBe(26);
});

test('a syntax error is shown alone, and the student stays at their step', async () => {
  const program = programOf({ kind: 'skeleton' }, { 'client.ts': [['todo("A1', 'this.output(todo("A1']] });
  const broken = { ...quick({}), report: await reportOf({ program: { ...program, label: 'handed in' }, ...short }) };
  expect(broken.report.nextSteps).toMatchObject([{ id: 'C1' }, {}]);
  const plain = plainRenderer()(watch([broken], { diagrams: false }).state);
  for (const text of [textAfter(broken), textAfter(broken, 'n'), plain, renderText(broken.report, plainPage)]) {
    expect(text).toContain('not valid TypeScript');
    expect(text).not.toMatch(/C1|Part [A-Z]|\d of \d|✘|Fix: Fix/);
  }
  expect(watch([broken]).state.logbook).toBe(watch([]).state.logbook);
});

test('a step that passes offers the run of its check, and a step that fails does not', async () => {
  const program = programOf({ kind: 'before-step', id: 'B2' });
  const passed = { ...quick({}), report: await reportOf({ program, ...short }) };
  expect(textAfter(passed)).toContain('See a run that passed: press v');
  expect(watch([passed, 'v']).effects).toMatchObject([{ sideEffect: { kind: 'page', topic: 'step-b1' } }]);
  expect(renderText(passed.report, plainPage)).toMatch(/See a run that passed .* --test step-b1$/m);
  for (const asked of [{ show: { id: 'step-b1' } }, { test: 'step-b1' }]) {
    const { run } = await reportOf({ program, ...short, ...asked });
    expect(run).toMatchObject({ test: 'step-b1', isNamed: true });
    expect(run?.events.length).toBeGreaterThan(0);
  }
  expect(textAfter(slipped) + renderText(slipped.report, plainPage)).not.toContain('that passed');
});
