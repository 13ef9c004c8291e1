/** One student's grade. `grade.test.ts` follows it through the commands. */
import { expect, test } from 'vitest';
import { transcriptOf } from '#dev/transcript';
import type { Adjustment } from './adjustments.ts';
import { decisionOf, gradeCell, gradeOf, isShownAs, rounded, type Work } from './grade.ts';
import type { Terms } from './lateness.ts';
import {
  adjustmentOf,
  afterDue,
  comment,
  excuse,
  gradeWith,
  override,
  scoreOf,
  submitted,
  terms,
  workOf,
} from './work.fixture.ts';

const nothing = { score: 'missing', upload: undefined } as const;
const twoDaysLate = { submitted: afterDue(2), score: scoreOf(80, 10) };
const guesses = [{ path: 'other.zip', why: 'Only the name fits.' }];
const versions = [
  { path: 'old', points: '?' },
  { path: 'new', points: '80' },
];
const byHand = (grade: string, decision = '') => ({ byHand: { grade, maximum: 20, decision } });
const oneFreeDay = { freeDays: { least: 1, most: 1, waitsFor: [] } };
const unknownFreeDays = { freeDays: { least: 0, most: 2, waitsFor: ['01', '02'] } };
const plus = (points: number, student = 'ada') => ({ ...adjustmentOf({ kind: 'points', points }), student });
const onTime = submitted({ after: 0 });

