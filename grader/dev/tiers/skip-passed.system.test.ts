import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { courseOf } from '#dev/tiny-course';
import { kitRoot } from '../../grading/loader/root.ts';

test('a second run repeats only the tests that failed, even if one that passed has the same name', () => {
  const setup = fileURLToPath(new URL('./skip-passed.ts', import.meta.url));
  const cwd = courseOf({
    'vitest.config.mjs': `export default ${JSON.stringify({ test: { globals: true, setupFiles: [setup] } })};`,
    'some.test.mjs': `
      import { appendFileSync } from 'node:fs';
      for (const outcome of ['pass', 'fail'])
        test('one name', () => {
          appendFileSync('ran.txt', outcome + ' ');
          expect(outcome).toBe('pass');
        });`,
  });
  const env = { ...process.env, LOCKSTEP_PASSED: join(cwd, 'passed.txt') };
  const run = () => spawnSync(process.execPath, [join(kitRoot, 'node_modules/vitest/vitest.mjs'), 'run'], { cwd, env });
  expect([run().status, run().status]).toEqual([1, 1]);
  expect(readFileSync(join(cwd, 'ran.txt'), 'utf8')).toBe('pass fail fail ');
});
