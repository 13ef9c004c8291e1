/** What an autograder may contain. The student copy inside it is made up. */
import { createHash } from 'node:crypto';
import { expect, test, vi } from 'vitest';
import { testKey } from '#dev/commands';
import { KEY_FILE } from '../../grading/loader/course-key.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { withParts } from '../../grading/loader/student-copy.ts';
import type { Platform } from '../../student/hand-in/hosted.ts';
import { autograderFiles } from './autograder.ts';
import { courseFiles } from './contents.ts';

vi.mock(import('./contents.ts'), () => ({ courseFiles: vi.fn(), filesOfCourse: () => [] }));
vi.mock(import('../../grading/loader/hash.ts'), async (original) => ({ ...(await original()), suiteHash: () => '' }));

const lab = withParts(loadManifest('00-warm-up'), ['A']);

function build(platform: Platform, readme = '', key = () => testKey) {
  vi.mocked(courseFiles).mockResolvedValue(new Map([['README.md', readme]]));
  return autograderFiles(platform, lab, key, [testKey]);
}

test.each([
  ['gradescope', 'course', 'run_autograder', '.'],
  ['prairielearn', 'tests/course', 'tests/run.sh', '../..'],
] as const)('%s gets a key that does not reveal the course key', async (platform, folder, script, top) => {
  const files = await build(platform);
  const derived = createHash('sha256').update(`["autograder","${testKey}"]`).digest('hex');
  expect(files.get(`${folder}/${KEY_FILE}`)).toBe(`${derived}\n`);
  expect([...files.values()].join()).not.toContain(testKey);
  expect(files.get(script)).toContain(`autograde ${lab.id} ${platform} ${top}\n`);
});

test('a public autograder has no key, no solution, and only the assigned parts of its lab', async () => {
  await build('classroom50', '', () => expect.unreachable());
  expect(vi.mocked(courseFiles).mock.lastCall?.[0]).toEqual({
    labs: [lab.id],
    solutions: [],
    parts: { [lab.id]: ['A'] },
  });
});

test('an autograder that would leak is refused', async () => {
  await expect(build('classroom50', testKey)).rejects.toThrow('README.md contains the course key');
});
