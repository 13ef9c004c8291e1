import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { courseOf } from '#dev/tiny-course';
import { KEY_FILE, readCourseKey } from '../../grading/loader/course-key.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { claimFolder } from '../../teacher/class/results/folder.ts';
import { fakeContext } from '../fakes.fixture.ts';
import { courseKey } from './official-key.ts';

test('a key that has been used and is gone is not replaced by a new one', () => {
  const root = courseOf({});
  const out = join(root, 'out');
  const key = () => courseKey(root, fakeContext({ cwd: root }), [out]);
  const assignment = { name: '00', lab: loadManifest('00-warm-up'), weight: 1 };
  claimFolder(out, 'out', assignment, undefined, key);
  rmSync(join(root, KEY_FILE));
  expect(key).toThrow('.course-key is missing or empty, but out was made with a course key');
  expect(readCourseKey(root, {})).toBeUndefined();
});
