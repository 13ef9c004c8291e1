/** What must hold after any sequence of a teacher's commands. */
import { existsSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { contentsOf } from '#dev/commands';
import { type CourseFile, loadCourseFile } from '../../course/course-file.ts';
import { parseTime } from '../../course/time.ts';
import { outputs, rememberedIn } from '../results/folder.ts';
import { adjustments, courseWith, graded, termIn, uploads, worksheet, write } from './fake-class.fixture.ts';
import { releasedBy } from './released.ts';

const students = ['ada', 'bob', 'cy'];
const courseOf = (due = 10) => `results: results
roster: roster.csv
late: { percentPerDay: 10, days: 3 }
labs: [{ lab: 00, weight: 1, release: 2026-10-01, due: 2026-10-${due}, solution: 2026-10-20 }]
`;
const rosterOf = (ids = students) => ['id,submitted', ...ids.map((id) => `${id},2026-10-12`)].join('\n');
const base = { 'course.yaml': courseOf(), 'roster.csv': rosterOf(), ...uploads('lab', { ada: 90, bob: '80+5' }) };
const lab = { submissions: 'lab' };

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

  test('survive a folder with only the late upload, and a refused run changes no option', async () => {
    const root = courseWith({ ...base, ...uploads('late', { cy: 50 }), 'short.csv': rosterOf(['ada']) });
    await graded(root, lab);
    await expect(graded(root, { submissions: 'late' })).rejects.toThrow(/ada, lab 00: from 72 to pending.*--add/s);
    await expect(graded(root, { ...lab, roster: 'short.csv' })).rejects.toThrow('from 64 + 4 to unlisted');
    await graded(root, { submissions: 'late', add: true });
    expect(termIn(root, 'results').rows.map(({ total }) => total)).toEqual([72, 64, 40]);
  });

  test.each([
    ['0,*,override,50,x', '0,ada,override,90,x'],
    ['0,*,override,50,x', '0,ada,excuse,,x'],
    ['0,*,submitted,3 days late,x', '0,ada,submitted,on time,x'],
  ])('do not fall back to %s when %s is deleted', async (general, own) => {
    const root = courseWith({ ...base, 'results/adjustments.csv': adjustments(general, own) });
    await graded(root, lab);
    write(root, { 'results/adjustments.csv': adjustments(general) });
    await expect(graded(root, lab)).rejects.toThrow('lower or remove 1 recorded grade:');
  });

  test('include work that is pending', async () => {
    const root = courseWith({ ...base, ...uploads('lab', { 'ada/old': 1 }), ...uploads('again', { bob: '80+5' }) });
    await graded(root, lab);
    await expect(graded(root, { submissions: 'again' })).rejects.toThrow('The upload ada is gone.');
  });

  test('follow a new override or time of submission, and a first roster', async () => {
    const root = courseWith({ ...base, 'course.yaml': courseOf().replace(/roster.*/, '') });
    await graded(root, lab);
    write(root, {
      'ids.csv': 'id,name\n1001,Ada\n1002,Bob',
      'results/adjustments.csv': adjustments('0,ada,override,0,Copied', '0,bob,submitted,1 day late,By email'),
    });
    expect((await graded(root, { ...lab, roster: 'ids.csv' })).results.map((it) => it.grade.points)).toEqual([0, 72]);
  });
});

describe('no command overwrites its input', () => {
  test('`class`, whichever of its files that is', async () => {
    const root = courseWith(base);
    await graded(root, lab);
    const written = Object.keys(contentsOf(join(root, 'results/00'))).map((path) => path.split('/')[0]);
    expect(outputs).toEqual(expect.arrayContaining(written));
    symlinkSync(join(root, 'results/00'), join(root, 'link'), 'junction');
    for (const name of outputs.filter((it) => it.endsWith('.csv'))) {
      write(root, { [`link/${name}`]: rosterOf() });
      await expect(graded(root, { ...lab, roster: `link/${name}` })).rejects.toThrow('also one of its inputs');
    }
  });

  test.each([
    'course.yaml',
    'roster.csv',
    'results/adjustments.csv',
    'results/00/grades.csv',
    'results/00/history.csv',
  ])('`gradebook --out %s`', async (name) => {
    const root = courseWith(base);
    await graded(root, lab);
    expect(() => termIn(root, 'results').save(true, name)).toThrow('Choose another file with --out.');
    expect(existsSync(join(root, 'edited'))).toBe(false);
  });
});

describe('what a person types', () => {
  const files = {
    ...base,
    'course.yaml': courseOf().replace(/labs: \[\{ (.*) \}\]/, (_, it) => `labs:\n  - ${it.replaceAll(', ', '\n    ')}`),
    'results/adjustments.csv': adjustments('0,ada,extension,2026-10-13,Ill', '0,bob,submitted,2026-10-09 12:00,Email'),
  };

  test('any date with the wrong year is an error that names its line', async () => {
    for (const [name, text] of Object.entries(files))
      for (const { index } of text.matchAll(/2026/g))
        for (const year of ['2025', '2027', '2062']) {
          const root = courseWith({ ...files, [name]: text.slice(0, index) + year + text.slice(index + 4) });
          await expect(graded(root, lab)).rejects.toThrow(`${name}:${text.slice(0, index).split('\n').length}: `);
        }
  });

  test.each([
    ['0,ada,extension,2026-10-09,x', 'has no effect, because lab 00 is due at 2026-10-10 23:59.'],
    ['0,ada,extension,0 days,x', 'must be at least 1 hour'],
    ['0,ada,extension,300 days,x', 'more than 200 days after the deadline'],
    ['0,ada,submitted,2026-09-10,x', 'before lab 00 was released'],
    ['0,ada,override,95 + 100,x', 'The bonus in lab 00 is at most 20.'],
    ['1,ada,excuse,,x', 'Lab 01 is not in course.yaml.'],
    ['0A,ada,excuse,,x', 'Lab 00 is a single assignment'],
  ])('%s', async (line, words) => {
    const root = courseWith({ ...files, 'results/adjustments.csv': adjustments(line) });
    await expect(graded(root, lab)).rejects.toThrow(new RegExp(`adjustments.csv:2: .*${words}`));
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

test('every option that `class` remembers lasts until it is given again', async () => {
  const root = courseWith({
    ...uploads('lab', { ada: 90, bob: 80 }),
    ...uploads('late', { cy: 70 }),
    'list.csv': rosterOf(),
    'mine.csv': adjustments('0,bob,override,85,Appeal'),
  });
  const plain = { ...lab, out: 'out' };
  const due = parseTime('2026-10-10T23:59');
  await graded(root, { ...plain, layout: 'folders', roster: 'list.csv', adjustments: 'mine.csv', due });
  await graded(root, { ...plain, submissions: 'late', add: true });
  expect((await graded(root, plain)).lines).toEqual([
    'ada: 90, 2 days late',
    'bob: 85, 2 days late',
    'cy: 70, 2 days late',
  ]);
  // A run must also pass on what it has only recalled.
  expect(rememberedIn(join(root, 'out'))).toMatchObject({
    batches: [{ path: join('..', 'lab'), layout: 'folders' }, { path: join('..', 'late') }],
    roster: join('..', 'list.csv'),
    adjustments: join('..', 'mine.csv'),
    due: { clock: due?.clock },
  });
  await graded(root, { ...plain, due: parseTime('2026-10-11T23:59') });
  expect((await graded(root, plain)).lines[0]).toBe('ada: 90, 1 day late');
});
