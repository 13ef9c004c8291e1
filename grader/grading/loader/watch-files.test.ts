import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { courseOf, tiny } from '#dev/tiny-course';
import { save } from './save.ts';
import { pendingUpdatePath, recordPath } from './student-copy.ts';
import { watchTests } from './watch-files.ts';

function watched() {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const root = courseOf(tiny({ [recordPath]: '1' }));
  const onChange = vi.fn();
  onTestFinished(watchTests(root, () => '03-tiny', onChange));
  const isNoticed = () => {
    vi.advanceTimersByTime(3000);
    return onChange.mock.calls.length > 0;
  };
  return { root, isNoticed, write: (path: string) => save(join(root, path), '// new', { makeFolder: true }) };
}

test.each([
  ['labs/03-tiny/tests/public.suite.ts', true],
  ['labs/03-tiny/messages.ts', true],
  [recordPath, true], // as after any update or `git pull`, even if only the grader has changed
  ['labs/03-tiny/one.ts', false],
])('a change to %s needs a restart: %s', (path, expected) => {
  const { isNoticed, write } = watched();
  expect(isNoticed()).toBe(false);
  write(path);
  expect(isNoticed()).toBe(expected);
});

test('the restart waits for the end of an update', () => {
  const { root, isNoticed, write } = watched();
  for (const path of [pendingUpdatePath, 'labs/03-tiny/messages.ts']) write(path);
  expect(isNoticed()).toBe(false);
  rmSync(join(root, pendingUpdatePath));
  expect(isNoticed()).toBe(true);
});
