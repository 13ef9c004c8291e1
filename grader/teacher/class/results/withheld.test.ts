/** Secret seeds, and the reports that would reveal them. */
import { createHmac } from 'node:crypto';
import { expect, test } from 'vitest';
import { courseOf } from '#dev/tiny-course';
import { officialKeyOf, officialSeed } from '../../../grading/judge/lab/official.ts';
import type { Time } from '../../course/time.ts';
import { afterDue, assignmentNamed, courseFileWith, extension, submitted, terms } from '../gradebook/work.fixture.ts';
import { newSeeds, seedIdOf } from '../grading/seeds.ts';
import type { OpenUploads } from '../open-uploads.ts';
import { writeRecords } from '../records/store.ts';
import { withheldAt } from './withheld.ts';

const opened = {
  assignment: assignmentNamed('00'),
  terms: { ...terms, zone: 0 },
  submissions: [
    { id: 'ada', team: 'ada' },
    { id: 'bob', team: 'bob', extension: afterDue(1) },
    { id: 'cy', team: 'bob' },
    { id: 'di', team: 'di' },
  ],
  adjustments: new Map([['di', [extension(afterDue(2)), submitted(afterDue(9))]]]),
} as unknown as OpenUploads;

const waitingAt = ({ clock }: Time, sameSeeds: boolean, changes: Partial<OpenUploads> = {}) =>
  [...withheldAt(new Date(clock), { ...opened, ...changes }, { sameSeeds }).keys()].join(' ');

test.each([
  [3, 0.99, 'ada bob cy di'],
  [3, 1, 'bob cy di'],
  [4, 1, 'di'],
  [5, 1, ''],
])(
  '%d days and %d minutes after the deadline, "%s" must wait, and so must all who share their seeds',
  (days, minutes, ids) => {
    expect(waitingAt(afterDue(days, minutes), false)).toBe(ids);
    expect(waitingAt(afterDue(days, minutes), true)).toBe(ids && 'ada bob cy di');
  },
);

test("the deadline passes on the course's clock", () => {
  expect(waitingAt(afterDue(5, 1), false, { terms: { ...terms, zone: -3_600_000 } })).toBe('di');
});

test('shared seeds also wait for the other sections, but not for other labs', () => {
  const course = courseFileWith({ results: courseOf({}) });
  const rosters = {
    '00 ed': { assignment: '00', when: afterDue(7) },
    '01 ed': { assignment: '01', when: afterDue(30) },
  };
  writeRecords(course.results, { extensions: { files: {}, rosters, worksheets: {} } });
  expect(withheldAt(new Date(0), { ...opened, course }, { sameSeeds: true }).get('ada')).toBe(afterDue(10).clock);
  expect(waitingAt(afterDue(6), false, { course })).toBe('');
});

test('a part that repeats the tests of an earlier one gets new seeds', () => {
  const later = assignmentNamed('00B', { parts: ['B'] });
  const all = [
    newSeeds(opened.assignment),
    newSeeds({ ...later, parts: ['A'] }),
    newSeeds(later),
    newSeeds(later, false),
  ];
  expect(all.map((seeds) => seedIdOf(seeds, 'ada'))).toEqual(['everybody', 'everybody', 'everybody-00B', 'ada']);
});

test('the derivation of a seed never changes, because recorded grades depend on it', () => {
  const digest = createHmac('sha256', 'The-Key').update('["lab","test","ada",7]').digest();
  expect(officialSeed(officialKeyOf(' The-Key\n', 'ADA'), 'lab', 'test', 7)).toBe(digest.readUInt32LE(0));
  expect(() => officialKeyOf('a\nb')).toThrow('The course key');
  expect(() => officialKeyOf('key', 'a\nb')).toThrow('The student id');
});
