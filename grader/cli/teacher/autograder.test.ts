import { expect, test, vi } from 'vitest';
import { contentsOf } from '#dev/commands';
import { failingEveryWrite } from '#dev/failing-writes';
import { courseOf } from '#dev/tiny-course';
import { autograderFiles } from '../../teacher/handout/autograder.ts';
import { fakeContext } from '../fakes.fixture.ts';
import { main } from '../main.ts';

vi.mock(import('../../teacher/handout/autograder.ts'), () => ({ autograderFiles: vi.fn() }));

test('whichever write fails, the same `autograder` command finishes its folder', async () => {
  const files = { 'tests/course/a': 'a', 'tests/run.sh': '#!', 'info.json': '{}' };
  vi.mocked(autograderFiles).mockResolvedValue(new Map(Object.entries(files)));
  const command = (root: string) => main(['autograder', '01', 'prairielearn', '--out', root], fakeContext());
  for await (const { root, where } of failingEveryWrite(() => courseOf({}), command))
    expect([await command(root), contentsOf(root)], where).toEqual([0, files]);
});
