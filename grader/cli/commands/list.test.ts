import { expect, test, vi } from 'vitest';
import { courseOf } from '#dev/tiny-course';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { recordPath, withParts } from '../../grading/loader/student-copy.ts';
import { courseWith } from '../../teacher/class/gradebook/fake-class.fixture.ts';
import { fakeContext, sampleCourse, sampleManifest } from '../fakes.fixture.ts';
import { list } from './list.ts';

test.each([
  [{}, / {2}about \d+ hours\n/],
  [{ [sampleManifest.id]: ['A'] }, / {2}whole lab: about \d+ hours\n/],
])('the hours are not passed off as those of the assigned parts: %j', async (parts, hours) => {
  const root = courseOf({ [recordPath]: JSON.stringify({ labs: [], solutions: [], suites: {}, files: {}, parts }) });
  const context = fakeContext({ course: async () => ({ ...sampleCourse, root }) });
  const out = vi.spyOn(context.terminal, 'out');
  await list(context);
  expect(out).toHaveBeenCalledWith(expect.stringMatching(hours));
});

const clocks = loadManifest('01-lamport-clock');

async function listed(root: string, { isStudentCopy = false, labs = [clocks] } = {}): Promise<string> {
  const course = async () => ({ ...sampleCourse, root, labs: async () => labs });
  const context = fakeContext({ isStudentCopy, course });
  await list(context);
  return context.terminal.printed;
}

const studentCopyWith = (fields: object) =>
  courseOf({ [recordPath]: JSON.stringify({ labs: [], solutions: [], suites: {}, files: {}, ...fields }) });

test("a teacher sees the course file's title, and each deadline under its lab, earliest first", async () => {
  const root = courseWith({
    'course.yaml': `title: CS 1
results: .
timeZone: Europe/Berlin
labs:
  - { lab: 00, weight: 1, due: 2027-02-07 11:00Z }
  - { lab: 01, parts: [A, B], weight: 1, due: 2027-02-14 }
  - { lab: 01, parts: [C], weight: 1, due: 2027-02-28 }
  - { lab: 02, weight: 1 }
  - { lab: 09, parts: [A], weight: 1, due: 2027-03-14 }
  - { lab: 09, parts: [B], weight: 1, due: 2027-03-07 }`,
  });
  const ids = ['00-warm-up', clocks.id, '02-two-phase-commit', '09-mapreduce-gfs-bigtable'];
  const printed = await listed(root, { labs: ids.map((id) => loadManifest(id)) });
  expect(printed).toMatch(/^CS 1\n\n00 /);
  expect(printed.match(/^\d\d|^.*\bdue .*/gim)).toEqual([
    '00',
    '    Due 2027-02-07 12:00 (Europe/Berlin time)',
    '01',
    '    Parts A, B due 2027-02-14 23:59 (Europe/Berlin time)',
    '    Part C due 2027-02-28 23:59 (Europe/Berlin time)',
    '02',
    '09',
    '    Part B due 2027-03-07 23:59 (Europe/Berlin time)',
    '    Part A due 2027-03-14 23:59 (Europe/Berlin time)',
  ]);
});

test('a student sees what the copy records, and a long title is wrapped', async () => {
  const deadlines = [{ lab: clocks.id, parts: ['A'], due: '2027-02-14 23:59' }];
  const root = studentCopyWith({ overview: { title: `${'Long '.repeat(16)}title`, deadlines } });
  const printed = await listed(root, { isStudentCopy: true, labs: [withParts(clocks, ['A'])] });
  expect(printed).toMatch(/^Long .*Long\ntitle\n\n01 .*\n.*\n {4}Due 2027-02-14 23:59\n/);
});

test('a copy from version 1.0 has neither a title nor deadlines', async () => {
  const printed = await listed(studentCopyWith({}), { isStudentCopy: true });
  expect(printed).toMatch(/^01 /);
  expect(printed).not.toMatch(/due/i);
});
