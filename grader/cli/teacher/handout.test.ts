import { expect, test } from 'vitest';
import { courseOf } from '#dev/tiny-course';
import { recordPath } from '../../grading/loader/student-copy.ts';
import { fakeContext } from '../fakes.fixture.ts';
import { handout } from './handout.ts';

test("it does not remove another course's labs from a student copy", async () => {
  const record = { labs: ['20-theirs'], solutions: [], suites: {}, files: {} };
  const folder = courseOf({ [recordPath]: JSON.stringify(record) });
  await expect(handout({ folder }, fakeContext())).rejects.toThrow(/contains lab 20-theirs, .* add --up-to 01/);
});
