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
import { withheldUntil } from './withheld.ts';

const opened = {
  assignment: assignmentNamed('00'),
  terms: { ...terms, zone: 0 },
  submissions: [{ id: 'ada' }, { id: 'bob', extension: afterDue(1) }, { id: 'di' }],
  adjustments: new Map([['di', [extension(afterDue(2)), submitted(afterDue(9))]]]),
} as unknown as OpenUploads;

const isWaitingAt = ({ clock }: Time, changes: Partial<OpenUploads> = {}) =>
  withheldUntil(new Date(clock), { ...opened, ...changes }) !== undefined;

test('reports wait until the end of the last late day of the last extension', () => {
  expect(isWaitingAt(afterDue(5, 0.99))).toBe(true);
  expect(isWaitingAt(afterDue(5, 1))).toBe(false);
});

test("the deadline passes on the course's clock", () => {
  expect(isWaitingAt(afterDue(5, 1), { terms: { ...terms, zone: -3_600_000 } })).toBe(true);
});

test('reports also wait for the other sections, but not for other labs', () => {
  const course = courseFileWith({ results: courseOf({}) });
  const rosters = {
    '00 ed': { assignment: '00', when: afterDue(7) },
    '01 ed': { assignment: '01', when: afterDue(30) },
  };
  writeRecords(course.results, { extensions: { files: {}, rosters, worksheets: {} } });
  expect(withheldUntil(new Date(0), { ...opened, course })).toBe(afterDue(10).clock);
});

test('a part that repeats the tests of an earlier one gets new seeds', () => {
  const later = assignmentNamed('00B', { parts: ['B'] });
  const all = [newSeeds(opened.assignment), newSeeds({ ...later, parts: ['A'] }), newSeeds(later)];
  expect(all.map((seeds) => seedIdOf(seeds, 'ada'))).toEqual(['everybody', 'everybody', 'everybody-00B']);
  // An earlier version could give each student their own seeds.
  expect(seedIdOf({ sameSeeds: false }, 'ada')).toBe('ada');
});

test('the derivation of a seed never changes, because recorded grades depend on it', () => {
  const digest = createHmac('sha256', 'The-Key').update('["lab","test","ada",7]').digest();
  expect(officialSeed(officialKeyOf(' The-Key\n', 'ADA'), 'lab', 'test', 7)).toBe(digest.readUInt32LE(0));
  expect(() => officialKeyOf('a\nb')).toThrow('The course key');
  expect(() => officialKeyOf('key', 'a\nb')).toThrow('The student id');
});
