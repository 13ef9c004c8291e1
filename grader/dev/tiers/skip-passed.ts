/**
 * Runs before every test file of the slow tier, and makes it resumable. If `LOCKSTEP_PASSED` names a file, a test that
 * passes is added to it, and one that is in it is skipped. So no slow test may depend on the one before it.
 */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { beforeEach } from 'vitest';

const file = process.env.LOCKSTEP_PASSED;
if (file !== undefined) {
  const passed = new Set(existsSync(file) ? readFileSync(file, 'utf8').split('\n') : []);
  beforeEach(({ task, skip, onTestFinished }) => {
    // The id tells apart tests that have the same name.
    const line = JSON.stringify([task.fullName, task.id]);
    skip(passed.has(line), 'it passed before, with the same code');
    onTestFinished(() => {
      if (task.result?.state === 'pass') appendFileSync(file, `${line}\n`);
    });
  });
}
