import { join } from 'node:path';
import { expect, test } from 'vitest';
import { courseOf } from '#dev/tiny-course';
import { refusalOf, transcriptOf } from '#dev/transcript';
import type { OpenUploads } from '../open-uploads.ts';
import type { Recorded } from '../records/records.ts';
import { readRecords, writeRecords } from '../records/store.ts';
import type { Grade, Work } from './grade.ts';
import {
  historyAt,
  lossesBetween,
  recordedAt,
  recordGrades,
  recordPlaceIn,
  refuseLosses,
  wasRecordedAt,
} from './record.ts';
import { noteRevision, refuseLostRevisions } from './revisions.ts';
import { gradeWith, scoreOf, workOf } from './work.fixture.ts';

const ada = (cell: number | Grade['status'], grade: Partial<Grade> = {}, work: Partial<Work> = {}): Recorded => ({
  column: 'lab 00',
  work: workOf('ada', work),
  grade: gradeWith(cell, grade),
});
const nothing = { score: 'missing', upload: undefined } as const;
const overridden = (...overrides: string[]) => ({ isOverridden: true, overrides });
const withPoints = (to: number, ...lines: string[]) => ({ added: { to, lines } });
const timed = { times: [{ after: 1 }] };
const doubts = [
  { kind: 'guessed', text: 'Add this:', line: '00,ada,upload,x,REASON' },
  { kind: 'deadline', text: 'Is the deadline right?' },
] as const;

type Case = [title: string, before: Recorded, ...after: Recorded[]];

const accepted: Case[] = [
  ['more points', ada(80), ada(81)],
  ['a higher bonus', ada(80), ada(80, { bonus: 1 })],
  ['a decided grade', ada('pending'), ada(0)],
  ['a settled guess', ada('pending', {}, nothing), ada('missing', {}, nothing)],
  ['a student without work who leaves', ada('missing', {}, nothing)],
  ['an excuse', ada(80), ada('excused')],
  ['the same excuse', ada('excused'), ada('excused')],
  ['a first override', ada(80), ada(10, overridden('10'))],
  ['a further override', ada(80, overridden('5', '80')), ada(10, overridden('5', '80', '10'))],
  ['a corrected time', ada(80), ada(72, timed)],
  ['a new deduction', ada(80), ada(75, withPoints(80, '-5 ada'))],
  ['a further deduction', ada(82, withPoints(80, '2 ada')), ada(77, withPoints(80, '2 ada', '-5 ada'))],
  ['a deduction that replaces a smaller one', ada(78, withPoints(80, '-2 ada')), ada(75, withPoints(80, '-5 ada'))],
  ['a grade on the platform', ada(80), ada('pending', { doubts: [...doubts, { kind: 'byHand', text: '' }] })],
  ['a new id with the old one as an alias', ada(80), ada(80, {}, { id: 'a', aliases: ['ADA'], upload: 'a' })],
  ['a new id with the same upload', ada(80), ada(80, {}, { id: 'a' })],
  ['a newcomer with a similar id', ada(80), ada(10, {}, { id: 'ADA' }), ada(80)],
];

test.each<[string, Recorded[], Recorded[]]>([
  ['a deleted line that added points', [ada(85, withPoints(80, '5 ada'))], [ada(80)]],
  ['the same, with a corrected time', [ada(85, withPoints(80, '5 ada'))], [ada(80, timed)]],
  ['a changed line that added points', [ada(85, withPoints(80, '5 ada'))], [ada(82, withPoints(80, '2 ada'))]],
  ['a loss that comes with a new deduction', [ada(80)], [ada(70, withPoints(75, '-5 ada'))]],
  ['a lower bonus that comes with one', [ada(80, { bonus: 5 })], [ada(75, withPoints(80, '-5 ada'))]],
  ["another group's override", [ada(80, {}, { group: 'A' })], [ada(0, overridden('B 0'), { group: 'B' })]],
  ["another group's deduction", [ada(80, {}, { group: 'A' })], [ada(30, withPoints(80, '-50 B'), { group: 'B' })]],
])('%s is refused', (_, before, after) => expect(lossesBetween(before, after)).toHaveLength(1));

