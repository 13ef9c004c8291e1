import { expect, test } from 'vitest';
import { courseOf } from '#dev/tiny-course';
import { kitRoot } from '../../grading/loader/root.ts';
import { courseWith } from '../class/gradebook/fake-class.fixture.ts';
import { loadCourseFile } from '../course/course-file.ts';
import { initCourse } from '../course/init.ts';
import { courseTitle, withTitle } from './course-title.ts';
import { readEdition } from './edition.ts';
import { homeFile } from './sources.ts';

const courseFile = 'results: .\nlabs: [{ lab: 00, weight: 1 }]\n';

test.each([
  ['# CS 1\n\nWelcome.\n', 'CS 1'],
  ['---\n# A comment\ncluster: 05\n---\n\n# CS 1 #\n', 'CS 1'],
  ['CS 1\n====\n', 'CS 1'],
  ["# *Ada's* `R&D` \\<1\\>\n", "Ada's R&D <1>"],
  ['## Not a title\n', undefined],
])('without a title in the course file, the front page %j gives %j', (home, title) => {
  expect(courseTitle(courseOf({ [homeFile]: home }), undefined)).toBe(title);
});

test('the front pages that we supply do not name a course', () => {
  const cwd = courseOf({});
  initCourse({ folder: '.', cwd });
  expect([courseTitle(cwd, undefined), courseTitle(kitRoot, undefined)]).toEqual([undefined, undefined]);
});

test("the course file's title wins, on the site too", () => {
  const root = courseWith({ 'course.yaml': `${courseFile}title: CS *2*` });
  const course = loadCourseFile(root);
  expect(courseTitle(courseOf({ [homeFile]: '# CS 1\n' }), course)).toBe('CS *2*');
  const { home } = readEdition(root, { readers: 'students', day: '2027-03-01' }, [], []);
  expect(home.text).toMatch(/^# CS \\\*2\\\*\n\nLearn/);
});

test.each([
  ['\n\n# CS 1\n\nWelcome.\n', '\n\n# \\$& more\n\nWelcome.\n'],
  ['CS 1\n====\nWelcome.\n', '# \\$& more\n\nWelcome.\n'],
])('a new heading leaves the rest of %j on its lines', (home, expected) => {
  expect(withTitle(home, '$& more')).toBe(expected);
  expect(withTitle(home, undefined)).toBe(home);
});
