import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { courseOf } from '#dev/tiny-course';
import type { Assignment } from '../../course/assignments.ts';
import { writeRecords } from '../records/store.ts';
import type { Adjustment } from './adjustments.ts';
import { gradeCell, type Work } from './grade.ts';
import { addGrades, freeDaysIn, peopleIn } from './people.ts';
import { saveClass } from './saved.fixture.ts';
import type { SavedClass } from './saved.ts';
import { afterDue, assignmentNamed, courseFileWith, excuse, late, workOf } from './work.fixture.ts';

const classOf = (assignment: Assignment, works: readonly Work[], adjustments: Adjustment[] = []): SavedClass => ({
  assignment,
  lab: assignment.lab.id,
  parts: undefined,
  hasTermIds: true,
  students: works.map((work) => ({ work, told: '' })),
  terms: { ...assignment, late },
  adjustments,
  adjustmentsFile: '',
  out: '',
  inputs: [],
});

// Each student is an id, followed by aliases.
test.each([
  [
    ['Ada', 'ada'],
    ['ada', 'Ada'],
    ['Ada Ada', 'ada ada'],
  ],
  [['Ada', 'bob ada'], ['ADA'], ['Ada ADA', 'bob']],
  [['old 7'], ['new 7'], ['old new']],
  [['Zoë'], ['Zoe\u0308'], ['Zoë Zoe\u0308']],
  [['a 7'], ['a', 'b 7'], ['a a', 'b']],
  [['a 7', 'b 7'], ['c 7'], ['a', 'b', 'c']],
  [['a 7'], ['b 7', 'c 7'], ['a', 'b', 'c']],
])('the classes %j and %j have the people %j', (first, second, expected) => {
  const classes = [first, second].map((students, nth) => {
    const works = students.map((it) => it.split(' ')).map(([id = '', ...aliases]) => workOf(id, { aliases }));
    return classOf(assignmentNamed(`0${nth}`), works);
  });
  const people = peopleIn(classes);
  expect(people.map(({ works }) => [...works.values()].map(({ id }) => id).join(' '))).toEqual(expected);
  for (const { latest, works } of people) expect(latest).toBe([...works.values()].at(-1));
});

test('participant numbers never join two labs', () => {
  const numbered = { ...classOf(assignmentNamed('00'), [workOf('1')]), hasTermIds: false };
  expect(peopleIn([numbered])).toHaveLength(1);
  expect(() => peopleIn([numbered, classOf(assignmentNamed('01'), [])])).toThrow(/participant numbers.*--roster/);
});

test('a late joiner gets no 0 for an earlier lab, and can be excused from it', () => {
  const works = [workOf('cy', { score: 'missing' }), workOf('stranger', { isEnrolled: false }), workOf('di')];
  const excuses = ['ada', 'stranger', 'di'].map((student) => ({ ...excuse, student }));
  const classes = [
    classOf(assignmentNamed('00'), works, excuses),
    classOf(assignmentNamed('01'), [workOf('ada'), workOf('bob')]),
  ];
  const people = peopleIn(classes);
  for (const course of [undefined, courseFileWith({ late: undefined })]) addGrades(people, classes, course);
  expect(people.map(({ latest, grades }) => `${latest.id} ${gradeCell(grades.get('00'))}`)).toEqual([
    'cy missing',
    'di excused',
    'ada excused',
    'bob unlisted',
  ]);
});

test("a late joiner's adjustment does not go to a namesake", () => {
  const classes = [
    classOf(assignmentNamed('00'), [workOf('a', { name: 'Sam' })], [{ ...excuse, student: 'Sam' }]),
    classOf(assignmentNamed('01'), [workOf('b', { name: 'Sam' })]),
  ];
  expect(() => addGrades(peopleIn(classes), classes, undefined)).toThrow('could be a or b');
});

describe('free late days', () => {
  const budget = { ...late, freeDays: 5 };
  const dueOn = (name: string, day: number) => assignmentNamed(name, { due: afterDue(day).clock });

  test('are known only as a range while an earlier lab is undecided', () => {
    const results = courseOf({});
    const first = dueOn('03', 0);
    const current = dueOn('02', 10);
    const later = dueOn('01', 20);
    const practice = assignmentNamed('04', { weight: 0 });
    const assignments = [later, current, first, practice, assignmentNamed('05', { due: undefined })];
    const course = courseFileWith({ results, assignments, late: budget });
    const works = [workOf('ada', { submitted: afterDue(2) }), workOf('bob', { isLate: true })];
    const leftIn = (assignment: Assignment, given = course) =>
      Object.fromEntries(freeDaysIn(classOf(assignment, [...works, workOf('cy')]), given, results));
    const range = { least: 2, most: 5, waitsFor: ['03'] };

    writeRecords(join(results, 'unfinished'), { grading: { lab: first.lab.id, key: '', sameSeeds: true } });
    saveClass(results, first, works, false);
    expect(leftIn(current).ada).toEqual(range);
    expect(leftIn(later).ada).toEqual({ least: 0, most: 5, waitsFor: ['02', '03'] });
    for (const assignment of assignments) saveClass(results, assignment, [...works, workOf('gone')]);
    expect(leftIn(current)).toEqual({
      ada: { least: 3, most: 3, waitsFor: [] },
      bob: range,
      cy: { least: 5, most: 5, waitsFor: [] },
    });
    expect(leftIn(practice)).toStrictEqual({});
    expect(leftIn(current, { ...course, late: undefined })).toStrictEqual({});
    expect(freeDaysIn(classOf(current, works), undefined, results).size).toBe(0);
  });

  test('go to the labs that count, by deadline and then by name, until none is left', () => {
    const lab = fc.record({ day: fc.nat(1), daysLate: fc.integer({ min: 1, max: 3 }), weight: fc.nat(3) });
    const property = fc.property(fc.array(lab, { minLength: 4, maxLength: 4 }), (drawn) => {
      const labs = drawn.map((it, nth) => ({ ...dueOn(`0${nth}`, it.day), ...it }));
      const classes = labs.map((it) => classOf(it, [workOf('ada', { submitted: afterDue(it.day + it.daysLate) })]));
      const people = peopleIn(classes);
      addGrades(people, classes.toReversed(), courseFileWith({ assignments: labs, late: budget }));
      let left = budget.freeDays;
      for (const { name, weight, daysLate } of labs.toSorted((a, b) => a.day - b.day)) {
        const used = weight === 0 ? 0 : Math.min(left, daysLate);
        expect(people[0]?.grades.get(name)?.points).toBe(80 - 8 * (daysLate - used));
        left -= used;
      }
    });
    fc.assert(property, { numRuns: 20 });
  });
});
