import { expect, test, vi } from 'vitest';
import { courseOf } from '#dev/tiny-course';
import { recordPath } from '../../grading/loader/student-copy.ts';
import { fakeContext } from '../fakes.fixture.ts';
import { handout } from './handout.ts';
import { builtSite } from './lectures.ts';

vi.mock(import('./lectures.ts'), () => ({ builtSite: vi.fn() })); // without a site, the command stops there

const THEIRS = 'labs/20-theirs/lab.json';
const record = JSON.stringify({ labs: ['20-theirs'], solutions: [], suites: {}, files: { [THEIRS]: '' } });

test.each([{}, { upTo: '01' }])("it does not remove another course's labs from a student copy: %j", async (flags) => {
  const folder = courseOf({ [recordPath]: record, [THEIRS]: '{}' });
  await expect(handout({ folder, ...flags }, fakeContext())).rejects.toThrow('delete labs/20-theirs from');
});

test('it goes ahead once the teacher has deleted a dropped lab from the copy', async () => {
  await handout({ folder: courseOf({ [recordPath]: record }) }, fakeContext());
  expect(vi.mocked(builtSite).mock.lastCall?.[0].labs).toEqual(['01-lamport-clock']);
});
