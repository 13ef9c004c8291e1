import { expect, test } from 'vitest';
import type { AcceptedFile, RejectedFile } from './hand-ins.ts';
import { markAnswers } from './mark-answers.ts';
import type { Material } from './open-exam.ts';
import { ada, bob, record } from './record.fixture.ts';

/** Its moves are "wait" and "crash s1", which wins. */
const game = {
  position(wanted: string[]) {
    const impossible = wanted.findIndex((move) => move !== 'wait' && move !== 'crash s1');
    const moves = impossible < 0 ? wanted : wanted.slice(0, impossible);
    return { moves, history: moves, log: [], violation: moves.includes('crash s1') ? 's1 has lost it.' : undefined };
  },
};
const material = { hash: record.material, flaws: new Map([['c', { game }]]) } as unknown as Material;

const file = (moves: string[], cause = '', label = 'a.json'): AcceptedFile => ({
  kind: 'accepted',
  label,
  exam: bob,
  answers: [
    { moves, cause },
    { moves: [], cause: '' },
  ],
});
const rejected: RejectedFile = { kind: 'rejected', label: 'x.html', why: '', exams: [bob] };
const win = file(['crash s12'], 'Why.');
const mark = (...files: (AcceptedFile | RejectedFile)[]) => markAnswers(bob, files, record, material);

// ? is a mark that the examiner has to give.
test.each<[string, Parameters<typeof mark>, string, RegExp]>([
  ['a win', [win], '3 ? 0 0', /^$/],
  ['a blank file', [file([])], '0 0 0 0', /^$/],
  [
    "others' files",
    [
      { ...win, exam: ada },
      { ...rejected, exams: [ada] },
    ],
    '',
    /^$/,
  ],
  [
    "the key's run",
    [file(['wait', 'crash s1'])],
    '? 0 0 0',
    /^A run for flaw 1 does not win. Move 2 is not possible.$/,
  ],
  ["a neighbour's run", [file(['crash s11', 'crash s21'])], '? 0 0 0', /node numbers of ada.$/],
  [
    'a win and a loss',
    [win, file(['wait'], '', 'b.json')],
    '3 ? 0 0',
    /different answers: a.json, b.json.*still holds/,
  ],
  ['a copy', [win, win], '3 ? 0 0', /^2 files have the same answers/],
  ['a win and a rejected file', [win, rejected], '3 ? ? ?', /^x.html may be theirs, but does not count.$/],
  ['only a rejected file', [rejected], '', /download their work again/],
])('the marks for %s', (_, files, marks, remarks) => {
  const marked = mark(...files);
  expect(marked.flaws.flatMap(({ runMark = '?', causeMark = '?' }) => [runMark, causeMark]).join(' ')).toBe(marks);
  expect(marked.remarks.join(' ')).toMatch(remarks);
});

test("the examiner sees the student's node names", () => {
  expect(mark(win)).toMatchObject({
    version: 1,
    flaws: [{ flaw: { flaw: 's12 forgets.' }, runs: [{ outcome: 's12 has lost it.' }] }, {}],
  });
});

test('a flaw that the lab no longer has is left to the examiner', () => {
  const { flaws, remarks } = markAnswers(bob, [win], record, { ...material, hash: 'new', flaws: new Map() });
  expect(flaws[0]).toMatchObject({ runMark: undefined, runs: [{ isWon: false }] });
  expect(remarks.join()).toMatch(/no longer has this flaw.*has changed since/);
});

test('the hash changes only with a new run, a new cause or a rejected file', () => {
  const loss = file(['wait'], 'Why.');
  expect(mark(win, loss).hash).toBe(mark(loss, file([]), win, win).hash);
  const different = [[win], [loss], [file(['wait'], 'Because.')], [win, rejected]];
  expect(new Set(different.map((files) => mark(...files).hash)).size).toBe(different.length);
});

test('only ten runs are replayed, but all are kept', () => {
  const files = Array.from({ length: 11 }, (_, nth) => file(Array(nth + 1).fill('wait')));
  const outcomes = mark(...files).flaws[0]?.runs.map(({ outcome }) => outcome);
  expect(outcomes).toEqual([
    ...Array(10).fill(expect.stringContaining('still holds')),
    expect.stringContaining('assumed'),
  ]);
});
