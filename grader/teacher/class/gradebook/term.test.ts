import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { halfWay } from '#dev/sample-endings';
import { sampleReport } from '#dev/sample-reports';
import { kitRoot } from '../../../grading/loader/root.ts';
import { testedParts } from '../../course/assignments.ts';
import { type CourseFile, loadCourseFile, partsIn } from '../../course/course-file.ts';
import { scheduleOf } from '../../course/schedule.ts';
import { testedOf } from '../results/result.ts';
import { adjustments, courseWith, graded, termIn, uploads, write } from './fake-class.fixture.ts';

test('free late days go to the earliest deadlines, and no grade depends on the order of grading', async () => {
  const labs = ['02', '00', '01']; // by deadline
  const lateness = fc.array(fc.nat(4), { minLength: 3, maxLength: 3 });
  const orders = fc.shuffledSubarray(labs, { minLength: 3 });
  const property = fc.asyncProperty(lateness, fc.integer({ min: 1, max: 5 }), orders, async (days, budget, order) => {
    const root = courseWith({
      'course.yaml': `results: results\nroster: roster.csv\nlate: { percentPerDay: 10, days: 3, freeDays: ${budget} }
labs: [${labs.map((lab, nth) => `{ lab: ${lab}, weight: 1, due: 2027-0${nth + 1}-10 }`)}]`,
      'roster.csv': `id,${labs.map((it) => `submitted ${it}`)}\nada,${days.map((it, n) => `2027-0${n + 1}-1${it}`)}`,
      ...Object.assign({}, ...labs.map((lab) => uploads(lab, { ada: 100 }, lab))),
    });
    let left = budget;
    const expected = days.map((late) => {
      if (late > 3) return 0;
      let points = 100;
      for (let day = 0; day < late; day++)
        if (left > 0) left--;
        else points -= 10;
      return points;
    });
    const pointsIn = async (lab: string) => (await graded(root, { submissions: lab }, lab)).results[0]?.grade.points;
    for (const lab of order) expect([undefined, expected[labs.indexOf(lab)]]).toContain(await pointsIn(lab));
    const [ada] = termIn(root, 'results').rows;
    expect([labs.map((lab) => ada?.grades[Number(lab)]?.points), ada?.freeDays]).toEqual([expected, left]);
    for (const lab of order) expect(await pointsIn(lab)).toBe(expected[labs.indexOf(lab)]);
  });
  await fc.assert(property, { numRuns: 20 });
});

describe('a lab with a deadline for each part', () => {
  const course = `results: results
roster: roster.csv
late: { percentPerDay: 10, days: 3 }
labs:
  - { lab: 01, parts: [A], weight: 1, release: 2027-03-01, due: 2027-03-10 }
  - { lab: 01, parts: [B, C], weight: 3, due: 2027-04-10 }
`;

  test('has a column, times and adjustments for each', async () => {
    const root = courseWith({
      'course.yaml': course,
      'roster.csv': 'id,submitted 01A,submitted 1C\nada,2027-03-11,2027-04-12',
      'results/adjustments.csv': adjustments('01B,ada,extension,2 days,Ill'),
      ...uploads('first', { ada: 70 }, '01'),
      ...uploads('second', { ada: 35 }, '01'),
    });
    await expect(graded(root, { submissions: 'first' }, '01')).rejects.toThrow('is split into 01A, 01BC. Choose one');
    await graded(root, { submissions: 'first', part: 'A' }, '01');
    await graded(root, { submissions: 'second', part: 'C' }, '01');
    expect(termIn(root, 'results').lines).toEqual(['ada: 90 50 = 60 + 0']);
    const plan = loadCourseFile(root) as CourseFile;
    expect(partsIn(plan).parts).toEqual({ '01-lamport-clock': ['A', 'B', 'C'] });
    expect(scheduleOf(plan)).toMatch(/\| A \| 25 % .*2027-03-10.*\n.*\| B, C \| 75 % .*2027-04-10/);
  });

  test('keeps the grades of a part that was assigned alone at first', async () => {
    const root = courseWith({
      'course.yaml': course.replace(/.*\n$/, ''),
      'roster.csv': 'id\nada',
      ...uploads('first', { ada: 70 }, '01'),
    });
    await graded(root, { submissions: 'first' }, '01');
    termIn(root, 'results').save();
    write(root, { 'course.yaml': course, ...uploads('first', { ada: 35 }, '01') });
    termIn(root, 'results').save();
    await expect(graded(root, { submissions: 'first', part: 'A' }, '01')).rejects.toThrow('from 100 to 50');
  });

  test('tests the parts that a later one builds on, but does not count them twice', () => {
    const { assignments } = loadCourseFile(
      courseWith({ 'course.yaml': course.replaceAll('lab: 01', 'lab: 05') }),
    ) as CourseFile;
    expect(assignments.map(testedParts)).toEqual([['A'], ['A', 'B', 'C']]);
    const report = sampleReport(halfWay);
    const { points, of } = report.parts[1] ?? {};
    expect(testedOf(report, ['B'])).toMatchObject({ points, of, bonusOf: 0 });
  });

  test('keeps its solution until after the last', () => {
    const early = courseWith({ 'course.yaml': course.replace('03-10', '03-10, solution: 2027-03-20') });
    expect(() => loadCourseFile(early)).toThrow('course.yaml:5: Lab 01BC accepts work until 2027-04-13');
  });
});

