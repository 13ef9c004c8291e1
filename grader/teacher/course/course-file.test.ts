import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { courseRoot } from '../../grading/loader/root.ts';
import { adjustments, courseWith } from '../class/gradebook/fake-class.fixture.ts';
import { releasedBy } from '../class/gradebook/released.ts';
import { type CourseFile, loadCourseFile, releasedOn } from './course-file.ts';
import { scheduleOf } from './schedule.ts';
import { today } from './time.ts';

const load = (text: string) => loadCourseFile(courseWith({ 'course.yaml': text })) as CourseFile;
const planOf = (hours: number) => readFileSync(join(courseRoot, `grader/docs/plans/${hours}-hours.yaml`), 'utf8');

test.each([40, 70, 85])('the plan for %i hours is valid, and has about that many', (hours) => {
  const stated = [...planOf(hours).matchAll(/- lab: \d+ +# (\d+) hour/g)].map(([, it]) => Number(it));
  const { assignments: labs, marks } = load(planOf(hours));
  expect(stated).toEqual(labs.map(({ lab, parts }, nth) => (parts ? stated[nth] : lab.hours)));
  expect(Math.abs(stated.reduce((a, b) => a + b) - hours)).toBeLessThanOrEqual(2);
  expect(labs.reduce((sum, { weight }) => sum + weight, 0)).toBe(60);
  expect(marks.reduce((sum, { weight }) => sum + weight, 0)).toBe(40);
});

test.each([40, 70, 85])('the plan for %i hours gives little weight to challenge exams and quizzes', (hours) => {
  const { marks } = load(planOf(hours));
  const weightsOf = (kind: string) => marks.filter(({ name }) => name.startsWith(kind)).map(({ weight }) => weight);
  expect(weightsOf('exam ').reduce((a, b) => a + b)).toBe(10);
  expect(Math.max(...weightsOf('quiz '))).toBeLessThanOrEqual(3);
  expect(weightsOf('final exam')).toEqual([Math.max(...weightsOf(''))]);
});

test('labs, solutions and chapters are released on their days, and students see the schedule', () => {
  const course = load(planOf(40));
  const numbersOn = (day: string) =>
    Object.values(releasedOn(day, course)).map((ids) => ids.map((it) => it.slice(0, 2)).join());
  expect(['2027-01-31', '2027-02-15', '2027-03-03', '2027-03-04'].map(numbersOn)).toEqual([
    ['', ''],
    ['00,01,05', ''],
    ['00,01,05,06', ''],
    ['00,01,05,06', '05'],
  ]);
  expect(course.chapters.get('05-raft-election')).toEqual({ release: '2027-02-15', answers: '2027-03-04' });
  expect(scheduleOf(course)).toMatch(/\| 01 .* \| A \| 3 % \| 2027-02-08 \| 2027-02-14 23:59 \|.*loses 10 %/s);
  expect(scheduleOf(course)).toContain('| exam 06 | 5 % |');
});

test.each([
  ['weight: 18', 'wieght: 18', 'course.yaml:27: There is no field "wieght". Did you mean "weight"?'],
  ['weight: 18', 'weight: 18%', '"weight" must be a number'],
  ['2027-02-28 23:59', '2027-02-30 23:59', 'course.yaml:29: "due" must be a date and time'],
  ['2027-02-28 23:59', '2027-02-14 23:59', 'course.yaml:29: Lab 05 is due before its release.'],
  ['solution: 2027-03-04', 'solution: 2027-03-03', 'accepts work until 2027-03-03, so its solution must be'],
  ['percentPerDay: 10', 'percentPerDay: 0.1', 'course.yaml:9: "percentPerDay" must be 0, or from 1 to 100.'],
  ['percentPerDay: 10', 'percentPerDay: 110', 'course.yaml:9: "percentPerDay" must be'],
  ['days: 3', 'days: 0\n  freeDays: 2', 'Nobody can use a free late day'],
  ['answers: 2027-03-04', 'answers: 2027-02-04', `"answers" is before the lab's release`],
  ['Distributed Systems', '" "', 'course.yaml:4: "title" must be a name'],
  ['Europe/Berlin', 'Berlin', 'course.yaml:6: There is no time zone "Berlin".'],
  ['lab: 05', 'lab: 05\n    parts: [B]', 'Part B builds on A.'],
  ['[A]', '[A, Z]', 'Lab 01 has no part "Z".'],
  ['lab: 05', 'lab: 04', 'Lab 06 continues lab 05, so list that first.'],
  ['lab: 01', 'lab: 0', 'Lab 00 is listed twice.'],
  ['lab: 01', 'lab: 42', 'There is no lab "42".'],
  ['chapter: 04', 'chapter: 42', 'There is no chapter "42".'],
])('"%s" changed to "%s" is refused', (from, to, words) => {
  expect(() => load(planOf(40).replace(from, to))).toThrow(words);
});

test('a title is optional, and becomes one line', () => {
  expect(load(planOf(40).replace(/^title:.*/m, '')).title).toBeUndefined();
  expect(load(planOf(40).replace(/^title:.*/m, 'title: |\n  CS 1\n  Spring')).title).toBe('CS 1 Spring');
});

test('a course file with the wrong extension is not ignored', () => {
  expect(() => loadCourseFile(courseWith({ 'course.yml': planOf(40) }))).toThrow('Rename course.yml');
});

test("a solution waits for the end of the day in the course's time zone, and for every extension", () => {
  expect(today('America/New_York', new Date('2027-04-01T03:59Z'))).toBe('2027-03-31');
  const root = courseWith({
    'course.yaml': planOf(40).replace('../results', '.'),
    'adjustments.csv': adjustments(
      '05,bob,extension,7 days,Ill',
      '05,cy,extension,1 day,Ill',
      '06,cy,extension,9 days,Ill',
    ),
  });
  const on = (day: string) => releasedBy(day, loadCourseFile(root) as CourseFile);
  expect(on('2027-03-10')).toMatchObject({ solutions: [], withheld: new Map([['05-raft-election', '2027-03-10']]) });
  expect(on('2027-03-11').solutions).toEqual(['05-raft-election']);
});

test.each([
  ['late: { percentPerDay: 10, days: 1, freeDays: 1 }', /after 1 day\.\n.* 1 free late day .* It is used .* does not/],
  ['late: { percentPerDay: 10, days: 2, freeDays: 2 }', /after 2 days\.\n.* 2 free late days .* They are .* do not/],
])('the schedule has the right singulars and plurals for %s', (late, words) => {
  expect(scheduleOf(load(`results: .\n${late}\nlabs: [{ lab: 00, weight: 1 }]`))).toMatch(words);
});

test.each([
  ['A', 'Only the part listed here counts, and its points'],
  ['A, B', 'Only the parts listed here count, and their points'],
])('the schedule has the right singulars and plurals for the parts %s', (parts, words) => {
  expect(scheduleOf(load(`results: .\nlabs: [{ lab: 01, parts: [${parts}], weight: 1 }]`))).toContain(words);
});
