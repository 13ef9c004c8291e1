/** Equal programs get equal points, and nothing that students get while they can hand in reveals the seeds. */
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { contentsOf } from '#dev/commands';
import { rules, sampleReport } from '#dev/sample-reports';
import { officialKeyOf, officialSeed } from '../../../grading/judge/lab/official.ts';
import { DAY, MINUTE } from '../../course/time.ts';
import {
  adjustments,
  courseWith,
  type FakeOptions,
  graded,
  uploads,
  worksheet,
  write,
} from '../gradebook/fake-class.fixture.ts';
import { writeRecords } from '../records/store.ts';
import type { Graders, Task } from './graders.ts';
import { hashOf } from './version.ts';

const key = 'the-key-of-a-test-class';

/** Every program fails on its first seed. Also returns the tasks, which are all that a judge or a worker is told. */
async function run(root: string, options: Partial<FakeOptions> = {}, lab = '00') {
  const tasks: Task[] = [];
  const grade: Graders['grade'] = async (task) => {
    tasks.push(task);
    const seed = officialSeed(task.official, task.lab, 'clock-storm', 0);
    const because = `It fails at ${seed}.`;
    const property = 'clock-condition';
    // class.html quotes the cause, so that shows whether it has read the report. A long number could be an id.
    const cause = `It fails at ${[...String(seed)].join(' ')}.`;
    const counterexample = { property, rule: String(rules[property]?.[0]), seed, because, cause };
    const report = sampleReport({ 'clock-storm': { verdict: 'violated', because, counterexample } });
    return { kind: 'graded', report, results: [] };
  };
  const graders = { capacity: 1, grade, close: async () => {} };
  const done = await graded(root, { submissions: 'lab', key, graders, ...options }, lab);
  const withReports = done.results.filter(({ folder }) =>
    done.read(`feedback/${folder}/feedback.txt`).includes('It fails at'),
  );
  return { ...done, tasks, ids: tasks.map((it) => it.official.student), withReports: withReports.map((it) => it.name) };
}

describe('the seeds of a class', () => {
  test('equal programs are one task, whatever their owners, their folders and the rest of the class', async () => {
    const { tasks: alone } = await run(courseWith(uploads('lab', { ada: 1 })));
    expect(alone.map((it) => it.official)).toEqual([officialKeyOf(key)]);
    const student = fc.record({
      name: fc.stringMatching(/^[a-zA-Zé学]{1,6}$/),
      folder: fc.constantFrom('', '/final', '/labs/00-warm-up'),
    });
    const isOneTask = fc.asyncProperty(fc.array(student, { minLength: 2, maxLength: 4 }), async (students) => {
      const equal = students.map(({ name, folder }, nth) => [`${name}${nth}x${folder}`, 1]);
      const { tasks } = await run(courseWith(uploads('lab', { ...Object.fromEntries(equal), other: 2 })));
      expect(tasks.filter(({ handIn }) => handIn.files[0]?.[1] === '1')).toEqual(alone);
    });
    await fc.assert(isOneTask, { numRuns: 8 });
  });

  test.each([
    [false, ['ada'], ['bob']],
    [true, ['everybody'], ['everybody']],
  ])('results that were recorded with sameSeeds: %s keep them, also for late work', async (sameSeeds, first, late) => {
    const root = courseWith({ ...uploads('lab', { ada: 1 }), ...uploads('more', { bob: 2 }) });
    const out = 'out';
    writeRecords(join(root, out), { grading: { lab: '00-warm-up', sameSeeds, key: hashOf(key) } });
    expect((await run(root, { out })).ids).toEqual(first);
    expect((await run(root, { out, submissions: 'more', add: true })).ids).toEqual(late);
  });

  test('a part that is tested again for a later deadline gets new seeds', async () => {
    const root = courseWith({
      'course.yaml': 'results: out\nlabs: [{ lab: 3, parts: [A], weight: 1 }, { lab: 3, parts: [B], weight: 1 }]',
      ...uploads('lab', { ada: 1 }, '03'),
    });
    expect((await run(root, { part: 'A' }, '03')).ids).toEqual(['everybody']);
    expect((await run(root, { part: 'B' }, '03')).ids).toEqual(['everybody-03b']);
    expect((await run(root, { part: 'B' }, '03')).ids).toEqual([]);
  });
});

describe('reports', () => {
  const due = Date.parse('2026-12-24T12:00+09:00');
  const courseOf = (lateDays: number, files: Record<string, string> = {}) =>
    courseWith({
      'course.yaml':
        `results: out\ntimeZone: Asia/Tokyo\nlate: { percentPerDay: 10, days: ${lateDays} }\n` +
        'labs: [{ lab: 0, weight: 1, due: 2026-12-24 12:00 }]',
      ...uploads('lab', { Ada_1_assignsubmission_file: 1, Bob_2_assignsubmission_file: 2 }),
      ...files,
    });
  const forStudents = (root: string) =>
    Object.entries(contentsOf(join(root, 'out/00'))).filter(([path]) => /^(feedback|moodle|class\.html)/.test(path));

  test('while anyone can hand in, the files for students depend on the key only through the points', async () => {
    const isSecret = fc.asyncProperty(fc.nat(3), fc.nat(3), fc.uuid(), async (lateDays, extension, otherKey) => {
      const lines = extension === 0 ? [] : [`00,Bob,extension,${extension} days,Ill`];
      const files = { 'out/adjustments.csv': adjustments(...lines) };
      const [one, other] = [courseOf(lateDays, files), courseOf(lateDays, files)];
      const end = due + (lateDays + extension) * DAY + MINUTE;
      const early = await run(one, { now: new Date(end - 1) });
      await run(other, { now: new Date(end - 1), key: otherKey });
      expect(forStudents(one)).toEqual(forStudents(other));
      expect(early.read('feedback/Ada-1/feedback.txt')).toMatch(/Your grade is \d+.*You will get the report/s);

      const final = await run(one, { now: new Date(end) });
      expect([final.withReports, final.tasks, final.lines]).toEqual([['Ada', 'Bob'], [], early.lines]);
      expect(final.read('class.html')).toContain('It fails at');
    });
    await fc.assert(isSecret, { numRuns: 5 });
  });

  const now = new Date(due + DAY);
  const extended = adjustments('00,Bob,extension,3 days,Ill');

  test.each([
    [{}, []],
    [{ fullFeedback: true }, ['Ada', 'Bob']],
  ])("with %j, during Bob's extension, go to %j", async (options, names) => {
    const root = courseOf(0, { 'out/adjustments.csv': extended });
    expect((await run(root, { now, ...options })).withReports).toEqual(names);
  });

  test('wait for an extension in another section', async () => {
    const root = courseOf(0, { 'other.csv': extended });
    await run(root, { now, out: 'section', adjustments: 'other.csv' });
    expect((await run(root, { now })).withReports).toEqual([]);
  });

  test('are removed again if Moodle shows a new extension, even for a student without an upload', async () => {
    const members = [
      { id: 1, name: 'Ada' },
      { id: 2, name: 'Bob' },
    ];
    const root = courseOf(0, { 'Grades.csv': worksheet(members) });
    expect((await run(root, { now })).withReports).toEqual(['Ada', 'Bob']);
    const status = 'No submission - Extension granted until: Monday, 28 December 2026, 4:06 PM';
    write(root, { 'Grades.csv': worksheet([...members, { id: 3, name: 'Cy', day: 0, status }]) });
    expect((await run(root, { now })).withReports).toEqual([]);
    expect(forStudents(root).filter(([path]) => /report\.json|runs/.test(path))).toEqual([]);
  });
});
