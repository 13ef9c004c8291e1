/** Every recorded grade can be reproduced from the student's id alone. */
import './fake-commands.fixture.ts';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterEach, expect, test, vi } from 'vitest';
import { base } from '../../teacher/class/gradebook/commands.fixture.ts';
import { adjustments, courseWith, graders, uploads, write } from '../../teacher/class/gradebook/fake-class.fixture.ts';
import { courseFor, generatedClass } from '../../teacher/class/gradebook/generated-class.fixture.ts';
import { savedIn } from '../../teacher/class/gradebook/saved.ts';
import { localGraders, type Task } from '../../teacher/class/grading/graders.ts';
import { versionOf } from '../../teacher/class/grading/version.ts';
import { readRecords, writeRecords } from '../../teacher/class/records/store.ts';
import { runIn } from './fake-commands.fixture.ts';

afterEach(() => {
  vi.mocked(localGraders).mockReturnValue(graders);
  vi.mocked(versionOf).mockReturnValue('version');
});

async function gradedCourse() {
  const root = courseWith(base);
  await runIn(root, 'class 00 lab');
  return root;
}

const remove = (root: string, path: string) => rmSync(join(root, path), { recursive: true });

test('in any class, an appeal runs the task that was graded, without uploads, roster or cache', async () => {
  const property = fc.asyncProperty(generatedClass, async (given) => {
    const tasks: Task[] = [];
    vi.mocked(localGraders).mockReturnValue({
      ...graders,
      grade(task, signal) {
        tasks.push(task);
        return graders.grade(task, signal);
      },
    });
    const root = courseWith((await courseFor(given)).files);
    fc.pre((await runIn(root, 'class 00 lab.zip')).startsWith('0 '));
    const graded = tasks.splice(0).map(({ id }) => id);
    for (const path of ['lab.zip', 'people', 'results/00/.lockstep']) remove(root, path);
    for (const { work } of savedIn(join(root, 'results/00'))?.students ?? []) {
      if (!work.isEnrolled) continue;
      const printed = await runIn(root, ['appeal', '--', work.id]);
      expect(printed).toMatch(/^0 /);
      if (typeof work.score === 'object') expect(printed).toContain(`${work.score.points} of 100, which is the same`);
    }
    expect(graded).toEqual(expect.arrayContaining(tasks.map(({ id }) => id)));
    expect(tasks.flatMap(({ results }) => results)).toEqual([]);
  });
  await fc.assert(property, { numRuns: 12 });
});

test('it writes the files that counted under their proper names, and keeps an edit to them', async () => {
  const root = courseWith({ ...base, 'lab/cy/src/client (1).ts': '52' });
  await runIn(root, 'class 00 lab');
  expect(await runIn(root, 'appeal CY 0')).toMatch(/^0 cy, lab 00 .* 52 of 100, .* Recorded 41.6. .* 2 days late/);
  const file = `appeals/${readdirSync(join(root, 'results/00/appeals'))}/program/client.ts`;
  write(join(root, 'results/00'), { [file]: 'a fix' });
  await runIn(root, 'appeal cy');
  const read = (path: string) => readFileSync(join(root, 'results/00', path), 'utf8');
  expect([read(file), read(`edited/${file}`)]).toEqual(['52', 'a fix']);
});

test('it explains a difference, and changes no record', async () => {
  const root = await gradedCourse();
  const records = readRecords(join(root, 'results/00'));
  const stricter: typeof graders.grade = (task, signal) =>
    graders.grade({ ...task, handIn: { files: [['client.ts', '40']], problems: [] } }, signal);
  vi.mocked(localGraders).mockReturnValue({ ...graders, grade: stricter });
  expect(await runIn(root, 'appeal ada')).toMatch(
    /^1 .*40 of 100, which differs.*gave 90 of 100 then.*a bug in Lockstep/,
  );
  vi.mocked(versionOf).mockReturnValue('a later version');
  expect(await runIn(root, 'appeal ada')).toMatch(/^1 .*The lab, its points or the grader have been changed/);
  vi.mocked(localGraders).mockReturnValue(graders);
  write(root, { 'results/adjustments.csv': adjustments('0,ada,points,-2,Style') });
  expect(await runIn(root, 'appeal ada')).toMatch(
    /^1 .*Recorded 72\..*the same points give 70\. 2 points deducted: Style/,
  );
  expect(readRecords(join(root, 'results/00'))).toEqual(records);
});

test('a name may be written in any order, without accents, or in part', async () => {
  const root = courseWith({ ...base, 'roster.csv': 'id,name\nada,"Müller, Zoë"\nbob,"Müller, Bob"' });
  await runIn(root, 'class 00 lab');
  expect(await runIn(root, ['appeal', 'zoe muller'])).toMatch(/^0 Müller, Zoë \(ada\)/);
  expect(await runIn(root, 'appeal Muller')).toMatch(/^2 .*could be Müller, Bob \(bob\) or Müller, Zoë/);
});

test('part of an id is not taken for the whole', async () => {
  const root = courseWith({ ...base, 'roster.csv': 'id\nada\nbob\ns12' });
  await runIn(root, 'class 00 lab');
  expect(await runIn(root, 'appeal s1')).toMatch(/^2 /);
});

test('it refuses another course key, and names what it cannot find', async () => {
  const root = await gradedCourse();
  const env = { LOCKSTEP_KEY: 'another-key-for-this-test' };
  expect(await runIn(root, 'appeal ada', { env })).toMatch(/^2 .*client\.ts .*a course key that is not in/);
  expect(await runIn(root, 'appeal adda')).toMatch(/^2 .*Did you mean "ada"/);
  expect(await runIn(root, 'appeal ada 05')).toMatch(/^2 .*These labs have some: 00/);
  expect(await runIn(root, 'appeal cy')).toMatch(/^0 .*Upload none .*pending/);
});

test('with records from version 1.0, it reads the uploads, and says so', async () => {
  const root = await gradedCourse();
  const out = join(root, 'results/00');
  const { lab = '', parts, students = [] } = savedIn(out) ?? {};
  writeRecords(out, {
    work: { lab, parts, hasTermIds: true, students: students.map(({ work, told }) => ({ work, told })) },
  });
  expect(await runIn(root, 'appeal ada')).toMatch(/^0 .*come from the uploads as they are now.*is the same/);
  write(root, uploads('lab', { ada: 95 }));
  expect(await runIn(root, 'appeal ada')).toMatch(/^1 .*The upload, the lab or Lockstep may have changed/);
  remove(root, 'lab/ada');
  expect(await runIn(root, 'appeal ada')).toMatch(/^2 .*no longer in lab/);
});
