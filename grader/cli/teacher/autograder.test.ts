import { expect, test, vi } from 'vitest';
import { contentsOf } from '#dev/commands';
import { failingEveryWrite } from '#dev/failing-writes';
import { courseOf } from '#dev/tiny-course';
import { autograderFiles } from '../../teacher/handout/autograder.ts';
import { fakeContext, sampleCourse, sampleManifest } from '../fakes.fixture.ts';
import { main } from '../main.ts';

vi.mock(import('../../teacher/handout/autograder.ts'), () => ({ autograderFiles: vi.fn() }));

test('whichever write fails, the same `autograder` command finishes its folder', async () => {
  const files = {
    'tests/course/a': 'a',
    'tests/run.sh': '#! autograde 01-lamport-clock prairielearn',
    'info.json': '{}',
  };
  vi.mocked(autograderFiles).mockResolvedValue(new Map(Object.entries(files)));
  const command = (root: string) => main(['autograder', '01', 'prairielearn', '--out', root], fakeContext());
  for await (const { root, where } of failingEveryWrite(() => courseOf({}), command))
    expect([await command(root), contentsOf(root)], where).toEqual([0, files]);
});

test.each([
  ['gradescope', 'out.zip', 'run_autograder'],
  ['prairielearn', 'out', 'tests/run.sh'],
  ['classroom50', 'out', 'autograder.py'],
])("%s: an autograder replaces its own lab's, but not another's", async (platform, out, script) => {
  const cwd = courseOf({});
  const build = (id: string) => {
    const files = { [script]: `bin.mjs autograde ${id} ${platform}`, [`course/labs/${id}/lab.json`]: '' };
    vi.mocked(autograderFiles).mockResolvedValue(new Map(Object.entries(files)));
    const course = async () => ({ ...sampleCourse, lab: async () => ({ ...sampleManifest, id }) });
    return main(['autograder', id, platform, '--out', out], fakeContext({ cwd, course }));
  };
  expect([await build('01-one'), await build('01-one')]).toEqual([0, 0]);
  const before = contentsOf(cwd);
  expect([await build('02-two'), contentsOf(cwd)]).toEqual([2, before]);
});