describe('a column that is not a lab', () => {
  async function withExam(marks: string) {
    const root = courseWith({
      'course.yaml': `results: results
labs: [{ lab: 0, weight: 1 }]
marks: [{ name: exam, weight: 3, outOf: 60, file: exam.csv }]`,
      ...uploads('lab', { ada: 100, bob: 100, cy: 100, di: 100 }),
      'exam.csv': marks,
    });
    await graded(root, { submissions: 'lab' });
    return root;
  }

  test('counts with its weight, and an empty cell is never a 0', async () => {
    const root = await withExam('ID;Exam\nada;37,5\nbob;missing\ncy;excused\ndi;');
    expect(termIn(root, 'results').rows.map(({ total }) => total)).toEqual([71.88, 25, 100, undefined]);
  });

  test('is left out of the total until its file exists, as when a plan lists it from the start', async () => {
    const plan = readFileSync(join(kitRoot, 'grader/docs/plans/85-hours.yaml'), 'utf8');
    const root = courseWith({
      'course.yaml': plan.replaceAll('../', ''),
      'roster.csv': 'id,submitted\nada,2027-01-30',
      ...uploads('lab', { ada: 100 }),
    });
    await graded(root, { submissions: 'lab', roster: 'roster.csv' });
    const early = termIn(root, 'results');
    expect(early.lines).toEqual(['ada: 100 = 100 + 0']);
    expect(early.ungraded).toContain('defence 10 (defence-10.csv)');
    write(root, { 'defence-10.csv': 'id,mark,notes\nada,12,Unsure about moves' });
    expect(termIn(root, 'results').lines).toEqual(['ada: 100 80 = 81.82 + 0']);
  });

  test('can be corrected, but does not vanish unnoticed', async () => {
    const root = await withExam('id,mark\nada,30\nbob,30');
    termIn(root, 'results').save();
    write(root, { 'exam.csv': 'id,mark,out of\nada,1,4' });
    expect(() => termIn(root, 'results').save()).toThrow(/1 recorded grade:\n {2}bob, exam: from 50 to pending/);
    write(root, { 'exam.csv': 'id,mark,out of\nada,30,600\nbob,30,' });
    expect(() => termIn(root, 'results').save()).toThrow('ada, exam: from 50 to 5.');
    rmSync(join(root, 'exam.csv'));
    expect(() => termIn(root, 'results').save()).toThrow('2 recorded grades');
  });

  test.each([
    ['bob,61', '"61" is not a mark. Write a number from 0 to 60'],
    ['bob,-1', '"-1" is not a mark.'],
    ['bob,4,5', 'There are more cells than columns.'],
    ['ADA,3', 'ada is also listed at exam.csv:2.'],
    ['bobb,3', 'The class has no student "bobb". Did you mean "bob"?'],
  ])('%s is refused', async (line, words) => {
    const root = await withExam(`id,mark\nada,30\n${line}`);
    expect(() => termIn(root, 'results')).toThrow(`exam.csv:3: ${words}`);
  });
});
