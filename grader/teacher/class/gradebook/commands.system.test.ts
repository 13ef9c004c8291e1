/** What must hold after any sequence of a teacher's commands, on generated inputs. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { contentsOf } from '#dev/commands';
import { type CourseFile, loadCourseFile } from '../../course/course-file.ts';
import { base, courseOf, lab, rosterOf, students, typedFiles } from './commands.fixture.ts';
import { adjustments, courseWith, graded, termIn, uploads, worksheet, write } from './fake-class.fixture.ts';
import { releasedBy } from './released.ts';

/** Without the cache and the course's records, in which even a refused run notes the extensions. */
const resultsIn = (root: string) =>
  Object.entries(contentsOf(join(root, 'results'))).filter(([path]) => !/\.lockstep[/\\]/.test(path));

describe('recorded grades', () => {
  const student = fc.constantFrom(...students);
  const folder = fc.constantFrom('lab', 'late');
  const edit = fc.oneof(
    fc
      .tuple(folder, student, fc.constantFrom('', '20', '80', '100+5'))
      .map(([to, id, it]) => uploads(to, { [id]: it })),
    fc.tuple(folder, student).map(([to, id]) => uploads(to, { [`${id}/old`]: 10 })),
    fc.subarray(students, { minLength: 2 }).map((ids) => ({ 'roster.csv': rosterOf(ids) })),
    fc.integer({ min: 10, max: 12 }).map((due) => ({ 'course.yaml': courseOf(due) })),
    fc
      .subarray(['0,ada,extension,1 day,Ill', '0,bob,override,100 + 20,Appeal'])
      .map((lines) => ({ 'results/adjustments.csv': adjustments(...lines) })),
  );
  const step = fc.record({
    edit,
    submissions: fc.option(folder), // null runs `gradebook`
    add: fc.boolean(),
    allowLower: fc.nat(4).map((it) => it === 0),
  });

  test('are lowered or removed only on request, and the history has every change', async () => {
    const property = fc.asyncProperty(fc.array(step, { minLength: 4, maxLength: 8 }), async (steps) => {
      const root = courseWith({ ...base, ...uploads('late', { cy: 70 }) });
      const table = (path: string): string[][] =>
        parse(readFileSync(join(root, 'results', path)), { from: 2, bom: true });
      const gradesIn = (path: string, bonus: number) =>
        new Map(
          table(path).map((cells) => [cells[1], [cells[2], cells[bonus]].map((it) => Number.parseFloat(it ?? ''))]),
        );
      await graded(root, lab);
      let recorded = gradesIn('00/grades.csv', 3);
      for (const { edit, submissions, add, allowLower } of steps) {
        write(root, edit);
        const files = resultsIn(root);
        const history = table('00/history.csv');
        let now: typeof recorded;
        try {
          if (submissions === null) termIn(root, 'results').save(allowLower);
          const done = submissions === null ? undefined : await graded(root, { submissions, add, allowLower });
          now = done ? gradesIn('00/grades.csv', 3) : gradesIn('gradebook.csv', 4);
          for (const { id, isEnrolled } of done?.results ?? []) if (!isEnrolled) now.delete(id);
        } catch (error) {
          expect(error).toHaveProperty('name', 'UsageError');
          expect(resultsIn(root)).toEqual(files);
          continue;
        }
        for (const [id, [points = 0, bonus = 0]] of allowLower ? [] : recorded) {
          if (Number.isNaN(points)) continue;
          expect(now.get(id)?.[0], id).toBeGreaterThanOrEqual(points);
          expect(now.get(id)?.[1], id).toBeGreaterThanOrEqual(bonus);
        }
        const longer = table('00/history.csv');
        expect(longer.slice(0, history.length)).toEqual(history);
        for (const [id, [points]] of now)
          expect(Number.parseFloat(longer.findLast((cells) => cells[2] === id)?.[5] ?? ''), id).toBe(points);
        recorded = now;
      }
    });
    await fc.assert(property, { numRuns: 25 });
  });
});

describe('what a person types', () => {
  test('any date with the wrong year is an error that names its line', async () => {
    for (const [name, text] of Object.entries(typedFiles))
      for (const { index } of text.matchAll(/2026/g))
        for (const year of ['2025', '2027', '2062']) {
          const root = courseWith({ ...typedFiles, [name]: text.slice(0, index) + year + text.slice(index + 4) });
          await expect(graded(root, lab)).rejects.toThrow(`${name}:${text.slice(0, index).split('\n').length}: `);
        }
  });
});

test('a solution waits for every extension, wherever it was recorded', async () => {
  const grant = fc.record({
    until: fc.integer({ min: 24, max: 27 }),
    place: fc.constantFrom('moodle', 'results/adjustments.csv', 'ours.csv', 'assistant/theirs.csv'),
    out: fc.constantFrom(undefined, 'elsewhere'),
    timing: fc.constantFrom('before class', 'after class', 'removed after class'),
  });
  const grants = fc.uniqueArray(grant, { minLength: 1, selector: ({ place }) => place });
  const property = fc.asyncProperty(grants, async (all) => {
    const root = courseWith({
      'course.yaml': `results: results
late: { percentPerDay: 10, days: 1 }
labs: [{ lab: 05, weight: 1, due: 2026-12-23, solution: 2026-12-25 }, { lab: 06, weight: 0, solution: 2026-12-25 }]`,
      ...uploads('lab', { Ada_1_assignsubmission_file: 50 }, '05'),
    });
    for (const { until, place, out, timing } of all) {
      const isOnMoodle = place === 'moodle';
      const file = isOnMoodle ? 'empty.csv' : place;
      const granted = adjustments(isOnMoodle ? '' : `5,Ada,extension,2026-12-${until},Ill`);
      const status = `Submitted for grading${isOnMoodle ? ` - Extension granted until: 2026-12-${until} 12:00` : ''}`;
      write(root, {
        'Grades.csv': worksheet([{ id: 1, name: 'Ada', ...(timing !== 'after class' && { status }) }]),
        [file]: timing === 'after class' ? adjustments() : granted,
      });
      await graded(root, { ...lab, roster: 'Grades.csv', adjustments: file, out }, '05');
      write(root, { [file]: granted });
      if (isOnMoodle && timing === 'after class')
        write(root, { 'New.csv': worksheet([{ id: 1, name: 'Ada', status }]) });
      if (timing === 'removed after class') rmSync(join(root, file));
    }
    const lastDay = Math.max(...all.map(({ until }) => until)) + 1;
    const on = (day: number) => releasedBy(`2026-12-${day}`, loadCourseFile(root) as CourseFile).solutions.length;
    expect([on(lastDay), on(lastDay + 1)]).toEqual([0, 2]);
  });
  await fc.assert(property, { numRuns: 15 });
});
