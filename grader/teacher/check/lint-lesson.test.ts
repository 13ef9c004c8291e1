import { expect, test } from 'vitest';
import { courseText } from './generated.ts';
import { lessonProblems } from './lint-lesson.ts';

const lab = '00-warm-up';
const lesson = courseText(`labs/${lab}/README.md`) ?? '';

test('a lesson that agrees with its checks and programs has no problems', async () => {
  expect(await lessonProblems(lab, lesson)).toEqual([]);
});

test.each([
  ['### A1 ·', '### A1:', 'Step A1 has no heading'],
  ['### A1 · ', '### A1 · Now ', 'but its checks say'],
  ['**Setting the timer only once.**', '**Napping.**', '"B1: Napping" has no program'],
  ['**Setting the timer only once.**', '**Napping.**', 'which one of its checks is about'],
  ['## Part A', 'Run `npx tsc`.\n\n## Part A', 'cannot run "npx tsc"'],
  ['## Part A', '<!-- /terminal -->\n\n## Part A', 'lacks its other half'],
])('replacing %j with %j is reported: %s', async (old, text, problem) => {
  expect(await lessonProblems(lab, lesson.replace(old, text))).toContainEqual(expect.stringContaining(problem));
});
