import { expect, test } from 'vitest';
import { contentsOf } from '#dev/commands';
import { failingEveryWrite } from '#dev/failing-writes';
import { courseOf } from '#dev/tiny-course';
import * as classroom from '../../classroom/index.ts';
import { main } from '../../cli/main.ts';
import { fakeContext } from './fakes.ts';

test('whichever write fails, the same `autograder` command finishes its folder', async () => {
  const files = { 'tests/course/a': 'a', 'tests/run.sh': '#!', 'info.json': '{}' };
  const autograderFiles = async () => new Map(Object.entries(files));
  const command = (root: string) =>
    main(
      ['autograder', '01', 'prairielearn', '--out', root],
      fakeContext({ classroom: async () => ({ ...classroom, autograderFiles }) }),
    );
  for await (const { root, where } of failingEveryWrite(() => courseOf({}), command))
    expect([await command(root), contentsOf(root)], where).toEqual([0, files]);
});
