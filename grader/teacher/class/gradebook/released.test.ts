import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { courseOf } from '#dev/tiny-course';
import { writeFile } from '../../../student/hand-in/files.ts';
import type { Assignment } from '../../course/assignments.ts';
import { DAY } from '../../course/time.ts';
import type { OpenUploads } from '../open-uploads.ts';
import type { Extension } from '../records/records.ts';
import { writeRecords } from '../records/store.ts';
import { allExtensions, noteExtensions, refuseLostExtensions, releasedBy } from './released.ts';
import { adjustmentsFile, afterDue, assignmentNamed, courseFileWith, labOf } from './work.fixture.ts';

const solution = '2027-03-14';
const lab = (name: string, changes: Partial<Assignment> = {}) => assignmentNamed(name, { solution, ...changes });
const extended = (assignment: string, days: number): Extension => ({ assignment, when: { after: days * DAY } });
const split = [lab('01A', { due: afterDue(-2).clock }), lab('01B')];
const sequel = lab('02', { lab: labOf('02-lab', { continues: { lab: '01-lab' } }) });

// The deadline is on 10 March, and work may be three days late.
test.each<[string, Assignment[], Extension[], Record<string, string>]>([
  ['its own lab', [lab('01'), lab('02')], [extended('01', 1)], { '01-lab': '2027-03-14' }],
  ['several students', [lab('01')], [extended('01', 5), extended('01', 2)], { '01-lab': '2027-03-18' }],
  ['a lab that it continues', [assignmentNamed('01'), sequel], [extended('01', 1)], { '02-lab': '2027-03-14' }],
  ['an earlier part', split, [extended('01A', 2)], {}],
  ['a lab that has since been split', split, [extended('01', 2)], { '01-lab': '2027-03-15' }],
  ['a part that has since been joined', [lab('01')], [extended('01A', 2)], { '01-lab': '2027-03-15' }],
])('a solution waits as long as an extension for %s lasts', (_, assignments, extensions, withheld) => {
  const course = courseFileWith({ results: courseOf({}), assignments });
  const planned = releasedBy(solution, course).solutions;
  writeRecords(course.results, { extensions: { files: { 'gone.csv': extensions }, rosters: {}, worksheets: {} } });
  const released = releasedBy(solution, course);
  expect(Object.fromEntries(released.withheld)).toEqual(withheld);
  expect(released.solutions).toEqual(planned.filter((id) => !(id in withheld)));
  expect(releasedBy('2027-03-19', course).solutions).toEqual(planned);
});

test("without a deadline, an extension counts from the solution's day, even before `class` has seen it", () => {
  const results = courseOf({ 'adjustments.csv': adjustmentsFile('0,ada,extension,2 days,Ill') });
  const course = courseFileWith({ results, assignments: [lab('00', { due: undefined })] });
  expect(['2027-03-19', '2027-03-20'].map((day) => releasedBy(day, course).solutions)).toEqual([[], ['00-warm-up']]);
});

test('a mistake in the adjustments holds back no lab before a solution is due', () => {
  const course = courseFileWith({ results: courseOf({ 'adjustments.csv': 'wrong' }), assignments: [lab('00')] });
  expect(releasedBy('2027-03-13', course)).toEqual({ labs: ['00-warm-up'], solutions: [], withheld: new Map() });
  expect(() => releasedBy(solution, course)).toThrow('The first line');
});

function openedWith(changes: object, ...lines: string[]) {
  const results = courseOf({ 'own.csv': adjustmentsFile(...lines) });
  const course = courseFileWith({ results });
  const opened = {
    course,
    assignment: lab('00'),
    out: results,
    adjustmentsFile: join(results, 'own.csv'),
    submissions: [],
    remembered: {},
    ...changes,
  } as unknown as OpenUploads;
  return { course, opened };
}

test('the extensions that `class` has seen outlast their files', () => {
  const submissions = [{ id: 'bob', extension: afterDue(1) }, { id: 'cy', extension: afterDue(3) }, { id: 'di' }];
  const { course, opened } = openedWith({ submissions }, '0,ada,extension,2 days,Ill', '0,di,excuse,,Ill');
  noteExtensions(opened);
  noteExtensions({ ...opened, submissions: [], roster: { shown: '', members: [], hasTermIds: true } });
  refuseLostExtensions(opened, course.results);
  refuseLostExtensions({ ...opened, adjustmentsFile: join(course.results, 'new.csv') }, course.results);
  rmSync(opened.adjustmentsFile);
  expect(allExtensions(course).map(({ when }) => when)).toEqual([afterDue(1), afterDue(3), { after: 2 * DAY }]);
  expect(() => refuseLostExtensions(opened, course.results)).toThrow(/^own.csv is gone.*\n {2}lab,.*,reason$/);
  for (const use of [noteExtensions, refuseLostExtensions])
    expect(() => use({ ...opened, course: undefined }, '')).not.toThrow();
});

test("a newer worksheet counts too, unless it is another assignment's", () => {
  const worksheet = (participant: number) =>
    [
      'Identifier,Status,Grade,Maximum,Changeable,Submitted,Graded',
      `Participant ${participant},No submission,,100.00,Yes,-,-`,
      `Participant ${participant + 1},"No submission - Extension granted until: Friday, 12 March 2027, 12:00 PM",` +
        ',100.00,Yes,-,-',
    ].join('\n');
  const roster = { sheet: { platform: 'moodle' }, members: [{ platformId: '1' }] };
  const { course, opened } = openedWith({ roster, remembered: { roster: 'downloads/old.csv' } });
  noteExtensions(opened);
  noteExtensions({ ...opened, roster: { shown: '', members: [], hasTermIds: true }, remembered: { roster: 'a.csv' } });
  expect(allExtensions(course)).toEqual([]);
  for (const first of [1, 11]) writeFile(join(course.results, `downloads/${first}.csv`), worksheet(first));
  expect(allExtensions(course)).toEqual([{ assignment: '00', when: afterDue(2) }]);
});
