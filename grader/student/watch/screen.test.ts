import { stripVTControlCharacters } from 'node:util';
import { expect, test } from 'vitest';
import { cannotRun, clients, halfWay, nodeErrors, skeleton, typo, unusable } from '#dev/sample-endings';
import { reportWithHarm, withCap } from '#dev/sample-harm';
import { sampleReport, withDeductions } from '#dev/sample-reports';
import { widthOf } from '../../engine/trace/text.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import { cappedPoints } from '../../views/reports/deductions.ts';
import { plainRenderer } from './plain.ts';
import { full, type Move, play, quick, save } from './play.fixture.ts';
import { screen } from './screen.ts';

const doneA = 'done 01-lamport-clock A';
const ended = (test: string, testsDone: number): Move => ({
  kind: 'progress',
  grading: 2,
  progress: { testsDone, tests: 8, test, ended: { verdict: 'passed', why: null } },
});
const screens: readonly (readonly [name: string, moves: readonly Move[], logbook?: string])[] = [
  ['at the start', []],
  ['a skeleton', [quick(skeleton)]],
  ['a part is done', [quick(halfWay)]],
  ['failures', [quick(halfWay)], doneA],
  ['scrolled to the end', [quick(halfWay), '\u001b[F'], doneA],
  ['the second failure, with a hint', [quick(halfWay), 'nh']],
  ['a failure in the short tests', [{ kind: 'early', grading: 1, outcome: quick(halfWay) }]],
  ['a typo', [{ ...quick(nodeErrors), typeErrors: [typo] }]],
  ['what clients saw', [quick(clients)], doneA],
  ['grading again, with first results', [quick(nodeErrors), 'r', ended('clock-storm', 1), ended('grants-storm', 2)]],
  ['the lab is done', [quick({})], doneA],
  ['the lab was done before', [quick({})], ['A', 'B', 'D'].map((part) => `done 01-lamport-clock ${part}`).join('\n')],
  ['more seeds were tried', [quick({}), 'm', full({}), full({}), 'm']],
  ['a program that cannot run', [quick(cannotRun, { problems: [unusable.clock, unusable.physical] })]],
  ['the labs', [quick({}), 'l']],
  ['reset', [quick(skeleton), 'x']],
];

test('screens', async () => {
  const drawn = screens.map(
    ([name, moves, logbook]) => `=== ${name}\n${screen(play(moves, {}, logbook).state).join('\n')}`,
  );
  const tall = screen(play([quick(halfWay)], { width: 100, height: 40 }, doneA).state).join('\n');
  const text = `${drawn.join('\n')}\n=== a large window\n${tall}\n`;
  await expect(text.replace(/ +$/gm, '').replace(/\n{3,}/g, '\n\n')).toMatchFileSnapshot('golden/screens.txt');
});

test('a violated step is followed by its consequence, or by the word that it has none', () => {
  const textOf = (report: GradeReport) =>
    screen(play([quick(halfWay, report)], { height: 90 }, doneA).state).join('\n');
  const report = reportWithHarm();
  expect(textOf(report)).toMatch(/grant-order · counterexample.*Consequence · one-holder.*replay \S+harm\.lockstep/s);
  const failures = report.failures.map(({ harm, ...failure }) => failure);
  expect(textOf({ ...withCap(report, { harm: null }), failures })).toContain('No run shows harm');
  // Only a later part's tests may show the harm.
  const parts = report.parts.map((it) => (it.id === 'A' ? { ...it, uncappedSteps: ['grant-order'] } : it));
  expect(textOf({ ...report, parts })).toMatch(/consequence below.*Consequence · one-holder/s);
});

test.each([
  [20, 4],
  [45, 10],
  [60, 24],
  [80, 24],
  [120, 50],
])('every screen fills %i × %i exactly', (width, height) => {
  for (const [name, moves, logbook] of screens)
    for (const unicode of [true, false]) {
      const lines = screen(play(moves, { width, height, unicode, color: true }, logbook).state).map(
        stripVTControlCharacters,
      );
      expect(lines.length, name).toBe(height);
      expect(lines.filter((line) => widthOf(line) > width)).toEqual([]);
      if (!unicode) expect(lines.join(''), name).toMatch(/^[ -~]*$/);
    }
});

test('plain: sentences, and only what is new', async () => {
  const moves = [
    quick(halfWay),
    'h',
    ...save,
    quick(halfWay),
    'lj\u001b',
    ...save,
    quick({}, { sourceHash: 'b' }),
    full({}, { sourceHash: 'b' }),
  ];
  const { states } = play(moves, { height: undefined, unicode: false, diagrams: false });
  await expect(states.map(plainRenderer()).join('')).toMatchFileSnapshot('golden/plain.txt');
});

test("a part with all its points has passed, even if one of its tests violates another part's rule", () => {
  const { parts, tests } = quick(halfWay).report;
  const moved = tests.map((it) => (it.id === 'grants-storm' ? { ...it, part: 'A' } : it));
  const [, board] = screen(play([quick(halfWay, { parts, tests: moved })]).state);
  expect(board).toMatch(/^A ✔ (\d+) of \1 /);
});

test('the heading does not mention a cap', () => {
  const graded = quick({}, withDeductions(sampleReport({})));
  expect(graded.report.parts.some((it) => cappedPoints(it) > 0)).toBe(true);
  expect(screen(play([graded]).state)[0]).not.toContain('capped');
});