/** `expected`: the grade and its bonus, followed by the kinds of its doubts. */
const cases: [title: string, expected: string, work: Partial<Work>, own?: Adjustment[], terms?: Partial<Terms>][] = [
  ['work with a comment', '80+0', {}, [comment]],
  ['some parts of a lab', '50+7', { score: scoreOf(35, 7, 70) }],
  ['late work', '64+8', twoDaysLate],
  ['late work that the platform calls on time', '64+8 deadline', { ...twoDaysLate, isLate: false }],
  ['points on top of a late penalty', '66.5+8', twoDaysLate, [plus(5, '*'), plus(-2.5)]],
  ['too many points', '100+0', {}, [plus(30)]],
  ['too few points', '0+0', {}, [plus(-90)]],
  ['points and an override', '90+0 unused', {}, [plus(1, '*'), plus(5), override(90)]],
  ['points without work', 'missing+0 missing unused', nothing, [plus(1, '*'), plus(5)]],
  ['work without a result', 'pending+0', { score: undefined }],
  ['an excuse', 'excused+0', twoDaysLate, [onTime, override(5), excuse, comment]],
  ['an override', '90+9', twoDaysLate, [excuse, override(90)], oneFreeDay],
  ['an override with a bonus', '80+3', {}, [override(80, 3)]],
  ['an override without a time', '90+10 deadline', { isLate: true, score: scoreOf(80, 10) }, [override(90)]],
  ['an override without a time or a bonus', '90+0', { isLate: true }, [override(90)]],
  ['an override with unknown free late days', '90+10 deadline', twoDaysLate, [override(90)], unknownFreeDays],
  ['the same with a bonus', '90+3', twoDaysLate, [override(90, 3)], unknownFreeDays],
  ['a lower override', '33.33+0 overridden', {}, [override(100 / 3)]],
  ['an override without work', '5+0', nothing, [override(5)]],
  ["somebody's upload", 'pending+0 unconfirmed', { unconfirmed: 'It may belong to Bob.' }, [override(90)]],
  ['a chosen upload', '80+0', {}, [adjustmentOf({ kind: 'upload', path: 'ada.zip' })]],
  ['only a guess', 'pending+0 guessed guessed guessed', { ...nothing, guesses }],
  ['work and a guess', '80+0 guessed guessed', { guesses }],
  ['no points and a guess', 'pending+0 guessed guessed', { guesses, score: scoreOf(0) }],
  ['no result and a guess', 'pending+0 guessed guessed', { guesses, score: undefined }],
  ['versions and a guess', 'pending+0 guessed versions versions', { guesses, versions }],
  ['an unclaimed upload', 'pending+0 unclaimed unclaimed unclaimed', { ...nothing, unclaimed: ['a'] }],
  [
    'many unclaimed uploads',
    'pending+0 unclaimed unclaimed unclaimed',
    { ...nothing, unclaimed: ['a', 'b', 'c', 'd'] },
  ],
  [
    'an upload with a similar name',
    'pending+0 closest closest closest',
    { ...nothing, unclaimed: ['a'], closest: ['a'] },
  ],
  [
    'the same among others',
    'pending+0 closest closest closest closest',
    { ...nothing, unclaimed: ['a', 'b'], closest: ['a'] },
  ],
  ['nothing, despite an extension', 'missing+0 missing', { ...nothing, extension: afterDue(1) }],
  ['an empty draft', 'missing+0 missing', { ...nothing, isDraft: true, submitted: afterDue(1) }],
  ['a time without files', 'pending+0 absent', { ...nothing, submitted: afterDue(1) }],
  ['a draft', 'pending+0 draft', { isDraft: true }],
  ['a late draft', 'pending+0 draft', { ...twoDaysLate, isDraft: true }],
  ['a draft that the course accepts', '80+0', { isDraft: true }, [], { acceptsDrafts: true }],
  ['a draft that the teacher accepts', '80+0', { isDraft: true }, [onTime]],
  ['"late" in a name', 'pending+0 untimed', { mayBeLate: true }],
  ['"late" in a name, without a policy', '80+0 deadline', { mayBeLate: true }, [], { late: undefined }],
  ['late work without a time', 'pending+0 untimed', { isLate: true }],
  ['work that is newer than the roster', 'pending+0 untimed', { isUnsubmitted: true }],
  ['a further upload', 'pending+0 untimed untimed', { isAdded: true, staleTimes: [{ after: 0 }] }, [onTime]],
  ['unknown free late days', 'pending+0 freeDays', twoDaysLate, [], unknownFreeDays],
  ['the same grade on the platform', '80+0', byHand('16,00')],
  ['another grade on the platform', 'pending+0 byHand', { ...byHand('17,5'), score: scoreOf(80, 5) }],
  ['an excuse on the platform', 'pending+0 missing byHand', { ...nothing, ...byHand('EX') }],
  ["an override after the platform's grade", '90+0 replaced', byHand('17'), [override(90)]],
  ["an override before the platform's grade", 'pending+0 byHand', byHand('17', '90'), [override(90)]],
  ["an override deleted after the platform's grade", '80+0 replaced', byHand('17', '90')],
  ["an excuse after the platform's grade", 'excused+0', byHand('17'), [excuse]],
];

const gradeFor = (work: Partial<Work>, own: Adjustment[] = [], changes: Partial<Terms> = {}) =>
  gradeOf(workOf('ada', work), { ...terms, ...changes }, own);

test('work gets points only when nothing is left for a person to decide', () => {
  for (const [title, expected, ...given] of cases) {
    const grade = gradeFor(...given);
    expect([`${gradeCell(grade)}+${grade.bonus}`, ...grade.doubts.map(({ kind }) => kind)].join(' '), title).toBe(
      expected,
    );
  }
  expect(gradeCell(undefined)).toBe('unlisted');
});

test('the student gets every reason, and the teacher gets the line that settles each doubt', async () => {
  const transcript = transcriptOf(
    cases.map(([title, , ...given]) => {
      const { notes, doubts } = gradeFor(...given);
      return [title, [...notes, ...doubts.flatMap(({ text, line }) => [`? ${text}`, ...(line ? [`  ${line}`] : [])])]];
    }),
  );
  await expect(transcript).toMatchFileSnapshot('golden/grades.txt');
});

