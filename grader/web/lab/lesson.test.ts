/** What a lab's page makes of the lesson: its ticks, its commands and its addresses. */
import { expect, test } from 'vitest';
import type { Asked } from '../../grading/judge/api.ts';
import { gradeLocally } from '../../grading/judge/workers/grade-locally.ts';
import { type ProgramSource, readProgram } from '../../grading/loader/read-program.ts';
import { commandIn, commandLabel } from './commands.ts';
import { isAssigned, type LessonData, screenAt, stepsLeft } from './lesson-data.ts';
import { failedBeforeIn, type LessonProgress, progressAfter } from './progress.ts';

const lab = '00-warm-up';
const steps = ['A1', 'B1', 'B2', 'C1', 'D1', 'D2'];
const everything = { done: [...steps, 'A', 'B', 'C', 'D'] };

async function reportOn(source: ProgramSource, asked: Asked = {}, client?: string) {
  const program = readProgram(lab, source);
  const files = client === undefined ? program.files : new Map(program.files).set('client.ts', client);
  const outcome = await gradeLocally({ lab, program: { ...program, files }, quick: true, failFast: true, ...asked });
  if (outcome.kind !== 'graded') throw new Error(outcome.kind);
  return outcome.report;
}

const after = async (before: LessonProgress, ...what: Parameters<typeof reportOn>) => {
  const { done, next } = progressAfter(before, await reportOn(...what), steps);
  return `${done.toSorted().join(' ')} → ${next}`;
};

test('the steps that work are ticked off, and so are the parts with all their points', async () => {
  expect(await after(everything, { kind: 'skeleton' })).toBe(' → A1');
  expect(await after({ done: [] }, { kind: 'before-step', id: 'B2' })).toBe('A A1 B1 → B2');
  expect(await after({ done: [] }, { kind: 'solution' })).toBe('A A1 B B1 B2 C C1 D D1 D2 → undefined');
});

test('a part that was not graded, or does not compile, keeps its ticks', async () => {
  expect(await after(everything, { kind: 'skeleton' }, { part: 'C' })).toBe('A A1 B B1 B2 D D1 D2 → C1');
  expect(await after(everything, { kind: 'skeleton' }, { test: 'hello' })).toContain('A A1 B');
  expect(await after({ done: ['A1', 'A'] }, { kind: 'skeleton' }, {}, '(')).toBe('A A1 → B1');
});

test('a step that is not assigned is never next', async () => {
  const report = await reportOn({ kind: 'before-step', id: 'B1' });
  expect(progressAfter({ done: [] }, report, ['A1', 'C1']).next).toBe('C1');
  expect(progressAfter({ done: [] }, report, ['A1']).next).toBeUndefined();
});

test('quick runs retry the seeds that have failed', async () => {
  const report = await reportOn({ kind: 'before-step', id: 'B2' }, { test: 'lossy-storm' });
  expect(failedBeforeIn(report)).toEqual([{ test: 'lossy-storm', seed: expect.any(Number) }]);
  expect(failedBeforeIn(await reportOn({ kind: 'solution' }, { part: 'A' }))).toEqual([]);
});

test.each([
  ['npx lockstep watch 00    grades on every save --full\n', { kind: 'grade', request: { isFull: false } }],
  ['npx lockstep grade 00 --full', { kind: 'grade', request: { isFull: true } }],
  ['npx lockstep grade 00 --test a-b --seed 3', { kind: 'grade', request: { test: 'a-b', seed: 3, isFull: false } }],
  ['npx lockstep play 00 --challenge twice', { kind: 'play', challenge: 'twice' }],
  ['npx lockstep play 00 --solution', undefined],
  ['npx lockstep grade 01', undefined],
  ['npx lockstep cluster 00', undefined],
  ['this.output', undefined],
])('the page can do what %j does, or offers nothing', (line, command) => {
  expect(commandIn(line, lab)).toEqual(command);
});

test.each([
  ['grade 00 --test a-b --seed 3', 'Run the test a-b with seed 3'],
  ['grade 00 --part B --full', 'Do a full run of part B'],
  ['grade 00', 'Grade your program'],
  ['play 00 --part B', 'Open the playground'],
])('the button for %j says %j', (words, label) => {
  const command = commandIn(`npx lockstep ${words}`, lab);
  expect(command && commandLabel(command, { challenges: [] })).toBe(label);
});

const piece = (id: string) => ({ id, title: '', anchor: `${id.toLowerCase()}--title`, html: '' });
const lesson: LessonData = {
  reader: 'page',
  introduction: '<h2 id="résumé">',
  parts: ['A', 'B'].map((id) => ({ ...piece(id), notes: '', isBonus: false, isAssigned: true })),
  steps: ['A1', 'A2'].map((id) => ({ ...piece(id), file: undefined, uses: '', mistakes: [], hints: [] })),
  ending: '<h2 id="done">',
};

test.each([
  ['step=A2', 'A2'],
  ['part=B&step=a2', 'A2'],
  ['step=all', 'all'],
  ['a2--title', 'A2'],
  ['part-A', 'A1'],
  ['part-b--without-steps', 'B'],
  ['r%C3%A9sum%C3%A9', 'overview'],
  ['done', 'end'],
  ['step=Z9', undefined],
  ['%', undefined],
])('#%s leads to the screen %s, unless the lesson has no steps', (fragment, screen) => {
  expect(screenAt(lesson, fragment)).toBe(screen);
  expect(screenAt({ ...lesson, steps: [] }, fragment)).toBe('all');
});

test('only assigned steps are left to do, and bonus steps are optional unless there are no others', () => {
  const assigning = (parts: string): LessonData => ({
    ...lesson,
    parts: [...'ABCD'].map((id) => ({ ...piece(id), notes: '', isBonus: id === 'D', isAssigned: parts.includes(id) })),
    steps: steps.map((id) => ({ ...piece(id), file: undefined, uses: '', mistakes: [], hints: [] })),
  });
  expect(stepsLeft(assigning('ABD'), ['A1', 'B1', 'D1'])).toEqual({ required: ['B2'], optional: ['D2'] });
  expect(stepsLeft(assigning('D'), [])).toEqual({ required: ['D1', 'D2'], optional: [] });
  expect(['B2', 'C', 'C1', 'end'].filter((it) => isAssigned(assigning('AB'), it))).toEqual(['B2', 'end']);
});
