import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { courseOf } from '#dev/tiny-course';
import { kitVersion } from '../../grading/loader/kit.ts';
import { kitRoot } from '../../grading/loader/root.ts';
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

test('a new course has a title, and lists every chapter', () => {
  const cwd = courseOf({});
  initCourse({ folder: '.', cwd });
  const { given } = readEntries(cwd, (_, text) => expect.fail(text)) ?? {};
  expect(given).toMatchObject({ title: 'Distributed Systems', contents: chaptersIn(kitRoot) });
});

test('the changelog has a section for this version, and the first week installs it', () => {
  expect(read(kitRoot, 'grader/docs/teaching.md')).toContain(`npm install ./lockstep-${kitVersion()}.tgz`);
  expect(read(kitRoot, 'grader/docs/changelog.md')).toContain(`\n## ${kitVersion()}\n`);
});

test("the author's guide quotes the ABD lab", () => {
  const section = /^## Testing a register\n.*?^## /ms.exec(read(kitRoot, 'grader/docs/lab-reference.md'))?.[0] ?? '';
  const suite = read(kitRoot, 'grader/teacher/course/example/labs/abd/tests/public.suite.ts');
  const unindented = (code: string) => code.replace(/^ +/gm, '');
  const passages = [...section.matchAll(/```ts\n(.*?)\n```/gs)].flatMap(([, code = '']) => code.split('\n\n'));
  expect(passages.length).toBeGreaterThan(2);
  for (const passage of passages) expect(unindented(suite)).toContain(unindented(passage));
});