const refused: Case[] = [
  ['fewer points', ada(80), ada(79, { bonus: 5, doubts }, { score: scoreOf(79), upload: 'new.zip' })],
  ['a lower bonus', ada(80, { bonus: 5 }), ada(90, { bonus: 4 })],
  ['a student who is gone', ada(0)],
  ['an upload that is gone', ada(80, { bonus: 5 }), ada('missing', {}, nothing)],
  ['a pending student who is gone', ada('pending')],
  ['a pending upload that is now a guess', ada('pending'), ada('pending', { doubts }, { ...nothing, guesses: [] })],
  ['no result', ada(80), ada('pending', {}, { score: undefined })],
  ['versions', ada(80), ada('pending', { doubts }, { versions: [] })],
  [
    'a deleted excuse',
    ada('excused', { notes: ['Excused.', 'Hello.'] }, nothing),
    ada(90, { notes: ['Hello.', 'Late.'] }),
  ],
  ['a deleted override that uncovers another', ada(80, overridden('10', '80')), ada(10, overridden('10'))],
  ['a deleted time', ada(80, timed), ada(72)],
  ['a deleted extension', ada(80, timed), ada(72, timed)],
  ['a corrected time and a deleted override', ada(80, overridden('80')), ada(72, timed)],
  ['a corrected time and a deleted excuse', ada('excused'), ada(72, timed)],
  ['a corrected time and fewer points', ada(80), ada(9, timed, { score: scoreOf(10) })],
  ['a corrected time and no grade', ada(80), ada('pending', timed)],
  ['another student without an upload', ada(80, {}, nothing), ada(80, {}, { ...nothing, id: 'bob' })],
  ['another column', { ...ada(80), columnId: 'a' }, { ...ada(80), columnId: 'b' }],
];

test('a grade may rise, or fall through a new decision', () => {
  for (const [title, before, ...after] of accepted)
    expect(() => refuseLosses(lossesBetween([before], after)), title).not.toThrow();
});

test('any other loss is refused, with its cause', async () => {
  const transcript = transcriptOf(
    refused.map(([title, before, ...after]) => [
      title,
      [refusalOf(() => refuseLosses(lossesBetween([before], after)))],
    ]),
  );
  await expect(transcript).toMatchFileSnapshot('golden/losses.txt');
});

test('members of a group do not stand in for each other', () => {
  const partner = ada(80, {}, { id: 'bob' });
  expect(lossesBetween([ada(80), partner], [ada(80)])).toEqual([{ before: partner, after: undefined }]);
});

test('the history gains a revision for each run that changes a grade, and other records stay', () => {
  const place = recordPlaceIn(courseOf({}));
  const other = { ...place, file: 'other.csv' };
  recordGrades(other, [ada('excused')], { revisions: { a: 1 } });
  for (const cell of ['excused', 'excused', 'pending', 'pending', 90] as const) recordGrades(place, [ada(cell)]);
  expect(String(recordGrades(place, []).get('history.csv')).trimEnd().split('\r\n')).toEqual([
    '\ufeffrevision,name,id,column,before,after,why',
    '1,ADA,ada,lab 00,,excused,',
    '2,ADA,ada,lab 00,excused,pending,',
    '3,ADA,ada,lab 00,pending,90,',
    '4,ADA,ada,lab 00,90,unlisted,',
  ]);
  expect([recordedAt(other), readRecords(place.folder)?.revisions]).toEqual([[ada('excused')], { a: 1 }]);
  const renamed = ada(90, {}, { id: 'a', aliases: ['ada'] });
  expect([renamed, ada(91), ada(90, {}, { id: 'bob' })].filter(wasRecordedAt(place))).toEqual([renamed]);
});

test('a grade counts as recorded under a new id, although the history has only the old one', () => {
  const place = recordPlaceIn(courseOf({}));
  const renamed = ada(90, {}, { id: 'a' });
  for (const grade of [ada(90), renamed]) recordGrades(place, [grade]);
  expect(wasRecordedAt(place)(renamed)).toBe(true);
});

test("a student's history has only their own changes, oldest first, under any of their ids", () => {
  const place = recordPlaceIn(courseOf({}));
  const bob = ada(50, {}, { id: 'bob', upload: 'bob.zip' });
  const renamed = ada(72, { notes: ['Late.'] }, { id: 'A1', aliases: ['ada'] });
  for (const grade of [ada(80), renamed]) recordGrades(place, [grade, bob]);
  expect(historyAt(place, renamed.work)).toEqual([
    { column: 'lab 00', before: '', after: '80', why: '' },
    { column: 'lab 00', before: '80', after: '72', why: 'Late.' },
  ]);
});

test("a lab's history may not shrink, unless it is outside the course's results", () => {
  const root = courseOf({});
  const results = join(root, 'results');
  const opened = (path: string) => ({ course: { results }, out: join(root, path) }) as OpenUploads;
  const ignored = [opened('trial'), { ...opened('results/02'), course: undefined }];
  for (const lab of [opened('results/00'), opened('results/01'), ...ignored]) {
    refuseLostRevisions(lab, root);
    writeRecords(results, {});
    refuseLostRevisions(lab, root);
    recordGrades(recordPlaceIn(lab.out), [ada(80)]);
    noteRevision(lab);
    refuseLostRevisions(lab, root);
    writeRecords(lab.out, { ledgers: undefined });
  }
  expect(readRecords(results)?.revisions).toEqual({ '00': 1, '01': 1 });
  expect(() => refuseLostRevisions(opened('results/00'), root)).toThrow(/00 are gone.*Put it back.*--allow-lower/);
});
