/** What a course file means, with made-up labs. `course-file.test.ts` reads the plans that come with the kit. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { courseOf, manifest } from '#dev/tiny-course';
import { refusalOf, transcriptOf } from '#dev/transcript';
import type { Manifest } from '../../grading/course/manifest.ts';
import { assignmentOf, testedParts } from './assignments.ts';
import { loadCourseFile, partsIn, releasedOn } from './course-file.ts';
import { checkDate, farFrom } from './period.ts';
import { GAP_MAX } from './time.ts';

const labFile = (id: string, changes: object = {}) => ({
  [`labs/${id}/lab.json`]: JSON.stringify({ ...manifest, id, order: Number(id.slice(0, 2)), lecture: id, ...changes }),
  [`lectures/${id}/notes.md`]: '',
});
const files = {
  ...labFile('02-other'),
  ...labFile('03-tiny'),
  ...labFile('04-next', { continues: { lab: '03-tiny', files: ['one.ts'] } }),
  'lectures/index.md': '',
};

/** Each lab is written as "3; parts: [A]", and each of its fields gets a line. */
function load(labs: string[], rest = '') {
  const entries = labs.map((lab) => `- weight: 1.5\n  lab: ${lab.replaceAll('; ', '\n  ')}`);
  const root = courseOf({ ...files, 'course.yaml': ['results: out', 'labs:', ...entries, rest].join('\n') });
  return { root, ...(loadCourseFile(root) ?? expect.unreachable()) };
}

const split = [
  '3; parts: [a]; release: 2027-03-02; due: 2027-03-10 12:00; solution: 2027-03-22; answers: 2027-03-25',
  '3; parts: [C, B]; release: 2027-03-01; due: 2027-03-10 12:00; solution: 2027-03-21; answers: 2027-03-01',
  '2; parts: [B, A]; due: 2027-03-05 12:00; solution: 2027-03-06',
];

test('a split lab is released on its first day, and its solution and answers on their last', () => {
  const course = load(split);
  expect(course.assignments).toMatchObject([
    { name: '02', parts: ['A', 'B'], weight: 1.5, release: undefined },
    { name: '03A', parts: ['A'], due: Date.UTC(2027, 2, 10, 12), dueLine: 7 },
    { name: '03BC', parts: ['B', 'C'] },
  ]);
  expect(course.chapters.get('03-tiny')).toEqual({ release: '2027-03-01', answers: '2027-03-25' });
  expect(course.chapters.get('02-other')).toStrictEqual({});
  expect(partsIn(course)).toEqual({ parts: { '02-other': ['A', 'B'] } });
  expect(course.assignments.map((it) => testedParts(it)?.join(''))).toEqual(['AB', 'A', 'ABC']);
  const both = ['02-other', '03-tiny'];
  expect(['02-28', '03-01', '03-21', '03-22'].map((day) => releasedOn(`2027-${day}`, course))).toEqual([
    { labs: ['02-other'], solutions: [] },
    { labs: both, solutions: [] },
    { labs: both, solutions: ['02-other'] },
    { labs: both, solutions: both },
  ]);
});

test('a command names exactly one assignment', () => {
  const lab = manifest as Manifest;
  const course = load(split);
  expect(assignmentOf(lab, course, 'c').name).toBe('03BC');
  expect(assignmentOf(lab, undefined)).toEqual({ name: '03', lab, weight: 1 });
  for (const part of [undefined, 'AB'])
    expect(() => assignmentOf(lab, course, part)).toThrow('split into 03A, 03BC. Choose one, as in --part A.');
  expect(() => assignmentOf(lab, undefined, 'A')).toThrow(/single assignment.*once for each/);
  expect(() => assignmentOf(lab, { assignments: [] })).toThrow('is not in course.yaml');
});

test('the optional fields have cautious defaults', () => {
  const course = load(['3', '4']);
  expect(course).toMatchObject({
    earlier: [],
    marks: [],
    acceptsDrafts: false,
    period: undefined,
    contents: undefined,
  });
  expect([course.assignments[0]?.parts, releasedOn('2999-01-01', course).solutions]).toEqual([undefined, []]);
  expect(partsIn(loadCourseFile(courseOf({})))).toEqual({});
});

