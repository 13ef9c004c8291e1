import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { followGuide, linkKit, lockstepIn } from '#dev/course-folder';
import { courseOf } from '#dev/tiny-course';
import { kitVersion } from '../../grading/loader/kit.ts';
import { saveOrThrow } from '../../grading/loader/save.ts';
import { recordPath } from '../../grading/loader/student-copy.ts';

test("a new course has our lab with its own points, and grades the teacher's lab", async () => {
  const root = courseOf({});
  const lockstep = (command: string, cwd = root) => lockstepIn(cwd, command);
  expect(await lockstep('--version')).toBe(`exit 0\n${kitVersion()}\n`);
  expect(await lockstep('init .')).toMatch(/^exit 0\n.*\n\n *Install +npm install/s);
  linkKit(root);
  followGuide(root);

  expect(await lockstep('list', join(root, 'labs'))).toMatch(/^exit 0\n.*The first line +30 points.*atomic register/s);
  expect(readFileSync(join(root, 'labs/00-warm-up/spec.md'), 'utf8')).toContain('18 points in part A');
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
