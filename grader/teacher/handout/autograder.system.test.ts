/** It needs Bash, as Gradescope does. */
import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { testKey } from '#dev/commands';
import { courseOf } from '#dev/tiny-course';
import { KEY_FILE } from '../../grading/loader/course-key.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { autograderFiles } from './autograder.ts';

test('without the key, Gradescope fails when the teacher uploads the autograder', async () => {
  const setup = String(
    (await autograderFiles('gradescope', loadManifest('00-warm-up'), () => testKey, [testKey])).get('setup.sh'),
  );
  const env = { ...process.env, AUTOGRADER: courseOf({ 'source/course/package.json': '{}' }) };
  const { status, stderr } = spawnSync('bash', ['-c', setup], { env, encoding: 'utf8' });
  expect([status, stderr]).toEqual([1, expect.stringContaining(`${KEY_FILE} is missing`)]);
});