test("paths start at the course, and times are on the course's clock", () => {
  const rest = `roster: r.csv
earlier: [old]
timeZone: Asia/Tokyo
drafts: accept
marks: [{ name: quiz 03, weight: 2, file: q.csv, outOf: 8 }, { name: 03 exam, weight: 3, file: e.csv }]
contents: [3, 2]
chapters: [{ chapter: 3, answers: 2027-04-01 }, { chapter: 2, release: 2027-02-01, answers: 2027-02-01 }]`;
  const { root, ...course } = load(['3; release: 2027-03-01; due: 2027-03-10T12:00Z'], rest);
  expect(course).toMatchObject({
    results: join(root, 'out'),
    roster: join(root, 'r.csv'),
    earlier: [join(root, 'old')],
    acceptsDrafts: true,
    assignments: [{ due: Date.UTC(2027, 2, 10, 21) }],
    marks: [{ weight: 2, file: join(root, 'q.csv'), outOf: 8 }, { outOf: undefined }],
    contents: ['03-tiny', '02-other'],
  });
  expect(course.chapters.get('03-tiny')).toEqual({ release: '2027-03-01', answers: '2027-04-01' });
  expect(() => checkDate('2028-03-01', course.period)).toThrow('(2027-02-01 to 2027-04-01)');
  expect(() => checkDate('2027-05-01', course.period)).not.toThrow();
  expect(() => checkDate('2099-01-01', undefined)).not.toThrow();
  const isFar = (clock: number) => farFrom({ first: 0, last: 0 }, clock) !== undefined;
  expect([-GAP_MAX - 1, -GAP_MAX, GAP_MAX, GAP_MAX + 1].map(isFar)).toEqual([true, false, false, true]);
});

test('each mistake is reported at its line', async () => {
  const marks = ['Name', 'id', 'total', 'bonus', 'notes', '03', 'lab 03AB', 'Quiz', 'quiz', 'exam, outOf: 0'];
  const cases: [title: string, ...Parameters<typeof load>][] = [
    ['labs', ['9', '2; points: {}', '4', '2; points: {}']],
    ['parts', ['2; parts: [A, Z]', '2; parts: [A, B]', '3; parts: [C]']],
    [
      'before the release',
      [
        '2',
        '3; parts: [A]; release: 2027-03-09',
        '3; parts: [B]; due: 2027-03-01; solution: 2027-03-08; answers: 2027-03-08',
      ],
    ],
    ['a solution without a deadline', ['3; parts: [A]; solution: 2027-03-08', '3; parts: [B]', '2']],
    [
      'early solutions',
      ['3; due: 2027-03-09; solution: 2027-03-11', '4; solution: 2027-03-11'],
      'late: { percentPerDay: 10, days: 2 }',
    ],
    [
      'deadlines out of order',
      ['2', '3; parts: [A]; due: 2027-03-09', '3; parts: [B]; due: 2027-03-08', '4; due: 2027-03-08'],
    ],
    ['wrong years', ['3; due: 2027-03-09; release: 2026-03-01; solution: 2028-03-20', '2; due: 2027-03-09']],
    ['an offset', ['3; due: 2027-03-09T12:00Z']],
    ['a time zone', ['3'], 'timeZone: Berlin'],
    ['marks', ['3'], `marks:${marks.map((name) => `\n- { weight: 1, file: a, name: ${name} }`).join('')}`],
    [
      'chapters',
      ['3'],
      'contents: [3, 3, 8, 8]\nchapters:\n- chapter: 9\n  release: 2027-03-02\n  answers: 2027-03-01',
    ],
  ];
  const refusals = cases.map(([title, ...given]) => [title, [refusalOf(() => load(...given))]] as const);
  await expect(transcriptOf(refusals)).toMatchFileSnapshot('golden/mistakes.txt');
});
