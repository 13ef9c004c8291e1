import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { followGuide, linkKit, lockstepIn } from '#dev/course-folder';
import { courseOf } from '#dev/tiny-course';
import { kitVersion } from '../../grading/loader/kit.ts';
import { kitRoot } from '../../grading/loader/root.ts';
import { saveOrThrow } from '../../grading/loader/save.ts';
import { recordPath } from '../../grading/loader/student-copy.ts';
import { chaptersIn } from '../site/sources.ts';
import { readEntries } from './entries.ts';
import { initCourse } from './init.ts';

const read = (...path: string[]) => readFileSync(join(...path), 'utf8');

test.each([
  ['kit.tgz', 'file:../kit.tgz'],
  ['clone', 'file:../clone'],
  ['git+https://example.org/lockstep.git#v1', 'git+https://example.org/lockstep.git#v1'],
])('--from %s', (from, dependency) => {
  const cwd = courseOf({ 'kit.tgz': '', 'clone/grader/index.ts': '' });
  initCourse({ folder: 'course', cwd, from });
  expect(JSON.parse(read(cwd, 'course/package.json')).dependencies).toEqual({ lockstep: dependency });
});

test.each(['lockstep', '^0.2.0', 'npm:lockstep', 'missing.tgz'])('--from %s is refused', (from) => {
  expect(() => initCourse({ folder: '.', cwd: courseOf({}), from })).toThrow('is not this project');
});

test('existing files are kept, and an existing course is refused', () => {
  const cwd = courseOf({ 'README.md': 'mine', '.gitignore': 'exams/', 'package.json': '{ "name": "mine" }' });
  initCourse({ folder: '.', cwd });
  expect(read(cwd, 'README.md')).toBe('mine');
  expect(read(cwd, '.gitignore').split('\n')).toEqual(expect.arrayContaining(['exams/', '.course-key']));
  expect(JSON.parse(read(cwd, 'package.json')).name).toBe('mine');
  expect(() => initCourse({ folder: '.', cwd })).toThrow('already contains a course');
});

test('a new course lists every chapter', () => {
  const cwd = courseOf({});
  initCourse({ folder: '.', cwd });
  expect(readEntries(cwd, (_, text) => expect.fail(text))?.given.contents).toEqual(chaptersIn(kitRoot));
});

test('the changelog has a section for this version, and the first week installs it', () => {
  expect(read(kitRoot, 'grader/docs/teaching.md')).toContain(`npm install ./lockstep-${kitVersion()}.tgz`);
  expect(read(kitRoot, 'grader/docs/changelog.md')).toContain(`\n## ${kitVersion()}\n`);
});

test("the author's guide quotes the ABD lab", () => {
  const section = /^## Testing a register\n.*?^## /ms.exec(read(kitRoot, 'grader/docs/writing-a-lab.md'))?.[0] ?? '';
  const suite = read(kitRoot, 'grader/teacher/course/example/labs/abd/tests/public.suite.ts');
  const unindented = (code: string) => code.replace(/^ +/gm, '');
  const passages = [...section.matchAll(/```ts\n(.*?)\n```/gs)].flatMap(([, code = '']) => code.split('\n\n'));
  expect(passages.length).toBeGreaterThan(2);
  for (const passage of passages) expect(unindented(suite)).toContain(unindented(passage));
});

test("a new course has our lab with its own points, and grades the teacher's lab", async () => {
  const root = courseOf({});
  const lockstep = (command: string, cwd = root) => lockstepIn(cwd, command);
  expect(await lockstep('--version')).toBe(`exit 0\n${kitVersion()}\n`);
  expect(await lockstep('init .')).toMatch(/^exit 0\n.*\n\n *Install +npm install/s);
  linkKit(root);
  followGuide(root);

  expect(await lockstep('list', join(root, 'labs'))).toMatch(/^exit 0\n.*The first line +30 points.*atomic register/s);
  expect(read(root, 'labs/00-warm-up/spec.md')).toContain('18 points in part A');
  // The replay used to lose this violation, and the report blamed hidden state.
  expect(await lockstep('grade 20 --variant acknowledges-first --test one-crash --full')).toMatch(
    /^exit 1\n.*No order explains both c1's `w 1` and c2's `r null`/s,
  );
  expect(await lockstep('grade 20 --solution --test faults --seeds 5')).toMatch(/^exit 0\n/);
  // The chapter links to labs and chapters that this course lacks.
  expect(await lockstep('lectures check')).toMatch(/^exit 0\n/);

  saveOrThrow(join(root, 'students', recordPath), '{}');
  expect(await lockstep('list', join(root, 'students'))).toMatch(/^exit 2\n.*is a student copy. Run `npm ci`/);
});
