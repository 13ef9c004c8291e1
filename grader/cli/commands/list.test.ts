import { expect, test, vi } from 'vitest';
import { courseOf } from '#dev/tiny-course';
import { recordPath } from '../../grading/loader/student-copy.ts';
import { fakeContext, sampleCourse, sampleManifest } from '../fakes.fixture.ts';
import { list } from './list.ts';

test.each([
  [{}, / {2}about \d+ hours\n/],
  [{ [sampleManifest.id]: ['A'] }, / {2}whole lab: about \d+ hours\n/],
])('the hours are not passed off as those of the assigned parts: %j', async (parts, hours) => {
  const root = courseOf({ [recordPath]: JSON.stringify({ labs: [], solutions: [], suites: {}, files: {}, parts }) });
  const context = fakeContext({ course: async () => ({ ...sampleCourse, root }) });
  const out = vi.spyOn(context.terminal, 'out');
  await list(context);
  expect(out).toHaveBeenCalledWith(expect.stringMatching(hours));
});
