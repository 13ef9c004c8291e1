import { expect, test } from 'vitest';
import type { History } from '../../../web/exam/attempts.ts';
import type { AcceptedFile, RejectedFile } from './hand-ins.ts';
import { markAnswers } from './mark-answers.ts';
import type { Material } from './open-exam.ts';
import { ada, bob, cy, record } from './record.fixture.ts';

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
/** Its student has tried these moves for the first flaw. */
const tried = (history: History, moves: string[] = []): AcceptedFile => ({
  ...file([]),
  answers: [
    { moves, cause: '', history },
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
  ['an attempt without a win', [tried(['wait'])], '? 0 0 0', /^$/],
  ['an attempt and a loss', [tried(['wait'], ['wait'])], '? 0 0 0', /still holds/],
  ['a history without a move', [tried([0])], '0 0 0 0', /^$/],
  ['a run with their own node numbers', [file(['crash s12', 'crash s22'])], '3 0 0 0', /^$/],
  ["an attempt with a neighbour's moves", [tried(['crash s11', 0, 'crash s21'])], '? 0 0 0', /node numbers of ada.$/],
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

test('a run that was not replayed earns no mark, and does not become a 0', () => {
  const losses = Array.from({ length: 10 }, (_, nth) => file(Array(nth + 1).fill('wait')));
  expect(mark(...losses, win).flaws[0]).toMatchObject({ runMark: undefined });
});

test('new attempts change the hash only until there is a run', () => {
  const early = ['wait'];
  const later = ['wait', 'wait'];
  expect(mark(tried(early)).hash).not.toBe(mark(tried(later)).hash);
  expect(mark(tried(early), tried(later)).hash).toBe(mark(tried(later)).hash);
  expect(mark(tried(early, ['crash s12'])).hash).toBe(mark(tried(later, ['crash s12'])).hash);
});

test('the examiner sees every history, except one that is only the start of another', () => {
  const longest = ['wait', 0, 'wait', 'wait'];
  const other = ['wait', 'wait', 'wait'];
  const files = [['wait'], other, longest, ['wait', 0], longest].map((history) => tried(history));
  expect(mark(...files).flaws[0]?.histories).toEqual([longest, other]);
});

test('the examiner sees each different cause once, with its file', () => {
  const { flaws } = mark(win, win, file([], '', 'b.json'), file([], 'Because.', 'c.json'));
  expect(flaws[0]?.causes).toEqual([
    { label: 'a.json', cause: 'Why.' },
    { label: 'c.json', cause: 'Because.' },
  ]);
});

test('feedback goes to the last of their files that came from a platform', () => {
  const uploaded = (name: string): AcceptedFile => ({ ...win, returned: { platform: 'moodle', name } });
  expect(mark(uploaded('first'), uploaded('second'), win).returned?.name).toBe('second');
  expect(mark(win).returned).toBeUndefined();
});

test("a file with a neighbour's moves is remarked on for both students, and for nobody else", () => {
  const copied = tried(['crash s11', 'crash s21']);
  const remark = 'a.json, from Sam (bob), has moves with the node numbers of ada.';
  const remarks = [ada, bob, cy].map((exam) => markAnswers(exam, [copied], record, material).remarks);
  expect(remarks).toEqual([[remark], [remark], []]);
});

test.each<[string, Pick<RejectedFile, 'exams' | 'mentioned'>, string[]]>([
  ['may be from either of two students', { exams: [ada, bob] }, ['ada', 'bob']],
  ['is from one student and mentions another', { exams: [bob], mentioned: [cy] }, ['bob', 'cy']],
  ['is from nobody but mentions a student', { exams: [], mentioned: [cy] }, ['cy']],
  ['connects no students', { exams: [bob], mentioned: [] }, []],
])('a rejected file that %s is explained to those whom it concerns', (_, whose, ids) => {
  const files = [{ ...rejected, why: 'It is damaged.', ...whose }];
  const told = record.exams.filter((exam) =>
    markAnswers(exam, files, record, material).remarks.includes('x.html concerns them. It is damaged.'),
  );
  expect(told.map(({ id }) => id)).toEqual(ids);
});

test('a rejected file that mentions a student does not keep their blank answers from getting 0', () => {
  const { flaws } = mark(file([]), { ...rejected, exams: [ada], mentioned: [bob] });
  expect(flaws).toMatchObject(Array(2).fill({ runMark: 0, causeMark: 0 }));
});