test('under an override, the notes mention the penalty exactly if it reduces the bonus', () => {
  for (const days of [0, 1, 2, 9])
    for (const earned of [0, 10])
      for (const set of [undefined, 0, 3]) {
        const work = { submitted: afterDue(days), score: scoreOf(80, earned) };
        const { bonus, notes } = gradeFor(work, [override(90, set)], oneFreeDay);
        expect(/costs \d+ %.*only to the bonus/.test(notes.join(' '))).toBe(bonus < (set ?? earned));
        expect(notes.filter((it) => it.includes('uses 1 free late day'))).toHaveLength(
          days === 1 || days === 2 ? 1 : 0,
        );
      }
});

test('a student with an upload keeps its grade, and the teacher hears of a stray upload with their name', () => {
  const linesFor = (work: Partial<Work>, own: Adjustment[] = []) =>
    gradeFor(work, own).doubts.map(({ kind, line }) => `${kind}: ${line}`);
  const closest = ['other.zip', 'adda.zip'];
  expect(gradeFor({ closest })).toMatchObject({
    points: 80,
    doubts: [
      { text: expect.stringMatching(/^No name on the roster is closer to other.zip.*To count it instead/) },
      { text: expect.stringContaining('closer to adda.zip') },
      { text: expect.stringMatching(/^To keep ada.zip,/) },
    ],
  });
  expect(linesFor({ closest })).toEqual([
    'another: 00,ada,upload,other.zip,REASON',
    'another: 00,ada,upload,adda.zip,REASON',
    'another: 00,ada,upload,ada.zip,REASON',
  ]);
  // Each upload is offered only once.
  expect(linesFor({ closest, guesses: [...guesses, { path: 'third.zip', why: '' }] })).toEqual([
    'guessed: 00,ada,upload,other.zip,REASON',
    'guessed: 00,ada,upload,third.zip,REASON',
    'another: 00,ada,upload,adda.zip,REASON',
    'guessed: 00,ada,upload,ada.zip,REASON',
  ]);
  expect(linesFor({ closest }, [adjustmentOf({ kind: 'upload', path: 'ada.zip' })])).toEqual([]);
});

test("unused points are reported only if they are the student's own", () => {
  const forAll = { ...plus(1, '*'), place: 'a.csv:3' };
  expect(gradeFor({}, [forAll, excuse]).doubts).toEqual([]);
  expect(gradeFor({}, [forAll, plus(5), excuse]).doubts).toEqual([
    { kind: 'unused', text: 'The points at a.csv:2 do not count, because the excuse is final.' },
  ]);
});

test('a grade with added points has each line, and the grade without them', () => {
  expect(gradeFor(twoDaysLate, [plus(5, '*'), plus(-2.5)]).added).toEqual({
    to: 64,
    lines: ['5 * Agreed', '-2.5 ada Agreed'],
  });
});

test('an excuse returns the free late days, but an override does not', () => {
  const daysUsed = (work: Partial<Work>, changes: Partial<Terms>) =>
    [[], [override(90)], [excuse]].map((own) => gradeFor(work, own, changes).freeDays);
  expect(daysUsed(twoDaysLate, oneFreeDay)).toEqual([1, 1, 0]);
  expect(daysUsed(twoDaysLate, unknownFreeDays)).toEqual([undefined, undefined, 0]);
  expect(daysUsed({ isLate: true }, oneFreeDay)).toEqual([undefined, 0, 0]);
});

test('a grade has the decisions behind it, so that the records can recognise a new one', () => {
  const own = [excuse, onTime, override(90, 2), comment];
  expect(gradeFor({})).toEqual(gradeWith(80));
  expect(gradeFor({}, own)).toMatchObject({ isOverridden: true, overrides: ['ada 90 + 2'], times: [{ after: 0 }] });
  expect(decisionOf(own)).toBe('excuse,90');
});

test('halves round up, and a platform may show fewer decimals', () => {
  expect([1.005, 1.004].map(rounded)).toEqual([1.01, 1]);
  const fitting = ['74', '74.3', '74,4', '74.35', '74.35400'];
  expect([...fitting, '75', '74.2', '74.36', 'EX'].filter((shown) => isShownAs(74.35, shown))).toEqual(fitting);
});
